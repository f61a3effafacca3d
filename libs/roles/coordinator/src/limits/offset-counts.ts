import type { MetadataImage } from "@moldau/metadata";
import { tenantOwning } from "@moldau/tenants";

const RECOUNT_MS = 5_000;

/** The number of committed offsets of each group of the shards that this node serves. */
export type OwnedOffsets = () => Iterable<[groupId: string, count: number]>;

/** Counts committed offsets by owner. Between two counts it adds the admitted ones, and does not notice deletions. */
export class OffsetCounts {
  /** The owner is undefined outside the tenants. */
  readonly #byOwner = new Map<string | undefined, number>();
  #total = 0;
  #countedMs = -Infinity;

  constructor(
    private readonly offsets: OwnedOffsets,
    private readonly context: { image(): Pick<MetadataImage, "configs">; monotonicMs(): number },
  ) {}

  get total(): number {
    const nowMs = this.context.monotonicMs();
    if (nowMs - this.#countedMs >= RECOUNT_MS) {
      this.#countedMs = nowMs;
      this.#total = 0;
      this.#byOwner.clear();
      for (const [groupId, count] of this.offsets()) this.add(groupId, count);
    }
    return this.#total;
  }

  add(groupId: string, count: number): void {
    const owner = this.#ownerOf(groupId);
    this.#byOwner.set(owner, (this.#byOwner.get(owner) ?? 0) + count);
    this.#total += count;
  }

  hasLargestOwner(groupId: string): boolean {
    return (this.#byOwner.get(this.#ownerOf(groupId)) ?? 0) >= Math.max(...this.#byOwner.values());
  }

  #ownerOf(groupId: string): string | undefined {
    return tenantOwning(this.context.image(), groupId)?.name;
  }
}
