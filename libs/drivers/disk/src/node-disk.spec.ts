import fs, { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { simulateDelay } from "@moldau/e2e-support";
import { nodeDisk } from "./node-disk";
import { LARGEST_INLINE_WRITE_BYTES } from "./scheduling/inline-write-policy";

let directory: string;
beforeEach(() => (directory = mkdtempSync(join(tmpdir(), "moldau-disk-"))));
afterEach(() => rmSync(directory, { recursive: true, force: true }));

/** A namespace import copies the functions of `fs`, so only a module that is loaded later calls the spies. */
function diskWithSpies(): typeof nodeDisk {
  jest.resetModules();
  return jest.requireActual<{ nodeDisk: typeof nodeDisk }>("./node-disk").nodeDisk;
}

it("writes the same synchronously as through the thread pool, or returns false", async () => {
  const parts = Array.from({ length: 40 }, (_, i) => Buffer.alloc(1 + ((i * 631) % 3000), `${i};`));
  const sizeBytes = Buffer.concat(parts).length;
  const descriptor = await nodeDisk.open(join(directory, "log"), { create: true });
  let expected = Buffer.alloc(0);
  // The first one reads the kernel's counters. A machine whose page cache is full may refuse all of them.
  for (let round = 0; round < 20; round++) {
    const position = expected.length;
    if (!nodeDisk.writeNow(descriptor, parts, position)) {
      expect(readFileSync(join(directory, "log"))).toHaveLength(position);
      await nodeDisk.write(descriptor, parts, position);
    }
    expected = Buffer.concat([expected, ...parts]);
    await simulateDelay(2);
  }
  // Too large for the calling thread, whatever the state of the page cache.
  expect(nodeDisk.writeNow(descriptor, [Buffer.alloc(LARGEST_INLINE_WRITE_BYTES + 1)], expected.length)).toBe(false);
  await nodeDisk.close(descriptor);
  expect(expected).toHaveLength(20 * sizeBytes);
  expect(readFileSync(join(directory, "log")).equals(expected)).toBe(true);
});

it("reads synchronously what it has just written or read, and nothing else", async () => {
  const path = join(directory, "log");
  const content = Buffer.from(Array.from({ length: 3_000_000 }, (_, i) => i % 251));
  writeFileSync(path, content);
  const descriptor = await nodeDisk.open(path);
  const into = Buffer.alloc(1_000_000);
  expect(nodeDisk.readNow(descriptor, into, 0)).toBeUndefined();
  expect(into.every((byte) => byte === 0)).toBe(true);
  expect(await nodeDisk.read(descriptor, into, 0)).toBe(into.length);

  // May be refused if the disk is slow.
  const again = Buffer.alloc(600_000);
  const count = nodeDisk.readNow(descriptor, again, 400_000);
  if (count !== undefined) {
    expect(count).toBe(again.length);
    expect(again.equals(content.subarray(400_000, 1_000_000))).toBe(true);
  }
  expect(nodeDisk.readNow(descriptor, again, 400_001)).toBeUndefined();
  expect(await nodeDisk.read(descriptor, into, 2_500_000)).toBe(500_000);
  await nodeDisk.close(descriptor);
});

it("truncates a file to nothing, but not an empty one, which ext4 would then write to the disk when it is closed", async () => {
  const path = join(directory, "log");
  const descriptor = await nodeDisk.open(path, { create: true });
  // ftruncate(2) would set the time of the last change.
  const longAgo = new Date(1_000_000_000_000);
  fs.futimesSync(descriptor, longAgo, longAgo);
  await nodeDisk.truncate(descriptor, 0);
  expect(await nodeDisk.facts(path)).toMatchObject({ sizeBytes: 0, modifiedMs: longAgo.getTime() });
  for (const sizeBytes of [5, 2, 0]) {
    await nodeDisk.truncate(descriptor, sizeBytes);
    expect(readFileSync(path)).toHaveLength(sizeBytes);
  }
  await nodeDisk.close(descriptor);
});

it("repeats a read that a signal interrupted", async () => {
  const path = join(directory, "log");
  writeFileSync(path, "some bytes");
  const descriptor = await nodeDisk.open(path);
  const interrupted = Object.assign(new Error("EINTR: interrupted system call, read"), { code: "EINTR" });
  const [read, readNow] = [jest.spyOn(fs, "read"), jest.spyOn(fs, "readSync")];
  const disk = diskWithSpies();
  read.mockImplementationOnce(((...args: unknown[]) => {
    (args.at(-1) as (error: Error) => void)(interrupted);
  }) as never);
  readNow.mockImplementationOnce(() => {
    throw interrupted;
  });
  const into = Buffer.alloc(10);
  expect(await disk.read(descriptor, into, 0)).toBe(10);
  expect(read).toHaveBeenCalledTimes(2);
  into.fill(0);
  // May be refused if the disk is slow.
  if (disk.readNow(descriptor, into, 0) !== undefined) expect(into.toString()).toBe("some bytes");
  read.mockRestore();
  readNow.mockRestore();
  await nodeDisk.close(descriptor);
});

(existsSync("/proc/self") ? it : it.skip)("accepts a file system that cannot sync directories", async () => {
  await nodeDisk.syncDirectory("/proc/self");
  await expect(nodeDisk.syncDirectory(join(directory, "missing"))).rejects.toThrow("ENOENT");
});

it.each(["orders-0", "new/orders-0"])("reports a full disk when it cannot create the directory %s", async (name) => {
  const onFullDisk = (path: string, { recursive }: { recursive: boolean }, done: (error: Error | null) => void) => {
    const code = recursive || !existsSync(join(path, "..")) ? "ENOENT" : "ENOSPC";
    done(existsSync(path) ? null : Object.assign(new Error(code), { code }));
  };
  const mkdir = jest.spyOn(fs, "mkdir").mockImplementation(onFullDisk as never);
  try {
    const disk = diskWithSpies();
    await expect(disk.makeDirectory(join(directory, name))).rejects.toMatchObject({ code: "ENOSPC" });
  } finally {
    mkdir.mockRestore();
  }
});

it("lists a partition that was replaced by a link to another disk", async () => {
  mkdirSync(join(directory, "elsewhere"));
  symlinkSync(join(directory, "elsewhere"), join(directory, "orders-0"));
  symlinkSync(join(directory, "nowhere"), join(directory, "orders-1"));
  const listed = await nodeDisk.list(directory);
  expect(listed.sort((a, b) => (a.name < b.name ? -1 : 1))).toEqual([
    { name: "elsewhere", isDirectory: true },
    { name: "orders-0", isDirectory: true },
    { name: "orders-1", isDirectory: false },
  ]);
});

it("keeps threads for reads while changes of names and syncs are slow", async () => {
  const path = join(directory, "log");
  writeFileSync(path, "bytes");
  const release: (() => void)[] = [];
  const stalls = (...args: unknown[]): void => void release.push(() => (args.at(-1) as (error: null) => void)(null));
  const spies = [jest.spyOn(fs, "rename"), jest.spyOn(fs, "fdatasync")].map((spy) => spy.mockImplementation(stalls));
  try {
    let disk = nodeDisk;
    // Loaded again, so that it uses the replaced functions of node:fs.
    jest.isolateModules(() => {
      disk = jest.requireActual<typeof import("./node-disk")>("./node-disk").nodeDisk;
    });
    const descriptor = await disk.open(path);
    const waiting = [
      ...Array.from({ length: 12 }, (_, i) => disk.rename(path, `${path}-${i}`)),
      ...Array.from({ length: 12 }, () => disk.sync(descriptor)),
    ];
    const into = Buffer.alloc(5);
    expect(await disk.read(descriptor, into, 0)).toBe(5);
    // Of libuv's four threads, one is for names, one for syncs, and two are left.
    expect(spies.map(({ mock }) => mock.calls.length)).toEqual([1, 1]);
    for (let rounds = 0; rounds < 12; rounds++) {
      for (const done of release.splice(0)) done();
      await new Promise((resolve) => setImmediate(resolve));
    }
    await Promise.all(waiting);
    expect(spies.map(({ mock }) => mock.calls.length)).toEqual([12, 12]);
    await disk.close(descriptor);
  } finally {
    for (const spy of spies) spy.mockRestore();
  }
});
