import { join, resolve, sep } from "node:path";
import { backoffMs } from "@moldau/base";
import { sleep } from "@moldau/timers";
import type { DirectoryEntry, Disk, DiskSpace, FileFacts, HeldLock } from "../disk";
import { errnoOf, isOutOfSpace } from "../errno";
import { FILE_SYSTEM_RULES, type FileSystemRules } from "../file-system-rules";
import { DescriptorQueue } from "./descriptor-queue";
import { DiskReserve, type DiskReserveOptions } from "./disk-reserve";

const BACKOFF = { firstMs: 1, maxMs: 200 };
/** How long a rename or a deletion waits for this process to close the file, and for other programs, such as virus scanners. */
const OWN_FILE_WAIT_MS = 60_000;
const OTHER_FILE_WAIT_MS = 5_000;
/** Written and synced instead of a directory, where directories cannot be synced. */
const SYNC_FILE = ".moldau_sync";

export interface ResilientDiskOptions extends DiskReserveOptions {
  /** The data directories. Each has a reserve. */
  directories: readonly string[];
  /** Called before each wait of a write for space. It may free some, or throw to end the write. */
  onNoSpace?(path: string, error: unknown): void;
}

/** Files that the owner of a disk keeps open for later use. */
export interface FileCache {
  /** Closes some of the idle files. */
  closeSome(): Promise<unknown>;
  /** Closes the file as soon as it is idle. */
  forget(path: string): void;
}

/**
 * A disk whose calls wait until temporary conditions end, so that an error means that the disk has failed:
 * - No file descriptor is free (EMFILE, ENFILE): idle files are closed.
 * - The file is open, on Windows and on its network shares (EPERM, EBUSY): it is closed, or another program is given time to close it.
 * - The file system is full (ENOSPC, EDQUOT): the reserve file is deleted, and the call waits for space. A failed `sync` is never
 *   repeated, because the kernel may have dropped the data.
 *
 * `syncDirectory` also works on Windows.
 */
export class ResilientDisk implements Disk {
  readonly rules: FileSystemRules;
  readonly #disk: Disk;
  readonly #options: ResilientDiskOptions;
  readonly #descriptors: DescriptorQueue;
  /** The reserves, with the longest path first, because one directory may be inside another. */
  readonly #reserves: readonly DiskReserve[];
  readonly #open = new Map<number, { path: string; reserve: DiskReserve | undefined }>();
  #cache: FileCache | undefined;
  readonly #closeIdleFiles = async (): Promise<unknown> => this.#cache?.closeSome();
  #waitsForSpace = true;

  constructor(disk: Disk, options: ResilientDiskOptions) {
    this.rules = { ...(disk.rules ?? FILE_SYSTEM_RULES.linux), syncsDirectories: true };
    this.#disk = disk;
    this.#options = options;
    this.#descriptors = DescriptorQueue.of(disk);
    this.#reserves = options.directories
      .map((directory) => new DiskReserve(disk, resolve(directory), options))
      .sort((a, b) => b.directory.length - a.directory.length);
  }

  /** Lets every user of the underlying disk close files of this cache, until this is called with undefined. */
  setCache(cache: FileCache | undefined): void {
    this.#cache = cache;
    if (cache) this.#descriptors.caches.add(this.#closeIdleFiles);
    else this.#descriptors.caches.delete(this.#closeIdleFiles);
  }

  /** The reserve of the data directory that contains the path. */
  reserveOf(path: string): DiskReserve | undefined {
    const absolute = resolve(path);
    return this.#reserves.find(({ directory }) => isWithin(absolute, directory));
  }

  /** Prepares a stop: from now on, a write fails if deleting the reserve file does not free enough space. */
  stopWaitingForSpace(): void {
    this.#waitsForSpace = false;
  }

  async open(path: string, options?: { create?: boolean }): Promise<number> {
    const open = () => this.#descriptors.acquire(() => this.#disk.open(path, options));
    const descriptor = await this.#withSpace(path, open);
    this.#open.set(descriptor, { path, reserve: this.reserveOf(path) });
    return descriptor;
  }
  async close(descriptor: number): Promise<void> {
    const wasOpen = this.#open.delete(descriptor);
    try {
      await this.#disk.close(descriptor);
    } finally {
      if (wasOpen) this.#descriptors.release();
    }
  }
  read(descriptor: number, into: Uint8Array, position: number): Promise<number> {
    return this.#disk.read(descriptor, into, position);
  }
  readNow(descriptor: number, into: Uint8Array, position: number): number | undefined {
    return this.#disk.readNow(descriptor, into, position);
  }
  /** Always false where open files are locked: a slow client would delay the deletion of the file that is sent to it. */
  isCached(descriptor: number, position: number, sizeBytes: number): boolean {
    return !this.rules.locksOpenFiles && (this.#disk.isCached?.(descriptor, position, sizeBytes) ?? false);
  }
  async write(descriptor: number, parts: readonly Uint8Array[], position: number): Promise<void> {
    await this.#withSpace(this.#pathOf(descriptor), () => this.#disk.write(descriptor, parts, position));
    this.#noteWrite(descriptor, parts);
  }
  writeNow(descriptor: number, parts: readonly Uint8Array[], position: number): boolean {
    try {
      if (!this.#disk.writeNow(descriptor, parts, position)) return false;
    } catch (error) {
      // `write` overwrites the part that was written.
      if (isOutOfSpace(error)) return false;
      throw error;
    }
    this.#noteWrite(descriptor, parts);
    return true;
  }
  truncate(descriptor: number, sizeBytes: number): Promise<void> {
    return this.#withSpace(this.#pathOf(descriptor), () => this.#disk.truncate(descriptor, sizeBytes));
  }
  sync(descriptor: number): Promise<void> {
    return this.#disk.sync(descriptor);
  }

  /**
   * Where directories cannot be synced, it changes and syncs a helper file instead. NTFS has one journal for the names and
   * sizes of all files, so that syncs all earlier changes too.
   */
  async syncDirectory(path: string): Promise<void> {
    await this.#withDescriptor(() => this.#disk.syncDirectory(path));
    const reserve = this.#disk.rules?.syncsDirectories === false ? this.reserveOf(path) : undefined;
    if (reserve === undefined) return;
    const descriptor = await this.open(join(reserve.directory, SYNC_FILE), { create: true });
    try {
      await this.truncate(descriptor, 1);
      await this.truncate(descriptor, 0);
      await this.sync(descriptor);
    } finally {
      await this.close(descriptor);
    }
  }

  facts(path: string): Promise<FileFacts> {
    return this.#disk.facts(path);
  }
  list(path: string): Promise<DirectoryEntry[]> {
    return this.#withDescriptor(() => this.#disk.list(path));
  }
  readFile(path: string): Promise<Uint8Array> {
    return this.#withDescriptor(() => this.#disk.readFile(path));
  }
  makeDirectory(path: string): Promise<boolean> {
    return this.#withSpace(path, () => this.#disk.makeDirectory(path));
  }
  rename(from: string, to: string): Promise<void> {
    return this.#whenClosed([from, to], () => this.#disk.rename(from, to));
  }
  link(existing: string, path: string): Promise<void> {
    return this.#withSpace(path, () => this.#disk.link(existing, path));
  }
  unlink(path: string): Promise<void> {
    return this.#whenClosed([path], () => this.#disk.unlink(path));
  }
  removeDirectory(path: string): Promise<void> {
    return this.#whenClosed([path], () => this.#disk.removeDirectory(path));
  }
  space(path: string): Promise<DiskSpace> {
    return this.#disk.space(path);
  }
  bootId(): Promise<string> {
    return this.#disk.bootId();
  }
  lock(directory: string, user?: string): Promise<HeldLock> {
    return this.#withSpace(directory, () => this.#disk.lock(directory, user));
  }

  #pathOf(descriptor: number): string {
    return this.#open.get(descriptor)?.path ?? "";
  }

  #noteWrite(descriptor: number, parts: readonly Uint8Array[]): void {
    let sizeBytes = 0;
    for (const part of parts) sizeBytes += part.length;
    this.#open.get(descriptor)?.reserve?.noteWrite(sizeBytes);
  }

  /** Runs a call that opens a file and closes it again. */
  async #withDescriptor<T>(call: () => Promise<T>): Promise<T> {
    const result = await this.#descriptors.acquire(call);
    this.#descriptors.release();
    return result;
  }

  /**
   * Runs a call, and retries it while the file system is full. It first deletes the reserve file, which exists to free space in
   * this case.
   */
  #withSpace<T>(path: string, call: () => Promise<T>): Promise<T> {
    return call().catch((error: unknown) => {
      const reserve = isOutOfSpace(error) ? this.reserveOf(path) : undefined;
      if (reserve === undefined) throw error;
      return reserve.whileBlocked(async () => {
        await reserve.deleteFile();
        for (let retries = 0; ; retries++) {
          try {
            return await call();
          } catch (again) {
            if (!isOutOfSpace(again) || !this.#waitsForSpace) throw again;
            this.#options.onNoSpace?.(path, again);
          }
          await sleep(backoffMs(BACKOFF, retries, Math.random()));
        }
      });
    });
  }

  /**
   * Runs a rename or a deletion, and retries it while one of the files is open, in this process (`own`) or in another program
   * (`other`).
   */
  async #whenClosed(paths: readonly string[], call: () => Promise<void>): Promise<void> {
    const waitedMs = { own: 0, other: 0 };
    for (let retries = 0; ; retries++) {
      try {
        return await this.#withSpace(paths[0]!, call);
      } catch (error) {
        if (!this.#mayBeLocked(error)) throw error;
        if (waitedMs.own > OWN_FILE_WAIT_MS || waitedMs.other > OTHER_FILE_WAIT_MS) throw error;
      }
      const own = [...this.#open.values()].filter((file) => paths.some((path) => isWithin(file.path, path)));
      for (const { path } of own) this.#cache?.forget(path);
      const waitMs = backoffMs(BACKOFF, retries, Math.random());
      waitedMs[own.length > 0 ? "own" : "other"] += waitMs;
      await sleep(waitMs);
    }
  }

  #mayBeLocked(error: unknown): boolean {
    const errno = errnoOf(error);
    if (errno === "EACCES") return this.rules.locksOpenFiles;
    return errno === "EPERM" || errno === "EBUSY";
  }
}

/** Whether the path is the directory, or below it. */
export function isWithin(path: string, directory: string): boolean {
  if (!path.startsWith(directory)) return false;
  return path.length === directory.length || path[directory.length] === sep || directory.endsWith(sep);
}
