// Computes the final results of hopping windows from partial aggregates. A record belongs to many windows, but is added to
// only one slice: the entry for its key and its set of open windows. A slice's id is the key followed by a tail, which holds
// the start of its last window and its number of windows. When a window closes, its slices are merged key by key. The
// results are those of `timeAggregate`. Source: "No Pane, No Gain" (Li et al., 2005).

import { int32Key } from "../bytes/binary";
import type { Operator } from "../graph/step";
import type { Header, StoreKey, Timestamped } from "../ports";
import { change } from "../serdes/change";
import { windowed } from "../serdes/windowed";
import { advanceTime, NO_HEADERS, type StoreDefinition } from "../stores/definition";
import { merged, sliceId, type Slicing, windowCountOf } from "../stores/slice-store";
import type { WindowRecords } from "../stores/window-store";

/** The decoded entries that a task keeps for later windows. Slices that do not fit are read from the store for each window. */
const KEPT_ENTRIES_MAX = 8192;

interface Entry extends Timestamped<unknown> {
  readonly id: StoreKey;
  readonly storeKey: StoreKey;
  readonly key: unknown;
}

/** Reads the entries of one slice in the order of their keys. */
interface Cursor {
  readonly entries: Iterator<Entry, undefined>;
  head: Entry | undefined;
}

export function sliceAggregate(definition: StoreDefinition<WindowRecords>, slicing: Slicing): Operator {
  const { sizeMs, advanceMs, graceMs } = slicing.windows;
  /** The start of the first window that ends after this time. */
  const firstStartOf = (timeMs: number) => Math.floor(Math.max(0, timeMs - sizeMs + advanceMs) / advanceMs) * advanceMs;

  return ({ task, label, forward, onWatermark }) => {
    const store = task.store(definition);
    const { layout } = store;
    const streamTime = task.mark(`${definition.name}#time0`, store.closingTimeMs(graceMs));
    const emitted = task.mark(definition.name, layout.closedMs);

    /** The start of the first window from `startMs` on that has a slice, or Infinity. */
    const nextStartOf = (startMs: number): number => {
      const [id] = store.current().idsByTime(startMs);
      return id === undefined ? Infinity : Math.max(startMs, firstStartOf(layout.timeOf(id)));
    };
    let dueStartMs = nextStartOf(firstStartOf(emitted.value));

    /**
     * The kept entries, by the tails of their ids. A slice is final once one of its windows has closed, because later
     * records belong to fewer windows.
     */
    const kept = new Map<StoreKey, readonly Entry[]>();
    let keptCount = 0;

    function* read(tail: StoreKey, isNeededAgain: boolean): Generator<Entry, undefined> {
      const entries: Entry[] = [];
      let isKept = isNeededAgain;
      for (const storeKey of layout.keysAt(tail)) {
        const id = storeKey + tail;
        const { value, timestampMs } = store.peek(id) ?? store.decode(layout.getExpired(id)!);
        const entry = { id, value, timestampMs, storeKey, key: store.keys.decodeKey(storeKey) };
        // Only small values are exact.
        isKept &&=
          keptCount + entries.length < KEPT_ENTRIES_MAX && store.values.isExact(value) && store.keys.isExact(entry.key);
        if (isKept) entries.push(entry);
        yield entry;
      }
      if (!isKept || keptCount + entries.length > KEPT_ENTRIES_MAX) return;
      kept.set(tail, entries);
      keptCount += entries.length;
    }

    const cursorOf = (tail: StoreKey, isNeededAgain: boolean): Cursor => {
      const known = kept.get(tail);
      if (known && !isNeededAgain) {
        kept.delete(tail);
        keptCount -= known.length;
      }
      const entries = known?.values() ?? read(tail, isNeededAgain);
      return { entries, head: entries.next().value };
    };

    const cursorsOf = (startMs: number): Cursor[] => {
      const cursors: Cursor[] = [];
      for (let [id] = store.current().idsByTime(startMs); id !== undefined && layout.timeOf(id) < startMs + sizeMs;) {
        const lastMs = layout.timeOf(id);
        const count = windowCountOf(id);
        if (lastMs - count * advanceMs < startMs) cursors.push(cursorOf(sliceId("", lastMs, count), lastMs > startMs));
        [id] = layout.idsByTime(lastMs, int32Key(count + 1));
      }
      return cursors;
    };

    // Each slice is sorted by key, so each round merges and forwards the least remaining key.
    const emitWindow = (startMs: number, headers: readonly Header[]): void => {
      for (const cursors = cursorsOf(startMs); ;) {
        let least: Entry | undefined;
        for (const { head } of cursors)
          if (head !== undefined && (least === undefined || head.storeKey < least.storeKey)) least = head;
        if (least === undefined) return;
        let total: Timestamped<unknown> | undefined;
        for (const cursor of cursors) {
          if (cursor.head?.storeKey !== least.storeKey) continue;
          total = merged(slicing, total, cursor.head);
          cursor.head = cursor.entries.next().value;
        }
        store.onEmitted(least.id, emitted.value);
        forward(
          windowed(least.key, startMs, startMs + sizeMs),
          change(total!.value, null),
          total!.timestampMs,
          headers,
        );
      }
    };

    const advance = (timeMs: number, headers = NO_HEADERS): void => {
      emitted.value = Math.max(emitted.value, advanceTime(streamTime, timeMs, task) - graceMs);
      for (; dueStartMs + sizeMs <= emitted.value; dueStartMs = nextStartOf(dueStartMs + advanceMs))
        emitWindow(dueStartMs, headers);
    };
    onWatermark({ time: streamTime, holdsResults: () => dueStartMs < Infinity, advance });

    return (key, value, recordMs, headers) => {
      if (key === null) return task.dropNull(label, "key");
      advance(recordMs, headers);
      let firstMs = firstStartOf(recordMs);
      const lastMs = recordMs - (recordMs % advanceMs);
      for (; firstMs <= lastMs && firstMs + sizeMs <= emitted.value; firstMs += advanceMs)
        task.dropLate(label, recordMs);
      if (firstMs > lastMs) return;
      const id = sliceId(store.keys.storeKey(key), lastMs, (lastMs - firstMs) / advanceMs + 1);
      const total = merged(slicing, store.get(id) ?? undefined, { value, timestampMs: recordMs });
      store.put({ id, value: total.value, timestampMs: total.timestampMs, recordMs, headers });
      dueStartMs = Math.min(dueStartMs, firstMs);
    };
  };
}
