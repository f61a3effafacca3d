// Runs a query in each of its forms, through the HTTP API.
import type { IncomingMessage } from "node:http";
import { json } from "node:stream/consumers";
import type { Admin } from "@moldau/client";
import { HttpClient } from "@moldau/http-client";
import { readCommitted } from "../deployment/read-committed";
import type { Query } from "./queries";
import type { Rows } from "./reference";
import type { Observed } from "./verdict";

interface Item {
  readonly header?: { schema: string };
  readonly row?: { columns: unknown[]; tombstone?: boolean };
  readonly warning?: string;
  readonly errorMessage?: { message: string };
}

interface TransientOptions {
  readonly upserts?: boolean;
  /** The queries that write its sources are paused, so a warning about that has a cause. */
  readonly startsInPause?: boolean;
  /** Whether a warning that arrives while the query runs has a cause at that moment. */
  readonly isExplained?: (warning: string) => boolean;
}

const PAUSE_WARNING = /\w+ may be out of date: the query (\w+) is paused\. Run RESUME \1; to continue\. ?/g;

const isCompared = (column: string): boolean => /^C\d+$/.test(column);

/** Node's `fetch` would end a push query that has returned no row for five minutes. */
const http = new HttpClient({ isDirect: true });

function post(url: string, ksql: string, signal?: AbortSignal): Promise<IncomingMessage> {
  const accept = url.endsWith("/query") ? "application/vnd.ksqlapi.delimited.v1" : "application/json";
  const headers = { accept, "content-type": "application/json", "moldau-inline-warnings": "true" };
  // A push query would start at the end of its streams.
  const streamsProperties = url.endsWith("/query") ? { "auto.offset.reset": "earliest" } : {};
  return http.open({
    method: "POST",
    url: new URL(url),
    headers,
    body: JSON.stringify({ ksql, streamsProperties }),
    signal,
  });
}

/** A finite or push query, and its rows so far. */
export class TransientQuery {
  readonly ended: Promise<void>;
  private readonly rows = new Map<string | number, unknown[]>();
  private readonly reports: string[] = [];
  private readonly abort = new AbortController();
  private error: string | undefined;

  constructor(url: string, text: string, options: TransientOptions = {}) {
    this.ended = this.read(url, text, options).catch((error: Error) => void (this.error = error.message));
  }

  observed(): Observed {
    return { results: { rows: [...this.rows.values()] }, reports: this.reports, error: this.error };
  }

  close(): void {
    this.abort.abort();
  }

  private async read(
    url: string,
    text: string,
    { upserts, startsInPause, isExplained }: TransientOptions,
  ): Promise<void> {
    const response = await post(`${url}/query`, `${text};`, this.abort.signal);
    if (response.statusCode !== 200) throw new Error(((await json(response)) as { message: string }).message);
    const { "moldau-warning": warnings = "", "moldau-key-columns": keys = "null" } = response.headers as Record<
      string,
      string
    >;
    const unexpected = startsInPause ? warnings.replace(PAUSE_WARNING, "") : warnings;
    if (unexpected !== "") this.reports.push(unexpected);
    const keyColumns = upserts ? (JSON.parse(keys) as number[] | null) : null;
    let names: string[] = [];
    let rest = "";
    for await (const chunk of response.setEncoding("utf8") as AsyncIterable<string>) {
      const lines = (rest + chunk).split("\n");
      rest = lines.pop()!;
      for (const { header, row, warning, errorMessage } of lines
        .filter(Boolean)
        .map((line) => JSON.parse(line) as Item)) {
        if (errorMessage) throw new Error(errorMessage.message);
        if (warning && !isExplained?.(warning)) this.reports.push(warning);
        if (header) names = header.schema.replace(/<.*?>/g, "").match(/(?<=`)\w+(?=`)/g)!;
        if (row === undefined) continue;
        const key = keyColumns ? JSON.stringify(keyColumns.map((index) => row.columns[index])) : this.rows.size;
        if (row.tombstone) this.rows.delete(key);
        else
          this.rows.set(
            key,
            row.columns.filter((_, index) => isCompared(names[index]!)),
          );
      }
    }
  }
}

export async function runFinite(url: string, text: string): Promise<Observed> {
  const query = new TransientQuery(url, text);
  await query.ended;
  return query.observed();
}

export class PersistentQuery {
  private readonly warnings: string[] = [];
  private error: string | undefined;

  constructor(
    private readonly name: string,
    private readonly query: Query,
  ) {}

  statement({ replaces = false } = {}): string {
    const { isTable, text, emit = "CHANGES" } = this.query;
    const select = replaces ? text("persistent").replace(/ AS c\d+(?= FROM )/, "$&, 1 AS added") : text("persistent");
    return `CREATE ${replaces ? "OR REPLACE " : ""}${isTable ? "TABLE" : "STREAM"} ${this.name} WITH (FORMAT = 'JSON') AS ${select} EMIT ${emit};`;
  }

  async create(url: string, options?: { replaces: boolean }): Promise<void> {
    const response = await post(`${url}/ksql`, this.statement(options));
    const body: unknown = await json(response);
    if (response.statusCode !== 200) this.error ??= (body as { message: string }).message;
    else
      for (const { warnings = [] } of body as { warnings?: { message: string }[] }[])
        this.warnings.push(...warnings.map(({ message }) => message));
  }

  /** `processingLog` has the entries of all queries. Pull queries are the costly part, so they are optional. */
  async observe(admin: Admin, processingLog: readonly string[], pullUrl: string | undefined): Promise<Observed> {
    const reports = [...this.warnings, ...processingLog.filter((entry) => entry.includes(`_${this.name}_`))];
    if (this.error !== undefined) return { results: {}, reports, error: this.error };
    const results: Record<string, Rows> = { topic: await this.readTopic(admin) };
    if (pullUrl === undefined || !this.query.isTable) return { results, reports };
    const { lookup, closed } = this.query;
    for (const [name, where] of Object.entries({ scan: closed ?? "", ...(lookup && { lookup: ` WHERE ${lookup}` }) })) {
      const pulled = await runFinite(pullUrl, `SELECT * FROM ${this.name}${where}`);
      if (pulled.error !== undefined) return { results, reports, error: `${name}: ${pulled.error}` };
      if (closed !== undefined && !pulled.reports.some((report) => report.includes("EMIT FINAL")))
        return { results, reports, error: `${name}: no warning about open windows` };
      results[name] = pulled.results["rows"]!;
    }
    return { results, reports };
  }

  private async readTopic(admin: Admin): Promise<Rows> {
    const rows = new Map<string | number, unknown[]>();
    for (const { partition, key, value } of await readCommitted(admin, this.name)) {
      // Compaction removes earlier rows only within a partition.
      const id = this.query.isTable ? `${partition} ${key?.join()}` : rows.size;
      if (value === null) rows.delete(id);
      else
        rows.set(
          id,
          Object.entries(JSON.parse(Buffer.from(value).toString()) as object).flatMap(([name, each]): unknown[] =>
            isCompared(name) ? [each] : [],
          ),
        );
    }
    return [...rows.values()];
  }
}
