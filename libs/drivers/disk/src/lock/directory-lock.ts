import * as fs from "node:fs/promises";
import { closeSync, constants, fstatSync, openSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { DirectoryInUseError, type HeldLock } from "../disk";
import { errnoOf, isMissing } from "../errno";
import { sharingOf } from "../file-system";
import { type Kernel, kernel } from "../kernel";
import { makePrivate, PRIVATE_FILE_MODE } from "../private-files";
import { type Holder, stateOf, nameOf, parseHolder, thisProcess } from "./lock-holder";

/** Kafka's name for the lock file. */
const LOCK_FILE = ".lock";
/** Another attempt is necessary only if other processes start or end at the same moment. */
const ATTEMPTS = 5;

type Release = () => Promise<void>;

/** The directories that this process holds, and its parts that use them: a node's controller and broker may share one. */
const heldHere = new Map<string, { users: Set<string>; taken: Promise<Release> }>();

/**
 * Keeps other processes out of a directory. The kernel holds a lock on Kafka's lock file, `.lock`, of the kind that Kafka uses:
 * it ends with the process, applies to every container of the machine and every client of an NFS 4 server, and excludes Apache
 * Kafka. The file's text also names the process. That is for people, and for systems without such locks
 * (macOS, Windows, no koffi). If no kernel lock is held, that text decides:
 * - Its process had a kernel lock: the lock is taken. On FUSE, virtiofs, 9p and NFS with `nolock`, it must have run on this machine.
 * - Its process runs here (same pid and start time): the call is rejected.
 * - Its process has ended, or another process has its pid: the lock is taken.
 * - It has another host name, on a local disk of macOS or Windows: the pid decides, as above.
 * - Its process belongs to another host or container: the call is rejected. An operator has to check, and to remove `.lock`.
 *
 * @throws DirectoryInUseError if another process holds the lock, or may hold it
 */
export async function lockDirectory(directory: string, user = "logs"): Promise<HeldLock> {
  const path = join(await fs.realpath(directory), LOCK_FILE);
  const held = heldHere.get(path) ?? { users: new Set(), taken: take(directory, path, kernel()) };
  if (held.users.has(user)) throw new DirectoryInUseError(directory, `process ${process.pid}`);
  held.users.add(user);
  heldHere.set(path, held);
  let release: Release;
  try {
    release = await held.taken;
  } catch (error) {
    if (heldHere.get(path) === held) heldHere.delete(path);
    throw error;
  }
  makePrivate(directory);
  return {
    async release() {
      if (!held.users.delete(user) || held.users.size > 0) return;
      heldHere.delete(path);
      await release();
    },
  };
}

/**
 * Takes the kernel's lock if possible, and otherwise locks by creating the file. It is exported for tests, which pass no
 * kernel.
 */
export async function take(directory: string, path: string, calls: Kernel | undefined): Promise<Release> {
  return (calls && (await takeByKernel(directory, path, calls))) ?? takeByName(directory, path);
}

/** Returns undefined if the file system has no locks. */
async function takeByKernel(directory: string, path: string, calls: Kernel): Promise<Release | undefined> {
  const me = await thisProcess(true);
  for (let attempt = 0; attempt < ATTEMPTS; attempt++) {
    const file = await fs.open(path, constants.O_RDWR | constants.O_CREAT, PRIVATE_FILE_MODE);
    // The directory is locked too, if possible: a lock file can be removed while its holder runs.
    const folder = await fs.open(directory, constants.O_RDONLY);
    const close = async (): Promise<void> => {
      await folder.close();
      await file.close();
    };
    try {
      const outcome = calls.lockFile(file.fd);
      if (outcome === "unknown") {
        await close();
        return undefined;
      }
      const text = await file.readFile("utf8");
      const found = parseHolder(text);
      if (outcome === "held" || calls.lockFolder(folder.fd) === "held") {
        throw new DirectoryInUseError(directory, await holderName(found, me, calls.lockHolder(file.fd)));
      }
      if (found) await refuseUnlessEnded(found, me, directory);
      // Padded to the length of the old text, so that a reader finds one or the other. The lock holds even if this fails, on a
      // full disk for example.
      await file.write(JSON.stringify(me).padEnd(text.length), 0).catch(() => undefined);
      if (await isAt(file, path)) {
        return async () => {
          // Kafka leaves an empty file too.
          await file.truncate(0).finally(close);
        };
      }
    } catch (error) {
      await close();
      throw error;
    }
    await close();
  }
  throw new DirectoryInUseError(directory, "another process");
}

/** Whether `path` still names this file. A process that takes no kernel lock may have replaced it meanwhile. */
async function isAt(file: fs.FileHandle, path: string): Promise<boolean> {
  const [mine, there] = await Promise.all([
    file.stat(),
    fs.stat(path).catch((error: unknown) => {
      if (isMissing(error)) return undefined;
      throw error;
    }),
  ]);
  return mine.ino === there?.ino && mine.dev === there.dev;
}

/**
 * Takes the lock by creating a file. The existence of the file is the lock. It appears together with its content (link), so
 * that no reader finds half of it. It survives a process that is killed.
 */
async function takeByName(directory: string, path: string): Promise<Release> {
  const me = await thisProcess(false);
  const content = JSON.stringify(me);
  const temporary = `${path}.${process.pid}`;
  await fs.writeFile(temporary, content);
  try {
    for (let attempt = 0; attempt < ATTEMPTS; attempt++) {
      try {
        await fs.link(temporary, path);
        return async () => {
          if ((await readIfThere(path)) === content) await fs.rm(path, { force: true });
        };
      } catch (error) {
        if (errnoOf(error) !== "EEXIST") throw error;
      }
      const text = await readIfThere(path);
      if (text === undefined) continue;
      const found = parseHolder(text);
      if (found) await refuseUnlessEnded(found, me, directory);
      const locker = lockHolderOf(directory);
      if (locker !== undefined) throw new DirectoryInUseError(directory, locker);
      await setAside(path, text);
    }
    throw new DirectoryInUseError(directory, "another process");
  } finally {
    await fs.rm(temporary, { force: true });
  }
}

async function readIfThere(path: string): Promise<string | undefined> {
  return fs.readFile(path, "utf8").catch((error: unknown) => {
    if (isMissing(error)) return undefined;
    throw error;
  });
}

/** Removes the lock file only if it is the one that was examined: another process may have replaced it since. */
async function setAside(path: string, judged: string): Promise<void> {
  const aside = `${path}.stale.${process.pid}`;
  try {
    await fs.rename(path, aside);
  } catch (error) {
    if (isMissing(error)) return;
    throw error;
  }
  const moved = await fs.readFile(aside, "utf8");
  if (moved !== judged) await fs.link(aside, path).catch(() => undefined);
  await fs.rm(aside, { force: true });
}

/**
 * Throws unless the process that the lock file names has ended. A kernel lock does not prove that, because that process may hold
 * none.
 */
async function refuseUnlessEnded(found: Holder, me: Holder, directory: string): Promise<void> {
  const sharing = () => sharingOf(directory);
  // The kernel has granted the lock to this process, so the holder has ended, unless it is on another machine whose locks this
  // kernel does not see.
  if (me.inKernel && found.inKernel) {
    const seesItsLocks = found.bootId === me.bootId || (await sharing()) !== "unlocked";
    if (seesItsLocks) return;
  }
  const state = await stateOf(found, me, sharing);
  if (state === "ended") return;
  throw new DirectoryInUseError(
    directory,
    nameOf(found, me),
    state === "runs" ? undefined : join(directory, LOCK_FILE),
  );
}

/** Names a process only if it is certainly the right one: people end the process that a message names. */
async function holderName(found: Holder | undefined, me: Holder, locker: number | undefined): Promise<string> {
  if (locker) return `process ${locker}`;
  if (!found) return "another process";
  const state = await stateOf(found, me, () => Promise.resolve("locked"));
  return state === "ended" ? "another process" : nameOf(found, me);
}

/**
 * The process that has a kernel lock on a directory's lock file, in words; undefined if there is none or the system does not
 * tell. Read-only.
 */
export function lockHolderOf(directory: string): string | undefined {
  let file: number;
  try {
    file = openSync(join(directory, LOCK_FILE), constants.O_RDONLY);
  } catch (error) {
    if (isMissing(error)) return undefined;
    throw error;
  }
  try {
    const calls = kernel();
    const pid = calls ? calls.lockHolder(file) : lockHolderIn(locksOfLinux(), fstatSync(file).ino);
    if (pid === undefined) return undefined;
    return pid === 0 ? "another process" : `process ${pid}`;
  } finally {
    closeSync(file);
  }
}

/** The running process that a directory's lock file names, or its name if it has no pid here. Read-only. */
export async function lockingProcessOf(
  directory: string,
): Promise<{ pid: number } | { elsewhere: string } | undefined> {
  const holder = parseHolder((await readIfThere(join(directory, LOCK_FILE))) ?? "");
  if (holder === undefined) return undefined;
  const me = await thisProcess(false);
  const state = await stateOf(holder, me, () => sharingOf(directory));
  if (state === "ended") return undefined;
  // Windows does not tell when a process started, so there a live pid is all the evidence.
  const isHere = state === "runs" || (holder.host === me.host && holder.pidNamespace === me.pidNamespace);
  if (isHere) return { pid: holder.pid };
  return holder.inKernel && lockHolderOf(directory) === undefined ? undefined : { elsewhere: nameOf(holder, me) };
}

function locksOfLinux(): string {
  try {
    return readFileSync("/proc/locks", "utf8");
  } catch {
    return "";
  }
}

/** The process with a write lock on the file with that inode number; 0 if it has no pid here. Source: proc(5), /proc/locks. */
export function lockHolderIn(locks: string, inode: number): number | undefined {
  for (const line of locks.split("\n")) {
    const match = /^\d+:\s+\w+\s+\w+\s+WRITE\s+(-?\d+)\s+[0-9a-f]+:[0-9a-f]+:(\d+)\s/.exec(line);
    if (match?.[2] === String(inode)) return Math.max(0, Number(match[1]));
  }
  return undefined;
}
