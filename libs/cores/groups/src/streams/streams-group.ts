import { type Timeline, TimelineMap, TimelineValue } from "@moldau/timeline";
import type { ClusterView } from "../consumer/cluster-view";
import { type ConfiguredTopology, configureTopology } from "./configure-topology";
import { isReconciledTo, NEW_ASSIGNMENT, NEW_METADATA, type StreamsMember, type TaskOffsets } from "./streams-member";
import type { GroupEpoch, StreamsRecord } from "./streams-record";
import { TaskOwners } from "./task-owners";
import { NO_TASKS, type Tasks } from "./tasks";
import type { Topology } from "./topology";

export const streamsGroupStates = ["Empty", "NotReady", "Assigning", "Reconciling", "Stable"] as const;
export type StreamsGroupState = (typeof streamsGroupStates)[number];

/** State that is not in records, and is lost when the shard moves. */
interface SoftState {
  /** The end of the initial rebalance delay. */
  readonly delayedUntilMs: number;
  /** The member that has requested the shutdown of the application. It holds until the group is empty. */
  readonly shutdownRequestedBy: string | null;
  /** The reason and start of the current rebalance, for logs. */
  readonly rebalance: { readonly reason: string; readonly startedAtMs: number } | null;
}

export const NEW_SOFT_STATE: SoftState = { delayedUntilMs: -Infinity, shutdownRequestedBy: null, rebalance: null };
/** A member gets this epoch while its first assignment is delayed, because epoch 0 would mean that it joins. */
const FIRST_EPOCH = 1;
const NO_TOPOLOGY: Topology = { epoch: -1, subtopologies: [] };

/**
 * A streams group (KIP-1071). It has the three kinds of epochs of a consumer group, and assigns tasks instead of
 * partitions.
 *
 * - Empty: no members.
 * - NotReady: topics are missing or have the wrong partition counts, so no task is assigned.
 * - Assigning: the group's epoch is above the epoch of the target assignment.
 * - Reconciling: some members have not reached their target.
 * - Stable: all members have.
 */
export class StreamsGroup {
  readonly members: TimelineMap<string, StreamsMember>;
  readonly target: TimelineMap<string, Tasks>;
  readonly owners: TaskOwners;
  /** The last report of each member. Not in records. */
  readonly taskOffsets: TimelineMap<string, TaskOffsets>;
  readonly soft: TimelineValue<SoftState>;
  private readonly recorded: TimelineValue<{ epoch: GroupEpoch; targetEpoch: number; topology: Topology }>;
  /** Replaced whenever a member or the epoch changes, as a key for caches that stays correct after a rollback. */
  private readonly revision: TimelineValue<object>;
  private readonly staticMembers: TimelineMap<string, string>;
  private cached: { topology: Topology; topicsVersion: number; configured: ConfiguredTopology } | undefined;

  constructor(
    readonly groupId: string,
    timeline: Timeline,
  ) {
    this.members = new TimelineMap(timeline);
    this.target = new TimelineMap(timeline);
    this.owners = new TaskOwners(timeline);
    this.taskOffsets = new TimelineMap(timeline);
    this.soft = new TimelineValue(timeline, NEW_SOFT_STATE);
    const epoch: GroupEpoch = {
      epoch: FIRST_EPOCH,
      metadataHash: 0n,
      validatedTopologyEpoch: -1,
      assignmentConfigs: [],
    };
    this.recorded = new TimelineValue(timeline, { epoch, targetEpoch: FIRST_EPOCH, topology: NO_TOPOLOGY });
    this.revision = new TimelineValue<object>(timeline, {});
    this.staticMembers = new TimelineMap(timeline);
  }

  get groupEpoch(): GroupEpoch {
    return this.recorded.value.epoch;
  }
  get targetEpoch(): number {
    return this.recorded.value.targetEpoch;
  }
  get topology(): Topology {
    return this.recorded.value.topology;
  }
  get cacheKey(): object {
    return this.revision.value;
  }

  /** Checks every member, so it takes time in large groups. */
  get state(): StreamsGroupState {
    if (this.members.size === 0) return "Empty";
    if (this.groupEpoch.validatedTopologyEpoch !== this.topology.epoch) return "NotReady";
    if (this.groupEpoch.epoch > this.targetEpoch) return "Assigning";
    for (const { current } of this.members.values()) {
      if (!isReconciledTo(current, this.targetEpoch)) return "Reconciling";
    }
    return "Stable";
  }

  /** The topology, resolved against the cluster's current topics. */
  configured(cluster: ClusterView): ConfiguredTopology {
    const { topology } = this;
    const { topicsVersion } = cluster;
    if (this.cached?.topology !== topology || this.cached.topicsVersion !== topicsVersion) {
      this.cached = { topology, topicsVersion, configured: configureTopology(topology, cluster) };
    }
    return this.cached.configured;
  }

  staticMember(instanceId: string): StreamsMember | undefined {
    const memberId = this.staticMembers.get(instanceId);
    return memberId === undefined ? undefined : this.members.get(memberId);
  }

  targetOf(memberId: string): Tasks {
    return this.target.get(memberId) ?? NO_TASKS;
  }

  /**
   * Replays a record. This is idempotent, and accepts any order, because compaction may have removed earlier records.
   * `GroupState` handles the tombstone of the group itself.
   */
  replay(record: StreamsRecord): void {
    const { recorded } = this;
    switch (record.kind) {
      case "streams group":
        if (record.value !== null) recorded.value = { ...recorded.value, epoch: record.value };
        this.revision.value = {};
        return;
      case "streams topology":
        recorded.value = { ...recorded.value, topology: record.value ?? NO_TOPOLOGY };
        return;
      case "streams target epoch":
        recorded.value = { ...recorded.value, targetEpoch: record.value?.epoch ?? FIRST_EPOCH };
        return;
      case "streams target":
        if (record.value === null) this.target.delete(record.memberId);
        else this.target.set(record.memberId, record.value);
        return;
      case "streams member":
        if (record.value === null) this.remove(record.memberId);
        else this.put(record.memberId, { metadata: record.value });
        return;
      case "streams current":
        if (record.value !== null || this.members.has(record.memberId)) {
          this.put(record.memberId, { current: record.value ?? NEW_ASSIGNMENT });
        }
    }
  }

  /** Tombstones of all records of the group, which must be empty, in Kafka's order. */
  *tombstones(): Generator<StreamsRecord> {
    const { groupId } = this;
    for (const memberId of [...this.target.keys()]) yield { kind: "streams target", groupId, memberId, value: null };
    yield { kind: "streams target epoch", groupId, value: null };
    yield { kind: "streams group", groupId, value: null };
    yield { kind: "streams topology", groupId, value: null };
  }

  private put(memberId: string, change: Partial<StreamsMember>): void {
    const old = this.members.get(memberId);
    const member = { memberId, metadata: NEW_METADATA, current: NEW_ASSIGNMENT, ...old, ...change };
    if (old !== undefined) this.unindex(old);
    this.members.set(memberId, member);
    this.owners.add(member);
    if (member.metadata.instanceId !== null) this.staticMembers.set(member.metadata.instanceId, memberId);
    this.revision.value = {};
  }

  private remove(memberId: string): void {
    const member = this.members.get(memberId);
    if (member === undefined) return;
    this.unindex(member);
    this.members.delete(memberId);
    this.taskOffsets.delete(memberId);
    this.revision.value = {};
  }

  private unindex(member: StreamsMember): void {
    this.owners.remove(member);
    const { instanceId } = member.metadata;
    if (instanceId !== null && this.staticMembers.get(instanceId) === member.memberId) {
      this.staticMembers.delete(instanceId);
    }
  }
}
