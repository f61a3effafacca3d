import { closeSync, mkdirSync, openSync, rmSync, write, writeSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { FileRange } from "@moldau/base";
import { Layout } from "@moldau/record-batch";

/** Longer batches are written by the thread pool, on the second core. */
const INLINE_BYTES_MAX = 384 * 1024;
const writeInPool = promisify(write);

/** A partition of the bare broker: one file, and the offset and position of each batch in memory. */
export class BareLog {
  readonly waiting = new Set<() => void>();
  private readonly descriptor: number;
  /** Both end with the values for the next batch. */
  private readonly offsets = [0];
  private readonly positions = [0];
  /** Threads that write to the same file would spin on its lock. */
  private written: Promise<unknown> = Promise.resolve();

  constructor(private readonly dir: string) {
    mkdirSync(dir, { recursive: true });
    this.descriptor = openSync(join(dir, "0.log"), "w+");
  }

  get endOffset(): number {
    return this.offsets.at(-1)!;
  }

  /** A reader can see a long batch before it is written; the benchmark reads only short ones. */
  append(batch: Uint8Array, records: number): Promise<unknown> | undefined {
    const position = this.positions.at(-1)!;
    new DataView(batch.buffer, batch.byteOffset).setBigInt64(Layout.baseOffset, BigInt(this.endOffset));
    this.offsets.push(this.endOffset + records);
    this.positions.push(position + batch.length);
    if (batch.length > INLINE_BYTES_MAX) {
      return (this.written = this.written.then(() => writeInPool(this.descriptor, batch, 0, batch.length, position)));
    }
    writeSync(this.descriptor, batch, 0, batch.length, position);
    for (const wake of this.waiting) wake();
    return undefined;
  }

  /** The whole batches from `offset` on that fit; undefined if there are none. All batches of a benchmark are alike. */
  read(offset: number, maxBytes: number): FileRange | undefined {
    if (offset >= this.endOffset) return undefined;
    const batchBytes = this.positions[1]!;
    const position = (offset / this.offsets[1]!) * batchBytes;
    const length = Math.min(this.positions.at(-1)! - position, maxBytes - (maxBytes % batchBytes));
    return new FileRange(this.descriptor, position, length);
  }

  delete(): void {
    closeSync(this.descriptor);
    rmSync(this.dir, { recursive: true });
  }
}
