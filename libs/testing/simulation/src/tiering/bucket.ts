import { SeededRandom } from "@moldau/base";
import type { Role } from "@moldau/host";
import { enforcesConditions } from "@moldau/object-store";
import { batchesOf, lastOffset } from "@moldau/record-batch";
import { createBrokerRole } from "@moldau/roles-broker";
import { createControllerRole } from "@moldau/roles-controller";
import {
  type BucketPartition,
  type Decoded,
  decodeManifest,
  decodePage,
  type Manifest,
  manifestKey,
  objectKey,
  partitionOfKey,
  type RemoteSegment,
} from "@moldau/tiering";
import type { SimulatedNode } from "../node/simulated-node";
import type { VirtualTime } from "../time/virtual-time";
import { SimulatedStore, STORE_TIMEOUT_MS } from "./simulated-store";
import type { TieringPlan } from "./tiering-plan";

export type BucketInvariant = "bucket-fencing" | "bucket-gap" | "bucket-orphan" | "twin-reads";

/**
 * The bucket of a run. It checks each change at the instant at which it takes effect:
 * - bucket-fencing: a manifest is never replaced by one of an earlier leader, or by one that has fewer records.
 * - bucket-gap: a manifest's segments have no gap, and all their objects exist and have the bytes of the leader's disk.
 */
export class Bucket {
  readonly store: SimulatedStore;
  /** By segment name: the batches that the leader had on its disk when it added the segment. */
  readonly originals = new Map<string, Buffer>();

  constructor(
    private readonly plan: TieringPlan,
    { time, seed }: { time: VirtualTime; seed: number },
    private readonly violation: (invariant: BucketInvariant, message: string) => void,
  ) {
    this.store = new SimulatedStore(time, new SeededRandom(seed ^ 0x3956c25b));
    this.store.onChange = (key, bytes) => this.#check(key, bytes);
  }

  /** The node's role, if it uses the bucket. */
  roleOf(node: SimulatedNode): Role | undefined {
    if (node.role === "controller") return createControllerRole({ openStore: async () => this.store.connect() });
    if (node.role !== "broker") return undefined;
    const objects = this.store.connect((key, bytes) => this.#noteOriginal(node, key, bytes));
    const { chunkBytes, segmentsPerPage } = this.plan;
    return createBrokerRole({
      sizes: { chunkBytes, segmentsPerPage, requestTimeoutMs: STORE_TIMEOUT_MS },
      openStore: async () => ({ objects, enforcesConditions: (options) => enforcesConditions(objects, options) }),
    });
  }

  manifestOf(partition: BucketPartition): Manifest | undefined {
    return this.#decoded(manifestKey(partition), decodeManifest);
  }

  segmentsOf(partition: BucketPartition, manifest: Manifest): RemoteSegment[] {
    const paged = manifest.pages.flatMap(
      ({ name }) => this.#decoded(objectKey(partition, name, "page"), decodePage)?.segments ?? [],
    );
    return [...paged, ...manifest.segments].filter(({ endOffset }) => endOffset > manifest.logStartOffset);
  }

  /** The keys that the partition's manifest references. */
  referencedBy(partition: BucketPartition, manifest = this.manifestOf(partition)): string[] {
    if (!manifest) return [];
    const segments = this.segmentsOf(partition, manifest);
    return [
      ...manifest.pages.map(({ name }) => objectKey(partition, name, "page")),
      ...segments.flatMap(({ name }) => [objectKey(partition, name, "log"), objectKey(partition, name, "index")]),
    ];
  }

  #decoded<T>(key: string, decode: (bytes: Uint8Array) => Decoded<T>): T | undefined {
    const object = this.store.objects.get(key);
    const decoded = object && decode(object.bytes);
    return decoded?.ok ? decoded.value : undefined;
  }

  async #noteOriginal(node: SimulatedNode, key: string, bytes: Buffer): Promise<void> {
    const decoded = key.startsWith("manifests/") ? decodeManifest(bytes) : undefined;
    if (!decoded?.ok || decoded.value.mode !== "tiered") return;
    const { topic, partition, segments } = decoded.value;
    const added = segments.at(-1);
    if (!added || this.originals.has(added.name)) return;
    this.originals.set(added.name, await batchesOnDisk(node, `${topic}-${partition}`, added));
  }

  #check(key: string, bytes: Buffer | undefined): void {
    const partition = partitionOfKey(key);
    if (!partition) return;
    if (key !== manifestKey(partition)) {
      if (this.store.objects.has(key) && this.referencedBy(partition).includes(key)) {
        this.violation("bucket-gap", `${key} was deleted or replaced while the manifest references it`);
      }
      return;
    }
    const decoded = bytes && decodeManifest(bytes);
    if (decoded?.ok) this.#checkManifest(partition, decoded.value);
  }

  #checkManifest(partition: BucketPartition, manifest: Manifest): void {
    const { claim, mode, logStartOffset, endOffset } = manifest;
    const name = `${manifest.topic}-${manifest.partition}`;
    const before = this.manifestOf(partition);
    if (before && claim.leaderEpoch < before.claim.leaderEpoch) {
      this.violation("bucket-fencing", `${name}: epoch ${claim.leaderEpoch} wrote after ${before.claim.leaderEpoch}`);
    }
    if (before && mode === "tiered" && (endOffset < before.endOffset || logStartOffset < before.logStartOffset)) {
      const [from, to] = [`${before.logStartOffset}-${before.endOffset}`, `${logStartOffset}-${endOffset}`];
      this.violation("bucket-fencing", `${name}: the manifest went back from ${from} to ${to}`);
    }
    let covered = logStartOffset;
    for (const segment of this.segmentsOf(partition, manifest)) {
      const key = objectKey(partition, segment.name, "log");
      const stored = this.store.objects.get(key)?.bytes;
      const original = mode === "tiered" ? this.originals.get(segment.name) : stored;
      if (!stored || stored.length !== segment.sizeBytes || !original?.equals(stored)) {
        this.violation("bucket-gap", `${name}: ${key} is missing, or differs from the leader's disk`);
      }
      if (segment.baseOffset <= covered) covered = segment.endOffset;
    }
    if (covered !== endOffset) this.violation("bucket-gap", `${name}: no segment has offset ${covered}`);
  }
}

/** The batches in a range of offsets, from the node's segment files. */
export async function batchesOnDisk(
  node: SimulatedNode,
  partition: string,
  { baseOffset, endOffset }: { baseOffset: number; endOffset: number },
): Promise<Buffer> {
  const directory = `/data/${partition}`;
  const names = (await node.disk.list(directory)).map(({ name }) => name).filter((name) => name.endsWith(".log"));
  const batches = names.sort().flatMap((name) => {
    const bytes = node.disk.contentOf(`${directory}/${name}`);
    return [...batchesOf(bytes)]
      .filter(({ header }) => lastOffset(header) >= baseOffset && header.baseOffset < endOffset)
      .map(({ header, position }) => bytes.subarray(position, position + header.sizeBytes));
  });
  return Buffer.concat(batches);
}
