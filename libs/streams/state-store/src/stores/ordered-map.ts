import type { KeyRange, StoreKey } from "@moldau/topology";

/** An insertion moves half a block on average, and a million keys need a few thousand blocks. */
const BLOCK_KEYS_MAX = 256;

/**
 * A hash map with an index of its keys in order. Point reads and overwrites use only the hash map. The index is a list of sorted
 * blocks. It is built by the first scan, so that a store that is never scanned does not pay for it.
 */
export class OrderedMap<V> {
  readonly #values = new Map<StoreKey, V>();
  /** No block is empty. */
  #blocks: StoreKey[][] | undefined;
  /** Changes when positions in the index become invalid. */
  #version = 0;

  get size(): number {
    return this.#values.size;
  }

  get(key: StoreKey): V | undefined {
    return this.#values.get(key);
  }

  has(key: StoreKey): boolean {
    return this.#values.has(key);
  }

  set(key: StoreKey, value: V): void {
    const { size } = this.#values;
    this.#values.set(key, value);
    if (this.#blocks && this.#values.size > size) this.#insert(this.#blocks, key);
  }

  delete(key: StoreKey): void {
    const blocks = this.#blocks;
    if (!this.#values.delete(key) || !blocks) return;
    this.#version++;
    const index = blockOf(blocks, key);
    const block = blocks[index]!;
    if (block.length === 1) blocks.splice(index, 1);
    else block.splice(lowerBound(block, key), 1);
  }

  clear(): void {
    this.#values.clear();
    this.#blocks = undefined;
    this.#version++;
  }

  unorderedEntries(): Iterable<[StoreKey, V]> {
    return this.#values;
  }

  sortedKeys(): StoreKey[] {
    if (!this.#blocks) return [...this.#values.keys()].sort();
    // `flat` is several times slower.
    const keys: StoreKey[] = [];
    for (const block of this.#blocks) for (const key of block) keys.push(key);
    return keys;
  }

  /** Returns a function that returns the next key, or undefined at the end. The map may be modified between its calls. */
  cursor({ from, to, reverse }: KeyRange): () => StoreKey | undefined {
    let version = -1;
    let blocks: StoreKey[][] = [];
    let index = 0;
    let position = 0;
    let last: StoreKey | undefined;
    return () => {
      // The first call, and each call after a modification, searches for the position after the last returned key.
      if (version !== this.#version) {
        version = this.#version;
        blocks = this.#blocks ??= this.#buildIndex();
        if (blocks.length === 0) return undefined;
        const bound = last ?? (reverse ? to : (from ?? ""));
        index = bound === undefined ? blocks.length - 1 : blockOf(blocks, bound);
        position = bound === undefined ? blocks[index]!.length : lowerBound(blocks[index]!, bound);
        if (!reverse && last !== undefined && blocks[index]![position] === last) position++;
      }
      let key: StoreKey | undefined;
      if (reverse) {
        if (position === 0 && index > 0) position = blocks[--index]!.length;
        if (position > 0) key = blocks[index]![--position];
      } else {
        if (position === blocks[index]?.length) [index, position] = [index + 1, 0];
        key = blocks[index]?.[position++];
      }
      if (key === undefined) return undefined;
      const isPastEnd = reverse ? from !== undefined && key < from : to !== undefined && key >= to;
      return isPastEnd ? undefined : (last = key);
    };
  }

  #buildIndex(): StoreKey[][] {
    const keys = this.sortedKeys();
    const size = BLOCK_KEYS_MAX / 2;
    return Array.from({ length: Math.ceil(keys.length / size) }, (_, i) => keys.slice(i * size, (i + 1) * size));
  }

  #insert(blocks: StoreKey[][], key: StoreKey): void {
    this.#version++;
    const index = blockOf(blocks, key);
    const block = blocks[index];
    if (!block) return void blocks.push([key]);
    if (key > block[block.length - 1]!) block.push(key);
    else block.splice(lowerBound(block, key), 0, key);
    if (block.length > BLOCK_KEYS_MAX) blocks.splice(index + 1, 0, block.splice(BLOCK_KEYS_MAX / 2));
  }
}

/** The last block that starts at or before the key, or the first block. */
function blockOf(blocks: readonly StoreKey[][], key: StoreKey): number {
  let low = 0;
  let high = blocks.length - 1;
  while (low < high) {
    const middle = (low + high + 1) >>> 1;
    if (blocks[middle]![0]! <= key) low = middle;
    else high = middle - 1;
  }
  return low;
}

/** The position of the first key that is not less than `key`. */
function lowerBound(block: readonly StoreKey[], key: StoreKey): number {
  let low = 0;
  let high = block.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (block[middle]! < key) low = middle + 1;
    else high = middle;
  }
  return low;
}
