import type { Uuid } from "@moldau/base";
import type { NumberKey } from "@moldau/config";
import { bucketClaimOf, bucketLocationOf, isActive, type MetadataImage, retainedTopicsOf } from "@moldau/metadata";
import type { ObjectEntry } from "@moldau/object-store";
import {
  type BucketPartition,
  claimed,
  manifestKey,
  MANIFESTS_PREFIX,
  partitionOfKey,
  SEGMENTS_PREFIX,
  topicKeyOf,
} from "@moldau/tiering";
import { DamagedObject, deleteObjects, Fenced, listObjects, PartitionObjects } from "./partition-objects";
import type { SharedTiering } from "./shared";
import { isFull } from "./store";

/** The scratch objects of the startup check. */
const PROBE_PREFIX = "probe-";
/** No running write has a scratch object or a temporary file of this age. */
const ABANDONED_AFTER_MS = 3_600_000;

/**
 * Periodically finds the objects in the bucket of tiered storage for which no leader is responsible. A manifest is the
 * object that lists one partition's segments. Each broker reports the manifests of existing partitions to `onManifest`, so
 * that a leader can empty a partition that no longer uses the bucket. The active broker with the lowest id is in charge of
 * deleting the objects of deleted topics, unless they are still retained for an undelete.
 */
export class BucketSweep {
  readonly #shared: SharedTiering;
  readonly #onManifest: (partition: { topicId: Uuid; partition: number }) => void;
  #running: Promise<void> | undefined;
  #dueMs = 0;
  /** Listing all segments is the expensive part, so the deletion of a topic does not cause it. */
  #fullDueMs = 0;
  #wasInCharge = false;

  constructor(shared: SharedTiering, onManifest: (partition: { topicId: Uuid; partition: number }) => void) {
    this.#shared = shared;
    this.#onManifest = onManifest;
  }

  noteDeletedTopic(): void {
    if (this.#wasInCharge) this.#dueMs = 0;
  }

  runIfDue(): void {
    const { clock, config, observer, nodeId } = this.#shared.context;
    if (this.#running || !observer.caughtUp) return;
    const isInCharge = lowestActiveBroker(observer.image) === nodeId;
    const isDue = clock.monotonicMs() >= this.#dueMs || (isInCharge && !this.#wasInCharge);
    this.#wasInCharge = isInCharge;
    if (!isDue) return;
    const after = (key: NumberKey) => clock.monotonicMs() + config.number(key);
    this.#dueMs = after("moldau.remote.storage.sweep.interval.ms");
    this.#running = this.#run(isInCharge, this.#dueMs)
      .catch((error: unknown) => {
        this.#dueMs = Math.min(this.#dueMs, after("remote.log.manager.task.interval.ms"));
        if (!this.#shared.signal.aborted) this.#shared.report(error, { doing: "sweep remote storage" });
      })
      .finally(() => (this.#running = undefined));
  }

  async whenIdle(): Promise<void> {
    await this.#running;
  }

  async #run(isInCharge: boolean, nextMs: number): Promise<void> {
    const { store, signal, context } = this.#shared;
    const manifests = await listObjects(store, { prefix: MANIFESTS_PREFIX, signal });
    const { image } = context.observer;
    const topics = new Map([...image.topicsById.values()].map((topic) => [topicKeyOf(topic.id), topic]));
    const retained = new Set(retainedTopicsOf(image).map(({ id }) => topicKeyOf(id)));
    const unknown = new Map<string, BucketPartition>();
    // This visits a listed object. It always returns false, so that `listObjects` keeps none of the many entries in memory.
    const note = ({ key }: ObjectEntry) => {
      const found = partitionOfKey(key);
      if (found && retained.has(found.topicKey)) return false;
      const topic = found && topics.get(found.topicKey);
      if (found && !topic?.partitions[found.partition]) unknown.set(manifestKey(found), found);
      else if (topic && key === manifestKey(found)) this.#onManifest({ topicId: topic.id, partition: found.partition });
      return false;
    };
    manifests.forEach(note);
    // A fenced cluster, or another one with the same URL, does not know the bucket's topics, and must not delete them.
    if (!isInCharge || (manifests.length === 0 && bucketLocationOf(image) === undefined)) return;
    await this.#shared.requireOwnBucket();
    const listsSegments = context.clock.monotonicMs() >= this.#fullDueMs;
    if (listsSegments) {
      await listObjects(store, { prefix: SEGMENTS_PREFIX, signal, keeps: note });
      await this.#deleteAbandoned(manifests.filter(({ key }) => key.endsWith(".tmp")));
      await this.#deleteAbandoned(await listObjects(store, { prefix: PROBE_PREFIX, signal }));
    }
    const failures: unknown[] = [];
    for (const each of unknown.values()) await this.#purge(each, image).catch((error: unknown) => failures.push(error));
    // A damaged manifest fails until an operator acts, and the list of manifests is enough to find it again.
    if (listsSegments && failures.every((failure) => failure instanceof DamagedObject)) this.#fullDueMs = nextMs;
    if (failures.length > 0) throw failures[0];
  }

  /** Deletes a partition that `image` does not have. */
  async #purge(partition: BucketPartition, image: MetadataImage): Promise<void> {
    const { store, signal, context } = this.#shared;
    const objects = new PartitionObjects(store, partition, signal);
    const keys = async () => (await objects.list()).map(({ key }) => key);
    // A manifest is older than its objects. So objects that exist while it does not are late uploads of a deleted topic.
    const earlier = await keys();
    const found = await objects.manifestIfAny();
    if (!found) return objects.delete(earlier);
    const { manifest, version } = found;
    // A restore leaves the topics that it does not know to the operator.
    if (manifest.claim.generation !== (bucketClaimOf(image)?.generation ?? 0)) return;
    if (manifest.claim.metadataOffset > image.offset)
      throw new Fenced(`${manifest.topic} may have been created just now`);
    if (manifest.mode !== "deleted") {
      const claimant = { ...manifest, ...manifest.claim, mode: "deleted", nowMs: context.clock.nowMs() } as const;
      try {
        await store.checked(signal);
        const tombstone = await objects.swapManifest(claimed(manifest, claimant), version);
        if (!tombstone) throw new Fenced("another writer has changed the manifest");
      } catch (error) {
        // A full store rejects the tombstone, and only the deletion frees space. The next sweep finds what a former leader still
        // adds.
        if (!isFull(error)) throw error;
      }
    }
    await objects.delete(await keys());
    await objects.deleteManifest();
    const facts = { partition: `${manifest.topic}-${manifest.partition}` };
    context.telemetry.log.info(facts, "deleted the remote segments of a deleted topic");
  }

  #deleteAbandoned(entries: readonly ObjectEntry[]): Promise<void> {
    const { store, signal, context } = this.#shared;
    const abandoned = entries.filter(({ modifiedMs }) => context.clock.nowMs() - modifiedMs > ABANDONED_AFTER_MS);
    return deleteObjects(
      store,
      abandoned.map(({ key }) => key),
      signal,
    );
  }
}

function lowestActiveBroker({ brokers }: MetadataImage): number {
  const active = [...brokers].filter(([, node]) => isActive(node) && node.roles.includes("broker"));
  return Math.min(...active.map(([nodeId]) => nodeId));
}
