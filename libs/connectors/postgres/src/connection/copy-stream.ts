import type { Connection as Wire, Submittable } from "pg";

/** The socket is paused while this much input waits for the reader. */
const QUEUE_BYTES_MAX = 128 * 1024;
/** The records of a larger batch would outlive more garbage collections, each of which copies them. */
const BATCH_ITEMS_MAX = 250;

/** The parts of the driver's connection that its type declarations omit. */
type CopyWire = Wire & { sendCopyFromChunk(chunk: Buffer): void };

/**
 * A statement that responds with CopyData messages: COPY TO STDOUT or START_REPLICATION. Pass it to `client.query` of the
 * driver pg, which calls its `handle…` methods. It queues the decoded messages for `next`, and pauses the socket while the
 * queue is full.
 */
export class CopyStream<Item> implements Submittable {
  private wire: CopyWire | undefined;
  private queue: Item[] = [];
  private queueBytes = 0;
  private outcome: Error | "complete" | undefined;
  private wake: (() => void) | undefined;

  /** The driver reuses its buffer, so `decode` must copy what it keeps. */
  constructor(
    private readonly sql: string,
    private readonly decode: (message: Buffer) => Item | undefined,
  ) {}

  get isPaused(): boolean {
    return this.queueBytes >= QUEUE_BYTES_MAX;
  }

  /** Waits for items, and returns a batch of those that have arrived. Undefined after the last one. */
  async next(): Promise<Item[] | undefined> {
    while (this.queue.length === 0 && this.outcome === undefined) await new Promise<void>((wake) => (this.wake = wake));
    if (this.queue.length === 0) {
      if (this.outcome instanceof Error) throw this.outcome;
      return undefined;
    }
    if (this.queue.length > BATCH_ITEMS_MAX) return this.queue.splice(0, BATCH_ITEMS_MAX);
    const items = this.queue;
    this.queue = [];
    this.queueBytes = 0;
    this.wire?.stream.resume();
    return items;
  }

  send(message: Buffer): void {
    if (this.outcome === undefined) this.wire?.sendCopyFromChunk(message);
  }

  /** The reader receives the error after the items before it. */
  fail(error: Error): void {
    this.outcome ??= error;
    this.wake?.();
  }

  // The driver calls the remaining methods.

  submit(wire: Wire): void {
    this.wire = wire as CopyWire;
    wire.query(this.sql);
  }

  handleCopyData({ chunk }: { chunk: Buffer }): void {
    if (this.outcome !== undefined) return;
    try {
      const item = this.decode(chunk);
      if (item === undefined) return;
      this.queue.push(item);
    } catch (error) {
      return this.fail(error as Error);
    }
    this.queueBytes += chunk.length;
    if (this.isPaused) this.wire!.stream.pause();
    this.wake?.();
    this.wake = undefined;
  }

  handleError(error: Error): void {
    this.fail(error);
  }

  handleCommandComplete(): void {
    // The statement ends with ReadyForQuery.
  }

  handleReadyForQuery(): void {
    this.outcome ??= "complete";
    this.wake?.();
  }
}
