import { KafkaError, type KafkaErrorCode, type NodeId, type Uuid } from "@moldau/base";
import { isReadOnly } from "@moldau/metadata";
import type { MetadataObserver } from "@moldau/metadata-observer";
import type { PartitionLog } from "@moldau/segment-store";
import type { HostedPartition } from "./hosted-partition";
import type { TimerWheel } from "../timer-wheel";

/** How long a request waits for a partition that is being opened. Only a recovery takes longer. */
const OPENING_WAIT_MS = 5_000;
/** How long a request waits for metadata that the client has and this broker does not have yet. */
const METADATA_WAIT_MS = 250;

interface Address {
  topicId: Uuid;
  partition: number;
}

/**
 * The partitions of this broker, by topic id. A request for a partition that is being opened, or that the metadata do not have yet,
 * waits for it: clients use a new topic within milliseconds, and an error would cost them a retry.
 */
export class Partitions {
  /** Replicas that should lead only if no other one can. Each heartbeat reports them to the controller. */
  readonly demoted = new Set<HostedPartition>();
  /** How far retention may raise the start of a log that has expired up to `offset`. Queues keep their unfinished jobs with it. */
  retentionLimit: (log: PartitionLog, offset: number) => number = (_log, offset) => offset;
  readonly #open = new Map<Uuid, Map<number, HostedPartition>>();
  readonly #opening = new Map<Uuid, Map<number, Promise<void>>>();
  /** Partitions whose log could not be opened. */
  readonly #failed = new Map<Uuid, Set<number>>();
  readonly #observer: MetadataObserver;
  readonly #timers: TimerWheel;
  #nextImage: Promise<void> | undefined;
  #onImage: (() => void) | undefined;

  constructor(observer: MetadataObserver, timers: TimerWheel) {
    this.#observer = observer;
    this.#timers = timers;
  }

  get(topicId: Uuid, partition: number): HostedPartition | undefined {
    return this.#open.get(topicId)?.get(partition);
  }

  *all(): Generator<HostedPartition, void, undefined> {
    for (const partitions of this.#open.values()) yield* partitions.values();
  }

  *ofTopic(topicId: Uuid): Generator<HostedPartition, void, undefined> {
    yield* this.#open.get(topicId)?.values() ?? [];
  }

  /** The error for a partition that is not open here. */
  absence({ topicId, partition }: Address): KafkaErrorCode {
    if (this.#failed.get(topicId)?.has(partition)) return KafkaError.KAFKA_STORAGE_ERROR;
    const topic = this.#observer.image.topicsById.get(topicId);
    if (!topic) return KafkaError.UNKNOWN_TOPIC_ID;
    return topic.partitions[partition] ? KafkaError.NOT_LEADER_OR_FOLLOWER : KafkaError.UNKNOWN_TOPIC_OR_PARTITION;
  }

  /**
   * Returns undefined if the caller can go on at once, because all partitions are open or are not expected here. Else resolves when they are
   * open, or after a timeout.
   */
  whenReady(addresses: readonly Address[]): Promise<void> | undefined {
    for (const { topicId, partition } of addresses) {
      const hosted = this.get(topicId, partition);
      if (hosted ? hosted.isBusy : this.#isExpected(topicId, partition)) return this.#whenReady(addresses);
    }
    return undefined;
  }

  /**
   * Works like `whenReady`, for an append. The caller's metadata end at `metadataOffset`. The caller and the new leader learn of
   * a leader change at slightly different times; a rejection in between would cost the client a back-off.
   */
  whenReadyToLead(address: Address, nodeId: NodeId, metadataOffset: number): Promise<void> | undefined {
    const hosted = this.get(address.topicId, address.partition);
    if (hosted?.replica.isLeader && !hosted.isBusy && hosted.mirror === undefined) return undefined;
    const isBehind = () => {
      const { image } = this.#observer;
      if (image.offset >= metadataOffset) return false;
      // The caller may know of a mirror's promotion.
      return (
        isReadOnly(hosted?.mirror?.topic) || image.partition(address.topicId, address.partition)?.leader !== nodeId
      );
    };
    return isBehind() ? this.#whenReady([address], isBehind) : this.whenReady([address]);
  }

  /** Whether a partition that is not open may open soon: it is being opened, or this broker's metadata do not have it yet. */
  #isExpected(topicId: Uuid, partition: number): boolean {
    return this.#opening.get(topicId)?.has(partition) || !this.#observer.image.partition(topicId, partition);
  }

  /**
   * Waits first for the metadata, then for the partitions' logs to open, and then for their role changes. Each wait has a
   * time limit.
   */
  async #whenReady(addresses: readonly Address[], isBehind = () => false): Promise<void> {
    const unknown = ({ topicId, partition }: Address) => !this.#observer.image.partition(topicId, partition);
    const metadataTimer = this.#timeout(METADATA_WAIT_MS);
    while ((isBehind() || addresses.some(unknown)) && !metadataTimer.isOver()) {
      await Promise.race([this.#whenNextImage(), metadataTimer.over]);
    }
    metadataTimer.cancel();
    const opening = addresses
      .map(({ topicId, partition }) => this.#opening.get(topicId)?.get(partition))
      .filter((one) => one !== undefined);
    const openingTimer = this.#timeout(OPENING_WAIT_MS);
    if (opening.length > 0) await Promise.race([Promise.all(opening), openingTimer.over]);
    const steps = addresses
      .map(({ topicId, partition }) => this.get(topicId, partition))
      .filter((hosted) => hosted?.isBusy)
      .map((hosted) => hosted!.whenIdle());
    if (steps.length > 0) await Promise.race([Promise.all(steps), openingTimer.over]);
    openingTimer.cancel();
  }

  /** Call this after each applied metadata update. */
  noteImage(): void {
    this.#onImage?.();
    this.#nextImage = undefined;
    this.#onImage = undefined;
  }

  add(hosted: HostedPartition): void {
    nested(this.#open, hosted.topicId, () => new Map<number, HostedPartition>()).set(hosted.partition, hosted);
    this.#failed.get(hosted.topicId)?.delete(hosted.partition);
  }

  remove({ topicId, partition }: Address): void {
    const hosted = this.get(topicId, partition);
    if (hosted) this.demoted.delete(hosted);
    for (const some of [this.#open, this.#opening, this.#failed]) {
      const partitions = some.get(topicId);
      if (partitions?.delete(partition) && partitions.size === 0) some.delete(topicId);
    }
  }

  noteOpening({ topicId, partition }: Address, opening: Promise<void>): void {
    const partitions = nested(this.#opening, topicId, () => new Map<number, Promise<void>>());
    partitions.set(partition, opening);
    const clear = () => {
      if (partitions.get(partition) === opening) partitions.delete(partition);
      if (partitions.size === 0 && this.#opening.get(topicId) === partitions) this.#opening.delete(topicId);
    };
    opening.then(clear, clear);
  }

  openingOf(topicId: Uuid, partition: number): Promise<void> | undefined {
    return this.#opening.get(topicId)?.get(partition);
  }

  noteFailed({ topicId, partition }: Address): void {
    nested(this.#failed, topicId, () => new Set<number>()).add(partition);
  }

  /** The number of partitions that are being opened. */
  get openingCount(): number {
    let count = 0;
    for (const partitions of this.#opening.values()) count += partitions.size;
    return count;
  }

  #whenNextImage(): Promise<void> {
    return (this.#nextImage ??= new Promise((resolve) => (this.#onImage = resolve)));
  }

  #timeout(ms: number): { over: Promise<void>; isOver: () => boolean; cancel: () => void } {
    let over = false;
    let cancel = () => {};
    const promise = new Promise<void>((resolve) => {
      const timer = this.#timers.after(ms, () => {
        over = true;
        resolve();
      });
      cancel = () => timer.cancel();
    });
    return { over: promise, isOver: () => over, cancel };
  }
}

function nested<K, V>(map: Map<K, V>, key: K, make: () => V): V {
  let value = map.get(key);
  if (value === undefined) {
    value = make();
    map.set(key, value);
  }
  return value;
}
