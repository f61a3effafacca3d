import { formatType } from "@moldau/rows";
import type { Caller } from "@moldau/services-kit";
import type { Source } from "@moldau/sql";
import type { DropCounts } from "../persistent/drop-counts";
import { collectStatus } from "../persistent/service-status";
import type { SqlNode } from "../sql-node";

/** The response to `GET /graph`: how topics, sources and persistent queries connect, as far as the caller may see them. */
export interface QueryGraph {
  readonly topics: readonly { name: string; partitions: number }[];
  readonly sources: readonly {
    name: string;
    kind: "STREAM" | "TABLE";
    topic: string;
    columns: readonly { name: string; type: string; isKey: boolean }[];
  }[];
  readonly queries: readonly {
    id: string;
    statement: string;
    /** Names of sources. */
    reads: readonly string[];
    writes: string;
    state: "RUNNING" | "PAUSED" | "ERROR";
    /** The latest error, in the state ERROR. */
    error: string | null;
    /** Input records per second on all servers. */
    rate: number;
    /** Input offsets that remain to be read. */
    lag: number;
    failedRecords: number;
    droppedRecords: DropCounts;
  }[];
}

export async function graphOf(node: SqlNode, caller: Caller, authorization: string | undefined): Promise<QueryGraph> {
  const { store, authorizer } = node;
  await store.refresh();
  const queries = await authorizer.visibleQueries(caller, store.state.queries.values());
  const defined = await authorizer.visible(caller, store.state.catalog.sources.values(), ({ topic }) => [topic]);
  // A query can read a topic for which no source was created.
  const used = queries.flatMap(({ sources, sink }) => [...sources, sink]);
  const sources = [...new Map([...used, ...defined].map((source): [string, Source] => [source.name, source])).values()];
  const statusOf = await collectStatus({ node, caller, authorization });
  return {
    topics: [...new Map(sources.map(({ topic, partitions }) => [topic, { name: topic, partitions }])).values()],
    sources: sources.map(({ name, kind, topic, columns }) => ({
      name,
      kind,
      topic,
      columns: columns.map(({ name, type, role }) => ({ name, type: formatType(type), isKey: role === "key" })),
    })),
    queries: queries.map(({ id, statement, sources, sink }) => {
      const { state, errors, rate, lag, failedRecords, droppedRecords } = statusOf(id);
      const error = state === "ERROR" ? (errors.at(-1)?.errorMessage ?? null) : null;
      const reads = sources.map(({ name }) => name);
      return { id, statement, reads, writes: sink.name, state, error, rate, lag, failedRecords, droppedRecords };
    }),
  };
}
