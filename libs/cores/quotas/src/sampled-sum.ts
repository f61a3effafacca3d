/** Division of time into samples: `quota.window.num` and `quota.window.size.seconds`. */
export interface SampleOptions {
  readonly samples: number;
  /** Length of one sample. Unit: ms. */
  readonly sampleMs: number;
}

/** The window for averages in metrics. Source: Kafka's metrics.num.samples and metrics.sample.window.ms. */
export const metricsWindow: SampleOptions = { samples: 2, sampleMs: 30_000 };

interface Sample {
  value: number;
  count: number;
  startMs: number;
  lastMs: number;
}

/**
 * A sum over the last `samples` samples. A new sample starts with the first value after the end of the previous one, so there are
 * no samples for idle times; a sample that overlaps the start of the window counts completely. Source: SampledStat, WindowedSum
 * and Rate of kafka-clients.
 */
export class SampledSum {
  /** One more than `samples`, for the one that overlaps the start of the window. */
  private readonly ring: Sample[] = [];
  private current = 0;

  constructor(private readonly options: SampleOptions) {}

  record(value: number, nowMs: number): void {
    const { samples, sampleMs } = this.options;
    let sample = this.ring[this.current];
    if (sample === undefined) {
      sample = newSample(nowMs);
      this.ring.push(sample);
    } else if (nowMs - sample.startMs >= sampleMs) {
      this.current = (this.current + 1) % (samples + 1);
      sample = this.ring[this.current];
      if (sample === undefined) {
        sample = newSample(nowMs);
        this.ring.push(sample);
      } else reset(sample, nowMs);
    }
    sample.value += value;
    sample.count++;
    sample.lastMs = nowMs;
  }

  sum(nowMs: number): number {
    this.purge(nowMs);
    let sum = 0;
    for (const { value } of this.ring) sum += value;
    return sum;
  }

  /** Average of the values; 0 without any. */
  average(nowMs: number): number {
    const sum = this.sum(nowMs);
    let count = 0;
    for (const each of this.ring) count += each.count;
    return count === 0 ? 0 : sum / count;
  }

  /**
   * The time that the sum covers: since the start of the oldest sample, but at least all samples except one, plus the elapsed
   * part of the current one, so that a new client does not seem to be fast. Unit: ms.
   */
  windowMs(nowMs: number): number {
    this.purge(nowMs);
    const { samples, sampleMs } = this.options;
    let oldestMs = nowMs;
    for (const { startMs } of this.ring) oldestMs = Math.min(oldestMs, startMs);
    const elapsedMs = nowMs - oldestMs;
    const missing = samples - 1 - Math.floor(elapsedMs / sampleMs);
    return Math.max(1, elapsedMs + Math.max(0, missing) * sampleMs);
  }

  /** Unit: values per second. */
  rate(nowMs: number): number {
    return (this.sum(nowMs) * 1000) / this.windowMs(nowMs);
  }

  private purge(nowMs: number): void {
    const { samples, sampleMs } = this.options;
    for (const sample of this.ring) if (nowMs - sample.lastMs >= samples * sampleMs) reset(sample, nowMs);
  }
}

function newSample(nowMs: number): Sample {
  return { value: 0, count: 0, startMs: nowMs, lastMs: nowMs };
}

function reset(sample: Sample, nowMs: number): void {
  sample.value = sample.count = 0;
  sample.startMs = sample.lastMs = nowMs;
}
