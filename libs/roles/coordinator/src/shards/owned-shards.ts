import { setMaxListeners } from "node:events";
import { mapInTurns } from "@moldau/host";
import { KafkaError, type NodeId, shardOf, type Uuid } from "@moldau/base";
import type { MetadataDelta, MetadataImage, ShardMove, ShardOwner } from "@moldau/metadata";
import type { PeersOf } from "@moldau/rpc";
import type { ShardCalls } from "@moldau/shards";
import type { Logger } from "@moldau/telemetry";
import { Alarm } from "./alarm";
import { ImageWatch } from "../image-watch";
import { type Answer, OwnedShard, type ShardKind } from "./owned-shard";
import type { RequestTiming } from "./request-timing";
import { type ShardIdentity, ShardLog } from "./shard-log";

export interface OwnedShardsContext<Event> {
  readonly nodeId: NodeId;
  readonly peers: PeersOf<"coordinator">;
  image(): MetadataImage;
  readonly log: Logger;
  readonly loadBytes: number;
  readonly appendTimeoutMs: number;
  nowMs(): number;
  monotonicMs(): number;
  /** `signal` is aborted when this node loses the shard. */
  onEvent(event: Event, shard: ShardIdentity, signal: AbortSignal): void;
  /** The shard has been loaded, and serves requests. */
  onOpened?(shard: ShardIdentity): void;
}

/** What all kinds of shards have in common. */
export type ShardsBase = Omit<OwnedShardsContext<unknown>, "loadBytes" | "appendTimeoutMs" | "onEvent" | "onOpened">;

/** Limit of the log that is read and replayed at once; other work can run in between. */
export const LOAD_BYTES_MAX = 1024 * 1024;

interface ShardHandle<C extends ShardCalls<C>, Entry, Event, State> {
  readonly shard: OwnedShard<C, Entry, Event, State>;
  readonly stop: AbortController;
}

/** Pause before a shard that failed is loaded again, so that a request that always fails does not cause a busy loop. */
const REOPEN_PAUSE_MS = 1_000;
/**
 * Pause after another claim of the shard. Usually the metadata then name the new owner. If they still name this node, the claim was an
 * old one of its own that arrived late, and the shard is claimed again.
 */
const LOST_PAUSE_MS = 100;
/** A shard that was read ahead and is not assigned within this time went to another node, or has stayed where it was. */
const EXPECTED_MS = 30_000;

/**
 * The shards of one internal topic that the metadata assign to this node. A shard is one partition of that topic, with the
 * state that its log describes. Calls are routed to it by the hash of the group or transactional id. A shard that is
 * expected to move here can be *read ahead*, while its current owner still serves it.
 */
export class OwnedShards<C extends ShardCalls<C>, Entry, Event, State> {
  private readonly shards = new Map<number, ShardHandle<C, Entry, Event, State>>();
  /** Shards that are read ahead, by partition. */
  private readonly expected = new Map<number, ShardHandle<C, Entry, Event, State> & { timer: NodeJS.Timeout }>();
  private readonly watch = new ImageWatch();
  private readonly alarm: Alarm;
  private topicId: Uuid | undefined;
  private stopped = false;
  private readonly timing: RequestTiming | undefined = undefined;

  constructor(
    private readonly kind: ShardKind<C, Entry, Event, State>,
    private readonly context: OwnedShardsContext<Event>,
  ) {
    this.alarm = new Alarm(context.nowMs, () => this.onAlarm());
  }

  /** Partitions of the shards that this node owns but does not serve yet. */
  get loading(): number[] {
    return [...this.shards].filter(([, { shard }]) => shard.phase !== "active").map(([partition]) => partition);
  }

  *all(): Generator<OwnedShard<C, Entry, Event, State>> {
    for (const { shard } of this.shards.values()) yield shard;
  }

  /** Returns undefined if this node no longer has that shard. */
  find(identity: ShardIdentity): OwnedShard<C, Entry, Event, State> | undefined {
    const shard = this.shards.get(identity.partition)?.shard;
    return shard?.identity === identity ? shard : undefined;
  }

  /** State of the active shards, for metrics. */
  *states(): Generator<State> {
    for (const { shard } of this.shards.values()) if (shard.state !== undefined) yield shard.state;
  }

  /** The state of the shard of a group or transactional id; undefined unless this node serves that shard. */
  stateOf(id: string): State | undefined {
    const count = this.context.image().topicsByName.get(this.kind.topic)?.partitions.length;
    return count ? this.shards.get(shardOf(id, count))?.shard.state : undefined;
  }

  /** Opens and closes shards according to their owners in the metadata. */
  onImage(delta: MetadataDelta, image: MetadataImage): void {
    if (this.stopped) return;
    const topic = image.topicsByName.get(this.kind.topic);
    let changed: Iterable<number> | undefined = topic === undefined ? undefined : delta.shards.get(topic.id);
    if (topic?.id !== this.topicId) {
      for (const partition of [...this.shards.keys()]) this.drop(partition);
      this.topicId = topic?.id;
      changed = topic?.partitions.keys();
    }
    if (topic !== undefined) {
      for (const partition of changed ?? []) this.follow(topic.id, partition, image.shardOwner(topic.id, partition));
    }
    this.watch.changed();
  }

  /** Reads ahead those of these shards that belong to this topic, in turn. Never rejects: a shard that fails here is loaded as a whole later. */
  async expect(moves: readonly ShardMove[]): Promise<void> {
    for (const move of moves) {
      if (!this.stopped && move.topicId === this.topicId && !this.shards.has(move.partition))
        await this.readAhead(move);
    }
  }

  private async readAhead({ topicId, partition, ownerEpoch }: ShardMove): Promise<void> {
    this.forgetExpected(partition);
    const timer = setTimeout(() => this.forgetExpected(partition), EXPECTED_MS);
    const expected = { timer, ...this.create(topicId, partition, ownerEpoch) };
    this.expected.set(partition, expected);
    try {
      await expected.shard.readAhead();
    } catch (error) {
      this.context.log.warn({ topic: this.kind.topic, shard: partition, err: error }, "cannot preload a shard");
      if (this.expected.get(partition) === expected) this.forgetExpected(partition);
    }
  }

  private takeExpected(partition: number): ShardHandle<C, Entry, Event, State> | undefined {
    const expected = this.expected.get(partition);
    this.expected.delete(partition);
    clearTimeout(expected?.timer);
    return expected;
  }

  private forgetExpected(partition: number): void {
    this.takeExpected(partition)?.shard.close();
  }

  /** Returns a view of these shards for one request: what its calls wait for is added to `timing`. */
  timedBy(timing: RequestTiming): this {
    return Object.assign(Object.create(this) as this, { timing });
  }

  /** Calls the shard of a group or transactional id. */
  async ask<K extends keyof C>(
    id: string,
    call: K,
    ask: C[K]["ask"],
    signal?: AbortSignal,
  ): Promise<Answer<C[K]["reply"]>> {
    const topic = this.context.image().topicsByName.get(this.kind.topic);
    if (topic === undefined || topic.partitions.length === 0) return { refused: KafkaError.COORDINATOR_NOT_AVAILABLE };
    return this.askPartition(shardOf(id, topic.partitions.length), call, ask, signal);
  }

  /** Calls the shard with this partition number. */
  async askPartition<K extends keyof C>(
    partition: number,
    call: K,
    ask: C[K]["ask"],
    signal?: AbortSignal,
  ): Promise<Answer<C[K]["reply"]>> {
    const owned = this.shards.get(partition);
    return owned === undefined
      ? { refused: KafkaError.NOT_COORDINATOR }
      : owned.shard.ask(call, ask, signal, this.timing);
  }

  /** Calls all shards of this node; other work can run in between. */
  askAll<K extends keyof C>(call: K, ask: C[K]["ask"], signal?: AbortSignal): Promise<Answer<C[K]["reply"]>[]> {
    return mapInTurns(this.context, [...this.shards.values()], ({ shard }) =>
      shard.ask(call, ask, signal, this.timing),
    );
  }

  stop(): void {
    this.stopped = true;
    for (const partition of [...this.shards.keys()]) this.drop(partition);
    for (const partition of [...this.expected.keys()]) this.forgetExpected(partition);
    this.alarm.stop();
  }

  private follow(topicId: Uuid, partition: number, owner: ShardOwner | undefined): void {
    const owned = this.shards.get(partition);
    const ours = owner?.ownerId === this.context.nodeId;
    if (owned !== undefined && (!ours || owned.shard.identity.ownerEpoch !== owner.ownerEpoch)) {
      this.context.log.info(
        { topic: this.kind.topic, shard: partition, newOwner: owner?.ownerId ?? -1 },
        "shard is moving to another owner",
      );
      this.drop(partition);
    }
    if (ours && !this.shards.has(partition)) this.take(topicId, partition, owner.ownerEpoch);
  }

  private take(topicId: Uuid, partition: number, ownerEpoch: number): void {
    const foreseen = this.expected.get(partition)?.shard.identity;
    if (foreseen?.topicId !== topicId || foreseen.ownerEpoch !== ownerEpoch) this.forgetExpected(partition);
    const owned = this.takeExpected(partition) ?? this.create(topicId, partition, ownerEpoch);
    this.shards.set(partition, owned);
    owned.shard.start();
  }

  private create(topicId: Uuid, partition: number, ownerEpoch: number): ShardHandle<C, Entry, Event, State> {
    const { context } = this;
    const stop = new AbortController();
    // Every waiting append and transaction of the shard listens.
    setMaxListeners(0, stop.signal);
    const identity = { topicId, partition, ownerId: context.nodeId, ownerEpoch };
    const log = context.log.child({ topic: this.kind.topic, shard: partition });
    const shardLog = new ShardLog(identity, { ...context, log, watch: this.watch }, stop.signal);
    const shard: OwnedShard<C, Entry, Event, State> = new OwnedShard(
      identity,
      this.kind,
      shardLog,
      {
        ...context,
        onEvent: (event) => context.onEvent(event, identity, stop.signal),
        onOpened: () => context.onOpened?.(identity),
        wakeAt: (atMs) => this.alarm.noLaterThan(atMs),
        onClosed: (error) => {
          setTimeout(() => this.reopen(partition, shard), error === undefined ? LOST_PAUSE_MS : REOPEN_PAUSE_MS);
        },
      },
      stop.signal,
    );
    return { shard, stop };
  }

  private reopen(partition: number, closed: OwnedShard<C, Entry, Event, State>): void {
    if (this.stopped || this.shards.get(partition)?.shard !== closed) return;
    this.drop(partition);
    const { topicId } = closed.identity;
    this.follow(topicId, partition, this.context.image().shardOwner(topicId, partition));
  }

  private drop(partition: number): void {
    const owned = this.shards.get(partition);
    if (owned === undefined) return;
    this.shards.delete(partition);
    owned.stop.abort();
    owned.shard.close();
  }

  private onAlarm(): void {
    const nowMs = this.context.nowMs();
    let next = Infinity;
    for (const { shard } of this.shards.values()) {
      shard.tick(nowMs);
      next = Math.min(next, shard.nextDeadlineMs);
    }
    this.alarm.noLaterThan(next);
  }
}
