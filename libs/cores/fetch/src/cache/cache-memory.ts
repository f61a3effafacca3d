import { assert, BufferPool } from "@moldau/base";
import { BLOCK_BYTES_MAX, BLOCKS_MIN, BRIEF_MS, HELD_PART, keptBytesMax, UNUSED_MS } from "./limits";

/**
 * Why batches are kept.
 *
 * - `brief`: new records that only the waiting consumers are expected to read.
 * - `tail`: new records that later consumers may read too.
 * - `replay`: older records.
 */
export type Retention = "brief" | "tail" | "replay";

/** Covers the objects that describe a range. */
const RANGE_OVERHEAD_BYTES = 256;

export interface BlockOwner {
  /** The owner must forget its ranges in the block. */
  onEvicted(block: Block): void;
}

/** The unit of allocation and eviction. Bytes are only appended to it, so those of a response never change. */
export interface Block {
  readonly bytes: Uint8Array;
  readonly retention: Retention;
  readonly owners: Set<BlockOwner>;
  filledBytes: number;
  /** This block's part of `CacheMemory.usedBytes`. */
  chargedBytes: number;
  /** The responses that are being sent from it. */
  holders: number;
  isEvicted: boolean;
  /** When the block was last used (monotonic). */
  usedMs: number;
}

class Queue {
  /** Oldest first. */
  readonly blocks = new Set<Block>();
  /** The block that takes further ranges. */
  open: Block | undefined;
  chargedBytes = 0;

  get oldest(): Block | undefined {
    return this.blocks.values().next().value;
  }
}

/**
 * The memory of a gateway's cache. A block counts towards the limit until the last response in it has been sent, so slow consumers
 * make the cache smaller, and never the process larger. New and older records are each entitled to half of the limit, and either may use
 * what the other leaves free. A replay therefore cannot evict the ends of the partitions.
 */
export class CacheMemory {
  usedBytes = 0;
  readonly blockBytes: number;
  /** The blocks from which responses are being sent. */
  heldBytes = 0;
  readonly #queues: Record<Retention, Queue> = { brief: new Queue(), tail: new Queue(), replay: new Queue() };
  readonly #pool: BufferPool;

  constructor(
    readonly limitBytes: number,
    private readonly time: { readonly nowMs: number },
    /** Counts the bytes that are evicted for lack of memory. */
    private readonly evicted = { value: 0 },
  ) {
    const fitting = 2 ** Math.floor(Math.log2(limitBytes / BLOCKS_MIN));
    this.blockBytes = Math.min(BLOCK_BYTES_MAX, fitting);
    this.#pool = new BufferPool(2 * this.blockBytes);
  }

  get keptBytesMax(): number {
    return keptBytesMax(this);
  }

  /**
   * A block with at least `sizeBytes` unfilled, which is charged for one more range of `owner`. Undefined if there is no room; without
   * `mayEvict`, only free memory counts.
   */
  reserve(owner: BlockOwner, retention: Retention, sizeBytes: number, mayEvict: boolean): Block | undefined {
    const queue = this.#queues[retention];
    if (!this.#makeRoom(RANGE_OVERHEAD_BYTES, mayEvict)) return undefined;
    const { open } = queue;
    const block = open && roomIn(open) >= sizeBytes ? open : this.#allocate(retention, sizeBytes, mayEvict);
    if (block === undefined) return undefined;
    this.#charge(block, RANGE_OVERHEAD_BYTES);
    block.owners.add(owner);
    block.usedMs = this.time.nowMs;
    return block;
  }

  /**
   * Lends bytes to one response, until `giveBack`. Partitions share blocks, so a few megabytes of one partition can lie in all of them.
   * A stalled consumer would then leave no memory for the others, so the bytes beyond `HELD_PART` are copied.
   */
  lend(): { bytesOf(block: Block, start: number, end: number): Uint8Array; giveBack(): void } {
    const held = new Set<Block>();
    return {
      bytesOf: (block, start, end) => {
        assert(!block.isEvicted, "a response uses a block that has been evicted");
        if (block.retention !== "brief") block.usedMs = this.time.nowMs;
        if (!held.has(block) && !this.#tryHold(block)) return block.bytes.slice(start, end);
        held.add(block);
        return block.bytes.subarray(start, end);
      },
      giveBack: () => held.forEach((block) => this.#release(block)),
    };
  }

  /** Removes an owner that has no ranges in the block any more. The block is evicted with its last owner. */
  leave(owner: BlockOwner, block: Block): void {
    if (block.owners.delete(owner) && block.owners.size === 0) this.#evict(block);
  }

  /** Call every second. */
  sweep(): void {
    for (const { blocks } of Object.values(this.#queues))
      for (const block of blocks) if (this.#isExpired(block)) this.#evict(block);
    if (this.usedBytes === 0) this.#pool.shrink();
  }

  #allocate(retention: Retention, sizeBytes: number, mayEvict: boolean): Block | undefined {
    const queue = this.#queues[retention];
    // Steady traffic reuses each expired block at once, which saves the page faults of a new one.
    if (queue.oldest !== undefined && this.#isExpired(queue.oldest)) this.#evict(queue.oldest);
    const length = Math.max(sizeBytes, this.blockBytes);
    if (length > this.keptBytesMax || !this.#makeRoom(length + RANGE_OVERHEAD_BYTES, mayEvict)) return undefined;
    const bytes = length === this.blockBytes ? this.#pool.take(length) : new Uint8Array(length);
    assert(bytes.length === length, "the cache is too small for the buffers of its pool");
    const block: Block = {
      bytes,
      retention,
      owners: new Set(),
      filledBytes: 0,
      chargedBytes: 0,
      holders: 0,
      isEvicted: false,
      usedMs: 0,
    };
    queue.blocks.add(block);
    if (queue.open === undefined || length - sizeBytes >= roomIn(queue.open)) queue.open = block;
    this.#charge(block, length);
    return block;
  }

  #makeRoom(sizeBytes: number, mayEvict: boolean): boolean {
    while (this.usedBytes + sizeBytes > this.limitBytes) {
      const block = mayEvict ? this.#victim() : undefined;
      if (block === undefined) return false;
      this.evicted.value += block.filledBytes;
      this.#evict(block);
    }
    return true;
  }

  #victim(): Block | undefined {
    const { brief, tail, replay } = this.#queues;
    if (replay.chargedBytes > tail.chargedBytes + brief.chargedBytes) return replay.oldest;
    return (tail.chargedBytes > brief.chargedBytes ? tail : brief).oldest;
  }

  #isExpired({ usedMs, retention }: Block): boolean {
    return this.time.nowMs - usedMs > (retention === "brief" ? BRIEF_MS : UNUSED_MS);
  }

  #charge(block: Block, sizeBytes: number): void {
    block.chargedBytes += sizeBytes;
    this.#queues[block.retention].chargedBytes += sizeBytes;
    this.usedBytes += sizeBytes;
    assert(this.usedBytes <= this.limitBytes, "the cache exceeds its memory limit");
  }

  #evict(block: Block): void {
    const queue = this.#queues[block.retention];
    assert(queue.blocks.delete(block), "a block is evicted twice");
    if (queue.open === block) queue.open = undefined;
    queue.chargedBytes -= block.chargedBytes;
    for (const owner of block.owners) owner.onEvicted(block);
    block.owners.clear();
    block.isEvicted = true;
    this.#freeIfUnused(block);
  }

  #tryHold(block: Block): boolean {
    const heldBytes = this.heldBytes + (block.holders === 0 ? block.bytes.length : 0);
    if (heldBytes > this.limitBytes / HELD_PART) return false;
    this.heldBytes = heldBytes;
    block.holders++;
    return true;
  }

  #release(block: Block): void {
    assert(block.holders > 0, "a response is released twice");
    if (--block.holders === 0) this.heldBytes -= block.bytes.length;
    this.#freeIfUnused(block);
  }

  #freeIfUnused(block: Block): void {
    if (block.holders > 0 || !block.isEvicted) return;
    this.usedBytes -= block.chargedBytes;
    this.#pool.give(block.bytes);
  }
}

export function roomIn({ bytes, filledBytes }: Block): number {
  return bytes.length - filledBytes;
}
