/** A queue that serves its flows in turn. A flow may reserve as many places as remain free, so no flow can take them all. */
export class FairQueue<Item> {
  readonly #flows = new Map<string, { reserved: number; items: Item[]; first: number }>();
  /** The flows that have items, in the order of their turns. */
  readonly #turns = new Set<string>();
  #free: number;

  /** All flows together can have twice as many places. */
  constructor(placesOfFlowMax: number) {
    this.#free = 2 * placesOfFlowMax;
  }

  /** Returns the number of places that were granted. Each must be filled with `push`. */
  reserve(name: string, wanted: number): number {
    const flow = this.#flows.get(name) ?? { reserved: 0, items: [], first: 0 };
    const granted = Math.max(0, Math.min(wanted, Math.floor((this.#free - flow.reserved) / 2)));
    if (granted > 0) this.#flows.set(name, flow);
    flow.reserved += granted;
    this.#free -= granted;
    return granted;
  }

  push(name: string, item: Item): void {
    this.#flows.get(name)!.items.push(item);
    this.#turns.add(name);
  }

  take(countMax: number): Item[] {
    const taken: Item[] = [];
    // The loop also visits the flows that it adds again.
    for (const name of this.#turns) {
      if (taken.length >= countMax) break;
      const flow = this.#flows.get(name)!;
      taken.push(flow.items[flow.first++]!);
      if (2 * flow.first >= flow.items.length) [flow.items, flow.first] = [flow.items.slice(flow.first), 0];
      this.#turns.delete(name);
      if (flow.items.length > 0) this.#turns.add(name);
      if (--flow.reserved === 0) this.#flows.delete(name);
    }
    this.#free += taken.length;
    return taken;
  }
}
