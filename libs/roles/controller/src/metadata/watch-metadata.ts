import { NO_NODE, timerMs } from "@moldau/base";
import type { MetadataUpdate, WatchMetadataRequest } from "@moldau/contracts";
import { historyIdOf, type MetadataImage, recordsOf, writeMetadataRecord } from "@moldau/metadata";
import { alignedDelayMs } from "@moldau/timers";
import type { MetadataLog } from "./metadata-log";
import type { Quorum } from "../quorum";
import { nextTurn } from "../turns";

/** Bytes of records in one update of a snapshot. Each update is encoded, sent and decoded in one event-loop iteration. */
const SNAPSHOT_UPDATE_BYTES = 128 * 1024;
/** Interval of updates without records, which share the wake-ups of the pings. Watchers close a stream that is silent for 1.5 s. */
const HEARTBEAT_MS = 500;
/**
 * After this number of heartbeats without a leader, or behind the watcher, this controller ends the stream, and the watcher
 * connects to another controller.
 */
const STALLED_HEARTBEATS_MAX = 6;

export interface WatchSource {
  readonly metadata: MetadataLog;
  readonly quorum: Pick<Quorum, "leaderId" | "isActive" | "readBarrier"> &
    Partial<Pick<Quorum, "describe" | "controllers" | "histories">>;
  /** Aborted when this controller stops. Then all streams end. */
  readonly stopping: AbortSignal;
  readonly heartbeatMs?: number;
  readonly updateBytes?: number;
}

/**
 * Streams the committed metadata from the watcher's offset on. Any controller can do this, active or not. There are four cases:
 * - The watcher has no metadata, or its last entry is no longer in memory to be compared: it gets a snapshot, in several updates.
 * - The watcher follows the log: it gets one entry per update, as fast as it reads them. A slow one needs a snapshot in the end.
 * - The watcher is ahead of this controller: the stream waits for the entries.
 * - The watcher has entries that the quorum has lost: it gets a snapshot that is marked as a rollback.
 */
export async function* watchMetadata(
  source: WatchSource,
  request: Pick<WatchMetadataRequest, "fromOffset" | "lastChecksum">,
  signal?: AbortSignal,
): AsyncGenerator<MetadataUpdate, void> {
  const { metadata, quorum, stopping, heartbeatMs = HEARTBEAT_MS } = source;
  // This is the offset of the watcher's last entry, or -1 if it has none.
  let position = request.fromOffset > 0 ? request.fromOffset - 1 : -1;
  let sentLeaderId: number | undefined;
  let stalledHeartbeats = 0;
  // A history id identifies a metadata log, and a watcher keeps the first one that it gets. A controller without a leader
  // therefore serves no watcher while other controllers have another history.
  const isIsolated = () => quorum.leaderId === NO_NODE && quorum.histories?.conflict() !== undefined;
  const ended = () => stopping.aborted || signal?.aborted === true || isIsolated();
  // Whether the watcher's last entry has been compared with this log. A watcher without metadata has nothing to compare.
  let isCompared = position < 0;
  while (!ended()) {
    // The watcher's last entry is compared once. `isRollback` means that this log lacks it, and `isUnproven` that its checksum
    // could not be verified. In both cases the watcher gets a snapshot.
    let isRollback = false;
    let isUnproven = false;
    const isAheadOfQuorum = position > metadata.image.offset && (await hasAllCommitted(source));
    if (!isCompared && (isAheadOfQuorum || position <= metadata.image.offset)) {
      isCompared = true;
      const last = { offset: position, checksum: request.lastChecksum };
      isRollback = !metadata.includes(last);
      isUnproven = last.checksum !== undefined && !metadata.provablyIncludes(last);
    }
    const { image } = metadata;
    if (position < 0 || !metadata.hasEntriesAfter(position) || isRollback || isUnproven) {
      if (image.offset >= 0) {
        for (const update of snapshotUpdates(source, image)) {
          if (ended()) return;
          yield isRollback ? { isRollback, ...update } : update;
          if (!update.snapshotEnd) await nextTurn();
        }
        sentLeaderId = undefined;
        position = image.offset;
        continue;
      }
    } else if (isCompared) {
      const entry = metadata.next(position);
      if (entry !== undefined) {
        position = entry.offset;
        sentLeaderId = quorum.leaderId;
        yield {
          ...heartbeat(source, position),
          records: [...entry.records],
          epoch: entry.epoch,
        };
        continue;
      }
    }
    if (sentLeaderId === quorum.leaderId) {
      const why = await untilChange(source, alignedDelayMs(heartbeatMs), signal);
      if (why === "changed") continue;
    }
    if (ended()) return;
    stalledHeartbeats = quorum.leaderId === NO_NODE || !isCompared ? stalledHeartbeats + 1 : 0;
    if (stalledHeartbeats > STALLED_HEARTBEATS_MAX) return;
    sentLeaderId = quorum.leaderId;
    yield heartbeat(source, position);
  }
}

/**
 * Whether this controller is certain to have all committed metadata. An active controller may have been replaced without
 * knowing it, and a follower may have applied an entry before it.
 */
async function hasAllCommitted({ quorum, metadata }: WatchSource): Promise<boolean> {
  if (!quorum.isActive || metadata.image.offset < 0) return false;
  return quorum.readBarrier().then(
    () => true,
    () => false,
  );
}

function heartbeat(source: WatchSource, position: number): MetadataUpdate {
  const { image } = source.metadata;
  const { quorum } = source;
  // Static voters are in the configuration of every process.
  const listed = quorum.describe?.().kraftVersion === 1 ? quorum.controllers : undefined;
  return {
    ...(listed !== undefined && { controllers: { controllers: [...listed] } }),
    snapshotBegin: false,
    snapshotEnd: false,
    records: [],
    lastOffset: position,
    epoch: image.epoch,
    leaderId: source.quorum.leaderId,
    clusterId: image.clusterId,
    historyId: historyIdOf(image),
    // The quorum's own high watermark is not sent, because it includes raft's own entries, which watchers never get, so they
    // could not catch up.
    highWatermark: image.offset,
  };
}

function* snapshotUpdates(source: WatchSource, image: MetadataImage): Generator<MetadataUpdate> {
  const { updateBytes = SNAPSHOT_UPDATE_BYTES } = source;
  const update = (records: Uint8Array[], snapshotBegin: boolean, snapshotEnd: boolean) => ({
    ...heartbeat(source, image.offset),
    epoch: image.epoch,
    clusterId: image.clusterId,
    snapshotBegin,
    snapshotEnd,
    records,
  });
  let records: Uint8Array[] = [];
  let bytes = 0;
  let begin = true;
  for (const each of recordsOf(image)) {
    const record = writeMetadataRecord(each);
    if (bytes + record.length > updateBytes && records.length > 0) {
      yield update(records, begin, false);
      begin = false;
      records = [];
      bytes = 0;
    }
    records.push(record);
    bytes += record.length;
  }
  yield update(records, begin, true);
}

function untilChange(source: WatchSource, ms: number, signal?: AbortSignal): Promise<"changed" | "time"> {
  return new Promise((resolve) => {
    const end = (why: "changed" | "time") => {
      clearTimeout(timer);
      cancel();
      signal?.removeEventListener("abort", changed);
      resolve(why);
    };
    const changed = () => end("changed");
    const timer = setTimeout(() => end("time"), timerMs(ms));
    const cancel = source.metadata.onNextChange(changed);
    signal?.addEventListener("abort", changed);
  });
}
