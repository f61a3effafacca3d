// Aggregation in sliding windows (KIP-450). Each record defines two windows: the left one ends with it, and the right one starts just
// after it and exists only if it has records. Records before the first full window all share the left window that starts at 0.
// The order of the updates is Java's. Source: KStreamSlidingWindowAggregate.
import { synchronous } from "../errors";
import type { Operator, Step } from "../graph/step";
import type { Header, StoreKey } from "../ports";
import { windowed } from "../serdes/windowed";
import { timestampOf } from "../stores/layout";
import type { WindowRecords } from "../stores/window-store";
import { openWindows, type WindowedAggregation } from "./time-aggregate";
import type { SlidingWindows } from "./windows";

interface Input {
  readonly key: unknown;
  readonly storeKey: StoreKey;
  readonly value: unknown;
  readonly timeMs: number;
  readonly headers: readonly Header[];
}

/** A window as it was before the record. It is decoded for each use, because an aggregator may change its argument. */
interface Existing {
  readonly startMs: number;
  /** The timestamp of its latest record. */
  readonly latestMs: number;
  readonly stored: Uint8Array;
}

class SlidingAggregate {
  private readonly windows: ReturnType<typeof openWindows<WindowRecords>>;
  private readonly sizeMs: number;
  private closeMs = -1;

  constructor(
    private readonly step: Step,
    private readonly aggregation: WindowedAggregation<WindowRecords>,
    definition: SlidingWindows,
  ) {
    this.sizeMs = definition.timeDifferenceMs;
    this.windows = openWindows(step, aggregation, { closesAfterMs: this.sizeMs + 1, grace: definition });
  }

  process(key: unknown, value: unknown, timeMs: number, headers: readonly Header[]): void {
    const { writer, closeTime, finals } = this.windows;
    const { task, label } = this.step;
    if (key === null || value === null) return task.dropNull(label, key === null ? "key" : "value");
    const input = { key, storeKey: writer.store.keys.storeKey(key), value, timeMs, headers };
    this.closeMs = closeTime.advance(timeMs);
    if (timeMs + this.sizeMs < this.closeMs) return task.dropLate(label, timeMs);
    const existing = writer.store
      .fetch(input.storeKey, timeMs - 2 * this.sizeMs, timeMs + 1)
      .map(([id, stored]) => ({ startMs: writer.store.layout.timeOf(id), latestMs: timestampOf(stored), stored }));
    try {
      if (timeMs < this.sizeMs) this.addEarly(input, existing);
      else this.add(input, existing);
    } finally {
      finals?.emit(this.closeMs, headers);
    }
  }

  /**
   * Updates the windows that cover the record. It then creates those that are missing: the right window of the previous
   * record, this record's left window, and its right window.
   */
  private add(input: Input, existing: readonly Existing[]): void {
    const { timeMs } = input;
    const leftStartMs = timeMs - this.sizeMs;
    const covering = existing.filter(({ startMs }) => startMs >= leftStartMs && startMs <= timeMs);
    for (const window of covering.toReversed()) this.update(input, window.startMs, window);
    const left = covering[0]?.startMs === leftStartMs ? covering[0] : undefined;
    // An earlier record with the same timestamp has created both windows.
    if (left && left.latestMs >= timeMs) return;
    const earlier = existing.findLast(({ startMs }) => startMs < leftStartMs);
    const previousMs = (earlier ?? left)?.latestMs;
    if (previousMs !== undefined && previousMs + 1 >= leftStartMs) {
      const visited = existing.filter(({ startMs }) => startMs >= (earlier?.startMs ?? 0));
      if (!visited.some(({ startMs }) => startMs === previousMs + 1)) this.update(input, previousMs + 1);
    }
    if (!left) this.update(input, leftStartMs, earlier && earlier.latestMs >= leftStartMs ? earlier : undefined);
    const latest = covering.at(-1);
    if (latest !== left) this.createRight(input, existing, latest);
  }

  /** Adds a record whose left window would start before time 0, so that it uses the window that starts at 0. */
  private addEarly(input: Input, existing: readonly Existing[]): void {
    const first = existing[0]?.startMs === 0 ? existing[0] : undefined;
    const covering = existing.filter(({ startMs }) => startMs > 0 && startMs <= input.timeMs);
    for (const window of covering) this.update(input, window.startMs, window);
    this.createRight(input, existing, covering.at(-1) ?? first);
    if (first && first.latestMs < input.timeMs && !existing.some(({ startMs }) => startMs === first.latestMs + 1)) {
      this.update(input, first.latestMs + 1);
    }
    this.update(input, 0, first);
  }

  /** The record's right window holds the later records of the last window that covers it. */
  private createRight(input: Input, existing: readonly Existing[], source: Existing | undefined): void {
    if (!source || source.latestMs <= input.timeMs || existing.at(-1)?.startMs === input.timeMs + 1) return;
    this.write(input, input.timeMs + 1, this.valueOf(source), source.latestMs, null);
  }

  /** Writes a window that has the records of `base` and the input. */
  private update(input: Input, startMs: number, base?: Existing): void {
    if (startMs + this.sizeMs < this.closeMs) return this.step.task.dropLate(this.step.label, input.timeMs);
    const oldValue = this.windows.writer.needsOldValue ? this.valueOf(base) : null;
    const value = synchronous(this.aggregation.aggregator(input.key, input.value, this.valueOf(base)));
    this.write(input, startMs, value, Math.max(input.timeMs, base?.latestMs ?? 0), oldValue);
  }

  private valueOf(window: Existing | undefined): unknown {
    return window ? this.windows.writer.store.decode(window.stored).value : synchronous(this.aggregation.initializer());
  }

  private write(input: Input, startMs: number, value: unknown, timestampMs: number, oldValue: unknown): void {
    const { writer, finals } = this.windows;
    const id = writer.store.startId(input.storeKey, startMs);
    finals?.add(startMs);
    const update = { id, value, timestampMs, recordMs: input.timeMs, headers: input.headers };
    writer.write(windowed(input.key, startMs, startMs + this.sizeMs), update, oldValue);
  }
}

export function slidingAggregate(aggregation: WindowedAggregation<WindowRecords>, windows: SlidingWindows): Operator {
  return (step) => {
    const instance = new SlidingAggregate(step, aggregation, windows);
    return (key, value, timestampMs, headers) => instance.process(key, value, timestampMs, headers);
  };
}
