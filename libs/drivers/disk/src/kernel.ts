import { createRequire } from "node:module";
import type Koffi from "koffi";

/** "taken": this process now has the lock. "held": another process has it. "unknown": the file system or the kernel has no locks. */
export type LockOutcome = "taken" | "held" | "unknown";

/** System calls on files that Node does not offer. Files are given by their descriptors. */
export interface Kernel {
  /**
   * Locks a file that is open for writing, without waiting. The lock belongs to this opening of the file: it ends when the last
   * descriptor of that opening is closed, at the latest with the process. Closing another descriptor of the same file does not
   * affect it. It excludes Java's FileLock, and so Apache Kafka. Source: fcntl(2), "Open file description locks".
   */
  lockFile(descriptor: number): LockOutcome;
  /** The process whose lock conflicts with `lockFile`; 0 if it is unknown; undefined if there is none. */
  lockHolder(descriptor: number): number | undefined;
  /** Works like `lockFile`, for a directory, which cannot be opened for writing. Source: flock(2). */
  lockFolder(descriptor: number): LockOutcome;
  /** Writes all changes in the file system of this file, and reports no errors. Source: syncfs(2). */
  writeBack(descriptor: number): Promise<void>;
}

/** Undefined until the first call, and null if the calls are not available. */
let known: Kernel | null | undefined;

/**
 * Loads the calls through koffi, a foreign function interface. Undefined where they are not known to work: not Linux, 32 bits,
 * or no prebuilt koffi.
 */
export function kernel(): Kernel | undefined {
  known ??= load() ?? null;
  return known ?? undefined;
}

const F_OFD_GETLK = 36;
const F_OFD_SETLK = 37;
const F_WRLCK = 1;
const F_UNLCK = 2;
const LOCK_EX_NB = 2 | 4;
/**
 * struct flock of 64-bit Linux: type and whence (16 bits each), start, length (0: to the end) and, from byte 24 on, the process
 * id.
 */
const FLOCK_BYTES = 32;
const FLOCK_PID = 24;

function writeLock(): Buffer {
  const lock = Buffer.alloc(FLOCK_BYTES);
  lock.writeInt16LE(F_WRLCK, 0);
  return lock;
}

function load(): Kernel | undefined {
  // Other systems have other constants and structures.
  if (process.platform !== "linux" || !(process.arch === "x64" || process.arch === "arm64")) return undefined;
  try {
    const koffi = createRequire(__filename)("koffi") as typeof Koffi;
    const libc = koffi.load(null);
    const fcntl = libc.func("int fcntl(int file, int command, ...)");
    const flock = libc.func("int flock(int file, int operation)");
    const syncfs = libc.func("int syncfs(int file)");
    const { EACCES, EAGAIN, EINTR } = koffi.os.errno;
    const outcomeOf = (attempt: () => number): LockOutcome => {
      for (;;) {
        if (attempt() === 0) return "taken";
        const errno = koffi.errno();
        if (errno === EINTR) continue;
        return errno === EAGAIN || errno === EACCES ? "held" : "unknown";
      }
    };
    return {
      lockFile: (file) => outcomeOf(() => fcntl(file, F_OFD_SETLK, "void *", writeLock()) as number),
      lockFolder: (file) => outcomeOf(() => flock(file, LOCK_EX_NB) as number),
      lockHolder(file) {
        const lock = writeLock();
        if (fcntl(file, F_OFD_GETLK, "void *", lock) !== 0 || lock.readInt16LE(0) === F_UNLCK) return undefined;
        return Math.max(0, lock.readInt32LE(FLOCK_PID));
      },
      writeBack: (file) => new Promise((resolve) => syncfs.async(file, () => resolve())),
    };
  } catch {
    // There is no prebuilt binary for this system.
    return undefined;
  }
}
