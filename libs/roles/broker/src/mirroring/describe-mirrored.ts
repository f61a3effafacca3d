// A mirror copies the topics of another cluster, its source, with the same offsets. Its fetchers run in gateways, and use this
// one request for their exchanges with the local leaders. A query can report the source's offsets, wait for a commit, take the
// dead letters that must be written at the source, or truncate a replica for a failback. The response has the partition's
// offsets and lag, in which -1 means unknown.
import { KafkaError } from "@moldau/base";
import {
  type DescribeMirroredReply,
  type DescribeMirroredRequest,
  type MirroredPartitionQuery,
  MirroredPartitionState,
  type MirrorEnd,
  type SourceReport,
} from "@moldau/contracts";
import { mapInTurns } from "@moldau/host";
import { lastOffset } from "@moldau/record-batch";
import { StorageError } from "@moldau/segment-store";
import type { BrokerCore } from "../broker-core";
import { copiedEndOf, lagMsOf, type LedMirror, ledMirror, readHeaderAt, untilCommitted } from "./led-mirror";
import { ownSeal } from "./mirrored-partition";
import { truncateFrozen } from "./truncate-frozen";

const METADATA_WAIT_MS = 500;
const NO_BYTES = new Uint8Array(0);

/** Receives the reports of fetchers, and describes the mirrored partitions that this broker leads. */
export function createDescribeMirrored(
  core: BrokerCore,
): (request: DescribeMirroredRequest) => Promise<DescribeMirroredReply> {
  return async ({ partitions, includesLastBatch, metadataOffset }) => {
    const { observer, clock } = core;
    if (observer.image.offset < metadataOffset)
      await observer.waitFor(metadataOffset, METADATA_WAIT_MS).catch(() => undefined);
    if (observer.image.offset < metadataOffset)
      return { partitions: partitions.map(() => emptyState(KafkaError.NOT_LEADER_OR_FOLLOWER)) };
    if (includesLastBatch) await core.partitions.whenReady(partitions);
    return { partitions: await mapInTurns(clock, partitions, (query) => describeOne(core, query, includesLastBatch)) };
  };
}

/** Returns a state that has only an error code. Decoding no bytes gives the default of each field. */
function emptyState(errorCode: number): MirroredPartitionState {
  return { ...MirroredPartitionState.decode(NO_BYTES), errorCode };
}

async function describeOne(
  core: BrokerCore,
  query: MirroredPartitionQuery,
  includesLastBatch: boolean,
): Promise<MirroredPartitionState> {
  const { truncationOffset, lettersOutcome } = query;
  if (truncationOffset !== undefined)
    return { ...emptyState(KafkaError.NONE), ...(await truncateFrozen(core, query, truncationOffset)) };
  const hosted = ledMirror(core, query);
  if (typeof hosted === "number") return emptyState(hosted);
  const { replica } = hosted;
  if (query.report && hosted.mirror.topic.state === "copying") applyReport(core, hosted, query.report);
  const isDone = () => replica.highWatermark >= query.awaitedOffset;
  await untilCommitted(core, hosted, { isDone, waitMs: query.maxWaitMs });
  if (ledMirror(core, query) !== hosted) return emptyState(KafkaError.NOT_LEADER_OR_FOLLOWER);
  const state = stateOf(core, hosted);
  if (lettersOutcome) hosted.mirror.letters.get(lettersOutcome.id)?.done(lettersOutcome);
  if (query.takesLetters) state.letters = hosted.mirror.takeLetters();
  if (!includesLastBatch) return state;
  try {
    return { ...state, lastBatchHeader: await lastBatchHeader(hosted) };
  } catch (error) {
    if (error instanceof StorageError) return emptyState(error.code);
    throw error;
  }
}

function applyReport(core: BrokerCore, hosted: LedMirror, report: SourceReport): void {
  const nowMs = core.clock.monotonicMs();
  const watch = hosted.mirror.watch(nowMs);
  watch.problem = report.problem;
  if (report.endOffset >= 0) watch.report(report.endOffset, nowMs - report.ageMs);
  const startOffset = Math.min(report.startOffset, hosted.replica.highWatermark);
  // A failure is ignored, because the next report tries again.
  if (startOffset > hosted.logStartOffset) followLogStart(core, hosted, startOffset).catch(() => undefined);
}

async function followLogStart({ tiering }: BrokerCore, hosted: LedMirror, offset: number): Promise<void> {
  if (hosted.settings.tier.isTiered) await tiering.raiseLogStart(hosted, offset);
  if (!hosted.replica.isLeader || hosted.isBusy) return;
  await hosted.log.advanceLogStartOffset(offset);
  hosted.replica.onLogStartOffset(hosted.log.logStartOffset);
  hosted.settle();
}

function stateOf({ clock }: BrokerCore, hosted: LedMirror): MirroredPartitionState {
  const { highWatermark, lastStableOffset, assignedEndOffset } = hosted.replica;
  const nowMs = clock.monotonicMs();
  const watch = hosted.mirror.watch(nowMs);
  const { sourceEndOffset, problem } = watch;
  const completeMs = watch.completeMs(copiedEndOf(hosted));
  return {
    errorCode: KafkaError.NONE,
    logStartOffset: hosted.logStartOffset,
    logEndOffset: assignedEndOffset,
    highWatermark,
    lastStableOffset,
    lastBatchHeader: NO_BYTES,
    sourceEndOffset,
    lagMs: sourceEndOffset < 0 ? -1 : Math.round(lagMsOf(hosted, clock)),
    completeAgeMs: completeMs === undefined ? -1 : Math.round(nowMs - completeMs),
    bytesPerSecond: Math.round(watch.bytesPerSecond(nowMs)),
    problem,
    watchedMs: Math.round(watch.watchedMs(copiedEndOf(hosted))),
    writers: watch.writers(nowMs).map(({ atMs, ...writer }) => ({ ...writer, ageMs: Math.round(nowMs - atMs) })),
    unclaimedAgeMs: Math.round(watch.unclaimedAgeMs(nowMs)),
    end: committedEnd(hosted),
    unchangedMs: sourceEndOffset < 0 ? undefined : Math.round(nowMs - watch.changedMs),
    letters: [],
  };
}

/**
 * Returns where the source's records end, once this cluster has taken the topic over and the seal that marks that end is
 * committed.
 */
function committedEnd(hosted: LedMirror): MirrorEnd | undefined {
  const seal = ownSeal(hosted);
  if (seal === undefined || hosted.replica.highWatermark <= seal.lastOffset) return undefined;
  const { endOffset, stableOffset } = seal;
  const lastEpoch = hosted.log.epochForOffset(endOffset - 1) ?? -1;
  return { endOffset, stableOffset, lastEpoch, abortedProducerIds: hosted.mirror.abortedProducerIds };
}

function lastBatchHeader(hosted: LedMirror): Uint8Array | Promise<Uint8Array> {
  const { lastCopied } = hosted.mirror;
  const endOffset = hosted.replica.assignedEndOffset;
  if (lastCopied && lastOffset(lastCopied.header) + 1 === endOffset) return lastCopied.bytes;
  return endOffset > hosted.logStartOffset ? readHeaderAt(hosted, endOffset - 1, endOffset) : NO_BYTES;
}
