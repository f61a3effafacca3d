// Serves `Broker.Read`. The request's `replicaId` identifies the reader: a follower's node id, -1 for a consumer, or -2 for a
// coordinator.
//
// A pass reads each partition once, through the steps in `readOne`. A partition is busy while its role changes or its log is
// truncated or moved. Only a move, which keeps the records, lets reads continue.
import { KafkaError, type KafkaErrorCode, offAbort, onAbort } from "@moldau/base";
import {
  microseconds,
  newPhases,
  newReadResult,
  type Phases,
  type LocalReadResult,
  type ReadPartition,
  type ReadReply,
  type ReadRequest,
} from "@moldau/contracts";
import { responseNeeds } from "@moldau/fetch";
import { LoopTurn, TURN_PARTS } from "@moldau/host";
import { isActive } from "@moldau/metadata";
import { divergence, type ReaderKind } from "@moldau/partition";
import type { CallContext } from "@moldau/rpc";
import { StorageError } from "@moldau/segment-store";
import { pausedMs } from "@moldau/telemetry";
import { EXPECTED_OF_READS } from "../broker-metrics";
import { readWithoutSeals } from "../mirroring/read-without-seals";
import { leaderHint } from "./leader-hint";
import { type BrokerCore, sharesKernel } from "../broker-core";
import { endOfEpochIn, isStillToCopy } from "../mirroring/local-access";
import type { HostedPartition } from "../partitions/hosted-partition";
import { readLog } from "../partitions/read-log";
import { ReadWait, type ReadEvents } from "../partitions/read-wait";
import { RepeatedFetches } from "../repair/repeated-fetches";

/** `replica_id` of a coordinator, which reads to the end of the log. */
const COORDINATOR = -2;
/** One fetch begins at most this many downloads. Those of hundreds of partitions would evict each other from the cache. */
const DOWNLOADS_MAX = 16;
/**
 * A follower's read returns what it has after this time. A slow disk may need longer for a thousand logs than a follower waits,
 * and each repetition of that fetch would time out too.
 */
const FOLLOWER_PASS_MS = 1_000;

/** The outcome of reading each partition of a request once. */
interface ReadPass {
  results: LocalReadResult[];
  /** This and the next two are the arguments of `responseNeeds`. */
  shareBytes: number;
  sizeBytes: number;
  leavesRecords: boolean;
  /** The response must not wait: it has an error, a divergence, or a high watermark that the reader does not know. */
  urgent: boolean;
  /** Partitions that this reader must wait for: the replication throttle holds them back, or their leader is new. */
  withheld: HostedPartition[];
  /** The partitions that were read; the read may wait for more of their records. */
  hosted: HostedPartition[];
  /** The offset up to which each partition was readable, by the index of `hosted`. */
  bounds: number[];
  /** The `changes` of each partition at that time, by the index of `hosted`. */
  changes: number[];
  /** The total of each partition's readable bytes at that time, by the index of `hosted`. */
  totalBytes: number[];
  /** Downloads from remote storage. The read may wait for them, but only while it has too few other records. */
  loading: Promise<void>[];
  /** The age of the oldest of them. */
  downloadAgeMs: number;
  call: Pick<CallContext, "lend" | "acceptsFileRanges">;
  /** When the pass began (monotonic). */
  startedMs: number;
}

/**
 * Reads whole batches, at most `max_bytes`, but always one batch of the first partition that has any (KIP-74). If the response
 * is not ready (`responseNeeds`), the read waits for events of the partitions and reads once more. It counts the bytes that become readable and so
 * does not look at all partitions on each event, as Kafka's purgatory does.
 */
export function createRead(core: BrokerCore): (request: ReadRequest, call: CallContext) => Promise<ReadReply> {
  return async (request, call) => {
    const arrivedMs = core.clock.monotonicMs();
    // A follower fetches again soon, and its other partitions must not wait for one that is being opened.
    const waiting = request.replicaId >= 0 ? undefined : core.partitions.whenReady(request.partitions);
    if (waiting) await waiting;
    // Without an `await`, no append can come between a read that finds nothing and its wait.
    const first = readAll(core, request, call);
    let pass = first instanceof Promise ? await first : first;
    const phases = newPhases();
    phases.queueUs = microseconds(pass.startedMs - arrivedMs);
    const canWait = pass.hosted.length + pass.withheld.length > 0;
    // As in Kafka, a reader that does not wait for new records still waits for a download.
    const lacksDownload = pass.loading.length > 0 && pass.sizeBytes === 0 && request.maxWaitMs >= 0 && !pass.urgent;
    const { missingBytes } = responseNeeds(request, pass.shareBytes, pass);
    const lacksBytes = request.maxWaitMs > 0 && missingBytes > 0 && !pass.urgent && canWait;
    const mustWait = lacksDownload || lacksBytes;
    if (mustWait && !call.signal?.aborted) {
      const waitMs = noteRead(core, pass, phases);
      await untilReadable(core, request, pass, call);
      // The caller has gone, and the position that a follower reported may be outdated.
      if (call.signal?.aborted) return { partitions: pass.results };
      pass = await readAll(core, request, call);
      phases[lacksDownload ? "downloadUs" : "idleUs"] = microseconds(pass.startedMs - waitMs);
    }
    if (request.isForCache !== true) updateMetrics(core, request, pass);
    if (request.replicaId >= 0) return { partitions: pass.results, streamVersion: core.streamVersion };
    phases.totalUs = microseconds(noteRead(core, pass, phases) - arrivedMs);
    if (pass.sizeBytes === 0) phases.downloadAgeUs = microseconds(pass.downloadAgeMs);
    return { partitions: pass.results, phases };
  };
}

/** Adds a pass that has just ended to the time of the disk, unless the process stood still. Returns the time. */
function noteRead({ clock, tracing }: BrokerCore, { startedMs }: ReadPass, phases: Phases): number {
  const nowMs = clock.monotonicMs();
  phases.diskUs += microseconds(nowMs - startedMs - pausedMs(tracing.lastPause(nowMs), startedMs, nowMs));
  return nowMs;
}

/** Returns how far this reader may read, and which growth of the log wakes it. */
function readerOf(request: ReadRequest): { kind: ReaderKind; events: ReadEvents } {
  if (request.replicaId !== -1) return { kind: "log-end", events: "written" };
  return request.isolationLevel === 1
    ? { kind: "committed", events: "stable" }
    : { kind: "uncommitted", events: "committed" };
}

function untilReadable(core: BrokerCore, request: ReadRequest, pass: ReadPass, call: CallContext): Promise<void> {
  return new Promise((resolve) => {
    const wait = new ReadWait({
      partitions: pass.hosted,
      unreadable: pass.withheld,
      events: readerOf(request).events,
      missingBytes: responseNeeds(request, pass.shareBytes, pass).missingBytes,
      maxWaitMs:
        pass.loading.length > 0 && pass.sizeBytes === 0
          ? core.config.number("remote.fetch.max.wait.ms")
          : request.maxWaitMs,
      wantsHighWatermark: request.replicaId >= 0,
      timers: core.timers,
      done: () => {
        offAbort(call.signal, giveUp);
        resolve();
      },
    });
    const giveUp = () => wait.end();
    onAbort(call.signal, giveUp);
    for (const loading of pass.loading) void loading.then(giveUp);
    // The log read is asynchronous: a partition may have changed between the read and this wait.
    const { kind, events } = readerOf(request);
    pass.hosted.forEach(({ replica, changes, readWaits }, i) => {
      const newBytes = readWaits.totalBytes[events] - pass.totalBytes[i]!;
      // The sizes of batches from before the log was opened are not known.
      const hasUncountedRecords = newBytes === 0 && replica.readable(kind) > pass.bounds[i]!;
      if (hasUncountedRecords || changes !== pass.changes[i]) wait.end();
      else if (newBytes > 0) wait.onBytes(newBytes);
    });
  });
}

/**
 * Reads each partition once, without waiting for new records. Returns a promise only if there are records, or very many
 * partitions.
 */
function readAll(core: BrokerCore, request: ReadRequest, call: ReadPass["call"]): ReadPass | Promise<ReadPass> {
  const pass: ReadPass = {
    results: [],
    // Followers and coordinators are few, and clients wait for them: they are not limited.
    shareBytes: request.replicaId === -1 ? core.responseMemory.share() : Infinity,
    sizeBytes: 0,
    leavesRecords: false,
    urgent: false,
    withheld: [],
    hosted: [],
    bounds: [],
    changes: [],
    totalBytes: [],
    loading: [],
    downloadAgeMs: 0,
    call,
    startedMs: core.clock.monotonicMs(),
  };
  core.metrics.partitionReads.value += request.partitions.length;
  if (request.partitions.length > TURN_PARTS) return readRest(core, request, pass);
  for (const asked of request.partitions) {
    const result = readOne(core, request, asked, pass);
    if (result instanceof Promise) return readRest(core, request, pass, result);
    pass.results.push(result);
  }
  return pass;
}

async function readRest(
  core: BrokerCore,
  request: ReadRequest,
  pass: ReadPass,
  reading?: Promise<LocalReadResult>,
): Promise<ReadPass> {
  const turn = new LoopTurn(core.clock);
  if (reading !== undefined) pass.results.push(await reading);
  for (const asked of request.partitions.slice(pass.results.length)) {
    if (turn.isOver()) await turn.next();
    const result = readOne(core, request, asked, pass);
    pass.results.push(result instanceof Promise ? await result : result);
  }
  return pass;
}

/** One partition of a read request, with its response so far. */
interface PartitionRead {
  readonly core: BrokerCore;
  readonly request: ReadRequest;
  readonly asked: ReadPartition;
  readonly pass: ReadPass;
  readonly result: LocalReadResult;
  readonly hosted: HostedPartition;
}

/** A step returns a result if it completes the response, or undefined to continue with the next step. */
type StepResult = LocalReadResult | undefined;

function readOne(
  core: BrokerCore,
  request: ReadRequest,
  asked: ReadPartition,
  pass: ReadPass,
): LocalReadResult | Promise<LocalReadResult> {
  const result = newReadResult(asked);
  const hosted = core.partitions.get(asked.topicId, asked.partition);
  if (!hosted) return reject({ core, asked, pass, result }, core.partitions.absence(asked));
  const one: PartitionRead = { core, request, asked, pass, result, hosted };
  return (
    checkRole(one) ??
    checkOffset(one) ??
    redirectToRack(one) ??
    awaitHighWatermark(one) ??
    noteFollower(one) ??
    readIfAny(one)
  );
}

function reject(
  { core, asked, pass, result }: Pick<PartitionRead, "core" | "asked" | "pass" | "result">,
  error: number,
): LocalReadResult {
  result.errorCode = error;
  pass.urgent = true;
  if (error === KafkaError.NOT_LEADER_OR_FOLLOWER || error === KafkaError.FENCED_LEADER_EPOCH) {
    Object.assign(result, leaderHint(core, asked));
  }
  return result;
}

/** Whether this broker may serve the reader, in the leader epoch that the reader knows. */
function checkRole(one: PartitionRead): StepResult {
  const { hosted } = one;
  if (hosted.isBusy && !hosted.isMoving) return reject(one, KafkaError.NOT_LEADER_OR_FOLLOWER);
  const error = epochError(one);
  return error === KafkaError.NONE ? undefined : reject(one, error);
}

function epochError({ request, asked, hosted: { replica } }: PartitionRead): KafkaErrorCode {
  const { currentLeaderEpoch } = asked;
  return mayReadFromFollower(request)
    ? replica.checkEpoch(currentLeaderEpoch)
    : replica.checkLeader(currentLeaderEpoch);
}

/** Only a consumer that names its rack may read from a follower (KIP-392). */
function mayReadFromFollower({ replicaId, rackId }: ReadRequest): boolean {
  return replicaId === -1 && rackId !== "";
}

/** Whether the log has the offset, and a follower's log is the same as this one up to there. */
function checkOffset(one: PartitionRead): StepResult {
  const { core, request, asked, pass, result, hosted } = one;
  const { replica } = hosted;
  const { fetchOffset } = asked;
  setBounds(one);
  if (request.replicaId < 0 && hosted.isRemote(fetchOffset)) return undefined;
  if (fetchOffset < replica.logStartOffset) return reject(one, KafkaError.OFFSET_OUT_OF_RANGE);
  if (mustRestartFromBucket(one)) return reject(one, KafkaError.OFFSET_OUT_OF_RANGE);
  if (asked.lastFetchedEpoch >= 0) {
    const { lastFetchedEpoch } = asked;
    const diverging = divergence({ lastFetchedEpoch, fetchOffset }, endOfEpochIn(hosted, lastFetchedEpoch));
    if (diverging && diverging.endOffset < 0) return reject(one, KafkaError.OFFSET_OUT_OF_RANGE);
    if (diverging) {
      result.divergingEpoch = diverging.epoch;
      result.divergingEndOffset = diverging.endOffset;
      pass.urgent = true;
      return result;
    }
  }
  const outOfRange = replica.checkOffset(fetchOffset);
  if (outOfRange === KafkaError.NONE) return undefined;
  // A new leader may still be writing records that its predecessor has.
  if (request.replicaId >= 0 && fetchOffset <= replica.assignedEndOffset)
    return reject(one, KafkaError.OFFSET_NOT_AVAILABLE);
  return request.replicaId === -1 && isStillToCopy(core, hosted, fetchOffset) ? undefined : reject(one, outOfRange);
}

/**
 * Whether a follower must restart its log from the bucket. The leader epochs below the local log start offset are not
 * cached, so a log that ends exactly there cannot be checked for divergence. Its producers' state may then be wrong. The log
 * of an in-sync replica is committed up to that offset.
 */
function mustRestartFromBucket({
  request: { replicaId },
  asked,
  hosted: { replica, settings },
}: PartitionRead): boolean {
  const endsAtLocalStart = asked.fetchOffset === replica.logStartOffset && asked.logStartOffset < asked.fetchOffset;
  return endsAtLocalStart && replicaId >= 0 && settings.tier.isTiered && !replica.isr.has(replicaId);
}

function setBounds({ request, result, hosted }: PartitionRead): void {
  const { replica } = hosted;
  result.highWatermark = replica.highWatermark;
  result.lastStableOffset = replica.lastStableOffset;
  // Followers keep the same local log as their leader.
  result.logStartOffset = request.replicaId >= 0 ? replica.logStartOffset : hosted.logStartOffset;
}

/** Names a replica in the consumer's rack, if there is one; the consumer reads the records there. */
function redirectToRack({ core, request, asked, pass, result, hosted }: PartitionRead): StepResult {
  if (!mayReadFromFollower(request) || !core.readsFromClosest || hosted.isRemote(asked.fetchOffset)) return undefined;
  result.preferredReadReplica = closestReplica(core, hosted, request.rackId, asked.fetchOffset);
  if (result.preferredReadReplica < 0) return undefined;
  pass.urgent = true;
  return result;
}

/**
 * A consumer that reads up to the high watermark must not miss acknowledged records, so it waits until a new leader's followers have
 * confirmed them. If its time is up before that, it gets NOT_LEADER_OR_FOLLOWER, which every client retries.
 */
function awaitHighWatermark({ request, pass, result, hosted }: PartitionRead): StepResult {
  if (request.replicaId !== -1 || !hosted.replica.isConfirmingHighWatermark) return undefined;
  result.errorCode = KafkaError.NOT_LEADER_OR_FOLLOWER;
  pass.withheld.push(hosted);
  return result;
}

/** A follower's read also reports how far its log reaches. The replication throttle may hold its records back. */
function noteFollower(one: PartitionRead): StepResult {
  const { core, request, asked, pass, result, hosted } = one;
  const { replicaId, replicaEpoch } = request;
  if (replicaId < 0) return undefined;
  const { replica } = hosted;
  const node = core.observer.image.brokers.get(replicaId);
  const eligible = isActive(node) && node?.epoch === replicaEpoch;
  const { fetchOffset, logStartOffset } = asked;
  const fetch = {
    replicaId,
    fetchOffset,
    logStartOffset,
    nodeEpoch: replicaEpoch,
    eligible,
    sharesKernel: sharesKernel(core, request),
  };
  const isFirstFetch = !replica.hasFetched(replicaId);
  const refused = replica.onFollowerFetch(fetch, core.clock.nowMs());
  if (refused !== KafkaError.NONE) return reject(one, refused);
  if (!eligible || isFirstFetch) core.absent.note(hosted, replicaId);
  hosted.traced?.onFollowerFetch(replicaId, fetchOffset);
  hosted.settle(replicaId);
  hosted.noteLogStarts();
  setBounds(one);
  // A follower's high watermark goes no farther than its log.
  const reachable = Math.min(replica.highWatermark, fetchOffset);
  if (asked.highWatermark >= 0 && reachable > asked.highWatermark) pass.urgent = true;
  if (!core.throttles.holdsBackReader(hosted, replicaId)) return undefined;
  pass.withheld.push(hosted);
  return result;
}

function readIfAny(one: PartitionRead): LocalReadResult | Promise<LocalReadResult> {
  const { request, asked, pass, result, hosted } = one;
  const { kind, events } = readerOf(request);
  const upToOffset = hosted.replica.readable(kind);
  pass.hosted.push(hosted);
  pass.bounds.push(upToOffset);
  pass.changes.push(hosted.changes);
  pass.totalBytes.push(hosted.readWaits.totalBytes[events]);
  if (asked.fetchOffset < upToOffset) return readRecords(one, Math.min(upToOffset, asked.endOffset ?? upToOffset));
  hosted.log.noteReaderAt(asked.fetchOffset);
  if (request.replicaId === -1 && asked.fetchOffset === upToOffset) result.isAtEnd = true;
  return result;
}

async function readRecords(one: PartitionRead, upToOffset: number): Promise<LocalReadResult> {
  const { core, request, asked, pass, result, hosted } = one;
  const { replica, log, generation } = hosted;
  const { leaderEpoch } = replica;
  const { fetchOffset } = asked;
  if (request.replicaId >= 0 && pass.sizeBytes > 0 && core.clock.monotonicMs() - pass.startedMs > FOLLOWER_PASS_MS) {
    pass.urgent = true;
    return result;
  }
  const { roomBytes, takesAnyBatch } = responseNeeds(request, pass.shareBytes, pass);
  const maxBytes = Math.min(asked.maxBytes, roomBytes);
  try {
    const isCommitted = request.replicaId === -1 && request.isolationLevel === 1;
    // A file range is read only when the response is sent. Above the high watermark a truncation may have replaced its batches by
    // then.
    const acceptsFileRanges =
      request.replicaId === -1 && pass.call.acceptsFileRanges === true && pass.call.lend !== undefined;
    const mayDownload = pass.loading.length < DOWNLOADS_MAX && (maxBytes > 0 || takesAnyBatch);
    const verify = request.replicaId === COORDINATOR;
    const wanted = {
      fetchOffset,
      upToOffset,
      maxBytes,
      atLeastOne: takesAnyBatch,
      acceptsFileRanges,
      mayDownload,
      verify,
    };
    const { read, skipped, loading } = await (request.omitsSeals
      ? readWithoutSeals(hosted, wanted, isCommitted, result)
      : readLog(hosted, wanted, isCommitted));
    if (loading) {
      pass.loading.push(loading);
      pass.downloadAgeMs = Math.max(pass.downloadAgeMs, hosted.remote?.downloadAgeMs(fetchOffset) ?? 0);
    }
    // The log was truncated, or the leader epoch changed, during the read: the offsets and the bytes may not match (KAFKA-18723).
    const isChanging = hosted.isBusy && !hosted.isMoving;
    if (hosted.generation !== generation || replica.leaderEpoch !== leaderEpoch || isChanging) {
      read.release();
      return reject(one, epochError(one) || KafkaError.NOT_LEADER_OR_FOLLOWER);
    }
    result.records = read.chunks;
    if (read.inFile !== undefined) result.recordsInFile = read.inFile;
    core.responseMemory.lend(pass.call, read);
    pass.sizeBytes += read.sizeBytes;
    if (read.sizeBytes > 0) {
      hosted.repeatedFetches ??= new RepeatedFetches(core.clock);
      hosted.repeatedFetches.note(log, request.replicaId, read);
    }
    if (request.replicaId >= 0) {
      if (fetchOffset < log.purgedOffset) result.purgedOffset = log.purgedOffset;
      core.throttles.noteSent(hosted, read.sizeBytes, request.replicaId);
      if (hosted.traced) result.traceparent = hosted.traced.contextFor(request.replicaId, fetchOffset, read.nextOffset);
    }
    if (hosted.sampled && read.sizeBytes > 0) result.sampled = hosted.sampled.between(fetchOffset, read.nextOffset);
    const isAtEnd = read.sizeBytes > 0 && read.nextOffset === upToOffset && asked.endOffset === undefined;
    if (request.replicaId === -1 && isAtEnd) result.isAtEnd = true;
    pass.leavesRecords ||= read.nextOffset < upToOffset && loading === undefined;
    result.aborted = skipped.map(({ producerId, firstOffset }) => ({ producerId, firstOffset }));
  } catch (failure) {
    if (!(failure instanceof StorageError)) throw failure;
    // The replica has moved to another log directory; the next read uses the log there.
    if (hosted.isMoving || hosted.log !== log) return result;
    if (failure.code === KafkaError.KAFKA_STORAGE_ERROR) hosted.fail();
    setBounds(one);
    return reject(one, hosted.isRemoved ? core.partitions.absence(asked) : errorOf(one, failure));
  }
  return result;
}

/** Consumers give up after CORRUPT_MESSAGE. While a repair is possible, they get an error after which they look for the leader again. */
function errorOf({ core, hosted }: PartitionRead, { code }: StorageError): KafkaErrorCode {
  const isRepairable = code === KafkaError.CORRUPT_MESSAGE && (core.repairs.stateOf(hosted) ?? "lost") !== "lost";
  return isRepairable ? KafkaError.NOT_LEADER_OR_FOLLOWER : code;
}

export function closestReplica(
  core: BrokerCore,
  { replica }: HostedPartition,
  rackId: string,
  fetchOffset: number,
): number {
  const { brokers } = core.observer.image;
  const rackOf = (nodeId: number) => {
    const node = brokers.get(nodeId);
    return isActive(node) ? node!.rack : undefined;
  };
  return replica.closestReplica({ rackId, fetchOffset, rackOf });
}

function updateMetrics(core: BrokerCore, request: ReadRequest, pass: ReadPass): void {
  for (const result of pass.results) {
    const hosted = core.partitions.get(result.topicId, result.partition);
    if (!hosted) continue;
    const { cells } = hosted;
    cells.fetchRequests.value++;
    if (!EXPECTED_OF_READS.has(result.errorCode)) cells.failedFetchRequests.value++;
    const out = request.replicaId >= 0 ? cells.replicationBytesOut : cells.bytesOut;
    if (request.replicaId === COORDINATOR) continue;
    let bytes = result.recordsInFile?.length ?? 0;
    for (const chunk of result.records) bytes += chunk.length;
    out.value += bytes;
    if (request.replicaId < 0) core.load.noteConsumed(hosted, bytes);
  }
}
