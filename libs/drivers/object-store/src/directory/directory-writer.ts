// Changes the files of a directory store so that each appears complete or not at all, also after a power failure.
import { randomUUID } from "node:crypto";
import { basename, dirname, join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { timerMs } from "@moldau/base";
import { type Disk, errnoOf, isMissing, syncName } from "@moldau/disk";
import { chunksOf } from "../bodies";
import type { Body, CallOptions } from "../object-store";
import { ObjectStoreError } from "../object-store-error";

/** How Windows reports a file that a reader or a virus scanner has open. An SMB share does the same on every system. */
const IN_USE = ["EPERM", "EACCES", "EBUSY"];
const IN_USE_PAUSES_MS = [10, 30, 100, 300, 1000, 3000, 5000];
/** The errors of link(2) on file systems without hard links, such as exFAT. libuv reports EISDIR on Windows. */
const NO_LINKS = ["EPERM", "ENOTSUP", "EOPNOTSUPP", "ENOSYS", "EISDIR"];
const CREATE_ATTEMPTS_MAX = 5;

export function isTemporary(name: string): boolean {
  return /\.[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}\.tmp$/.test(name);
}

/** Returns undefined if the path does not exist. A directory is not an object either. */
export function ifPresent<T>(call: Promise<T>): Promise<T | undefined> {
  return call.catch((error: unknown) => {
    if (["ENOENT", "ENOTDIR", "EISDIR"].includes(errnoOf(error) ?? "")) return undefined;
    throw error;
  });
}

/** Writes each file under a temporary name, syncs it, and then gives it its name. With `isShared`, other users may read the files. */
export class DirectoryWriter {
  private isRootDurable = false;

  constructor(
    private readonly disk: Disk,
    private readonly root: string,
    private readonly isShared = false,
  ) {}

  async replace(path: string, body: Body, options: CallOptions): Promise<void> {
    const temporary = await this.writeTemporary(path, body, options);
    try {
      await this.whenClosed(options, () => this.disk.rename(temporary, path));
    } catch (error) {
      await this.discard(temporary);
      throw error;
    }
    await this.syncNames(path);
  }

  /** Returns false if the file exists. A hard link, unlike a rename, never replaces a file. */
  async create(path: string, body: Body, options: CallOptions): Promise<boolean> {
    const temporary = await this.writeTemporary(path, body, options);
    try {
      await this.disk.link(temporary, path);
    } catch (error) {
      if (errnoOf(error) === "EEXIST") return false;
      if (!NO_LINKS.includes(errnoOf(error) ?? "")) throw error;
      throw new ObjectStoreError("unsupported", `conditional writes need hard links, which ${this.root} does not have`);
    } finally {
      await this.discard(temporary);
    }
    await this.syncNames(path);
    return true;
  }

  async remove(path: string, options: CallOptions): Promise<void> {
    await ifPresent(this.whenClosed(options, () => this.disk.unlink(path)));
    let folder = dirname(path);
    try {
      // Callers rely on the order of deletions: an index must not return after the files that it lists are gone.
      await this.disk.syncDirectory(folder);
    } catch (error) {
      if (!isMissing(error)) throw error;
    }
    try {
      for (; folder.length > this.root.length; folder = dirname(folder)) await this.disk.removeDirectory(folder);
    } catch {
      // The folder still has files.
    }
  }

  async makeFolder(path: string): Promise<void> {
    await this.disk.makeDirectory(path, { isShared: this.isShared });
  }

  private async writeTemporary(path: string, body: Body, { signal }: CallOptions): Promise<string> {
    const temporary = join(dirname(path), `${this.isShared ? "." : ""}${basename(path)}.${randomUUID()}.tmp`);
    const descriptor = await this.createFile(temporary);
    try {
      try {
        let position = 0;
        for await (const chunk of chunksOf(body, signal)) {
          if (chunk.length > 0) await this.disk.write(descriptor, [chunk], position);
          position += chunk.length;
        }
        await this.disk.sync(descriptor);
      } finally {
        await this.disk.close(descriptor);
      }
      signal?.throwIfAborted();
      return temporary;
    } catch (error) {
      await this.discard(temporary);
      throw error;
    }
  }

  private async createFile(path: string): Promise<number> {
    for (let attempt = 1; ; attempt++) {
      try {
        await this.makeFolder(dirname(path));
        return await this.disk.open(path, { create: true, isShared: this.isShared });
      } catch (error) {
        // A concurrent deletion removes a folder while it is empty.
        if (!isMissing(error) || attempt === CREATE_ATTEMPTS_MAX) throw error;
      }
    }
  }

  private discard(temporary: string): Promise<void> {
    return this.disk.unlink(temporary).catch(() => undefined);
  }

  /** Syncs every folder above the file, because a concurrent or crashed writer may have created one without syncing it yet. */
  private async syncNames(path: string): Promise<void> {
    await syncName(this.disk, path);
    let folder = dirname(path);
    while (folder.length > this.root.length) {
      folder = dirname(folder);
      await this.disk.syncDirectory(folder);
    }
    if (this.isRootDurable) return;
    // This user may not be allowed to open the folders above the root.
    while (folder !== dirname(folder)) {
      folder = dirname(folder);
      await this.disk.syncDirectory(folder).catch(() => undefined);
    }
    this.isRootDurable = true;
  }

  /** Runs a rename or a deletion, and retries it for some seconds while another program has the file open. */
  private async whenClosed({ signal }: CallOptions, change: () => Promise<void>): Promise<void> {
    const codes = this.disk.rules?.locksOpenFiles ? IN_USE : ["EBUSY"];
    for (const pauseMs of IN_USE_PAUSES_MS) {
      try {
        return await change();
      } catch (error) {
        if (!codes.includes(errnoOf(error) ?? "")) throw error;
      }
      await delay(timerMs(pauseMs), undefined, { signal });
    }
    await change();
  }
}
