// Aggregation in tumbling and hopping windows. Source: KStreamWindowAggregate.
import { synchronous } from "../errors";
import type { Operator, Step } from "../graph/step";
import { windowed } from "../serdes/windowed";
import { NO_HEADERS } from "../stores/definition";
import type { SegmentedRecords, WindowRecords } from "../stores/window-store";
import type { Aggregation } from "./aggregate";
import { CloseTime } from "./close-time";
import { FinalResults } from "./final-results";
import { TableWriter } from "./table-store";
import { WindowIds } from "./window-ids";
import type { GracePeriod, TimeWindows } from "./windows";

export interface WindowedAggregation<S extends SegmentedRecords> extends Aggregation<S> {
  readonly emitsOnClose: boolean;
  /** The position among the streams of a cogroup, each of which has its own stream time. */
  readonly input: number;
}

/** What every windowed aggregation needs in a task. */
export function openWindows<S extends SegmentedRecords>(
  step: Step,
  { store, oldValues, emitsOnClose, input }: WindowedAggregation<S>,
  { closesAfterMs, grace, gapMs = 0 }: { closesAfterMs: number; grace: GracePeriod; gapMs?: number },
): { writer: TableWriter<S>; closeTime: CloseTime; finals: FinalResults | undefined } {
  const { task } = step;
  const writer = new TableWriter(step, store, oldValues, emitsOnClose);
  const streamTime = task.mark(`${store.name}#time${input}`, writer.store.closingTimeMs(grace.graceMs + gapMs));
  const finals = emitsOnClose ? new FinalResults(step, writer.store, store.name, closesAfterMs) : undefined;
  const emittedMs = finals?.emitted.value;
  const closeTime = new CloseTime(task, `${store.name}#closed${input}`, streamTime, { grace, gapMs, emittedMs });
  step.onWatermark({
    time: streamTime,
    holdsResults: () => finals?.hasOpenWindows === true,
    advance(timeMs) {
      const closeMs = closeTime.advance(timeMs);
      finals?.emit(closeMs, NO_HEADERS);
    },
  });
  return { writer, closeTime, finals };
}

export function timeAggregate(aggregation: WindowedAggregation<WindowRecords>, windows: TimeWindows): Operator {
  const { initializer, aggregator } = aggregation;
  // An aggregator with a side store needs to know its window.
  const { onWindow } = aggregator as { onWindow?: (startMs: number) => void };
  const { sizeMs, advanceMs } = windows;
  return (step) => {
    const { writer, closeTime, finals } = openWindows(step, aggregation, { closesAfterMs: sizeMs, grace: windows });
    const { task, label } = step;
    const windowIds = new WindowIds(writer.store, windows);
    return (key, input, recordMs, headers) => {
      if (key === null) return task.dropNull(label, "key");
      const storeKey = writer.store.keys.storeKey(key);
      const closeMs = closeTime.advance(recordMs);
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
