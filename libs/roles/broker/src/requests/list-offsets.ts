import { KafkaError } from "@moldau/base";
import type { OffsetsPartition, OffsetsReply, OffsetsRequest, OffsetsResult } from "@moldau/contracts";
import { CompressionError } from "@moldau/compression";
import { CorruptBatchError, isControl, readBatchHeader } from "@moldau/record-batch";
import { mapInTurns, within } from "@moldau/host";
import type { ReaderKind } from "@moldau/partition";
import { type PartitionLog, StorageError } from "@moldau/segment-store";
import type { BrokerCore } from "../broker-core";
import { RemoteOffsets } from "../tiering/remote-offsets";
import { CallTiming } from "./call-timing";
import { noteEnd, writtenAtMs } from "./write-times";

/** Kafka's special timestamps. */
const LATEST = -1;
const EARLIEST = -2;
const MAX_TIMESTAMP = -3;
const EARLIEST_LOCAL = -4;
const LATEST_TIERED = -5;
const EARLIEST_PENDING_UPLOAD = -6;

const MARKER_BYTES_MAX = 256;
/** The `replicaId` of a consumer. */
const CONSUMER = -1;
const READ_COMMITTED = 1;

type Lookup = Pick<OffsetsRequest, "replicaId" | "isolationLevel" | "notesEnds"> & { timeoutMs?: number };

/** Offsets by timestamp or special timestamp (KIP-79). If there is none, the response is offset -1 without an error. */
export function createListOffsets(core: BrokerCore): (request: OffsetsRequest) => Promise<OffsetsReply> {
  return async (request) => {
    const timing = new CallTiming(core);
    await timing.during("queueUs", core.partitions.whenReady(request.partitions));
    const partitions = await mapInTurns(core.clock, request.partitions, (asked) => {
      const listed = listOffset(core, request, asked);
      const phase = phaseOf(core, asked);
      return phase === undefined ? listed : timing.during(phase, listed);
    });
    return { partitions, phases: timing.phases() };
  };
}

/** What a lookup waits for. A search in a tiered partition begins in the bucket, once local segments have been deleted. */
function phaseOf(core: BrokerCore, { topicId, partition, timestamp }: OffsetsPartition) {
  const hosted = core.partitions.get(topicId, partition);
  if (hosted === undefined || timestamp === LATEST || timestamp === EARLIEST_LOCAL) return undefined;
  const needsManifest = timestamp === LATEST_TIERED || timestamp === EARLIEST_PENDING_UPLOAD;
  if (hosted.settings.tier.isTiered && (needsManifest || hosted.log.logStartOffset > 0)) return "downloadUs";
  return timestamp >= 0 || timestamp === MAX_TIMESTAMP ? "diskUs" : undefined;
}

/** Looks up one partition that is open. */
export function listOffset(core: BrokerCore, request: Lookup, asked: OffsetsPartition): Promise<OffsetsResult> {
  const { topicId, partition } = asked;
  const listed = listOne(core, request, asked);
  if (!core.partitions.get(topicId, partition)?.remote) return listed;
  const timeoutMs = Math.min(
    request.timeoutMs || Infinity,
    core.config.number("remote.list.offsets.request.timeout.ms"),
  );
  const none = { topicId, partition, timestamp: -1, offset: -1, leaderEpoch: -1 };
  return within(timeoutMs, listed, { errorCode: KafkaError.REQUEST_TIMED_OUT, ...none });
}

async function listOne(core: BrokerCore, request: Lookup, asked: OffsetsPartition): Promise<OffsetsResult> {
  const { topicId, partition, timestamp } = asked;
  const resultOf = (errorCode: number, found?: { timestamp?: number; offset: number; leaderEpoch?: number }) => ({
    topicId,
    partition,
    errorCode,
    timestamp: found?.timestamp ?? -1,
    offset: found?.offset ?? -1,
    leaderEpoch: found?.leaderEpoch ?? -1,
  });
  const hosted = core.partitions.get(topicId, partition);
  if (!hosted) return resultOf(core.partitions.absence(asked));
  const { replica, log } = hosted;
  const error = replica.checkLeader(asked.currentLeaderEpoch);
  if (error !== KafkaError.NONE) return resultOf(error);
  const consumerKind = request.isolationLevel === READ_COMMITTED ? "committed" : "uncommitted";
  const reader: ReaderKind = request.replicaId === CONSUMER ? consumerKind : "log-end";
  const latest = replica.latestOffset(reader);
  const tiers = hosted.settings.tier.isTiered ? new RemoteOffsets(hosted) : undefined;
  try {
    if (tiers && timestamp === EARLIEST) return resultOf(KafkaError.NONE, await tiers.earliest());
    if (timestamp === LATEST_TIERED) return resultOf(KafkaError.NONE, await tiers?.latestTiered());
    if (timestamp === EARLIEST_PENDING_UPLOAD) return resultOf(KafkaError.NONE, await tiers?.earliestPendingUpload());
    if (timestamp === EARLIEST || timestamp === EARLIEST_LOCAL) {
      const offset = replica.logStartOffset;
      if (tiers && request.replicaId >= 0) core.tiering.noteRestartingFollower(hosted);
      return resultOf(KafkaError.NONE, { offset, leaderEpoch: log.epochForOffset(offset) });
    }
    if (timestamp === LATEST) {
      if (latest.error !== KafkaError.NONE) return resultOf(latest.error);
      // Coordinators measure the lag of groups with three extensions of LATEST. `writtenOffset` asks when that record was
      // written, `notesEnds` keeps the end offset as a sample for such estimates, and `markersMax` leaves out up to that many
      // trailing transaction markers.
      if (asked.writtenOffset !== undefined) {
        const offset = asked.writtenOffset;
        return resultOf(KafkaError.NONE, { offset, timestamp: await writtenAtMs(hosted, offset, latest.offset) });
      }
      if (request.notesEnds) noteEnd(hosted, core.clock.nowMs(), latest.offset);
      if (asked.markersMax) {
        const floor = Math.max(replica.logStartOffset, latest.offset - asked.markersMax);
        return resultOf(KafkaError.NONE, { offset: await offsetBeforeMarkers(log, { floor, end: latest.offset }) });
      }
      return resultOf(KafkaError.NONE, { offset: latest.offset, leaderEpoch: log.leaderEpochs.latest()?.epoch });
    }
    if (timestamp < 0 && timestamp !== MAX_TIMESTAMP) return resultOf(KafkaError.NONE);
    const searched = tiers ?? log;
    const found = await (timestamp === MAX_TIMESTAMP
      ? searched.maxTimestampOffset()
      : searched.offsetForTimestamp(timestamp));
    if (found && found.offset < replica.readable(reader)) return resultOf(KafkaError.NONE, found);
    // A matching record may not be readable yet, so a search by timestamp fails while the latest offset is unavailable.
    return resultOf(timestamp >= 0 ? latest.error : KafkaError.NONE);
  } catch (failure) {
    // The batch with the result is damaged, or larger than the broker decompresses.
    if (failure instanceof CompressionError || failure instanceof CorruptBatchError) return resultOf(failure.code);
    if (!(failure instanceof StorageError)) throw failure;
    // The replica has moved to another log directory.
    if (hosted.isMoving || hosted.log !== log) return hosted.whenIdle().then(() => listOffset(core, request, asked));
    return resultOf(failure.code);
  }
}

/**
 * Returns the offset at which the transaction markers before `end` begin. A marker is small, so a batch that exceeds the
 * limit of the read has records.
 */
async function offsetBeforeMarkers(
  log: PartitionLog,
  { floor, end }: Record<"floor" | "end", number>,
): Promise<number> {
  for (let offset = end; offset > floor; offset--) {
    const read = await log.read({
      fetchOffset: offset - 1,
      upToOffset: offset,
      maxBytes: MARKER_BYTES_MAX,
      atLeastOne: false,
    });
    const isMarker = read.sizeBytes > 0 && isControl(readBatchHeader(read.chunks[0]!, 0).attributes);
    read.release();
    if (!isMarker) return offset;
  }
  return floor;
}
