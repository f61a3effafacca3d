// Reads logs from the disks with `libs/wire/record-batch` alone, and as a consumer.
import { gunzipSync } from "node:zlib";
import {
  type BatchAt,
  batchesOf,
  checkCrc,
  CorruptBatchError,
  isControl,
  isTransactional,
  readRecords,
} from "@moldau/record-batch";
import { nameOf, type TopicPartition } from "../clients/client";
import type { SimulatedNode } from "../node/simulated-node";
import { type Batch, type Entry, Log } from "./model";
import type { Site } from "./site";

function entryOf({ offset, key, value }: { offset: number; key: Uint8Array | null; value: Uint8Array | null }): Entry {
  return { offset, key: String(Buffer.from(key ?? [])), value: String(Buffer.from(value ?? [])) };
}

/** After a power cut, a segment may end with damaged batches, which the broker's recovery removes. */
function* intactBatchesOf(file: Uint8Array): Generator<BatchAt, void> {
  try {
    for (const batch of batchesOf(file)) {
      if (!checkCrc(file, batch.position, batch.header)) return;
      yield batch;
    }
  } catch (error) {
    if (!(error instanceof CorruptBatchError)) throw error;
  }
}

/** The log at this instant. The node may be dead. */
export async function logOnDisk(node: SimulatedNode, at: TopicPartition): Promise<Log> {
  const disk = node.disk.copy("snapshot");
  disk.latency = () => Promise.resolve();
  const directory = `/data/${nameOf(at)}`;
  const names = (await disk.list(directory).catch(() => [])).map(({ name }) => name);
  const batches: Batch[] = [];
  // For a moment, a cleaned segment is only in its swap file, as in Kafka.
  for (const name of names.filter((each) => /\.log(\.swap)?$/.test(each)).sort()) {
    const file = disk.contentOf(`${directory}/${name}`);
    for (const { header, position } of intactBatchesOf(file)) {
      const { baseOffset, attributes, producerId } = header;
      // Segments overlap while the cleaner replaces them.
      if (baseOffset < (batches.at(-1)?.endOffset ?? 0)) continue;
      const records = readRecords(file, position, (_, packed) => gunzipSync(packed));
      batches.push({
        baseOffset,
        endOffset: baseOffset + header.lastOffsetDelta + 1,
        leaderEpoch: header.partitionLeaderEpoch,
        producerId,
        isTransactional: isTransactional(attributes),
        control: isControl(attributes) ? records[0] && Buffer.from(records[0].key!).readInt16BE(2) : undefined,
        records: isControl(attributes) ? [] : records.map(entryOf),
        bytes: Buffer.from(file.subarray(position, position + header.sizeBytes)),
      });
    }
  }
  return new Log(batches);
}

export function replicaLogs(site: Site, at: TopicPartition): Promise<Log[]> {
  return Promise.all((site.stateOf(at)?.replicas ?? []).map((nodeId) => logOnDisk(site.node(nodeId), at)));
}

/** The most recent log among the replicas, which has all committed records. */
export async function newestLog(site: Site, at: TopicPartition): Promise<Log> {
  const logs = await replicaLogs(site, at);
  return logs.sort((a, b) => b.lastEpoch - a.lastEpoch || b.endOffset - a.endOffset)[0] ?? new Log([]);
}

/** What a read_committed consumer gets in this range. */
export async function readCommitted(
  { admin }: Site,
  at: TopicPartition,
  { startOffset, endOffset }: { startOffset: number; endOffset: number },
): Promise<Entry[] | undefined> {
  const entries: Entry[] = [];
  for (let offset = startOffset; offset < endOffset;) {
    const { records, nextOffset } = await admin.readRecords(
      { ...at, offset },
      { bytesMax: 100_000, isolation: "read_committed" },
    );
    if (nextOffset <= offset) return undefined;
    entries.push(...[...records].map(entryOf));
    offset = nextOffset;
  }
  return entries.filter(({ offset }) => offset < endOffset);
}

/** The log start offset, the high watermark or the last stable offset. */
export async function offsetOf(
  { admin }: Site,
  at: TopicPartition,
  which: "start" | "end" | "stable",
): Promise<number> {
  const isolation = which === "stable" ? "read_committed" : "read_uncommitted";
  return (await admin.listOffsets([at], which === "start" ? "earliest" : "latest", { isolation })).get(nameOf(at))!;
}
