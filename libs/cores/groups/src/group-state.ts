import { type Timeline, TimelineMap } from "@moldau/timeline";
import { ClassicGroup } from "./classic/classic-group";
import { type ClusterView, emptyCluster } from "./consumer/cluster-view";
import { ConsumerGroup } from "./consumer/consumer-group";
import { type ConsumerRecord, isConsumerRecord } from "./consumer/consumer-record";
import type { GroupConfig } from "./group-config";
import type { CommittedOffset, GroupRecord, TransactionMarkerRecord } from "./group-record";
import { OffsetStore } from "./offsets/offset-store";
import { PendingOffsets } from "./offsets/pending-offsets";
import { replayShareRecord, type ShareGroup } from "./share/share-group";
import { StreamsGroup } from "./streams/streams-group";
import { isStreamsRecord, type StreamsRecord } from "./streams/streams-record";
import { lazySubscribedTopics } from "./subscribed-topics";
import { TransactionGuards } from "./offsets/transaction-guards";
import type { LogRange } from "./group-calls";

/** One pass over all groups that deletes expired offsets (`expire-offsets.ts`). Its maps are by `TOPIC-PARTITION`. */
export interface ExpiryRound {
  /** The groups that it still has to check, in reverse order. */
  readonly groupIds: string[];
  /** What the leaders have told about their logs. If undefined, the round collects the partitions to ask about in `overdue`. */
  readonly ranges: ReadonlyMap<string, LogRange> | undefined;
  readonly overdue: Map<string, Pick<LogRange, "topic" | "partition">>;
}

/**
 * All groups and offsets of one shard, which is one partition of `__consumer_offsets`. `replay` applies the records of that
 * partition. The collections belong to a `Timeline`, which rolls them back if records cannot be appended.
 */
export class GroupState {
  /** The groups of the classic protocol. */
  readonly groups: TimelineMap<string, ClassicGroup>;
  /** Groups of the consumer protocol (KIP-848). A group id is in at most one of these maps. */
  readonly consumerGroups: TimelineMap<string, ConsumerGroup>;
  readonly shareGroups: TimelineMap<string, ShareGroup>;
  readonly streamsGroups: TimelineMap<string, StreamsGroup>;
  /** Offsets of transactions that have not ended. */
  readonly pending: PendingOffsets;
  /** Detects a transaction that ends while its TxnOffsetCommit is being verified. */
  readonly guards: TransactionGuards;
  private readonly offsets: OffsetStore;
  /** Undefined between rounds. */
  expiry: ExpiryRound | undefined;
  /** Numbers replayed offsets in the order of the log; their log offsets are unknown before the append. Never reused after a rollback. */
  private lastOrder = 0;

  constructor(
    private readonly timeline: Timeline,
    readonly config: GroupConfig,
    readonly cluster: ClusterView = emptyCluster,
  ) {
    this.groups = new TimelineMap(timeline);
    this.consumerGroups = new TimelineMap(timeline);
    this.shareGroups = new TimelineMap(timeline);
    this.streamsGroups = new TimelineMap(timeline);
    this.offsets = new OffsetStore(timeline);
    this.pending = new PendingOffsets(timeline);
    this.guards = new TransactionGuards(timeline);
  }

  /** Creates an empty group. `nowMs` is null when it is created by a record without that time. */
  create(groupId: string, nowMs: number | null): ClassicGroup {
    const group = new ClassicGroup(groupId, this.timeline, nowMs);
    this.groups.set(groupId, group);
    return group;
  }

  offset(groupId: string, topic: string, partition: number): CommittedOffset | undefined {
    return this.offsets.get(groupId, topic, partition);
  }

  offsetsOf(groupId: string): Iterable<[topic: string, partitions: Iterable<[number, CommittedOffset]>]> {
    return this.offsets.ofGroup(groupId);
  }

  offsetCountOf(groupId: string): number {
    return this.offsets.countOf(groupId);
  }

  groupsWithOffsets(): Iterable<string> {
    return this.offsets.groupIds();
  }

  /** Whether the group has committed offsets or an open transaction. */
  hasOffsets(groupId: string): boolean {
    return this.offsets.has(groupId) || this.pending.hasTransactions(groupId);
  }

  replay(record: GroupRecord): void {
    if (record.kind === "offset") return this.replayOffset(record);
    if (record.kind === "marker") return this.replayMarker(record);
    if (record.kind === "share") return replayShareRecord(this.shareGroups, this.timeline, record);
    if (isConsumerRecord(record)) return this.replayIn(this.consumerGroups, ConsumerGroup, record);
    if (isStreamsRecord(record)) return this.replayIn(this.streamsGroups, StreamsGroup, record);
    if (record.value === null) {
      this.groups.delete(record.groupId);
      return;
    }
    const group = this.groups.get(record.groupId) ?? this.create(record.groupId, null);
    const { protocolType, members } = record.value;
    group.load(
      record.value,
      lazySubscribedTopics(
        protocolType,
        members.map((member) => member.subscription),
      ),
    );
  }

  /** Any record with a value creates its group, and the tombstone of the group's own record deletes it. */
  private replayIn<R extends ConsumerRecord | StreamsRecord, G extends { replay(record: R): void }>(
    groups: TimelineMap<string, G>,
    Group: new (groupId: string, timeline: Timeline) => G,
    record: R,
  ): void {
    const { groupId, kind } = record;
    const group = groups.get(groupId);
    if (record.value !== null && group === undefined) {
      // An existing classic group here can only hold offsets, because the log has a tombstone for any other.
      this.groups.delete(groupId);
      const created = new Group(groupId, this.timeline);
      groups.set(groupId, created);
      created.replay(record);
    } else if ((kind === "consumer group" || kind === "streams group") && record.value === null) {
      if (!groups.delete(groupId)) return;
      // Offsets that outlive their group belong to an empty classic group.
      if (this.hasOffsets(groupId) && !this.groups.has(groupId)) this.create(groupId, null);
    } else group?.replay(record);
  }

  private replayOffset({ groupId, topic, partition, value, transaction }: GroupRecord & { kind: "offset" }): void {
    if (value === null) {
      this.offsets.remove(groupId, topic, partition);
      this.pending.remove(groupId, topic, partition);
      return;
    }
    // A commit without the group protocol creates a "simple" group: empty and without a protocol type.
    const hasGroup = this.groups.has(groupId) || this.consumerGroups.has(groupId) || this.streamsGroups.has(groupId);
    if (!hasGroup) this.create(groupId, null);
    const stored = { ...value, order: ++this.lastOrder };
    if (transaction === undefined) return this.offsets.put(groupId, topic, partition, stored);
    this.pending.put(transaction, groupId, topic, partition, stored);
    this.guards.drop(transaction.producerId);
  }

  /** If a later commit exists for a partition, it stays, as it would after compaction of the log. */
  private replayMarker({ producerId, commit }: TransactionMarkerRecord): void {
    this.guards.drop(producerId);
    const ended = this.pending.end(producerId);
    if (ended === undefined || !commit) return;
    for (const groupId of ended.groupIds()) {
      for (const [topic, partitions] of ended.ofGroup(groupId)) {
        for (const [partition, stored] of partitions) {
          const present = this.offsets.get(groupId, topic, partition);
          if (present === undefined || present.order < stored.order) {
            this.offsets.put(groupId, topic, partition, stored);
          }
        }
      }
    }
  }
}
