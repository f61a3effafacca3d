// A hash table whose keys are rows. A `Map` would need a text for each of them, and holds at most 2^24 entries.
// Items are in the order of their insertion, which is also that of the heap, and a removed item's slot is reused.
import type { Row } from "@moldau/rows";

export const NO_SLOT = -1;
/** What an item costs, in a table that is two thirds full. */
export const SLOT_BYTES = 30;

export class HashTable<Item> {
  size = 0;
  /** The items, by slot. */
  readonly items: (Item | undefined)[] = [];
  /** The first slot of each chain, plus one. */
  private heads = new Int32Array(8);
  /** Two numbers for each slot: its hash, and the next slot of its chain or of the free list. */
  private links = new Int32Array(16);
  private free = NO_SLOT;

  constructor(private readonly hasKey: (item: Item, key: Row) => boolean) {}

  find(hash: number, key: Row): number {
    const { heads, links, items } = this;
    let slot = heads[hash & (heads.length - 1)]! - 1;
    while (slot !== NO_SLOT && !(links[2 * slot] === hash && this.hasKey(items[slot]!, key)))
      slot = links[2 * slot + 1]!;
    return slot;
  }

  get(hash: number, key: Row): Item | undefined {
    const slot = this.find(hash, key);
    return slot === NO_SLOT ? undefined : this.items[slot];
  }

  /** The table must not already have an item with the same key. */
  insert(hash: number, item: Item): void {
    if (this.size++ === this.heads.length) this.grow();
    let slot = this.free;
    if (slot === NO_SLOT) slot = this.items.length;
    else this.free = this.links[2 * slot + 1]!;
    this.items[slot] = item;
    this.link(slot, hash);
  }

  remove(slot: number): void {
    const { heads, links } = this;
    const chain = links[2 * slot]! & (heads.length - 1);
    const next = links[2 * slot + 1]!;
    let previous = heads[chain]! - 1;
    if (previous === slot) heads[chain] = next + 1;
    else {
      while (links[2 * previous + 1] !== slot) previous = links[2 * previous + 1]!;
      links[2 * previous + 1] = next;
    }
    this.items[slot] = undefined;
    links[2 * slot + 1] = this.free;
    this.free = slot;
    this.size--;
  }

  private link(slot: number, hash: number): void {
    const chain = hash & (this.heads.length - 1);
    this.links[2 * slot] = hash;
    this.links[2 * slot + 1] = this.heads[chain]! - 1;
    this.heads[chain] = slot + 1;
  }

  /** Doubles the table. It is called only when no slot is free. */
  private grow(): void {
    const { links, items } = this;
    this.heads = new Int32Array(2 * items.length);
    this.links = new Int32Array(4 * items.length);
    for (let slot = 0; slot < items.length; slot++) this.link(slot, links[2 * slot]!);
  }
}
