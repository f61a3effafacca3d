import * as fs from "node:fs";
import { dirname, join } from "node:path";
import { Semaphore } from "@moldau/timers";
import { lockDirectory } from "./lock/directory-lock";
import type { Disk } from "./disk";
import { spaceOf } from "./disk-space";
import { errnoOf, isMissing } from "./errno";
import { FILE_SYSTEM_RULES } from "./file-system-rules";
import { InlineReadPolicy } from "./scheduling/inline-read-policy";
import { fileThreads } from "./scheduling/file-threads";
import { readDirtyPages, InlineWritePolicy } from "./scheduling/inline-write-policy";
import { kernel } from "./kernel";
import { SyncGroups } from "./scheduling/sync-groups";
import { idleFilesOf } from "./open-files";
import { PRIVATE_DIRECTORY_MODE, PRIVATE_FILE_MODE } from "./private-files";

type Done<T> = (error: NodeJS.ErrnoException | null, value: T) => void;

function call<T>(start: (done: Done<T>) => void): Promise<T> {
  return new Promise((resolve, reject) => start((error, value) => (error ? reject(error) : resolve(value))));
}

function callVoid(start: (done: (error?: NodeJS.ErrnoException | null) => void) => void): Promise<void> {
  return new Promise((resolve, reject) => start((error) => (error ? reject(error) : resolve())));
}

/** libuv repeats system calls that a signal interrupts, except reads, which can be interrupted on FUSE and NFS. */
async function readOnce(descriptor: number, into: Uint8Array, from: number, position: number): Promise<number> {
  for (;;) {
    try {
      return await call<number>((done) => fs.read(descriptor, into, from, into.length - from, position + from, done));
    } catch (error) {
      if (errnoOf(error) !== "EINTR") throw error;
    }
  }
}

/** Makes one synchronous read, and repeats it only if a signal interrupts it. */
function readOnceNow(descriptor: number, into: Uint8Array, from: number, position: number): number {
  for (;;) {
    try {
      return fs.readSync(descriptor, into, from, into.length - from, position + from);
    } catch (error) {
      if (errnoOf(error) !== "EINTR") throw error;
    }
  }
}

/** Follows links: operators move a partition to another disk and leave a link. */
const isDirectory = (path: string): Promise<boolean> =>
  call<fs.Stats>((done) => fs.stat(path, done)).then(
    (stats) => stats.isDirectory(),
    () => false,
  );

/** The errors of fsync(2) for a directory on file systems that do not support it: names are as safe there as they can be. */
const NO_SYNC = new Set(["EINVAL", "ENOTSUP", "EOPNOTSUPP", "ENOSYS"]);

const rules = FILE_SYSTEM_RULES[operatingSystem()];

function operatingSystem(): "windows" | "macos" | "linux" {
  if (process.platform === "win32") return "windows";
  return process.platform === "darwin" ? "macos" : "linux";
}

/**
 * These decide whether a write or read is cheap enough to run synchronously (`writeNow`, `readNow`), which saves the trip
 * through the thread pool.
 */
const inlineWrites = new InlineWritePolicy();
const inlineReads = new InlineReadPolicy();

/**
 * Limits the calls that wait for the file system rather than for bytes. A busy ext4 takes up to half a second to create, rename
 * or remove a file, and a disk as long to sync one. Many of them at once, when a topic is deleted for example, would leave no
 * thread for appends and fetches. Truncating is not limited: it is rare. Created on first use, since the main function sets the
 * number of threads.
 */
let semaphores: { names: Semaphore; syncs: Semaphore } | undefined;

function semaphoreOf(kind: "names" | "syncs"): Semaphore {
  if (semaphores === undefined) {
    // Each kind may use three eighths of the threads, which leaves a quarter for reads and writes.
    const atOnce = Math.max(1, Math.floor((fileThreads() * 3) / 8));
    semaphores = { names: new Semaphore(atOnce), syncs: new Semaphore(atOnce) };
  }
  return semaphores[kind];
}

const nameChange = (start: (done: (error?: NodeJS.ErrnoException | null) => void) => void): Promise<void> =>
  semaphoreOf("names").run(() => callVoid(start));

/** Lets many concurrent syncs share one write-back of the file system. */
const syncGroups = new SyncGroups({
  dirtyPages: async () =>
    readDirtyPages(await call<string>((done) => fs.readFile("/proc/vmstat", "utf8", done)))?.dirty,
  writeBack: async (descriptor) => kernel()?.writeBack(descriptor),
});

/** The page cache changes no faster than a disk writes. */
const OBSERVE_MS = 500;
let observedMs = -Infinity;

/** Reads the kernel's counters from time to time while there are writes; the last result applies meanwhile. */
function observePageCache(nowMs: number): void {
  if (nowMs - observedMs < OBSERVE_MS) return;
  observedMs = nowMs;
  fs.readFile("/proc/vmstat", "utf8", (error, text) => inlineWrites.observe(error ? undefined : readDirtyPages(text)));
}

function writeAllNow(descriptor: number, parts: readonly Uint8Array[], position: number): void {
  let rest = parts;
  let at = position;
  while (rest.length > 0) {
    const written =
      rest.length === 1
        ? fs.writeSync(descriptor, rest[0]!, 0, rest[0]!.length, at)
        : fs.writevSync(descriptor, rest, at);
    at += written;
    rest = partsAfter(rest, written);
  }
}

/** The operating system's disk. Uses the callback functions of node:fs, which are cheaper than fs.promises and its handles. */
export const nodeDisk: Disk = {
  rules,
  open(path, options) {
    const open = (flags: number): Promise<number> =>
      call((done) => fs.open(path, flags, options?.isShared ? 0o666 : PRIVATE_FILE_MODE, done));
    if (!options?.create) return open(options?.readOnly ? fs.constants.O_RDONLY : fs.constants.O_RDWR);
    return semaphoreOf("names").run(() => open(fs.constants.O_RDWR | fs.constants.O_CREAT));
  },
  close(descriptor) {
    inlineReads.forget(descriptor);
    return callVoid((done) => fs.close(descriptor, done));
  },

  async read(descriptor, into, position) {
    let filled = 0;
    while (filled < into.length) {
      const count = await readOnce(descriptor, into, filled, position);
      if (count === 0) break;
      filled += count;
    }
    inlineReads.touched(descriptor, position, filled, performance.now());
    return filled;
  },

  readNow(descriptor, into, position) {
    const startedMs = performance.now();
    if (!inlineReads.mayReadNow(descriptor, position, into.length, startedMs)) return undefined;
    let filled = 0;
    while (filled < into.length) {
      const count = readOnceNow(descriptor, into, filled, position);
      if (count === 0) break;
      filled += count;
    }
    const endedMs = performance.now();
    inlineReads.took(endedMs - startedMs, filled, endedMs);
    inlineReads.touched(descriptor, position, filled, endedMs);
    return filled;
  },

  isCached: (descriptor, position, sizeBytes) =>
    inlineReads.isCached(descriptor, position, sizeBytes, performance.now()),

  async write(descriptor, parts, position) {
    let rest = parts;
    let at = position;
    while (rest.length > 0) {
      const written =
        rest.length === 1
          ? await call<number>((done) => fs.write(descriptor, rest[0]!, 0, rest[0]!.length, at, done))
          : await call<number>((done) => fs.writev(descriptor, rest, at, done));
      at += written;
      rest = partsAfter(rest, written);
    }
    inlineReads.touched(descriptor, position, at - position, performance.now());
  },

  writeNow(descriptor, parts, position) {
    const startedMs = performance.now();
    observePageCache(startedMs);
    let sizeBytes = 0;
    for (const part of parts) sizeBytes += part.length;
    if (!inlineWrites.mayWriteNow(sizeBytes, startedMs)) return false;
    writeAllNow(descriptor, parts, position);
    const endedMs = performance.now();
    inlineWrites.took(endedMs - startedMs, sizeBytes, endedMs);
    inlineReads.touched(descriptor, position, sizeBytes, endedMs);
    return true;
  },

  async truncate(descriptor, sizeBytes) {
    // ext4 assumes that a file which is truncated to 0 bytes is being replaced, and its next close writes all of it to the disk,
    // even a log that is about to be deleted. A new file must not look like that. Source: ext4(5), auto_da_alloc.
    if (sizeBytes === 0 && (await call<fs.Stats>((done) => fs.fstat(descriptor, done))).size === 0) return;
    await callVoid((done) => fs.ftruncate(descriptor, sizeBytes, done));
  },

  sync(descriptor) {
    const ticket = syncGroups.enter();
    return semaphoreOf("syncs").run(async () => {
      await syncGroups.prepare(ticket, descriptor);
      await callVoid((done) => fs.fdatasync(descriptor, done));
    });
  },

  async syncDirectory(path) {
    // Windows cannot open directories; its file systems write names in order.
    if (!rules.syncsDirectories) return;
    const ticket = syncGroups.enter();
    // The directory is opened in its turn, so that waiting calls hold no descriptors.
    await semaphoreOf("syncs").run(async () => {
      const descriptor = await call<number>((done) => fs.open(path, fs.constants.O_RDONLY, done));
      try {
        await syncGroups.prepare(ticket, descriptor);
        await callVoid((done) => fs.fsync(descriptor, done));
      } catch (error) {
        if (!NO_SYNC.has(errnoOf(error) ?? "")) throw error;
      } finally {
        await callVoid((done) => fs.close(descriptor, done));
      }
    });
  },

  async facts(path) {
    const stats = await call<fs.Stats>((done) => fs.stat(path, done));
    // Inode numbers are reused.
    const identity = `${stats.ino}-${Math.round(stats.birthtimeMs * 1000)}`;
    return { sizeBytes: stats.size, modifiedMs: Math.floor(stats.mtimeMs), identity };
  },

  async list(path) {
    const entries = await call<fs.Dirent[]>((done) => fs.readdir(path, { withFileTypes: true }, done));
    return Promise.all(
      entries.map(async (entry) => ({
        name: entry.name,
        isDirectory: entry.isSymbolicLink() ? await isDirectory(join(path, entry.name)) : entry.isDirectory(),
      })),
    );
  },

  readFile: (path) => call<Buffer>((done) => fs.readFile(path, done)),
  makeDirectory: (path, options) => makeDirectory(path, options?.isShared ? 0o777 : PRIVATE_DIRECTORY_MODE),
  rename: (from, to) => nameChange((done) => fs.rename(from, to, done)),
  link: (existing, path) => nameChange((done) => fs.link(existing, path, done)),
  unlink: (path) => nameChange((done) => fs.unlink(path, done)),
  removeDirectory: (path) => nameChange((done) => fs.rmdir(path, done)),

  space: spaceOf,
  /** Linux generates a boot id at each start of the kernel, which owns the page cache. */
  bootId: () =>
    call<string>((done) => fs.readFile("/proc/sys/kernel/random/boot_id", "utf8", done)).then(
      (text) => text.trim(),
      () => "",
    ),
  idleFilesMax() {
    try {
      return idleFilesOf(fs.readFileSync("/proc/self/limits", "utf8"));
    } catch {
      // There is no /proc.
      return idleFilesOf("");
    }
  },
  lock: lockDirectory,
};

/** The parts after the first `count` bytes: the remainder of a short write. */
function partsAfter(parts: readonly Uint8Array[], count: number): readonly Uint8Array[] {
  let skip = count;
  for (let i = 0; i < parts.length; i++) {
    if (skip < parts[i]!.length) return skip === 0 ? parts.slice(i) : [parts[i]!.subarray(skip), ...parts.slice(i + 1)];
    skip -= parts[i]!.length;
  }
  return [];
}

/** Node's recursive `mkdir` reports a full or failed disk as ENOENT, so a plain call follows to get the real error. */
async function makeDirectory(path: string, mode: number): Promise<boolean> {
  const make = (recursive: boolean) =>
    semaphoreOf("names").run(async () => {
      const firstCreated = await call<string | undefined>((done) => fs.mkdir(path, { recursive, mode }, done));
      return !recursive || firstCreated !== undefined;
    });
  try {
    return await make(true);
  } catch (error) {
    if (!isMissing(error) || dirname(path) === path) throw error;
    await makeDirectory(dirname(path), mode);
    return make(false).catch((cause: Error) => (errnoOf(cause) === "EEXIST" ? make(true) : Promise.reject(cause)));
  }
}
