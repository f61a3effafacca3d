// Random operations on each implementation, compared with a plain Map.
import { SeededRandom } from "@moldau/base";
import type { ByteStore, KeyRange } from "@moldau/topology";
import { openStateDirectory } from "./directory/state-directory";
import { MemoryStore } from "./stores/memory-store";
import { entriesOf, offsetOf, storePlan, temporaryDirectories, textOf } from "./testing/fixtures";

type Model = Map<string, string>;

const newDirectory = temporaryDirectories();
/** Five of these overflow a page of the index. */
const LONG = "a".repeat(1023);

function randomKey(random: SeededRandom): string {
  const start = random.chance(0.85) ? "" : random.pick([LONG, `${LONG}a`, `${LONG}\xff`, LONG.repeat(5)]);
  return start + Array.from({ length: random.below(6) }, () => random.pick(["\0", "1", "a", "\x80", "\xff"])).join("");
}

function randomRange(random: SeededRandom): KeyRange {
  const bound = () => (random.chance(0.3) ? undefined : randomKey(random));
  return { from: bound(), to: bound(), reverse: random.chance(0.5) };
}

function rangeOf(model: Model, { from = "", to, reverse }: KeyRange): [string, string][] {
  const keys = [...model.keys()].filter((key) => key >= from && (to === undefined || key < to)).sort();
  return (reverse ? keys.reverse() : keys).map((key) => [key, model.get(key)!]);
}

function write(random: SeededRandom, store: ByteStore, model: Model): string {
  const key = randomKey(random);
  if (random.chance(0.3)) {
    store.delete(key);
    model.delete(key);
  } else {
    const value = String(random.below(1000)).repeat(random.chance(0.01) ? 9000 : random.below(4));
    store.put(key, Buffer.from(value));
    model.set(key, value);
  }
  return key;
}

/** Jest's own comparison is slow, so it only explains a difference. */
function expectSame(actual: unknown, expected: unknown): void {
  if (JSON.stringify(actual) !== JSON.stringify(expected)) expect(actual).toEqual(expected);
}

function read(random: SeededRandom, store: ByteStore, model: Model): void {
  const key = randomKey(random);
  expectSame(textOf(store.get(key)), model.get(key));
  const range = randomRange(random);
  expectSame(entriesOf(store, range), rangeOf(model, range));
}

/** Keys that are not written during a scan must be returned exactly once, and all keys must be in order. */
function scanWhileWriting(random: SeededRandom, store: ByteStore, model: Model, commit: () => void): void {
  const range = randomRange(random);
  const written = new Set<string>();
  const seen: [string, string][] = [];
  for (const [key, value] of store.range(range)) {
    if (seen.length > 0) expectSame(range.reverse ? key < seen.at(-1)![0] : key > seen.at(-1)![0], true);
    seen.push([key, textOf(value)!]);
    if (random.chance(0.2)) written.add(write(random, store, model));
    if (random.chance(0.02)) commit();
  }
  const untouched = (entries: [string, string][]) => entries.filter(([key]) => !written.has(key));
  expectSame(untouched(seen), untouched(rangeOf(model, range)));
}

function step(random: SeededRandom, store: ByteStore, model: Model, commit: () => void): void {
  for (let i = random.below(random.chance(0.1) ? 600 : 10); i > 0; i--) write(random, store, model);
  read(random, store, model);
  if (random.chance(0.1)) scanWhileWriting(random, store, model, commit);
  // Removes the first entry, as the expiry of windows does.
  for (let i = random.below(3); i > 0; i--) {
    const [first] = store.range({});
    expectSame(first?.[0], [...model.keys()].sort()[0]);
    if (!first) break;
    store.delete(first[0]);
    model.delete(first[0]);
  }
}

it("MemoryStore behaves like a sorted map", () => {
  const random = new SeededRandom(1);
  const [store, model] = [new MemoryStore(), new Map<string, string>()];
  for (let i = 0; i < 100; i++) step(random, store, model, () => undefined);
  expect(store.approximateCount()).toBe(model.size);
  expect(model.size).toBeGreaterThan(500);
});

const seeds = Array.from({ length: Number(process.env.MOLDAU_SEEDS ?? 1) }, (_, index) => index + 1);

describe.each(seeds)("a task's store behaves like a sorted map with commits (seed %d)", (seed) => {
  it.each([
    ["in memory", { storage: "memory" }],
    ["on disk", {}],
    ["on disk, written by every commit", { changelog: undefined }],
  ] as const)("%s", async (_name, overrides) => {
    const random = new SeededRandom(seed);
    const plans = [storePlan("other"), storePlan("s", overrides)];
    const directory = await openStateDirectory({ path: newDirectory(), applicationId: "app" });
    let state = await directory.openTask("0_0", plans);
    state.store("other").put("a", Buffer.from("kept"));
    let [model, committed] = [new Map<string, string>(), new Map<string, string>()];
    let offset = 0;
    const commit = (): void => {
      state.commit(offsetOf("s", ++offset));
      committed = new Map(model);
      expect(state.uncommittedBytes).toBe(0);
    };
    commit();
    for (let i = 0; i < 100; i++) {
      step(random, state.store("s"), model, commit);
      read(random, state.committed("s"), committed);
      const action = random.below(100);
      if (action < 40) {
        commit();
      } else if (action < 50) {
        state.rollback();
        model = new Map(committed);
      } else if (action < 52) {
        state.clear("s");
        expect(state.offsets().has("s")).toBe(false);
        model.clear();
        commit();
      } else if (action < 62 && !("storage" in overrides)) {
        await state.close();
        state = await directory.openTask("0_0", plans);
        expect([state.discarded, state.offsets()]).toEqual([undefined, offsetOf("s", offset)]);
        model = new Map(committed);
      }
      // The count is exact while the overlay is empty.
      if (action < 52 && "changelog" in overrides) expect(state.store("s").approximateCount()).toBe(model.size);
    }
    expect(entriesOf(state.store("other"))).toEqual([["a", "kept"]]);
    await directory.close();
  });
});

it("deletes an expired range from the file, unless that is rolled back or the range is written again", async () => {
  const directory = await openStateDirectory({ path: newDirectory(), applicationId: "app" });
  const state = await directory.openTask("0_0", [storePlan("s", { changelog: undefined })]);
  const store = state.store("s");
  const keysAfter = (...keys: string[]): string => {
    for (const key of keys) store.put(key, Buffer.from("value"));
    state.commit(new Map());
    return entriesOf(store)
      .map(([key]) => key)
      .join("");
  };
  const expire = () => expect(store.expire!({ from: "b", to: "e" })).toBe(true);
  keysAfter("a", "b", "e");
  expire();
  state.rollback();
  expect(keysAfter("a")).toBe("abe");
  expire();
  expect(keysAfter("c")).toBe("abce");
  expire();
  state.commit(new Map());
  expect(keysAfter("d")).toBe("abcde");
  expire();
  expect(keysAfter("a")).toBe("ae");
  await directory.close();
});

it("deletes a large expired range over several writes", async () => {
  const directory = await openStateDirectory({ path: newDirectory(), applicationId: "app" });
  const state = await directory.openTask("0_0", [storePlan("s", { changelog: undefined })]);
  const store = state.store("s");
  for (let key = 0; key < 15_000; key++) store.put(`a${key}`, Buffer.from("value"));
  state.commit(new Map());
  store.expire!({ from: "a", to: "b" });
  const counts = [1, 2].map(() => {
    store.put("b", Buffer.from("value"));
    state.commit(new Map());
    return [store.approximateCount(), entriesOf(store).length].join();
  });
  expect(counts).toEqual(["4999,4999", "1,1"]);
  await directory.close();
});
