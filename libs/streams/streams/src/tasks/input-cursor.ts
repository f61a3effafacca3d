import { type IncomingRecord, ReadEpochs } from "@moldau/client";
import type { InputState, Task } from "@moldau/topology";
import type { Cursor } from "../reading/shared-reader";

/** A cursor that has buffered this many records beyond its limit stops accepting the records that are read for other cursors. */
const HELD_RECORDS_MAX = 512;

/**
 * Fills the queue of one input partition of a task, with the records that a `SharedReader` delivers. A task in lockstep may
 * read only up to a given offset, which `readUpTo` sets. The cursor holds the later records back until that limit is raised.
 */
export class InputCursor implements Cursor {
  readonly topic: string;
  readonly partition: number;
  endOffset = -1;
  readonly epochs = new ReadEpochs();
  /** The number of this cursor among those of its topic, because a task can read one topic at several positions. */
  private readonly reading: number;
  private readonly startOffset: number;
  private readonly input: InputState;
  /** The task receives no record from this offset on. */
  private limit = Infinity;
  /** The buffered records at or after `limit`, and the position after them. */
  private held: { records: readonly IncomingRecord[]; position: number } | undefined;

  constructor(
    from: { topic: string; partition: number; offset: number; leaderEpoch: number; reading: number },
    private readonly task: Task,
    private readonly onReceived: (records: readonly IncomingRecord[]) => void,
    readonly fail: (error: Error) => void,
  ) {
    this.topic = from.topic;
    this.partition = from.partition;
    this.startOffset = from.offset;
    this.epochs.startAt(from.offset, from.leaderEpoch);
    this.input = task.input(from.topic, from.reading);
    this.reading = from.reading;
  }

  get position(): number {
    return this.held?.position ?? this.input.readOffset ?? this.startOffset;
  }

  get isHolding(): boolean {
    return this.held !== undefined;
  }

  get lag(): number {
    return Math.max(0, this.endOffset - this.position);
  }

  demand(): "more" | "enough" | "none" {
    if (this.held === undefined) return this.input.demand;
    return this.held.records.length < HELD_RECORDS_MAX ? "enough" : "none";
  }

  receive(records: readonly IncomingRecord[], position: number, endOffset: number, isShared: boolean): void {
    this.endOffset = endOffset;
    this.pass(this.held ? [...this.held.records, ...records] : records, position, isShared || this.isHolding);
  }

  readUpTo(limit: number): void {
    this.limit = limit;
    if (this.held) this.pass(this.held.records, this.held.position, true);
  }

  /** Passes the records before `limit` to the task, and buffers the rest. `end` is the position after `all`. */
  private pass(all: readonly IncomingRecord[], end: number, isShared: boolean): void {
    const firstHeld = end <= this.limit ? -1 : all.findIndex(({ offset }) => offset >= this.limit);
    const [records, position] = firstHeld < 0 ? [all, end] : [all.slice(0, firstHeld), all[firstHeld]!.offset];
    this.held = firstHeld < 0 ? undefined : { records: all.slice(firstHeld), position: end };
    if (firstHeld === 0 && position === this.input.readOffset) return;
    this.task.add(this.topic, records, isShared, this.reading);
    this.task.advance(this.topic, { position, lag: this.endOffset - position }, this.reading);
    this.onReceived(records);
  }
}
