import { KafkaError, type KafkaErrorCode, type Uuid } from "@moldau/base";
import { type CallId, type Outcome, type ShardMachine, Step as ShardStep } from "@moldau/shards";
import type { Timeline } from "@moldau/timeline";
import { BatchList } from "./batch-list";
import { rewoundState } from "./rewound-state";
import type {
  ShareStateCalls,
  ShareStateEvent,
  ShareStateReply,
  ShareStateRequest,
  StateResult,
} from "./share-state-calls";
import {
  type SharePartitionKey,
  type ShareStateRecord,
  type ShareUpdate,
  sizeOfShareStateRecord,
} from "./share-state-record";
import { applyUpdate, ShareStates, type StoredState } from "./share-states";
import { copyBatch, cut, isFinished } from "./state-batches";

export interface ShareStateConfig {
  /** `share.coordinator.snapshot.update.records.per.snapshot`. */
  readonly updatesPerSnapshot: number;
  readonly pruneIntervalMs: number;
  /** Returns the count from the newest metadata; undefined if the topic does not exist. */
  partitionCount(topicId: Uuid): number | undefined;
}

class Step extends ShardStep<ShareStateCalls, ShareStateRecord, ShareStateEvent> {}
type Ask<K extends keyof ShareStateCalls> = ShareStateCalls[K]["ask"];
type Reply<K extends keyof ShareStateCalls> = ShareStateCalls[K]["reply"];
type ShareStateOutcome = Outcome<ShareStateReply, ShareStateRecord, ShareStateEvent>;

const PRUNE_TIMER = "prune";
/** The most ranges of a write, and of a share-partition. A leader's limit of unfinished records keeps it below the latter. */
const WRITE_BATCHES_MAX = 32_000;
const BATCHES_MAX = 5_000_000;
/** The size limit for the ranges of one snapshot record, or of one page of a read. */
const PAGE_BYTES = 500_000;
const REWRITE_BYTES_MAX = 200_000;
/** The offset after a range must be a safe integer too. No log reaches it. */
const OFFSET_MAX = Number.MAX_SAFE_INTEGER - 1;

const done: StateResult = { errorCode: KafkaError.NONE };
const failed = (errorCode: KafkaErrorCode, errorMessage: string): StateResult => ({ errorCode, errorMessage });
const invalid = (errorMessage: string): StateResult => failed(KafkaError.INVALID_REQUEST, errorMessage);
const fencedLeader = failed(KafkaError.FENCED_LEADER_EPOCH, "A newer leader of the partition has read the state.");
const fencedState = failed(KafkaError.FENCED_STATE_EPOCH, "The state of the share-partition has been reset.");

/**
 * The state machine of one partition of `__share_group_state` (KIP-932). It stores the start offset and the delivery states of
 * each share-partition, as a snapshot record followed by updates. The log is pruned instead of compacted: the driver has all
 * states rewritten as snapshots, and then deletes the older records. An orphan is the state of a deleted topic. Source:
 * ShareCoordinatorShard.
 */
export class ShareStateMachine implements ShardMachine<
  ShareStateRequest,
  ShareStateReply,
  ShareStateRecord,
  ShareStateEvent
> {
  readonly state: ShareStates;
  /** `state.replayed` after the last rewrite. If it has not changed, there is nothing to prune. */
  private replayedWhenRewritten = 0;

  constructor(
    timeline: Timeline,
    private readonly config: ShareStateConfig,
  ) {
    this.state = new ShareStates(timeline);
  }

  handle(call: CallId, request: ShareStateRequest, nowMs: number): ShareStateOutcome {
    const step = new Step(nowMs);
    step.answer(request.call, call, this.decide(request, step));
    return step.outcome();
  }

  replay(record: ShareStateRecord): void {
    this.state.replay(record);
  }

  onLoaded(nowMs: number): ShareStateOutcome {
    const step = new Step(nowMs);
    step.scheduleIn(PRUNE_TIMER, this.config.pruneIntervalMs);
    return step.outcome();
  }

  onTimer(_key: string, nowMs: number): ShareStateOutcome {
    const step = new Step(nowMs);
    const hasOrphans = () => this.state.keys().some((key) => this.config.partitionCount(key.topicId) === undefined);
    if (this.state.replayed !== this.replayedWhenRewritten || hasOrphans()) step.report({ event: "pruning is due" });
    step.scheduleIn(PRUNE_TIMER, this.config.pruneIntervalMs);
    return step.outcome();
  }

  private decide(request: ShareStateRequest, step: Step): ShareStateReply {
    switch (request.call) {
      case "initialize":
        return this.checkPartition(request.key) ?? this.initialize(request, step);
      case "read":
        return this.read(request, step);
      case "write":
        return this.write(request, step);
      case "delete":
        return this.checkPartition(request.key) ?? this.delete(request.key, step);
      case "summarize":
        return this.checkPartition(request.key) ?? this.summarize(request.key);
      case "keys":
        this.replayedWhenRewritten = this.state.replayed;
        return this.state.keys();
      case "rewrite":
        return this.rewrite(request, step);
    }
  }

  private checkPartition({ topicId, partition }: SharePartitionKey): StateResult | undefined {
    if (partition < 0) return invalid("The partition id cannot be a negative number.");
    if (partition < (this.config.partitionCount(topicId) ?? 0)) return undefined;
    return failed(KafkaError.UNKNOWN_TOPIC_OR_PARTITION, "This server does not host this topic-partition.");
  }

  private initialize(ask: Ask<"initialize">, step: Step): StateResult {
    const { key, stateEpoch, startOffset, keepExisting, keepFinished = false } = ask;
    const { snapshot: stored, batches: known = BatchList.empty } = this.state.get(key) ?? {};
    if (stored !== undefined && keepExisting) return done;
    if (stored !== undefined && isOlder(stateEpoch, stored.stateEpoch)) return fencedState;
    // A reset normally forgets all delivery states. Those after the new start offset stay on request, or if only one job is skipped.
    const keepsBatches =
      stored !== undefined &&
      (keepFinished ? startOffset >= stored.startOffset : stateEpoch === -1 && skipsOne(stored, known, startOffset));
    const batches = keepsBatches ? known.with([], startOffset) : BatchList.empty;
    const snapshot = {
      snapshotEpoch: stored?.snapshotEpoch ?? -1,
      stateEpoch: stateEpoch === -1 ? this.state.nextStateEpoch : stateEpoch,
      leaderEpoch: stored?.leaderEpoch ?? 0,
      startOffset,
      deliveryCompleteCount: startOffset === -1 || batches.length > 0 ? -1 : 0,
      createTimestamp: step.nowMs,
      writeTimestamp: step.nowMs,
    };
    step.record(nextSnapshot({ key, snapshot, batches }, step.nowMs).record);
    return done;
  }

  private read({ key, leaderEpoch, pageOffset = -1, rewinds = [] }: Ask<"read">, step: Step): Reply<"read"> {
    const stored = this.state.get(key);
    if (stored === undefined) return invalid("Read operation on uninitialized share partition not allowed.");
    const { snapshot } = stored;
    if (isOlder(leaderEpoch, snapshot.leaderEpoch)) return fencedLeader;
    const unknown = this.checkPartition(key);
    if (unknown !== undefined) return unknown;
    // If the partition has lost records at the end of its log (a rewind), the states of those offsets are removed first.
    const rewound = rewoundState(stored, { leaderEpoch, rewinds });
    const current = rewound?.state ?? stored;
    const { snapshotEpoch, stateEpoch, startOffset, deliveryCompleteCount } = current.snapshot;
    if (rewound !== undefined) {
      replaceState(current, step);
      step.report({ event: "state was cut", key, ...rewound.lost });
    } else if (leaderEpoch > snapshot.leaderEpoch) {
      this.update(stored, { snapshotEpoch, leaderEpoch, startOffset, deliveryCompleteCount, stateBatches: [] }, step);
    }
    const isPage = pageOffset >= 0;
    const { stateBatches, nextOffset } = current.batches.page(pageOffset, isPage ? PAGE_BYTES : Infinity);
    const paging = isPage && { isPage, hasMore: nextOffset !== undefined };
    return { errorCode: KafkaError.NONE, stateEpoch, startOffset, stateBatches, ...paging };
  }

  private write(ask: Ask<"write">, step: Step): StateResult {
    const stored = this.state.get(ask.key);
    if (stored === undefined) return invalid("Write operation on uninitialized share partition not allowed.");
    const { snapshot } = stored;
    if (isOlder(ask.leaderEpoch, snapshot.leaderEpoch)) return fencedLeader;
    if (isOlder(ask.stateEpoch, snapshot.stateEpoch)) return fencedState;
    const unknown = this.checkPartition(ask.key);
    if (unknown !== undefined) return unknown;
    const { stateBatches } = ask;
    if (!stateBatches.every((each) => each.firstOffset <= each.lastOffset)) {
      return invalid("A state batch has an invalid range of offsets.");
    }
    // A write that was overtaken by a later one must not move the start offset back.
    const newest = ask.startOffset < snapshot.startOffset && ask.startOffset !== -1 ? snapshot : ask;
    const update: ShareUpdate = {
      snapshotEpoch: snapshot.snapshotEpoch,
      leaderEpoch: Math.max(ask.leaderEpoch, snapshot.leaderEpoch),
      startOffset: Math.max(ask.startOffset, snapshot.startOffset),
      deliveryCompleteCount: newest.deliveryCompleteCount,
      stateBatches: stateBatches.map((each) =>
        cut(copyBatch(each), Math.min(each.firstOffset, OFFSET_MAX), Math.min(each.lastOffset, OFFSET_MAX)),
      ),
    };
    if (stateBatches.length > WRITE_BATCHES_MAX) return invalid(`A write is limited to ${WRITE_BATCHES_MAX} ranges.`);
    // Each new range can split a stored one.
    const mayOverflow = stored.batches.length + 2 * stateBatches.length > BATCHES_MAX;
    if (mayOverflow && applyUpdate(stored, update).batches.length > BATCHES_MAX) {
      return invalid(`The state of a share-partition is limited to ${BATCHES_MAX} ranges.`);
    }
    this.update(stored, update, step);
    return done;
  }

  /**
   * Records an update, or a snapshot if one is due. A state that is too large for one record gets a snapshot only when the log
   * is pruned.
   */
  private update(stored: StoredState, value: ShareUpdate, step: Step): void {
    const isDue = (stored.updateCount + 1) % (this.config.updatesPerSnapshot + 1) === 0;
    const snapshot = isDue ? nextSnapshot(applyUpdate(stored, value), step.nowMs) : undefined;
    if (snapshot !== undefined && snapshot.nextOffset === undefined) step.record(snapshot.record);
    else step.record({ kind: "update", key: stored.key, value });
  }

  private delete(key: SharePartitionKey, step: Step): StateResult {
    if (this.state.get(key) !== undefined) step.record({ kind: "snapshot", key, value: null });
    return done;
  }

  private summarize(key: SharePartitionKey): Reply<"summarize"> {
    const stored = this.state.get(key)?.snapshot;
    const { stateEpoch = 0, leaderEpoch = 0, startOffset = -1, deliveryCompleteCount = -1 } = stored ?? {};
    return { errorCode: KafkaError.NONE, stateEpoch, leaderEpoch, startOffset, deliveryCompleteCount };
  }

  /**
   * Writes the highest state epoch again if its state was deleted. Otherwise a recreated group could get the state epoch of its
   * predecessor, whose state a leader still has.
   */
  private keepHighestEpoch(step: Step): void {
    const deleted = this.state.deletedHighest;
    if (deleted === undefined) return;
    step.record(nextSnapshot(deleted, step.nowMs).record);
    step.record({ kind: "snapshot", key: deleted.key, value: null });
  }

  /**
   * Writes new snapshots for as many of `keys` as fit into one step, and deletes orphans. `count` tells how many are done. If
   * the next one is written only in part, the caller passes `fromOffset` back to continue it.
   */
  private rewrite({ keys, fromOffset }: Ask<"rewrite">, step: Step): Reply<"rewrite"> {
    const reply: Reply<"rewrite"> = { count: 0 };
    let bytes = 0;
    for (const key of keys) {
      const stored = this.state.get(key);
      if (stored !== undefined) {
        const isOrphan = this.config.partitionCount(key.topicId) === undefined;
        const { record, nextOffset } =
          reply.count === 0 && fromOffset !== undefined && !isOrphan
            ? continuation(stored, fromOffset)
            : nextSnapshot(isOrphan ? { ...stored, batches: BatchList.empty } : stored, step.nowMs);
        bytes += sizeOfShareStateRecord(record);
        if (step.recordCount > 0 && bytes > REWRITE_BYTES_MAX) break;
        step.record(record);
        // The snapshot before the tombstone keeps the state epoch, which may be the highest.
        if (isOrphan) step.record({ kind: "snapshot", key, value: null });
        if (nextOffset !== undefined) {
          reply.fromOffset = nextOffset;
          break;
        }
      }
      reply.count++;
    }
    this.keepHighestEpoch(step);
    this.replayedWhenRewritten += step.recordCount;
    return reply;
  }
}

/**
 * Whether a reset skips exactly the first unfinished job. Kafka's tools can skip a job only by a reset to the offset after
 * it, which must not repeat the finished jobs that follow.
 */
function skipsOne({ startOffset }: StoredState["snapshot"], batches: BatchList, newOffset: number): boolean {
  let unfinished = startOffset;
  for (const batch of batches.page(startOffset, PAGE_BYTES).stateBatches) {
    if (batch.firstOffset > unfinished || !isFinished(batch)) break;
    unfinished = batch.lastOffset + 1;
  }
  return startOffset >= 0 && newOffset === unfinished + 1;
}

/** Whether a request's epoch is outdated. The epoch -1 skips the check. */
function isOlder(asked: number, stored: number): boolean {
  return asked !== -1 && asked < stored;
}

/** A record with one page of a state's ranges, and where the next page begins. */
interface PageRecord {
  readonly record: ShareStateRecord;
  readonly nextOffset: number | undefined;
}

function nextSnapshot({ key, snapshot, batches }: Omit<StoredState, "updateCount">, nowMs: number): PageRecord {
  const { stateBatches, nextOffset } = batches.page(-1, PAGE_BYTES);
  const isPartial = nextOffset !== undefined;
  const value = {
    ...snapshot,
    snapshotEpoch: snapshot.snapshotEpoch + 1,
    writeTimestamp: nowMs,
    stateBatches,
    isPartial,
  };
  return { record: { kind: "snapshot", key, value }, nextOffset };
}

/**
 * Writes the whole state again. A partial snapshot would keep the former ranges, so the first page replaces them, and the
 * further pages follow at once.
 */
function replaceState(state: StoredState, step: Step): void {
  const { key, batches } = state;
  const snapshot = { ...state.snapshot, snapshotEpoch: state.snapshot.snapshotEpoch + 1, writeTimestamp: step.nowMs };
  const first = batches.page(-1, PAGE_BYTES);
  step.record({ kind: "snapshot", key, value: { ...snapshot, stateBatches: first.stateBatches } });
  for (let fromOffset = first.nextOffset; fromOffset !== undefined;) {
    const { record, nextOffset } = continuation({ ...state, snapshot }, fromOffset);
    step.record(record);
    fromOffset = nextOffset;
  }
}

function continuation({ key, snapshot, batches }: StoredState, fromOffset: number): PageRecord {
  const { stateBatches, nextOffset } = batches.page(fromOffset, PAGE_BYTES);
  return { record: { kind: "update", key, value: { ...snapshot, stateBatches } }, nextOffset };
}
