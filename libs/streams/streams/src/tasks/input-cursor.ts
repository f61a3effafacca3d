import type { IncomingRecord } from "@moldau/client";
import type { Task } from "@moldau/topology";
import type { Cursor } from "../reading/shared-reader";

/** Queues are short, because decoded records cost far more memory than fetched bytes. */
const REFILL_BELOW_BYTES = 32 * 1024;
const QUEUE_BYTES_MAX = 512 * 1024;

/** Fills the queue of one input partition of a task. */
export class InputCursor implements Cursor {
  readonly topic: string;
  readonly partition: number;
  position: number;
  endOffset = -1;

  constructor(
    from: { topic: string; partition: number; offset: number },
    private readonly task: Task,
    private readonly onReceived: () => void,
    readonly fail: (error: Error) => void,
  ) {
    this.topic = from.topic;
    this.partition = from.partition;
    this.position = from.offset;
  }

  get lag(): number {
    return Math.max(0, this.endOffset - this.position);
  }

  demand(): "more" | "enough" | "none" {
    const bytes = this.task.queuedBytes(this.topic);
    return bytes < REFILL_BELOW_BYTES ? "more" : bytes < QUEUE_BYTES_MAX ? "enough" : "none";
  }

  receive(records: readonly IncomingRecord[], position: number, endOffset: number, isShared: boolean): void {
    this.position = position;
    this.endOffset = endOffset;
    this.task.add(this.topic, records, isShared);
    this.task.advance(this.topic, { position, lag: this.lag });
    this.onReceived();
  }
}
