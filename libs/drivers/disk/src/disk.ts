import type { FileSystemRules } from "./file-system-rules";

/** Metadata of a file. */
export interface FileFacts {
  sizeBytes: number;
  modifiedMs: number;
  /** Differs between a file and its copies, and stays the same when the file is written or renamed. */
  identity: string;
}

export interface DirectoryEntry {
  name: string;
  isDirectory: boolean;
}

/** The size, and how much this user may still write. Unit: bytes. */
export interface DiskSpace {
  totalBytes: number;
  usableBytes: number;
  /** Free, but not usable by this user. */
  reservedBytes?: number;
  /** Identifies the file system on this machine; absent if unknown. */
  device?: number;
}

export interface HeldLock {
  release(): Promise<void>;
}

/**
 * Another process uses the directory, or may use it. In the latter case `unsureOf` is the file that indicates it, which an
 * operator can remove.
 */
export class DirectoryInUseError extends Error {
  override name = "DirectoryInUseError";
  constructor(
    readonly directory: string,
    readonly holder: string,
    readonly unsureOf?: string,
  ) {
    super(
      unsureOf === undefined
        ? `the data directory ${directory} is in use by ${holder}; ` +
            "stop it, or give this node a separate directory (log.dirs)"
        : `the data directory ${directory} may be in use: ` +
            `${holder} left ${unsureOf}, and this system cannot tell whether it still runs; ` +
            "make sure that no other process uses the directory, then remove that file",
    );
  }
}

/**
 * The operations that storage needs. Tests and the simulation implement it with disks that fail, lie and lose data. Everything
 * but `readNow` and `writeNow` is asynchronous, because a disk that stalls must not stall the process. Errors are Node's, with a
 * `code`.
 */
export interface Disk {
  /** The rules of the operating system's default file system. A mounted volume may differ. Absent: the rules of Linux. */
  readonly rules?: FileSystemRules;
  /**
   * Opens for reading and writing, unless `readOnly`. `create` creates a missing file, which is private to this user. With
   * `isShared`, the umask decides instead.
   */
  open(path: string, options?: { create?: boolean; isShared?: boolean; readOnly?: boolean }): Promise<number>;
  close(descriptor: number): Promise<void>;
  /** Fills `into` from `position`. Returns fewer bytes only at the end of the file. */
  read(descriptor: number, into: Uint8Array, position: number): Promise<number>;
  /**
   * Works like `read`, but synchronously, if the bytes are probably in the page cache. Otherwise it reads nothing and returns
   * undefined.
   */
  readNow(descriptor: number, into: Uint8Array, position: number): number | undefined;
  /**
   * Whether these bytes are probably in the page cache, so that sending them straight from the file does not wait for the disk.
   * Absent if that cannot be known.
   */
  isCached?(descriptor: number, position: number, sizeBytes: number): boolean;
  /** Writes all parts, one after the other. */
  write(descriptor: number, parts: readonly Uint8Array[], position: number): Promise<void>;
  /**
   * Works like `write`, but synchronous, if that is probably only a copy into memory. Otherwise it writes nothing and
   * returns false. If it throws, a part may have been written.
   */
  writeNow(descriptor: number, parts: readonly Uint8Array[], position: number): boolean;
  truncate(descriptor: number, sizeBytes: number): Promise<void>;
  /** Makes content and size durable (fdatasync). */
  sync(descriptor: number): Promise<void>;
  /** Makes the names in the directory durable. */
  syncDirectory(path: string): Promise<void>;
  facts(path: string): Promise<FileFacts>;
  list(path: string): Promise<DirectoryEntry[]>;
  readFile(path: string): Promise<Uint8Array>;
  /** Creates missing parents too. Each new directory is private to this user, unless `isShared`. Returns false if the directory existed. */
  makeDirectory(path: string, options?: { isShared?: boolean }): Promise<boolean>;
  rename(from: string, to: string): Promise<void>;
  /** Gives a file a second name; rejects with EEXIST if the name is in use. */
  link(existing: string, path: string): Promise<void>;
  unlink(path: string): Promise<void>;
  removeDirectory(path: string): Promise<void>;
  space(path: string): Promise<DiskSpace>;
  /**
   * Identifies the current boot of the machine. While it stays the same, earlier writes survive in the page cache, synced or not.
   * It is "" if unknown.
   */
  bootId(): Promise<string>;
  /** How many unused files a store may keep open. Absent: the store decides. */
  idleFilesMax?(): number;
  /**
   * Keeps other processes out of a directory until the lock is released. `user` is the part of this process that locks it, "logs"
   * by default; each part can hold a directory once. Rejects with DirectoryInUseError if another process holds the directory, or
   * may hold it. A directory that is open to all users becomes private.
   */
  lock(directory: string, user?: string): Promise<HeldLock>;
}
