// Reviews the topics of the SQL, Connect and registry services in the bucket, and appends the records that stop a workload (a query
// or a connector) or skip schema ids.
import { createHash } from "node:crypto";
import type { NodeId, Uuid } from "@moldau/base";
import { type MetadataImage, type MetadataRecord, record, workloadsOf } from "@moldau/metadata";
import { ObjectStoreError } from "@moldau/object-store";
import {
  compareWithProgress,
  markersAfter,
  partitionRecord,
  splitTransactionsNote,
  withRecords,
} from "@moldau/restore";
import type { ProgressReport } from "@moldau/tiering";
import { type Findings, reviewWorkloads, type TextRecord, textRecordOf } from "@moldau/workloads";
import { unsealBatches } from "../sealed-batches";
import type { ClosedPartitions, ClosingOptions } from "./close-partitions";
import { committedRecords } from "./committed-records";
import { StoredPartition } from "./stored-partition";

/**
 * Finds the workloads whose restored state may be inconsistent, and stops them. In a preview, which has no `generation`, it
 * only returns the findings. Call it after `closePartitions`. A repeated call stops at least the same workloads, and skips
 * further schema ids.
 */
export async function settleWorkloads(
  image: MetadataImage,
  former: Pick<ClosedPartitions, "byTopic"> & { reports: readonly ProgressReport[] },
  { store, signal, generation, nowMs }: ClosingOptions,
): Promise<Findings> {
  const unreadable = new Map<string, string>();

  async function open(name: string, partition: number) {
    const stored = await StoredPartition.read({ store, signal, topic: image.topicsByName.get(name)!, partition });
    if (!stored) return undefined;
    // Except in a preview, the tail is already a segment.
    if (generation === undefined) await stored.takeTail({ writes: false, nowMs });
    const index = await stored.lastIndex();
    const stamp = { manifest: stored.manifest, nowMs };
    return { stored, index, stamp, markers: markersAfter(index, stamp) };
  }

  async function* read(name: string): AsyncGenerator<TextRecord> {
    const topicId = image.topicsByName.get(name)!.id;
    async function* unsealed(stored: StoredPartition) {
      for await (const chunk of stored.chunks()) yield unsealBatches(chunk, { image, topicId });
    }
    try {
      for (const { report, found } of former.byTopic.get(topicId)!) {
        const log = found.hasRecords && (await open(name, report.partition));
        if (!log) continue;
        for await (const records of committedRecords(unsealed(log.stored), log.markers.batches))
          yield* records.map(textRecordOf);
      }
    } catch (error) {
      // A batch that cannot be decoded must not prevent the restore either.
      if (signal?.aborted || (error instanceof ObjectStoreError && error.kind === "unavailable")) throw error;
      unreadable.set(name, (error as Error).message);
    }
  }

  const cluster = { read, records: workloadsOf(image), ...compareWithProgress(image, former) };
  const findings = await reviewWorkloads(cluster);
  // A restore may have only a part of a transaction that wrote to several partitions, so the report warns about topics with
  // transactions. State topics are left out, because the review above has covered them.
  const stateTopics = new Set(cluster.records.flatMap((each) => each.stateTopics));
  const transactional = [...cluster.topics.values()].filter(
    ({ name }) =>
      !stateTopics.has(name) &&
      former.byTopic.get(image.topicsByName.get(name)!.id)!.some((each) => each.hasTransactions),
  );
  const split = splitTransactionsNote(transactional, (ms) => new Date(ms).toISOString());
  if (split) findings.notes.push(split);
  for (const [name, why] of unreadable) {
    findings.appends.delete(name);
    findings.notes.push(`Schemas, queries or connectors in ${name} were neither checked nor stopped, because ${why}.`);
  }
  if (generation === undefined) return findings;
  for (const [name, records] of findings.appends) {
    const { stored, index, stamp, markers } = (await open(name, 0))!;
    const encoded = records.map(({ key, value }) => ({ key: Buffer.from(key), value: Buffer.from(value!) }));
    await stored.append(withRecords(markers, encoded, stamp), { before: index, nowMs });
  }
  return findings;
}

/**
 * The metadata records of an empty topic whose existence keeps a streams application from starting. Its id is a hash, so that a
 * controller that continues the restore chooses the same one.
 */
export function markerRecords(
  name: string,
  { formerClusterId, brokers }: { formerClusterId: string; brokers: readonly NodeId[] },
): MetadataRecord[] {
  const bytes = createHash("sha256").update(`${formerClusterId} ${name}`).digest().subarray(0, 16);
  // A topic id must not begin with a dash.
  bytes[0]! &= 0x7f;
  const topicId: Uuid = bytes.toString("base64url");
  return [
    record("TopicRecord", { name, topicId }),
    partitionRecord({ topicId, partitionId: 0, replicas: brokers.slice(0, 3), leaderEpoch: 0 }, { hasRecords: false }),
  ];
}
