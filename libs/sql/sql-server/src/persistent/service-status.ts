// The status of the persistent queries on all servers.
import type { Caller } from "@moldau/services-kit";
import { topicsOfQuery } from "../security/authorizer";
import type { SqlNode } from "../sql-node";
import type { StatementContext } from "../statements/statement-context";
import { sumOfDrops } from "./drop-counts";
import type { QueryError, QueryStatus } from "./hosted-query";

export const STATUS_PATH = "/internal/query-status";

export interface ServiceQueryStatus extends QueryStatus {
  /** The query's state on each server, by host and port. */
  readonly hosts: Readonly<Record<string, QueryStatus["state"] | "UNRESPONSIVE">>;
}

const HIDDEN = "The query has failed. Its error requires the read permission on the topics that it reads.";
const TIMEOUT_MS = 2_000;
const RESPONSE_BYTES_MAX = 16 * 1024 * 1024;

export function hostOf(url: string): string {
  const { hostname, port, protocol } = new URL(url);
  return `${hostname}:${port || (protocol === "https:" ? 443 : 80)}`;
}

/** Requests the other servers' status with the caller's credentials. Returns the status of a query, by its id. */
export async function collectStatus({
  node,
  caller,
  authorization,
}: Pick<StatementContext, "node" | "caller" | "authorization">): Promise<(id: string) => ServiceQueryStatus> {
  const { store, settings, forwarder } = node;
  const servers = await store.liveServers().catch(() => []);
  const options = { headers: authorization === undefined ? {} : { authorization }, bytesMax: RESPONSE_BYTES_MAX };
  const request = async (url: string): Promise<Record<string, QueryStatus> | undefined> => {
    const { status, text } = await forwarder.get(url + STATUS_PATH, TIMEOUT_MS, options);
    return status === 200 ? (JSON.parse(text) as Record<string, QueryStatus>) : undefined;
  };
  const others = servers.filter(({ url }) => url !== settings.url);
  const reports = [
    { url: settings.url, queries: await localStatus(node, caller) },
    ...(await Promise.all(
      others.map(async ({ url }) => ({ url, queries: await request(url).catch(() => undefined) })),
    )),
  ];
  return (id) => {
    const all = reports.flatMap(({ queries }) => queries?.[id] ?? []);
    const sum = (read: (status: QueryStatus) => number): number => all.reduce((total, each) => total + read(each), 0);
    const intended = store.state.queries.get(id)?.isPaused ? "PAUSED" : "RUNNING";
    const stateIn = (queries: Record<string, QueryStatus> | undefined) =>
      queries === undefined ? "UNRESPONSIVE" : (queries[id]?.state ?? intended);
    return {
      state: all.some(({ state }) => state === "ERROR") ? "ERROR" : intended,
      hosts: Object.fromEntries(reports.map(({ url, queries }) => [hostOf(url), stateIn(queries)])),
      rate: sum(({ rate }) => rate),
      lag: sum(({ lag }) => lag),
      processed: sum(({ processed }) => processed),
      failedRecords: sum(({ failedRecords }) => failedRecords),
      droppedRecords: sumOfDrops(all.map(({ droppedRecords }) => droppedRecords)),
      restarts: sum(({ restarts }) => restarts),
      errors: distinct(all.flatMap(({ errors }) => errors)).sort((a, b) => a.timestamp - b.timestamp),
    };
  };
}

/** Removes duplicates, which occur because every server reports the incidents of a query. */
function distinct(errors: readonly QueryError[]): QueryError[] {
  return [...new Map(errors.map((error) => [`${error.timestamp} ${error.errorMessage}`, error])).values()];
}

/** The response at `STATUS_PATH`. The error of a failed query can quote a record, so its text requires Read. */
export async function localStatus(
  { store, runner, authorizer }: SqlNode,
  caller: Caller,
): Promise<Record<string, QueryStatus>> {
  const visible = await authorizer.visibleQueries(caller, store.state.queries.values());
  const readable = new Set(await authorizer.permitted(caller, "read", visible, (query) => topicsOfQuery(query).reads));
  // An error of the type USER is the server's own explanation, such as the reason for a pause.
  const redact = (error: QueryError): QueryError =>
    error.type === "USER" ? error : { ...error, errorMessage: HIDDEN };
  const entries = visible.flatMap((query) => {
    const status = runner.queries.get(query.id)?.status();
    if (status === undefined) return [];
    return [[query.id, readable.has(query) ? status : { ...status, errors: status.errors.map(redact) }] as const];
  });
  return Object.fromEntries(entries);
}
