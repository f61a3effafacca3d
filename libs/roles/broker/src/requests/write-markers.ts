import { KafkaError, type KafkaErrorCode } from "@moldau/base";
import type {
  PartitionResult,
  TopicPartitionRef,
  TransactionMarker,
  WriteMarkersReply,
  WriteMarkersRequest,
} from "@moldau/contracts";
import { mapInTurns } from "@moldau/host";
import { isInternalTopic } from "@moldau/metadata";
import { buildControlBatch, readBatchHeader } from "@moldau/record-batch";
import { appendOwnBatch } from "./batch-append";
import type { BrokerCore } from "../broker-core";
import { CallTiming } from "./call-timing";

/** How many markers of one request are written at a time. */
const AT_ONCE = 1_000;

/**
 * Ends transactions: appends a control batch to each partition that this broker leads, and responds when the in-sync replicas
 * have it. A repeated marker succeeds without a second batch. Only coordinators write to partitions of their own topics
 * (INVALID_TOPIC_EXCEPTION). Source: KIP-98, KIP-890; WriteTxnMarkers.
 */
export function createWriteMarkers(core: BrokerCore): (request: WriteMarkersRequest) => Promise<WriteMarkersReply> {
  return async ({ markers, timeoutMs }) => {
    const timing = new CallTiming(core);
    const endMs = core.clock.monotonicMs() + timeoutMs;
    const results: PartitionResult[][] = markers.map(() => []);
    let batch: MarkerWrite[] = [];
    const write = async (): Promise<void> => {
      for (const [i, result] of (await writeBatch(core, batch, endMs, timing)).entries())
        results[batch[i]!.markerIndex]!.push(result);
      batch = [];
    };
    for (const [markerIndex, marker] of markers.entries()) {
      const template = templateOf(marker, core.clock.nowMs());
      for (const asked of marker.partitions) {
        batch.push({ markerIndex, asked, marker, template });
        if (batch.length === AT_ONCE) await write();
      }
    }
    if (batch.length > 0) await write();
    return { markers: results.map((partitions) => ({ partitions })), phases: timing.phases() };
  };
}

/** Writes a marker like one partition of a request, but appends it before returning, so no batch can come between a decision and it. */
export async function writeMarker(
  core: BrokerCore,
  asked: TopicPartitionRef,
  marker: TransactionMarker,
  timeoutMs: number,
): Promise<PartitionResult> {
  const template = templateOf(marker, core.clock.nowMs());
  return writeOne(core, { markerIndex: 0, asked, marker, template }, core.clock.monotonicMs() + timeoutMs);
}

/** One marker for one partition. `template` is the marker's control batch, which all its partitions share. */
interface MarkerWrite {
  readonly markerIndex: number;
  readonly asked: TopicPartitionRef;
  readonly marker: TransactionMarker;
  readonly template: Uint8Array;
}

/** Markers of one partition are written in the order of the request. */
async function writeBatch(
  core: BrokerCore,
  writes: readonly MarkerWrite[],
  endMs: number,
  timing: CallTiming,
): Promise<PartitionResult[]> {
  await timing.during("queueUs", core.partitions.whenReady(writes.map(({ asked }) => asked)));
  for (const { asked } of writes) {
    const log = core.partitions.get(asked.topicId, asked.partition)?.log;
    if (log?.isQueueFull) await timing.during("backlogUs", log.whenWritable());
  }
  return mapInTurns(core.clock, writes, (write) => writeOne(core, write, endMs, timing));
}

function templateOf({ producerId, producerEpoch, coordinatorEpoch, commit }: TransactionMarker, nowMs: number) {
  const kind = commit ? ("commit" as const) : ("abort" as const);
  return buildControlBatch({ marker: { kind, producerId, producerEpoch, coordinatorEpoch }, timestamp: nowMs });
}

function writeOne(
  core: BrokerCore,
  { asked, marker: { transactionVersion }, template }: MarkerWrite,
  endMs: number,
  timing?: CallTiming,
): Promise<PartitionResult> | PartitionResult {
  const { topicId, partition } = asked;
  const resultOf = (errorCode: KafkaErrorCode): PartitionResult => ({ topicId, partition, errorCode });
  const hosted = core.partitions.get(topicId, partition);
  if (!hosted) return resultOf(core.partitions.absence(asked));
  if (isInternalTopic(hosted.topic)) return resultOf(KafkaError.INVALID_TOPIC_EXCEPTION);
  if (hosted.isBusy) return resultOf(KafkaError.NOT_LEADER_OR_FOLLOWER);
  const startMs = core.clock.monotonicMs();
  const leftMs = endMs - startMs;
  if (leftMs <= 0) return resultOf(KafkaError.REQUEST_TIMED_OUT);
  // Base offset and epoch are patched in place, so each partition needs a copy.
  const records = template.slice();
  const batch = { records, header: readBatchHeader(records, 0), ownerEpoch: -1, transactionVersion };
  return appendOwnBatch(core, hosted, batch, leftMs).then(({ error, awaitedId }) => {
    timing?.noteReplica(awaitedId, startMs);
    return resultOf(error);
  });
}
