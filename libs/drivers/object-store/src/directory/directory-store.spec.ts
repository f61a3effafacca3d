import { readdirSync, statSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { OPERATING_SYSTEMS } from "@moldau/disk";
import { MemoryDisk } from "@moldau/memory-disk";
import { enforcesConditions } from "../conditions";
import { openObjectStore } from "../open-object-store";
import { collect, keysOf } from "../testing/contract";
import { useScratchFolders } from "../testing/scratch";
import { directoryStore } from "./directory-store";

const scratch = useScratchFolders();

it.each(OPERATING_SYSTEMS)("on %s, a power failure at any step leaves the old or the new object", async (system) => {
  for (let steps = 0, isFinished = false; !isFinished; steps++) {
    const disk = new MemoryDisk({ system });
    const store = directoryStore("/mnt/store", disk);
    await store.put("a/b/object", Buffer.from("old"));
    let remaining = steps;
    disk.failing = () => (remaining-- > 0 ? undefined : "EIO");
    isFinished = await store
      .put("a/b/object", Buffer.from("new"))
      .then(() => store.swap("c/created", Buffer.from("new"), { expected: null }))
      .then(Boolean, () => false);
    const after = directoryStore("/mnt/store", disk.crash("onlySynced"));
    const contents = await Promise.all((await keysOf(after)).map((key) => after.get(key)));
    expect(contents.join()).toMatch(isFinished ? /^new,new$/ : /^(old|new|new,new)$/);
  }
});

it("waits on Windows until a reader has closed the file", async () => {
  const disk = new MemoryDisk({ system: "windows" });
  const store = directoryStore("/store", disk);
  await store.put("object", Buffer.from("old"));
  for (const [operation, change] of [
    ["rename", () => store.put("object", Buffer.from("new"))],
    ["unlink", () => store.delete("object")],
  ] as const) {
    const reader = await disk.open("/store/object");
    let attempts = 0;
    disk.failing = (each) => void (each === operation && ++attempts === 3 && disk.close(reader));
    await change();
    expect(attempts).toBe(3);
  }
  expect(await disk.list("/store")).toEqual([]);
});

it.each(["Orders/a", "con.log", "a/b.", "a:b", "e\u0301", "x".repeat(201)])(
  "does not write the key %s",
  async (key) => {
    await expect(directoryStore("/store", new MemoryDisk()).put(key, Buffer.of())).rejects.toThrow(
      "not a safe file name",
    );
  },
);

it("lists the files of interrupted writes only on request", async () => {
  const leftover = "a/b.0f8fad5b-d9cb-469f-a165-70867728950e.tmp";
  const folder = scratch({ [leftover]: "" });
  const store = directoryStore(folder);
  expect(await keysOf(store)).toEqual([]);
  expect(await collect(store.list("", { unfinished: true }))).toMatchObject([{ key: leftover }]);
  await store.delete(leftover);
  expect(readdirSync(folder)).toEqual([]);
});

it("reports a full disk and a file system without hard links, and leaves no file", async () => {
  const disk = new MemoryDisk();
  const store = directoryStore("/store", disk);
  disk.failing = (operation) => (operation === "write" ? "ENOSPC" : undefined);
  await expect(store.put("a", Buffer.of(1))).rejects.toThrow("/store: ENOSPC");
  disk.failing = (operation) => (operation === "link" ? "EPERM" : undefined);
  expect(await enforcesConditions(store)).toBe(false);
  expect([await disk.list("/store"), disk.openCount]).toEqual([[], 0]);
});

it("opens a file: URL, and writes for its owner only", async () => {
  const folder = join(scratch(), "a b");
  await (await openObjectStore(pathToFileURL(folder).href)).put("c/d", Buffer.of());
  const modes = ["", "c", "c/d"].map((name) => statSync(join(folder, name)).mode & 0o077);
  if (process.platform !== "win32") expect(modes).toEqual([0, 0, 0]);
});
