// Aggregation in tumbling and hopping windows. Source: KStreamWindowAggregate.
import { synchronous } from "../errors";
import type { Operator, Step } from "../graph/step";
import { windowed } from "../serdes/windowed";
import { advanceTime, type Mark, NO_HEADERS } from "../stores/definition";
import type { SegmentedRecords, WindowRecords } from "../stores/window-store";
import type { Aggregation } from "./aggregate";
import { FinalResults } from "./final-results";
import { TableWriter } from "./table-store";
import { WindowIds } from "./window-ids";
import type { TimeWindows } from "./windows";

export interface WindowedAggregation<S extends SegmentedRecords> extends Aggregation<S> {
  readonly emitsOnClose: boolean;
  /** The position among the streams of a cogroup, each of which has its own stream time. */
  readonly input: number;
}

/** What every windowed aggregation needs in a task. Its stream time is committed, so closed windows stay closed after a restart. */
export function openWindows<S extends SegmentedRecords>(
  step: Step,
  { store, oldValues, emitsOnClose, input }: WindowedAggregation<S>,
  { closesAfterMs, graceMs }: { readonly closesAfterMs: number; readonly graceMs: number },
): { writer: TableWriter<S>; streamTime: Mark; finals: FinalResults | undefined } {
  const writer = new TableWriter(step, store, oldValues, emitsOnClose);
  const streamTime = step.task.mark(`${store.name}#time${input}`, writer.store.closingTimeMs(graceMs));
  const finals = emitsOnClose ? new FinalResults(step, writer.store, store.name, closesAfterMs) : undefined;
  step.onWatermark({
    time: streamTime,
    holdsResults: () => finals?.hasOpenWindows === true,
    advance(timeMs) {
      const closeMs = advanceTime(streamTime, timeMs, step.task) - graceMs;
      finals?.emit(closeMs, NO_HEADERS);
    },
  });
  return { writer, streamTime, finals };
}

export function timeAggregate(aggregation: WindowedAggregation<WindowRecords>, windows: TimeWindows): Operator {
  const { initializer, aggregator } = aggregation;
  // An aggregator with a side store needs to know its window.
  const { onWindow } = aggregator as { onWindow?: (startMs: number) => void };
  const { sizeMs, advanceMs, graceMs } = windows;
  return (step) => {
    const { writer, streamTime, finals } = openWindows(step, aggregation, { closesAfterMs: sizeMs, graceMs });
    const { task, label } = step;
    const windowIds = new WindowIds(writer.store, windows);
    return (key, input, recordMs, headers) => {
      if (key === null) return task.dropNull(label, "key");
      const storeKey = writer.store.keys.storeKey(key);
      const closeMs = advanceTime(streamTime, recordMs, task) - graceMs;
      try {
        const firstMs = Math.floor(Math.max(0, recordMs - sizeMs + advanceMs) / advanceMs) * advanceMs;
        const ids = windowIds.of(storeKey, firstMs, recordMs);
        for (let index = 0, startMs = firstMs; startMs <= recordMs; index++, startMs += advanceMs) {
          if (startMs + sizeMs <= closeMs) {
            task.dropLate(label, recordMs);
            continue;
          }
          const id = ids[index]!;
          const old = writer.get(id);
          const forwardedOld = writer.needsOldValue ? (writer.get(id)?.value ?? initializer()) : null;
          onWindow?.(startMs);
          const value = synchronous(aggregator(key, input, old ? old.value : synchronous(initializer())));
          const timestampMs = old && old.timestampMs > recordMs ? old.timestampMs : recordMs;
          finals?.add(startMs);
          writer.write(
            windowed(key, startMs, startMs + sizeMs),
            { id, value, timestampMs, recordMs, headers },
            forwardedOld,
          );
        }
      } finally {
        // A record that is skipped has still closed windows, which may expire at the next commit.
        finals?.emit(closeMs, headers);
      }
    };
  };
}
