import { SeededRandom } from "@moldau/base";
import { MemoryStore } from "./memory-store";
import { OverlayStore } from "./overlay-store";

test.each([false, true])(
  "a snapshot keeps one commit while its scan is interleaved with writes (file: %s)",
  (hasFile) => {
    for (let seed = 1; seed <= 100; seed++) {
      const random = new SeededRandom(seed);
      const file = hasFile ? new MemoryStore() : undefined;
      const store = new OverlayStore(file);
      const commit = (): void => {
        store.commit();
        if (!file || random.chance(0.5)) return;
        for (const [key, value] of store.changes())
          if (value) file.put(key, value);
          else file.delete(key);
        store.dropOverlay();
      };
      const write = (): void => {
        const key = `k${random.below(20)}`;
        if (random.chance(0.4)) store.delete(key);
        else store.put(key, Uint8Array.of(random.below(256)));
      };
      for (let count = 0; count < 30; count++) write();
      commit();
      const expected = [...store.range({})];
      write();
      const snapshot = store.snapshot();
      const scanned = [];
      for (const entry of snapshot.range({})) {
        scanned.push(entry);
        for (let count = random.below(6); count > 0; count--)
          random.pick([write, write, write, commit, () => store.rollback()])();
      }
      expect(scanned).toEqual(expected);
      expect(expected.map(([key]) => [key, snapshot.get(key)])).toEqual(expected);
    }
  },
);
