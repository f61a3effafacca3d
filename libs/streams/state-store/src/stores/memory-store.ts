import type { ByteStore, KeyRange, StoreKey } from "@moldau/topology";
import { OrderedMap } from "./ordered-map";

/** An ordered store on the heap, without commits. */
export class MemoryStore implements ByteStore {
  readonly #entries = new OrderedMap<Uint8Array>();

  get(key: StoreKey): Uint8Array | undefined {
    return this.#entries.get(key);
  }

  put(key: StoreKey, value: Uint8Array): void {
    this.#entries.set(key, value);
  }

  delete(key: StoreKey): void {
    this.#entries.delete(key);
  }

  *range(range: KeyRange): Iterable<readonly [StoreKey, Uint8Array]> {
    const next = this.#entries.cursor(range);
    for (let key = next(); key !== undefined; key = next()) yield [key, this.#entries.get(key)!];
  }

  approximateCount(): number {
    return this.#entries.size;
  }
}
