import type { ByteStore } from "@moldau/topology";
import { type Change, idOf, keyOf, storeOf, valueOf } from "./workload";

/** A lookup of each key would take as long as the rest of the test. */
const LOOKUP_STEP = 97;

/** What the stores must hold. */
export class Model {
  /** For each key, the commit that wrote its value; 0 if it is absent. */
  readonly #writtenBy: Int32Array;

  constructor(keys: number) {
    this.#writtenBy = new Int32Array(keys);
  }

  apply(commit: number, changes: readonly Change[]): void {
    for (const { id, isDeletion } of changes) this.#writtenBy[id] = isDeletion ? 0 : commit;
  }

  /** Throws at the first difference. Returns the number of entries. */
  compare(name: string, store: Pick<ByteStore, "get" | "range">): number {
    let count = 0;
    let previous = "";
    for (const [key, value] of store.range({})) {
      const id = idOf(key);
      if (key <= previous) throw new Error(`${name} returns ${key} after ${previous}`);
      if (storeOf(id) !== name || keyOf(id) !== key) throw new Error(`${name} has the unknown key ${key}`);
      this.#compareValue(id, value);
      previous = key;
      count++;
    }
    let expected = 0;
    this.#writtenBy.forEach((commit, id) => {
      if (storeOf(id) !== name) return;
      if (commit > 0) expected++;
      if (id % LOOKUP_STEP === 0) this.#compareValue(id, store.get(keyOf(id)));
    });
    if (count !== expected) throw new Error(`${name} has ${count} entries instead of ${expected}`);
    return count;
  }

  #compareValue(id: number, value: Uint8Array | undefined): void {
    const commit = this.#writtenBy[id];
    const expected = commit ? valueOf(id, commit) : undefined;
    const actual = value && Buffer.from(value.buffer, value.byteOffset, value.length).toString("latin1");
    if (actual !== expected) throw new Error(`${keyOf(id)} has the value ${actual} instead of ${expected}`);
  }
}
