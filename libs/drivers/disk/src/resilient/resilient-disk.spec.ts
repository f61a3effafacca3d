import { simulateDelay } from "@moldau/e2e-support";
import { readText, replaceFile, writeFile } from "../small-files";
import { MemoryDisk } from "@moldau/memory-disk";
import { ResilientDisk } from "./resilient-disk";

async function resilient(disk: MemoryDisk, directory = "/d"): Promise<ResilientDisk> {
  await disk.makeDirectory(directory);
  return new ResilientDisk(disk, {
    directories: [directory],
    user: "logs",
    reserveBytes: -1,
    onChange: () => undefined,
  });
}

it("keeps the files of all its users within the process's share of descriptors", async () => {
  const memory = Object.assign(new MemoryDisk(), { idleFilesMax: () => 5 });
  let mostOpen = 0;
  memory.latency = () => Promise.resolve(void (mostOpen = Math.max(mostOpen, memory.openCount)));
  const disks = [await resilient(memory, "/0"), await resilient(memory, "/1")];
  await Promise.all(Array.from({ length: 200 }, (_, i) => replaceFile(disks[i % 2]!, `/${i % 2}/${i}`, "x")));
  expect(mostOpen).toBe(10);
  expect(await memory.list("/1")).toHaveLength(100);
});

it.each(["EMFILE", "ENFILE"])("waits while connections hold every descriptor (%s)", async (errno) => {
  const memory = new MemoryDisk();
  const disk = await resilient(memory);
  await replaceFile(disk, "/d/f", "text");
  let failures = 0;
  memory.failing = (operation) =>
    /open|list|readFile|syncDirectory/.test(operation) && failures++ < 10 ? errno : undefined;
  const [text] = await Promise.all([
    readText(disk, "/d/f"),
    disk.list("/d"),
    disk.syncDirectory("/d"),
    disk.open("/d/f"),
  ]);
  expect(text).toBe("text");
  expect(failures).toBe(14);
});

it("closes idle files of another user of the disk when descriptors run out", async () => {
  const memory = new MemoryDisk();
  const [broker, controller] = [await resilient(memory, "/b"), await resilient(memory, "/c")];
  const idle = [await broker.open("/b/f", { create: true })];
  broker.setCache({
    closeSome: () => Promise.all(idle.splice(0).map((file) => broker.close(file))),
    forget: () => undefined,
  });
  memory.failing = (operation) => (operation === "open" && memory.openCount > 0 ? "EMFILE" : undefined);
  await replaceFile(controller, "/c/state", "voted");
  expect(idle).toEqual([]);
});

it("renames a directory on Windows when another program has closed its file", async () => {
  const memory = new MemoryDisk({ system: "windows" });
  const disk = await resilient(memory);
  await disk.makeDirectory("/d/log");
  const scanner = await memory.open("/d/log/f", { create: true });
  await Promise.all([disk.rename("/d/log", "/d/deleted"), simulateDelay(20).then(() => memory.close(scanner))]);
  expect(await memory.list("/d")).toEqual([{ name: "deleted", isDirectory: true }]);
});

it("makes a deletion durable on Windows", async () => {
  const memory = new MemoryDisk({ system: "windows" });
  const disk = await resilient(memory);
  await writeFile(disk, "/d/marker", new Uint8Array(1), true);
  await disk.unlink("/d/marker");
  await disk.syncDirectory("/d");
  await expect(memory.crash("onlySynced").facts("/d/marker")).rejects.toThrow("ENOENT");
});

it("does not repeat a sync that failed for lack of space", async () => {
  const memory = new MemoryDisk();
  const disk = await resilient(memory);
  memory.failing = (operation) => (operation === "sync" ? "ENOSPC" : undefined);
  await expect(replaceFile(disk, "/d/f", "x")).rejects.toThrow("ENOSPC");
  expect(memory.counts.get("sync")).toBe(1);
});

it("does not consider a file system full that reports no size", async () => {
  const memory = new MemoryDisk();
  memory.totalBytes = 0;
  const reserve = (await resilient(memory)).reserveOf("/d")!;
  await reserve.check();
  expect(reserve.isFull).toBe(false);
});
