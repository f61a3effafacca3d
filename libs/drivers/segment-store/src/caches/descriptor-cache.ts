import type { Disk } from "@moldau/disk";

/** An open file. It is not closed while it has users. */
export interface OpenFile {
  readonly path: string;
  readonly descriptor: number;
  users: number;
  /** It was acquired again since it was opened, or since eviction last passed it. */
  isInDemand: boolean;
  /** It cannot be acquired again, and is closed when the last user releases it. */
  forgotten: boolean;
}

/** A deleted file that a slow client still reads takes disk space, so the number of lent files is limited. */
const LENT_MAX = 256;

/**
 * Open files, at most `limit` idle ones. Kafka keeps every segment of every log open, which would exhaust the process's descriptors;
 * opening the file for each read would take four times as long as the read.
 */
export class DescriptorCache {
  readonly #disk: Disk;
  readonly #limit: number;
  /**
   * The open files, in the order of eviction. A file in demand gets a second chance: moving it at each hit would make
   * the Map rebuild its table.
   */
  readonly #files = new Map<string, OpenFile>();
  #lent = 0;
  readonly #opening = new Map<string, { file: Promise<OpenFile>; forgotten: boolean }>();

  constructor(disk: Disk, limit: number) {
    this.#disk = disk;
    this.#limit = limit;
  }

  get openCount(): number {
    return this.#files.size;
  }

  /** Opens the file, or returns the open one. Call `release` afterwards. */
  acquire(path: string, options?: { create?: boolean }): OpenFile | Promise<OpenFile> {
    return this.acquireIfOpen(path) ?? this.#open(path, options);
  }

  acquireIfOpen(path: string): OpenFile | undefined {
    const file = this.#files.get(path);
    if (file === undefined) return undefined;
    file.users += 1;
    file.isInDemand = true;
    return file;
  }

  /**
   * Keeps an acquired file open until the returned function is called, so that a response can be sent straight from it.
   * Returns undefined if too many files are lent already.
   */
  lend(file: OpenFile): (() => void) | undefined {
    if (this.#lent >= LENT_MAX) return undefined;
    this.#lent += 1;
    file.users += 1;
    return () => {
      this.#lent -= 1;
      this.release(file);
    };
  }

  release(file: OpenFile): void {
    file.users -= 1;
    if (file.users > 0) return;
    if (file.forgotten) void this.#close(file);
    else if (this.#files.size > this.#limit) this.#evict(this.#files.size - this.#limit);
  }

  /** Call this before a file is renamed or deleted. Present users keep it; later ones open the path again. */
  forget(path: string): void {
    const opening = this.#opening.get(path);
    if (opening) opening.forgotten = true;
    const file = this.#files.get(path);
    if (!file) return;
    this.#files.delete(path);
    file.forgotten = true;
    if (file.users === 0) void this.#close(file);
  }

  /** Closes idle files, at most half of all, and returns their number. */
  async closeSome(): Promise<number> {
    const closing: Promise<void>[] = [];
    const evicted = this.#evict(Math.ceil(this.#files.size / 2), closing);
    await Promise.all(closing);
    return evicted;
  }

  async closeAll(): Promise<void> {
    const all = [...this.#files.values()];
    this.#files.clear();
    for (const file of all) file.forgotten = true;
    await Promise.all(all.filter((file) => file.users === 0).map((file) => this.#close(file)));
  }

  async #open(path: string, options?: { create?: boolean }): Promise<OpenFile> {
    for (;;) {
      const underWay = this.#opening.get(path);
      if (!underWay) break;
      await underWay.file.catch(() => undefined);
      const file = this.#files.get(path);
      if (file) return this.acquire(path);
    }
    const opening = {
      file: this.#disk.open(path, options).then((descriptor) => this.#opened(path, descriptor)),
      forgotten: false,
    };
    this.#opening.set(path, opening);
    try {
      return await opening.file;
    } finally {
      this.#opening.delete(path);
    }
  }

  #opened(path: string, descriptor: number): OpenFile {
    // If the path was renamed during the call, this may be the old or the new file. Only this caller gets it.
    const { forgotten } = this.#opening.get(path)!;
    const file: OpenFile = { path, descriptor, users: 1, isInDemand: false, forgotten };
    if (forgotten) return file;
    this.#files.set(path, file);
    if (this.#files.size > this.#limit) this.#evict(this.#files.size - this.#limit);
    return file;
  }

  #evict(wanted: number, closing: Promise<void>[] = []): number {
    let evicted = 0;
    for (const file of this.#files.values()) {
      if (evicted >= wanted) break;
      if (file.users > 0) continue;
      this.#files.delete(file.path);
      if (file.isInDemand) {
        file.isInDemand = false;
        this.#files.set(file.path, file);
        continue;
      }
      closing.push(this.#close(file));
      evicted += 1;
    }
    return evicted;
  }

  #close(file: OpenFile): Promise<void> {
    // A failed close loses nothing: what had to be durable was synced before.
    return this.#disk.close(file.descriptor).catch(() => undefined);
  }
}
