import { join } from "node:path";
import { SeededRandom } from "@moldau/base";
import { temporaryDirectories } from "../testing/fixtures";
import type { Write } from "./journal";
import { LmdbFile } from "./lmdb-file";
import { loadLmdb } from "./load-lmdb";
import { verifyFile } from "./verify-file";

const newDirectory = temporaryDirectories();

// Without free-list-order.ts, LMDB fails or crashes within these transactions. Each frees so many pages that their list fills half a leaf.
it.each([1, 3])("writes to a file that is opened again for each transaction (seed %d)", async (seed) => {
  const warn = jest.spyOn(process, "emitWarning");
  const path = join(newDirectory(), "task.mdb");
  const file = new LmdbFile(loadLmdb(), path, 1);
  const random = new SeededRandom(seed);
  const keys = new Set<string>();
  for (let transaction = 0; transaction < 500; transaction++) {
    const length = random.chance(0.5) ? 150 : random.below(150);
    const writes = Array.from({ length }, (): Write => [1, String(random.next()), Buffer.alloc(400)]);
    for (const [, key] of writes) keys.add(key);
    file.write(writes, String(transaction));
    file.release();
  }
  expect([file.recover(), file.table(1).approximateCount()]).toEqual(["499", keys.size]);
  file.close();
  expect(await verifyFile(path)).toBeUndefined();
  expect(warn).not.toHaveBeenCalled();
  warn.mockRestore();
});
