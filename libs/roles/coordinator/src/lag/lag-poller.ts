import { KafkaError, type NodeId, timerMs } from "@moldau/base";
import { type GroupState, readPartitions } from "@moldau/groups";
import type { MetadataImage } from "@moldau/metadata";
import type { PeersOf } from "@moldau/rpc";
import type { Logger } from "@moldau/telemetry";
import { forEachLimited } from "@moldau/timers";
import { type LagTracker, MARKERS_MAX, type TrackedPartition } from "./lag-tracker";

export interface LagPollerContext {
  readonly nodeId: NodeId;
  readonly peers: PeersOf<"coordinator">;
  readonly log: Logger;
  image(): MetadataImage;
  nowMs(): number;
  /** The shards of groups that this node serves. */
  states(): Iterable<GroupState>;
  /** The groups that are not measured. */
  omitted?(): ReadonlySet<string>;
  /** `moldau.group.lag.interval.ms`; 0 disables polling. */
  readonly intervalMs: number;
}

interface LedPartition extends TrackedPartition {
  readonly leaderEpoch: number;
  /** The log start offset is needed, because a group has no committed offset for the partition. */
  needsStart: boolean;
  readonly committed: number[];
  /** If set, the leader returns the time at which this offset was written. */
  readonly writtenOffset?: number;
}

const LEADERS_AT_ONCE = 8;
/** Limit per request, because encoding it delays heartbeats. */
const PARTITIONS_PER_REQUEST = 2_000;
/** Offsets that are processed in one event-loop iteration; a shard may have tens of thousands. */
const OFFSETS_PER_TURN = 5_000;
/** Limits the write times in one request, because the leader may read a batch for each. */
const TIMES_PER_REQUEST = 100;
const ASK_TIMEOUT_MS = 5_000;
const LATEST = -1;
const EARLIEST = -2;

/** Fetches the end offsets of all partitions that groups read from their leaders, one request at a time per leader. */
export class LagPoller {
  private readonly stopping = new AbortController();
  private timer: NodeJS.Timeout | undefined;

  constructor(
    private readonly context: LagPollerContext,
    private readonly tracker: LagTracker,
  ) {
    this.arm();
  }

  stop(): void {
    this.stopping.abort();
    clearTimeout(this.timer);
  }

  /** Polls every leader once. */
  async poll(): Promise<void> {
    const byLeader = await this.partitionsByLeader();
    this.tracker.keepOnly([...byLeader.values()].flat());
    await forEachLimited(byLeader, LEADERS_AT_ONCE, async ([leader, partitions]) => {
      if (this.stopping.signal.aborted) return;
      for (let from = 0; from < partitions.length; from += PARTITIONS_PER_REQUEST) {
        const some = partitions.slice(from, from + PARTITIONS_PER_REQUEST);
        const uncommitted = some.filter(({ needsStart }) => needsStart);
        await this.ask(leader, uncommitted, EARLIEST);
        // The times come first, because the lag is reported as soon as the end is known.
        await this.askTimes(leader, some);
        await this.ask(leader, some, LATEST);
        const nearEnd = some.filter((each) => this.tracker.needsMarkers(each, each.committed));
        await this.ask(leader, nearEnd, LATEST, MARKERS_MAX);
      }
    });
  }

  private arm(): void {
    const { intervalMs, log } = this.context;
    if (intervalMs === 0 || this.stopping.signal.aborted) return;
    this.timer = setTimeout(() => {
      this.poll()
        .catch((error: unknown) => log.error({ err: error }, "failed to measure the lag of groups"))
        .finally(() => this.arm());
    }, timerMs(intervalMs));
  }

  /** Partitions without a leader have the key -1. They are not polled and keep their last values. */
  private async partitionsByLeader(): Promise<Map<NodeId, LedPartition[]>> {
    const { image, states } = this.context;
    const byLeader = new Map<NodeId, LedPartition[]>();
    const seen = new Map<string, LedPartition>();
    const { topicsByName } = image();
    const omitted = this.context.omitted?.();
    let looked = 0;
    for (const state of [...states()]) {
      for (const { topic: name, partition, committed } of readPartitions(state, omitted)) {
        if (++looked % OFFSETS_PER_TURN === 0) await new Promise((resolve) => setImmediate(resolve));
        const topic = topicsByName.get(name);
        const known = topic?.partitions[partition];
        if (topic === undefined || known === undefined) continue;
        const key = `${topic.id}:${partition}`;
        let entry = seen.get(key);
        if (entry === undefined) {
          entry = { topicId: topic.id, partition, leaderEpoch: known.leaderEpoch, needsStart: false, committed: [] };
          seen.set(key, entry);
          let led = byLeader.get(known.leader);
          if (led === undefined) {
            led = [];
            byLeader.set(known.leader, led);
          }
          led.push(entry);
        }
        if (committed === undefined) entry.needsStart = true;
        else entry.committed.push(committed);
      }
    }
    return byLeader;
  }

  /** Requests the write times of the committed offsets that are older than the tracker's history. */
  private async askTimes(leader: NodeId, partitions: readonly LedPartition[]): Promise<void> {
    const undated = partitions.flatMap((each) =>
      this.tracker.undated(each, each.committed, each.needsStart).map((writtenOffset) => ({ writtenOffset, ...each })),
    );
    for (let from = 0; from < undated.length; from += TIMES_PER_REQUEST)
      if (!(await this.ask(leader, undated.slice(from, from + TIMES_PER_REQUEST), LATEST))) return;
  }

  /**
   * Sends one ListOffsets call, passes the results to the tracker, and resolves to whether the leader has responded. The
   * call asks for one of four things: the log start (`EARLIEST`), the log end (`LATEST`), the write time of each partition's
   * `writtenOffset`, or, with `markersMax`, where the transaction markers at the end of the log begin.
   */
  private async ask(
    leader: NodeId,
    partitions: readonly LedPartition[],
    timestamp: number,
    markersMax?: number,
  ): Promise<boolean> {
    if (leader < 0 || partitions.length === 0) return false;
    const { peers, nodeId, nowMs, log } = this.context;
    const { signal } = this.stopping;
    try {
      const reply = await peers.broker(leader).listOffsets(
        {
          replicaId: -1,
          isolationLevel: 0,
          timeoutMs: ASK_TIMEOUT_MS,
          notesEnds: true,
          partitions: partitions.map(({ topicId, partition, leaderEpoch, writtenOffset }) => ({
            topicId,
            partition,
            currentLeaderEpoch: leaderEpoch,
            timestamp,
            markersMax,
            writtenOffset,
          })),
        },
        { traceparent: "", deadlineMs: ASK_TIMEOUT_MS, callerNodeId: nodeId, signal },
      );
      const now = nowMs();
      for (const { topicId, partition, errorCode, offset, timestamp: writtenMs } of reply.partitions) {
        if (errorCode !== KafkaError.NONE || offset < 0) continue;
        if (partitions[0]!.writtenOffset !== undefined) {
          // The time is -1 if the leader does not know it.
          if (writtenMs >= 0) this.tracker.written({ topicId, partition }, offset, writtenMs);
        } else if (timestamp === EARLIEST) this.tracker.started({ topicId, partition }, offset);
        else if (markersMax) this.tracker.endsWithMarkers({ topicId, partition }, offset);
        else this.tracker.ended({ topicId, partition }, now, offset);
      }
      return true;
    } catch (error) {
      // The next round asks it again.
      if (!signal.aborted) log.debug({ err: error, leader }, "failed to fetch end offsets from a leader");
      return false;
    }
  }
}
