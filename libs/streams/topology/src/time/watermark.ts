/**
 * The progress of event time at one place of a topology: an input partition, or the input or output of a step.
 * Source: the Dataflow model; Flink's StatusWatermarkValve.
 */
export class Watermark {
  /** Ordered input causes no more records with a lower timestamp here. It never decreases, and is -1 until it is known. */
  timeMs = -1;
  /**
   * Where this stream meets another, the other may advance the step's time up to this limit. The limit is above `timeMs` if the
   * next record is known to be later, or if the stream is idle. An idle stream thus stops holding the step back, without taking
   * on the time of the other stream, which may be unrelated.
   */
  limitMs = -1;

  set(timeMs: number, limitMs: number): void {
    if (timeMs > this.timeMs) this.timeMs = timeMs;
    this.limitMs = limitMs > this.timeMs ? limitMs : this.timeMs;
  }

  /** Advances to the furthest of the `leaders`, as far as all `limits` permit. */
  follow(leaders: readonly Watermark[], limits: readonly Watermark[]): void {
    let timeMs = -1;
    let limitMs = Infinity;
    for (let i = 0; i < leaders.length; i++) timeMs = Math.max(timeMs, leaders[i]!.timeMs);
    for (let i = 0; i < limits.length; i++) limitMs = Math.min(limitMs, limits[i]!.limitMs);
    this.set(Math.min(timeMs, limitMs), limitMs);
  }
}
