import { MemoryDisk } from "@moldau/memory-disk";
import * as fc from "fast-check";
import { directoryStore } from "./directory/directory-store";
import type { ObjectStore } from "./object-store";
import { overlayStore, pinListing } from "./overlay-store";
import { openRemoteStorage } from "./remote-storage";

const KEYS = ["a/1", "a/10", "b"];
const key = fc.constantFrom(...KEYS);
const step = fc.tuple(fc.constantFrom("put", "delete", "create", "replace"), key);

async function contentOf(store: ObjectStore): Promise<Map<string, string>> {
  const content = new Map<string, string>();
  for await (const { key } of store.list("")) {
    for await (const chunk of store.read(key)) content.set(key, `${content.get(key) ?? ""}${chunk}`);
  }
  for (const key of KEYS) expect((await store.get(key))?.toString()).toBe(content.get(key));
  return content;
}

it("behaves as a copy of its base, and leaves the base unchanged", () =>
  fc.assert(
    fc.property(fc.uniqueArray(key), fc.array(step), async (initial, steps) => {
      const base = directoryStore("/base", new MemoryDisk());
      for (const key of initial) await base.put(key, Buffer.from("initial"));
      const before = await contentOf(base);
      const model = new Map(before);
      const store = overlayStore({ base, overlay: directoryStore("/overlay", new MemoryDisk()) });
      for (const [index, [action, key]] of steps.entries()) {
        const bytes = Buffer.from(`step ${index}`);
        const version = (await store.getVersioned(key))?.version ?? null;
        if (action === "create" && model.has(key)) {
          expect(await store.swap(key, bytes, { expected: null })).toBeUndefined();
          continue;
        }
        if (action === "delete") await store.deleteMany([key]);
        else if (action === "put") await store.put(key, bytes);
        else expect(await store.swap(key, bytes, { expected: version })).toBeDefined();
        if (action === "delete") model.delete(key);
        else model.set(key, bytes.toString());
        if (version !== null)
          expect(await store.swap(key, Buffer.from("stale"), { expected: version })).toBeUndefined();
      }
      expect(await contentOf(store)).toEqual(model);
      expect(await contentOf(base)).toEqual(before);
    }),
    { seed: 1, numRuns: 60 },
  ));

it("does not list what the base adds to a pinned folder", async () => {
  const base = directoryStore("/base", new MemoryDisk());
  const store = overlayStore({ base, overlay: directoryStore("/overlay", new MemoryDisk()) });
  await base.put("a/1", Buffer.of(1));
  await pinListing(store, "a/");
  for (const key of ["a/later", "b"]) await base.put(key, Buffer.of(1));
  expect([...(await contentOf(store)).keys()].sort()).toEqual(["a/1", "b"]);
});

it.each(["/srv/bucket/", "/srv/Bucket/overlay", "/srv/other/.."])(
  "rejects the overlay %s of /srv/bucket",
  async (overlay) => {
    const values = new Map([
      ["moldau.remote.storage.url", "/srv/bucket"],
      ["moldau.remote.storage.overlay.url", overlay],
    ]);
    await expect(openRemoteStorage({ string: (name) => values.get(name) ?? "" })).rejects.toThrow(/overlaps/);
  },
);
