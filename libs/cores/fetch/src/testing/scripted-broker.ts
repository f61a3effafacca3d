import { newReadResult, type PartitionUpdate, type ReadRequest, type ReadResult } from "@moldau/contracts";
import type { CacheEffect } from "../cache/cache-context";
import { UPDATE_PARTITION_BYTES_MAX } from "../cache/limits";
import { batchAt } from "./batches";

type Call = CacheEffect & { kind: "subscribe" };

/** The leader of topic `t`, which responds only when a test says so. Each batch has one record. */
export class ScriptedBroker {
  /** By partition and offset. Compaction leaves undefined. */
  readonly logs: (Uint8Array | undefined)[][] = [[], [], []];
  /** The calls that wait, oldest first. */
  readonly calls: Call[] = [];
  readonly reads: (CacheEffect & { kind: "read" })[] = [];
  /** The highest mark that it has heard of. */
  fetchMark = 0;
  readonly subscribed = new Map<number, { partition: number; sentOffset: number; isFollowed: boolean }>();

  append(partition: number, sizeBytes: number): void {
    const log = this.logs[partition]!;
    log.push(batchAt(log.length, sizeBytes));
  }

  receive(call: Call): void {
    const { added, removed, followed, fetchMark } = call.request;
    this.calls.push(call);
    this.fetchMark = fetchMark!;
    for (const { handle } of removed) this.subscribed.delete(handle);
    for (const { handle, partition, fetchOffset } of added)
      this.subscribed.set(handle, { partition, sentOffset: fetchOffset, isFollowed: false });
    for (const { handle, committed, uncommitted } of followed) {
      const subscribed = this.subscribed.get(handle);
      if (subscribed) subscribed.isFollowed = committed || uncommitted;
    }
  }

  updates(): PartitionUpdate[] {
    return [...this.subscribed].map(([handle, subscribed]) => {
      const log = this.logs[subscribed.partition]!;
      const batches = log.slice(subscribed.sentOffset).filter((batch) => batch !== undefined);
      const fits = batches.reduce((sum, { length }) => sum + length, 0) <= UPDATE_PARTITION_BYTES_MAX;
      subscribed.sentOffset = log.length;
      const offsets = { highWatermark: log.length, lastStableOffset: log.length, logStartOffset: 0 };
      return { handle, result: { ...offsets, aborted: [], records: subscribed.isFollowed && fits ? batches : [] } };
    });
  }

  /** `segmentEnd`: an offset at which the read of each partition stops. */
  read(
    request: {
      maxBytes: number;
      partitions: Pick<ReadRequest["partitions"][number], "partition" | "fetchOffset" | "maxBytes" | "endOffset">[];
    },
    segmentEnd = Infinity,
  ): ReadResult[] {
    let totalBytes = 0;
    return request.partitions.map(({ partition, fetchOffset, maxBytes, endOffset = Infinity }) => {
      const log = this.logs[partition]!;
      const result = newReadResult({ topicId: "t", partition });
      const limitBytes = Math.min(totalBytes + maxBytes, request.maxBytes);
      let offset = fetchOffset;
      for (; offset < Math.min(log.length, endOffset, segmentEnd); offset++) {
        const batch = log[offset];
        if (batch === undefined) continue;
        if (totalBytes > 0 && totalBytes + batch.length > limitBytes) break;
        totalBytes += batch.length;
        result.records.push(batch);
      }
      return { ...result, isAtEnd: offset === log.length };
    });
  }
}
