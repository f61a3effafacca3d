// The results of a table whose definition has changed while its store has stayed. Each task forwards the result of every stored entry once
// for each revision, so that no result of an earlier definition remains.
import { synchronous } from "../errors";
import type { Operator } from "../graph/step";
import type { KeyValueEntry, StoreView, WindowEntry } from "../ports";
import type { Change } from "../serdes/change";
import { NO_HEADERS, type StoreDefinition } from "../stores/definition";

export interface Revision<K, V, R> {
  /** Higher for each new definition. */
  readonly revision: number;
  /** Null deletes the key. */
  resultOf(key: K, value: V): R | null;
}

/** A task forwards this many entries between two batches of its input. */
const ENTRIES_PER_POLL = 500;

type Entry = KeyValueEntry<unknown, unknown> & Partial<WindowEntry<unknown, unknown>>;

/** Takes the changes of the table with their old values, and forwards records. A task that restarts during its scan begins again. */
export function revise(
  definition: StoreDefinition,
  { revision, resultOf }: Revision<unknown, unknown, unknown>,
): Operator {
  const apply = (key: unknown, value: unknown) => (value === null ? null : synchronous(resultOf(key, value)));
  return ({ task, forward, track, label }) => {
    const store = task.store(definition);
    const completed = task.mark(`${definition.name}#revision`, 0);
    let entries: Iterator<Entry> | undefined;

    const forwardEntry = ({ key: inner, window, value, timestampMs }: Entry, view: StoreView): void => {
      const key = window ? { key: inner, window } : inner;
      try {
        forward(key, apply(key, value), view.kind === "session" ? window!.endMs : timestampMs, NO_HEADERS);
      } catch (error) {
        task.fail("processing", label, error);
      }
    };

    track({
      isIdle: true,
      isFull: false,
      get deadlineMs() {
        return completed.value < revision ? 0 : Infinity;
      },
      poll() {
        if (completed.value >= revision) return;
        // An update that waited in the cache beyond the end of the scan could be a deletion that only an earlier definition needs.
        store.flushCache();
        task.record = undefined;
        const view = store.api!;
        entries ??= view.all()[Symbol.iterator]();
        for (let count = 0; count < ENTRIES_PER_POLL; count++) {
          const next = entries.next();
          if (next.done) {
            completed.value = revision;
            return;
          }
          forwardEntry(next.value, view);
        }
      },
      close: () => void entries?.return?.(),
    });

    return (key, changed, timestampMs, headers) => {
      const { newValue, oldValue } = changed as Change;
      const result = apply(key, newValue);
      if (result === null && completed.value >= revision && apply(key, oldValue) === null) return;
      forward(key, result, timestampMs, headers);
    };
  };
}
