interface Sample {
  readonly timeMs: number;
  /** The leader's high watermark at that time. */
  readonly endOffset: number;
}

const SAMPLES_MAX = 64;

/**
 * End offsets of a partition at some times in the past. They tell when a record was written, without reading it; its timestamp would be
 * the producer's claim and cost a read. When the history is full, every other sample is removed, so older times are less precise. While
 * nothing is written, two samples are enough.
 */
export class OffsetHistory {
  private samples: Sample[] = [];

  get endOffset(): number | undefined {
    return this.samples[this.samples.length - 1]?.endOffset;
  }

  /** The history does not know when the records below this offset were written. */
  get startOffset(): number | undefined {
    return this.samples[0]?.endOffset;
  }

  get length(): number {
    return this.samples.length;
  }

  add(timeMs: number, endOffset: number): void {
    // An unclean election truncated the log, so samples beyond its end are about records that are gone.
    while ((this.endOffset ?? -1) > endOffset) this.samples.pop();
    const last = this.samples[this.samples.length - 1];
    if (last !== undefined && timeMs <= last.timeMs) return;
    const beforeLast = this.samples[this.samples.length - 2];
    if (last?.endOffset === endOffset && beforeLast?.endOffset === endOffset) this.samples.pop();
    else if (this.samples.length === SAMPLES_MAX) this.samples = this.samples.filter((_, i) => i % 2 === 0);
    this.samples.push({ timeMs, endOffset });
  }

  /**
   * When the record at `offset` was written, interpolated between samples. For a record from before the first sample, that sample's time,
   * which is the latest possible. Undefined if the record is not written yet or there are no samples.
   */
  writtenAtMs(offset: number): number | undefined {
    const after = this.samples.findIndex((sample) => sample.endOffset > offset);
    if (after === -1) return undefined;
    const next = this.samples[after] as Sample;
    const before = this.samples[after - 1];
    if (before === undefined) return next.timeMs;
    const share = (offset - before.endOffset) / (next.endOffset - before.endOffset);
    return before.timeMs + share * (next.timeMs - before.timeMs);
  }
}
