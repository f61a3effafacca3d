import { assert, BufferPool, type Clock } from "@moldau/base";

/**
 * Why batches are kept.
 *
 * - `brief`: new records that only the waiting consumers are expected to read.
 * - `tail`: new records that later consumers may read too.
 * - `replay`: older records.
 */
export type Retention = "brief" | "tail" | "replay";

export const BRIEF_MS = 500;
/** Memory that no consumer has used for this long is freed. */
export const UNUSED_MS = 30_000;
const LIFETIME_MS: Record<Retention, number> = { brief: BRIEF_MS, tail: UNUSED_MS, replay: UNUSED_MS };

const BLOCK_BYTES_MIN = 4 * 1024;
const BLOCK_BYTES_MAX = 1024 * 1024;
/** The limit holds at least this many blocks, so that an eviction removes a small part of the cache. */
const BLOCKS_MIN = 16;
/** Covers the objects that describe a range. */
const RANGE_OVERHEAD_BYTES = 256;
/** The blocks of one response may take the limit divided by this number. */
const RESPONSE_PART = 8;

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
  /** The responses that are being sent from it, plus one until it is evicted. */
  holders: number;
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
  /** See `ResponseBlocks`. */
  readonly responseBytesMax: number;
  readonly #queues: Record<Retention, Queue> = { brief: new Queue(), tail: new Queue(), replay: new Queue() };
  readonly #pool: BufferPool;

  constructor(
    readonly limitBytes: number,
    private readonly clock: Pick<Clock, "monotonicMs">,
    /** Counts the bytes that are evicted for lack of memory. */
    private readonly evicted = { value: 0 },
  ) {
    const fitting = 2 ** Math.floor(Math.log2(limitBytes / BLOCKS_MIN));
    this.blockBytes = Math.max(BLOCK_BYTES_MIN, Math.min(BLOCK_BYTES_MAX, fitting));
    this.responseBytesMax = Math.floor(limitBytes / RESPONSE_PART);
    this.#pool = new BufferPool(2 * this.blockBytes);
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
    block.usedMs = this.clock.monotonicMs();
    return block;
  }

  /** Keeps the block's bytes unchanged until the returned function is called. */
  hold(block: Block): () => void {
    assert(block.holders > 0, "a response uses a block that has been freed");
    block.holders++;
    if (block.retention !== "brief") block.usedMs = this.clock.monotonicMs();
    return () => this.#release(block);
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
    if (length > this.limitBytes / 2 || !this.#makeRoom(length + RANGE_OVERHEAD_BYTES, mayEvict)) return undefined;
    const bytes = length === this.blockBytes ? this.#pool.take(length) : new Uint8Array(length);
    const block: Block = {
      bytes,
      retention,
      owners: new Set(),
      filledBytes: 0,
      chargedBytes: 0,
      holders: 1,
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
    return this.clock.monotonicMs() - usedMs > LIFETIME_MS[retention];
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
    this.#release(block);
  }

  #release(block: Block): void {
    if (--block.holders > 0) return;
    this.usedBytes -= block.chargedBytes;
    this.#pool.give(block.bytes);
  }
}

/**
 * The blocks that one response is sent from. Partitions share blocks, so a few megabytes of one partition can lie in all of them, and
 * without a limit a single stalled consumer would leave no memory for the others.
 */
export class ResponseBlocks {
  readonly #held = new Set<Block>();
  #heldBytes = 0;

  constructor(
    private readonly memory: CacheMemory,
    /** Registers a function to call when the response has been sent. */
    private readonly lend: (giveBack: () => void) => void,
  ) {}

  /** Returns false if the response has to end before this block. It can always hold its first one. */
  tryHold(block: Block): boolean {
    if (this.#held.has(block)) return true;
    const heldBytes = this.#heldBytes + block.bytes.length;
    if (this.#held.size > 0 && heldBytes > this.memory.responseBytesMax) return false;
    this.#held.add(block);
    this.#heldBytes = heldBytes;
    this.lend(this.memory.hold(block));
    return true;
  }
}

export function roomIn({ bytes, filledBytes }: Block): number {
  return bytes.length - filledBytes;
}
