// What every back end must do. The specs run it against directories and a mock, and `npm run verify -- backup` against MinIO.
import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { enforcesConditions } from "../conditions";
import type { ByteRange, ObjectStore } from "../object-store";

export interface ContractSubject {
  /** An empty store. */
  store: ObjectStore;
  /** A second client of the same store. */
  other: ObjectStore;
  partBytes: number;
}

export async function collect<T>(source: AsyncIterable<T>): Promise<T[]> {
  const items = [];
  for await (const item of source) items.push(item);
  return items;
}

export async function keysOf(store: ObjectStore, prefix = ""): Promise<string[]> {
  return (await collect(store.list(prefix))).map(({ key }) => key).sort();
}

/** Yields the bytes in chunks that share one buffer, as a reader of a file may. */
export async function* streamOf(bytes: Buffer, chunkBytes: number): AsyncGenerator<Buffer> {
  const shared = Buffer.alloc(chunkBytes);
  for (let from = 0; from < bytes.length; from += chunkBytes) yield shared.subarray(0, bytes.copy(shared, 0, from));
}

const text = (content: string): Buffer => Buffer.from(content);
const textAt = async (store: ObjectStore, key: string) => (await store.get(key))?.toString();

export const CONTRACT: Record<string, (subject: ContractSubject) => Promise<void>> = {
  async "writes, replaces and deletes objects"({ store, other }) {
    assert.equal(await store.get("a/b"), undefined);
    for (const content of ["a long first version", "second", ""]) {
      await store.put("a/b", text(content));
      assert.equal(await textAt(other, "a/b"), content);
    }
    assert.equal(await store.get("a"), undefined);
    await store.delete("a/b");
    await store.delete("a/b");
    assert.equal(await other.get("a/b"), undefined);
    await assert.rejects(collect(store.read("a/b")), { kind: "missing" });
  },

  async "deletes many objects at once"({ store }) {
    const keys = ["a&b/1", "a&b/2", "c d"];
    await Promise.all([...keys, "kept"].map((key) => store.put(key, text(key))));
    await store.deleteMany([]);
    await store.deleteMany([...keys, "missing"]);
    assert.deepEqual(await keysOf(store), ["kept"]);
  },

  async "keeps keys exactly, and lists them by prefix"({ store }) {
    const keys = ["007", "a b+c/%20&amp;'(=;,@)!", "a/1", "a/b/2", "ab", "prüf/日本語#~"];
    await Promise.all(keys.map((key) => store.put(key, text(key))));
    assert.deepEqual(await keysOf(store), keys);
    assert.deepEqual(await keysOf(store, "a/"), ["a/1", "a/b/2"]);
    assert.deepEqual(await keysOf(store, "a"), keys.slice(1, 5));
    assert.deepEqual(await keysOf(store, "a b+c/%"), [keys[1]]);
    assert.deepEqual(await keysOf(store, "none/"), []);
    for await (const { key, sizeBytes } of store.list("")) {
      assert.deepEqual([await textAt(store, key), sizeBytes], [key, Buffer.byteLength(key)]);
    }
  },

  async "rejects keys that would name another object"({ store }) {
    for (const key of ["", "/a", "a/", "a//b", "../a", "a/./b", "a\\b", "a\nb", "\ud800", "a/".repeat(600) + "a"]) {
      await assert.rejects(store.put(key, text("x")), { kind: "settings" }, key);
      await assert.rejects(store.get(key), { kind: "settings" }, key);
      await assert.rejects(store.delete(key), { kind: "settings" }, key);
    }
    await assert.rejects(keysOf(store, "../"), { kind: "settings" });
  },

  async "reads into the caller's memory if the range fits"({ store }) {
    await store.put("digits", text("0123456789"));
    const fitting = await store.get("digits", { range: { offset: 7, length: 4 }, into: new ArrayBuffer(5) });
    assert.deepEqual([fitting?.toString(), fitting?.buffer.byteLength], ["789", 5]);
    const larger = await store.get("digits", { range: { offset: 1, length: 6 }, into: fitting!.buffer as ArrayBuffer });
    assert.equal(larger?.toString(), "123456");
    const many = randomBytes(1_500_000);
    await store.put("many", many);
    for (const memoryBytes of [2_000_000, 1_000_000]) {
      const range = { offset: 0, length: many.length };
      assert.ok((await store.get("many", { range, into: new ArrayBuffer(memoryBytes) }))?.equals(many));
    }
  },

  async "reads ranges"({ store }) {
    await store.put("digits", text("0123456789"));
    await store.put("empty", text(""));
    const cases: [string, ByteRange | undefined, string][] = [
      ["digits", { offset: 0, length: 1 }, "0"],
      ["digits", { offset: 2, length: 3 }, "234"],
      ["digits", { offset: 7 }, "789"],
      ["digits", { offset: 8, length: 100 }, "89"],
      ["digits", { offset: 10, length: 1 }, ""],
      ["empty", { offset: 0 }, ""],
      ["empty", undefined, ""],
    ];
    for (const [key, range, expected] of cases) {
      assert.equal((await store.get(key, { range }))?.toString(), expected);
      assert.equal((await collect(store.read(key, { range }))).join(""), expected);
    }
    assert.equal(await store.get("none", { range: { offset: 1 } }), undefined);
    await assert.rejects(store.get("digits", { range: { offset: -1 } }), { kind: "settings" });
  },

  async "streams objects of several parts in both directions"({ store, partBytes }) {
    const content = randomBytes(2 * partBytes + 17);
    for (const sizeBytes of [0, partBytes, content.length]) {
      const expected = content.subarray(0, sizeBytes);
      await store.put("large", streamOf(expected, Math.ceil(partBytes / 2.5)));
      assert(Buffer.concat(await collect(store.read("large"))).equals(expected));
    }
    const range = { offset: 5, length: partBytes + 9 };
    assert(Buffer.concat(await collect(store.read("large", { range }))).equals(content.subarray(5, partBytes + 14)));
    await store.put("buffer", content);
    assert((await store.get("buffer"))?.equals(content));
  },

  async "keeps the old object if a stream fails or is cancelled"({ store, partBytes }) {
    await store.put("kept", text("old"));
    const stop = new AbortController();
    async function* endingWith(end: () => Promise<never>): AsyncGenerator<Buffer> {
      yield Buffer.alloc(partBytes + 1);
      await end();
    }
    const failing = endingWith(() => Promise.reject(new Error("the source failed")));
    await assert.rejects(store.put("kept", failing), /the source failed/);
    const stalling = endingWith(() => new Promise(() => stop.abort(new Error("cancelled"))));
    await assert.rejects(store.put("kept", stalling, { signal: stop.signal }), /cancelled/);
    assert.deepEqual([await keysOf(store), await textAt(store, "kept")], [["kept"], "old"]);
  },

  async "does nothing after its signal was aborted"({ store }) {
    await store.put("kept", text("old"));
    const signal = AbortSignal.abort(new Error("cancelled"));
    for (const call of [
      () => store.get("kept", { signal }),
      () => collect(store.read("kept", { signal })),
      () => collect(store.list("", { signal })),
      () => store.put("kept", text("new"), { signal }),
      () => store.swap("new", text("new"), { expected: null, signal }),
      () => store.delete("kept", { signal }),
    ]) {
      await assert.rejects(call(), (error) => error === signal.reason);
    }
    assert.deepEqual([await keysOf(store), await textAt(store, "kept")], [["kept"], "old"]);
  },

  async "swaps only the expected version"({ store, other }) {
    const first = await store.swap("m/manifest", text("1"), { expected: null });
    assert(first);
    assert.equal(await other.swap("m/manifest", text("1"), { expected: null }), undefined);
    assert.equal((await other.getVersioned("m/manifest"))?.version, first);
    assert(await other.swap("m/manifest", text("2"), { expected: first }));
    assert.equal(await store.swap("m/manifest", text("3"), { expected: first }), undefined);
    assert.equal(await textAt(store, "m/manifest"), "2");
    assert(await enforcesConditions(store));
    assert.deepEqual(await keysOf(store), ["m/manifest"]);
  },

  async "lets one of several racing writers win"({ store, other }) {
    let expected: string | null = null;
    for (const round of [1, 2, 3]) {
      const versions: (string | undefined)[] = await Promise.all(
        [store, other, store, other].map((each, writer) =>
          each.swap("raced", text(`${round} ${writer}`), { expected }),
        ),
      );
      assert.equal(versions.filter(Boolean).length, 1);
      assert.equal(await textAt(store, "raced"), `${round} ${versions.findIndex(Boolean)}`);
      expected = versions.find(Boolean)!;
    }
  },
};
