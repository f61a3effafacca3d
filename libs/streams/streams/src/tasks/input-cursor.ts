import { type IncomingRecord, ReadEpochs } from "@moldau/client";
import type { InputState, Task } from "@moldau/topology";
import type { Cursor } from "../reading/shared-reader";

/** Fills the queue of one input partition of a task, with the records that a `SharedReader` delivers. */
export class InputCursor implements Cursor {
  readonly topic: string;
  readonly partition: number;
  endOffset = -1;
  readonly epochs = new ReadEpochs();
  /** The number of this cursor among those of its topic, because a task can read one topic at several positions. */
  private readonly reading: number;
  private readonly startOffset: number;
  private readonly input: InputState;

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
    return this.input.readOffset ?? this.startOffset;
  }

  get lag(): number {
    return Math.max(0, this.endOffset - this.position);
  }

  demand(): "more" | "enough" | "none" {
    return this.input.demand;
  }

  receive(records: readonly IncomingRecord[], position: number, endOffset: number, isShared: boolean): void {
    this.endOffset = endOffset;
    this.task.add(this.topic, records, isShared, this.reading);
    this.task.advance(this.topic, { position, lag: this.endOffset - position }, this.reading);
    this.onReceived(records);
  }
}
