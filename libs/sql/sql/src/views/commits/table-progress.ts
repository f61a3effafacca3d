// How far a table of the shared graph may read its topic, and at which cuts it is consistent.
//
// Compaction can remove a record before a cut in favor of one after it. A table that was read from the start is therefore consistent
// only when it has also passed its "floor": the end that its topic had when the reading began or ended. The floor also keeps a new
// owner of the graph from publishing an earlier commit than its predecessor did.
import type { Cut } from "./cut";

export interface TableReading {
  /** The offset of the next record. */
  readonly position: number;
  /** The offset after the last record that has been applied. Transaction markers and compacted records can follow it. */
  readonly appliedEnd: number;
  /** Whether the rows have all columns that views need. */
  readonly isComplete: boolean;
  /** Whether the capture of the topic has stopped, so that no mark will pass the floor. */
  readonly isSilent: boolean;
}

export class TableProgress {
  /** The cut up to which records are applied. */
  target: Cut | undefined;

  /** `floor` is the last stable offset of the topic. */
  constructor(
    readonly topic: string,
    public floor: number,
    private readonly reading: TableReading,
  ) {}

  /** No record from this offset on may be applied. */
  get limit(): number {
    return this.target?.ends.get(this.topic) ?? 0;
  }

  /** The number of offsets that remain before the target. */
  get remaining(): number {
    return Math.max(0, this.limit - this.reading.position);
  }

  /** A reading from the start has reached its target. `end` is the end of the topic as of its last fetch. */
  onRead(end: number): void {
    this.floor = Math.max(this.floor, end);
  }

  /** A table keeps its target until it has reached it, unless the end of the topic has moved back. */
  aimAt(cut: Cut): void {
    const end = cut.ends.get(this.topic);
    if (end !== undefined && (this.remaining === 0 || end < this.limit)) this.target = cut;
  }

  /** Whether the table is at the cut. The first result of a view also needs all its columns, and the floor to be passed. */
  isAt({ ends }: Cut, isFirst: boolean): boolean {
    const { position, appliedEnd, isComplete } = this.reading;
    const end = ends.get(this.topic);
    if (end === undefined || appliedEnd > end || position < end) return false;
    if (!isFirst) return true;
    return isComplete && (position >= this.floor || this.reading.isSilent);
  }
}
