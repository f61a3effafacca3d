import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { nodeDisk } from "./node-disk";
import { makeDurableDirectory } from "./small-files";

const parent = mkdtempSync(join(tmpdir(), "moldau-small-files-"));
afterAll(() => rmSync(parent, { recursive: true }));

function createWhileSyncFails(code: string): Promise<void> {
  const syncDirectory = () => Promise.reject(Object.assign(new Error(code), { code }));
  return makeDurableDirectory({ ...nodeDisk, syncDirectory }, join(parent, code));
}

it("fails if the disk cannot store the name of a new directory", async () => {
  await expect(createWhileSyncFails("EIO")).rejects.toThrow("EIO");
});

it("creates a directory in a parent that it may not read", async () => {
  await createWhileSyncFails("EACCES");
  expect(await nodeDisk.list(join(parent, "EACCES"))).toEqual([]);
});
