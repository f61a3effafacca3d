// Aggregation in session windows. A record merges all sessions within the gap into one. Source: KStreamSessionWindowAggregate.
import { synchronous } from "../errors";
import type { Operator } from "../graph/step";
import type { SessionRecords } from "../stores/window-store";
import type { Aggregator } from "./aggregate";
import { openWindows, type WindowedAggregation } from "./time-aggregate";
import type { SessionWindows } from "./windows";

interface SessionAggregation extends WindowedAggregation<SessionRecords> {
  /** Whether this step or a later `suppress` emits final results. It is known once the whole topology is built. */
  readonly results: { readonly areFinal: boolean };
}

export function sessionAggregate(
  aggregation: SessionAggregation,
  windows: SessionWindows,
  merger: Aggregator,
): Operator {
  const { initializer, aggregator } = aggregation;
  const { inactivityGapMs } = windows;
  const closing = { closesAfterMs: 1, grace: windows, gapMs: inactivityGapMs };
  return (step) => {
    const { writer, closeTime, finals } = openWindows(step, aggregation, closing);
    const { store } = writer;
    const { task, label } = step;
    // A closed session stays in the store for its retention. A final result cannot be retracted, so a session that absorbed
    // the closed one would emit its records a second time.
    const reopens = !aggregation.results.areFinal || task.retractsAsJava;
    return (key, input, recordMs, headers) => {
      if (key === null) return task.dropNull(label, "key");
      const storeKey = store.keys.storeKey(key);
      const closeMs = closeTime.advance(recordMs);
      try {
        const earliestEndMs = reopens ? recordMs - inactivityGapMs : Math.max(recordMs - inactivityGapMs, closeMs);
        const sessions = store.overlapping(storeKey, earliestEndMs, recordMs + inactivityGapMs);
        const window = { startMs: recordMs, endMs: recordMs };
        let value = synchronous(initializer());
        for (const [id, stored] of sessions) {
          const { startMs, endMs } = store.windowOf(id);
          value = synchronous(merger(key, value, store.decode(stored).value));
          window.startMs = Math.min(window.startMs, startMs);
          window.endMs = Math.max(window.endMs, endMs);
        }
        if (window.endMs < closeMs) return task.dropLate(label, recordMs);
        // The result is computed and checked first, so that a record that fails leaves the sessions as they were.
        value = synchronous(aggregator(key, input, value));
        if (window.startMs < window.endMs && sessions.length > 0) {
          const data = store.values.isExact(value) ? null : store.values.data(value);
          store.admit?.(store.windowId(storeKey, window), data, recordMs, []);
          for (const [id, stored] of sessions) {
            const old = store.windowOf(id);
            const oldValue = writer.needsOldValue ? store.decode(stored).value : null;
            const removal = { id, value: null, timestampMs: recordMs, recordMs, headers };
            writer.write({ key, window: old }, removal, oldValue, old.endMs);
          }
        }
        finals?.add(window.endMs);
        const update = { id: store.windowId(storeKey, window), value, timestampMs: recordMs, recordMs, headers };
        writer.write({ key, window }, update, null, window.endMs);
      } finally {
        finals?.emit(closeMs, headers);
      }
    };
  };
}
