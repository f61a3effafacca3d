/** How many small files to work on at a time, so that their syncs form groups while their memory and descriptors stay bounded. */
export const FILES_AT_ONCE = 256;
/** Fewer syncs are not worth a pass over the file system. */
const GROUP_MIN = 32;
/** A disk writes about this many pages in the time of one sync. */
const PAGES_PER_SYNC = 128;

export interface FileSystemWriteBack {
  /** The pages that `writeBack` may have to write; undefined if that is unknown. */
  dirtyPages(): Promise<number | undefined>;
  /** Writes all changes in the file system of this file. */
  writeBack(descriptor: number): Promise<void>;
}

/**
 * When many syncs are waiting, writes their file system back once, with one commit of its journal and merged writes. Each sync still
 * runs afterwards, and finds nothing left to write: only it reports the errors of its file, so durability never depends on the group.
 * Nothing is grouped while the page cache holds so many other changes that writing them would take longer than the syncs.
 */
export class SyncGroups {
  readonly #fileSystem: FileSystemWriteBack;
  #lastTicket = 0;
  /** The last ticket of the latest group. */
  #groupEnd = 0;
  #writing: Promise<void> | undefined;

  constructor(fileSystem: FileSystemWriteBack) {
    this.#fileSystem = fileSystem;
  }

  /** Call this when a sync joins the queue. Returns its ticket. */
  enter(): number {
    return ++this.#lastTicket;
  }

  /** Await this when it is the sync's turn. Never rejects. */
  prepare(ticket: number, descriptor: number): Promise<void> | undefined {
    const waiting = this.#lastTicket - ticket + 1;
    if (ticket <= this.#groupEnd) return this.#writing;
    if (waiting < GROUP_MIN) return undefined;
    this.#groupEnd = this.#lastTicket;
    return (this.#writing = this.#writeBack(descriptor, waiting).catch(() => undefined));
  }

  async #writeBack(descriptor: number, waiting: number): Promise<void> {
    const pages = (await this.#fileSystem.dirtyPages()) ?? Infinity;
    if (pages <= waiting * PAGES_PER_SYNC) await this.#fileSystem.writeBack(descriptor);
  }
}
