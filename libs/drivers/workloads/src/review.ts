// Reviews the workloads (queries and connectors) of a restored cluster: supplies the records that `reviewRestore` requests.
import { type Findings, type RestoredContents, reviewRestore, type TextRecord } from "@moldau/health";
import { readRestoredQueries } from "@moldau/sql-catalog";

export interface RestoredCluster extends RestoredContents {
  /** The committed records of a compacted topic, partition by partition. */
  read(topic: string): AsyncIterable<TextRecord>;
}

/** This function only reads. The restore must write the findings' records and markers before any service can use the topics. */
export async function reviewWorkloads(cluster: RestoredCluster): Promise<Findings> {
  const review = reviewRestore(cluster);
  for (;;) {
    const { done, value: read } = review.next();
    if (done) return read;
    if (read.kind === "queries") read.receive(readRestoredQueries(read.records));
    else for await (const record of cluster.read(read.topic)) if (read.visit(record) === "stop") break;
  }
}

const decoder = new TextDecoder();

export function textRecordOf(record: {
  key: Uint8Array | null;
  value: Uint8Array | null;
  timestampMs?: number;
}): TextRecord {
  const { key, value, timestampMs } = record;
  return { key: decoder.decode(key ?? undefined), value: value && decoder.decode(value), timestampMs };
}
