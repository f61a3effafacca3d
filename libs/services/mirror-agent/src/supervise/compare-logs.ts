// Reads the batches at a given offset of a partition, in either cluster, and compares them.
import { KafkaError, kafkaErrorName } from "@moldau/base";
import { isCopyOf } from "@moldau/mirror";
import { type BatchHeader, HEADER_BYTES, readBatchHeader } from "@moldau/record-batch";
import { calls } from "../calls";
import type { LocalCluster, PartitionRef } from "../local-cluster";
import { MirrorError, notYet } from "../mirror-error";
import type { NamedPartition } from "../mirrored-partitions";
import type { Session } from "../session";
import { type Source, SOURCE_TIMEOUT_MS, type SourcePartition } from "../source/source";

interface Read {
  readonly fetchOffset: number;
  readonly maxBytes: number;
  readonly maxWaitMs?: number;
}

const NOTHING = new Uint8Array(0);

/** Returns a leader's result if it has no error. @throws MirrorError, with a retriable code unless the records are damaged */
export function succeeded<T extends { errorCode: number }>(result: T | undefined): T {
  if (result?.errorCode === KafkaError.NONE) return result;
  if (result?.errorCode === KafkaError.CORRUPT_MESSAGE)
    throw new MirrorError("some of its records are damaged; run moldau cluster health", KafkaError.CORRUPT_MESSAGE);
  throw notYet(`a leader has responded with ${kafkaErrorName(result?.errorCode ?? -1)}`);
}

/** Reads at least one batch; none if the log does not have the offset. */
export async function readAtSource(
  source: Source,
  { topic, partition }: SourcePartition,
  read: Read,
): Promise<Uint8Array> {
  const { topicId, partitions = [] } = source.topic(topic) ?? {};
  if (partitions[partition] === undefined) return NOTHING;
  const { fetchOffset, maxBytes, maxWaitMs = 0 } = read;
  const target = { nodeId: partitions[partition].leaderId, connection: 0, timeoutMs: SOURCE_TIMEOUT_MS };
  const topics = [{ topic, topicId, partitions: [{ partition, fetchOffset, partitionMaxBytes: maxBytes }] }];
  const result = (
    await source.client.request(target, calls.fetch, { maxBytes, maxWaitMs, minBytes: Math.sign(maxWaitMs), topics })
  ).responses[0]?.partitions[0];
  return result?.errorCode === KafkaError.OFFSET_OUT_OF_RANGE ? NOTHING : (succeeded(result).records ?? NOTHING);
}

/** Works like `readAtSource`, in this cluster. */
export async function readHere(
  local: LocalCluster,
  { topicId, partition, currentLeaderEpoch = -1 }: PartitionRef & { currentLeaderEpoch?: number },
  { maxWaitMs = 0, ...read }: Read,
): Promise<Uint8Array> {
  const position = { currentLeaderEpoch, lastFetchedEpoch: -1, logStartOffset: -1, highWatermark: -1 };
  const reader = {
    replicaId: -1,
    replicaEpoch: -1,
    isolationLevel: 0,
    rackId: "",
    maxWaitMs,
    minBytes: Math.sign(maxWaitMs),
  };
  const request = { ...reader, maxBytes: read.maxBytes, partitions: [{ topicId, partition, ...read, ...position }] };
  const leader = local.context.peers.broker(local.image.partition(topicId, partition)?.leader ?? -1);
  const [result] = (await leader.read(request, local.call())).partitions;
  return result?.errorCode === KafkaError.OFFSET_OUT_OF_RANGE ? NOTHING : Buffer.concat(succeeded(result).records);
}

/**
 * Whether the clusters have different batches at this offset; false if one of them has none. `copyIs` tells which cluster has
 * copied from the other. Leader epochs cannot show the difference, because a restore from older disks uses the same epochs
 * again.
 */
export async function differsAt(
  { source, local }: Session,
  partition: NamedPartition,
  { offset, copyIs }: { offset: number; copyIs: "here" | "at-source" },
): Promise<boolean> {
  if (offset < 0) return false;
  const read = { fetchOffset: offset, maxBytes: 1 };
  const both = await Promise.all([readHere(local, partition, read), readAtSource(source, partition, read)]);
  const [here, there] = both.map((bytes): BatchHeader | undefined => {
    const header = bytes.length < HEADER_BYTES ? undefined : readBatchHeader(bytes, 0);
    return header !== undefined && header.baseOffset <= offset ? header : undefined;
  });
  if (here === undefined || there === undefined) return false;
  return !(copyIs === "here" ? isCopyOf(here, there) : isCopyOf(there, here));
}
