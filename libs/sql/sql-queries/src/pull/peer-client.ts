// Reads a partition of a table from the server that holds it. The request carries the caller's credentials, so that
// server checks the ACLs itself. It applies WHERE, and returns one source row in each line.
import { jsonReader } from "@moldau/row-formats";
import { type Row, Types } from "@moldau/rows";
import { createForwarder, type Forwarder, HttpError, readBody } from "@moldau/services-kit";
import { formatStatement, rowFieldsOf } from "@moldau/sql";
import { dialectOf, type Session } from "@moldau/sql-engine";
import type { QueryHost } from "../host";
import { linesOf } from "../http/lines";
import type { QueryRun } from "../running/query-run";
import { filterOf, type RowScan, type RowVisitor } from "./row-scan";

export const TABLE_ROWS_PATH = "/internal/table-rows";
export const PINNED_VIEWS_PATH = "/internal/pinned-views";
const LINE_BYTES_MAX = 32 * 1024 * 1024;
const ERROR_BYTES_MAX = 1024 * 1024;

export class PeerClient {
  private forwarder: Promise<Forwarder> | undefined;

  constructor(private readonly host: Pick<QueryHost, "isPeer" | "tls">) {}

  /** Rejects with 503 if the server cannot be reached, or does not have the partition. */
  async read(
    { url, partition, pin }: { url: string; partition: number; pin?: string },
    { query, source }: RowScan,
    { authorization, session }: { authorization: string | undefined; session: Session },
    run: QueryRun,
    visit: RowVisitor,
  ): Promise<void> {
    const dialect = dialectOf(session) ?? "ksql";
    const body = { sql: formatStatement(filterOf(query)), partition, dialect, pin };
    const response = await this.open({ url, path: TABLE_ROWS_PATH, authorization }, body, run);
    try {
      if (response.warning !== undefined) run.warnOfStaleness([response.warning]);
      const read = jsonReader(Types.struct(rowFieldsOf(source)));
      while (!run.isSatisfied) {
        const lines = await response.nextLines();
        if (lines === undefined) return;
        await run.forEach(lines, (line) => visit(read(line) as Row));
      }
    } finally {
      response.close();
    }
  }

  /** Makes the server keep these views at one commit until `close`. */
  async pin(
    url: string,
    views: readonly string[],
    { authorization }: { authorization: string | undefined },
    run: QueryRun,
  ) {
    const { nextLines, close } = await this.open({ url, path: PINNED_VIEWS_PATH, authorization }, { views }, run);
    try {
      const [line] = (await nextLines()) ?? [];
      if (line === undefined) throw new HttpError(503, `${url} has closed the connection`);
      const { id, isAligned, warnings } = JSON.parse(String(line)) as {
        id: string;
        isAligned: boolean;
        warnings?: string[];
      };
      return { pinned: { remote: { url, id } }, isAligned, warnings: warnings ?? [], close };
    } catch (error) {
      close();
      throw error;
    }
  }

  async close(): Promise<void> {
    (await this.forwarder)?.close();
  }

  private async open(
    { url, path, authorization }: { url: string; path: string; authorization: string | undefined },
    body: object,
    { signal }: QueryRun,
  ) {
    if (!(await this.host.isPeer(url))) throw new HttpError(503, `${url} is not a known server of this service`);
    const forwarder = await (this.forwarder ??= createForwarder({ tls: this.host.tls }));
    const unreachable = (error: unknown): never => {
      signal.throwIfAborted();
      throw error instanceof HttpError ? error : new HttpError(503, `${url}: ${(error as Error).message}`);
    };
    const headers = { "content-type": "application/json", ...(authorization && { authorization }) };
    const response = await forwarder
      .post(new URL(path, url).href, { headers, body: JSON.stringify(body), signal })
      .catch(unreachable);
    const close = (): void => void (response.complete || response.destroy());
    if (response.statusCode !== 200) {
      const text = String(await readBody(response, ERROR_BYTES_MAX).catch(unreachable).finally(close));
      throw new HttpError(response.statusCode!, messageOf(text));
    }
    const batches = linesOf(response, LINE_BYTES_MAX);
    const nextLines = () => batches.next().then(({ value, done }) => (done ? undefined : value), unreachable);
    return { nextLines, close, warning: response.headers["moldau-warning"] as string | undefined };
  }
}

function messageOf(text: string): string {
  try {
    return String((JSON.parse(text) as { message: unknown }).message);
  } catch {
    return text.slice(0, 200);
  }
}
