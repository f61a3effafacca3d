import { join } from "node:path";
import type { Environment } from "../environment";
import { segmentFileName } from "../files/file-names";
import { TransactionIndex, type AbortedTransaction } from "../files/transaction-index";

/**
 * The aborted transactions of one segment: in memory while the segment is active or the disk lacks some, else in the `.txnindex` file. A
 * segment without aborted transactions has no such file.
 */
export class SegmentTransactions {
  readonly #directory: string;
  readonly #baseOffset: number;
  /** The entries, while this object keeps them in memory. If it is undefined, the file has all entries. */
  #held: TransactionIndex | undefined;
  #count = 0;
  /** The file has this many correct entries, possibly followed by outdated ones. */
  #written = 0;
  #isDurable = true;
  #hasFile = false;
  #fileCrc: number | undefined;

  constructor(directory: string, baseOffset: number) {
    this.#directory = directory;
    this.#baseOffset = baseOffset;
  }

  get path(): string {
    return join(this.#directory, segmentFileName(this.#baseOffset, "txnIndex"));
  }

  get count(): number {
    return this.#count;
  }
  /** The index of the active segment, once it has an entry. */
  get held(): TransactionIndex | undefined {
    return this.#held;
  }
  /** The file on the disk has the same entries as memory. */
  get isDurable(): boolean {
    return this.#isDurable;
  }
  get hasFile(): boolean {
    return this.#hasFile;
  }
  /** The CRC of the file when it was last loaded or written. */
  get fileCrc(): number | undefined {
    return this.#fileCrc;
  }
  get sizeBytes(): number {
    return this.#held?.sizeBytes ?? 0;
  }

  append(aborted: AbortedTransaction): void {
    this.#held ??= new TransactionIndex();
    this.#held.append(aborted);
    this.#count = this.#held.count;
    this.#isDurable = false;
  }

  /** The whole index, from memory or the file. Rejects if the file was deleted. */
  async index(environment: Environment): Promise<TransactionIndex> {
    const known = this.#held ?? environment.transactions.get(this);
    if (known) return known;
    const index = new TransactionIndex(this.#hasFile ? await environment.disk.readFile(this.path) : undefined);
    environment.transactions.set(this, index, cachedBytes(index));
    return index;
  }

  /** Loads the index into memory, since the segment becomes the active one. */
  async hold(environment: Environment): Promise<void> {
    this.#held = await this.index(environment);
    environment.transactions.delete(this);
  }

  /** Removes the transactions that end at or above `offset`. Call `hold` first. */
  truncateTo(offset: number): void {
    if (this.#count === 0) return;
    this.#held!.truncateTo(offset);
    this.#count = this.#held!.count;
    this.#written = Math.min(this.#written, this.#count);
    this.#isDurable = false;
  }

  /** Replaces all entries by those that were read from the batches. */
  replace(environment: Environment, index: TransactionIndex): void {
    environment.transactions.delete(this);
    this.#held = index;
    this.#count = index.count;
    this.#written = 0;
    this.#isDurable = false;
  }

  /** Records that a valid file with these entries exists. */
  noteFile(index: TransactionIndex): void {
    this.#hasFile = true;
    this.#count = index.count;
    this.#written = index.count;
    this.#fileCrc = index.crc();
  }

  /** There is a file that may be wrong: the next write replaces it. */
  noteStaleFile(): void {
    this.#hasFile = true;
    this.#isDurable = false;
  }

  /** Writes the entries to the file. `sync` does not include the file's name. */
  async writeOut(environment: Environment, options: { sync: boolean }): Promise<void> {
    const { disk } = environment;
    const index = this.#held;
    const sizeBytes = index?.sizeBytes ?? 0;
    const count = index?.count ?? 0;
    this.#fileCrc = index?.crc();
    if (count === 0) {
      if (this.#hasFile) await disk.unlink(this.path);
      this.#hasFile = false;
    } else {
      const added = index!.bytes(this.#written).slice();
      const descriptor = await disk.open(this.path, { create: true });
      try {
        this.#hasFile = true;
        if (added.length > 0) await disk.write(descriptor, [added], sizeBytes - added.length);
        await disk.truncate(descriptor, sizeBytes);
        if (options.sync) await disk.sync(descriptor);
      } finally {
        await disk.close(descriptor);
      }
    }
    this.#written = count;
    if (options.sync && count === this.#count) this.#isDurable = true;
  }

  /** Hands the index to the cache, which keeps it while it is used. Call it once the segment is closed and its file is synced. */
  release(environment: Environment): void {
    if (this.#held && this.#isDurable && this.#count > 0)
      environment.transactions.set(this, this.#held, cachedBytes(this.#held));
    if (this.#isDurable) this.#held = undefined;
  }
}

/** The memory of a cached index, with an allowance for its objects. */
function cachedBytes(index: TransactionIndex): number {
  return index.sizeBytes + 256;
}
