// The join of two streams within a window. Each side stores its records, and searches the store of the other side.
// Source: KStreamKStreamJoin, KStreamJoinWindow.
import { synchronous } from "../errors";
import type { Operator, Step, TaskContext } from "../graph/step";
import type { Header } from "../ports";
import { NO_HEADERS, type StoreDefinition } from "../stores/definition";
import type { InternalRecords } from "../stores/key-value-store";
import { valueOf } from "../stores/layout";
import type { WindowRecords } from "../stores/window-store";
import { CloseTime } from "./close-time";
import type { Joiner } from "./stateless";
import { UnmatchedRecords } from "./unmatched-records";
import type { JoinWindows } from "./windows";

export interface StreamJoin {
  readonly windows: JoinWindows;
  readonly joiner: Joiner;
  readonly left: StoreDefinition<WindowRecords>;
  readonly right: StoreDefinition<WindowRecords>;
  /** Undefined if no record waits for its window to close. */
  readonly unmatched: StoreDefinition<InternalRecords> | undefined;
  readonly keepsUnmatchedLeft: boolean;
  readonly keepsUnmatchedRight: boolean;
}

/** Stores a record after the join has seen it, so that a join of a stream with itself pairs it once. */
export function joinWindow(definition: StoreDefinition<WindowRecords>): Operator {
  return ({ task, forward }) => {
    const store = task.store(definition);
    return (key, value, timestampMs, headers) => {
      forward(key, value, timestampMs, headers);
      if (key !== null) store.append(store.keys.storeKey(key), value, timestampMs, timestampMs, headers);
    };
  };
}

/** The operators of the left and the right side. */
export function streamJoin(join: StreamJoin): readonly [Operator, Operator] {
  const { windows, joiner } = join;
  const openUnmatched = (task: TaskContext) =>
    join.unmatched && new UnmatchedRecords(task.store(join.unmatched), windows, task.usesWatermarks);

  const emitClosed = ({ task, forward, label }: Step, streamTimeMs: number, headers: readonly Header[]) => {
    task.shared(openUnmatched)!.emitClosed(streamTimeMs, ({ key: storeKey, isLeft, timestampMs, data }) => {
      // A failure here must not keep the record in the store, where it would fail again.
      try {
        const store = task.store(isLeft ? join.left : join.right);
        const key = store.keys.decodeKey(storeKey);
        const value = store.values.decode(data);
        forward(key, synchronous(isLeft ? joiner(value, null, key) : joiner(null, value, key)), timestampMs, headers);
      } catch (error) {
        task.fail("processing", label, error);
      }
    });
  };

  const side =
    (isLeft: boolean): Operator =>
    (step) => {
      const { task, forward } = step;
      const own = task.store(isLeft ? join.left : join.right);
      const other = task.store(isLeft ? join.right : join.left);
      const unmatched = task.shared(openUnmatched);
      const streamTime = task.mark(`${join.left.name}#time`, -1);
      const closeTime = new CloseTime(task, `${join.left.name}#closed`, streamTime, { grace: windows });
      const isOuter = isLeft ? join.keepsUnmatchedLeft : join.keepsUnmatchedRight;
      const beforeMs = isLeft ? windows.beforeMs : windows.afterMs;
      const afterMs = isLeft ? windows.afterMs : windows.beforeMs;
      const combine: Joiner = isLeft ? joiner : (value, partner, key) => joiner(partner, value, key);
      const advance = (timeMs: number, headers = NO_HEADERS): number => {
        const closeMs = closeTime.advance(timeMs);
        if (task.usesWatermarks && unmatched?.isDue(isLeft, streamTime.value))
          emitClosed(step, streamTime.value, headers);
        return closeMs;
      };
      step.onWatermark({ time: streamTime, holdsResults: () => unmatched?.isEmpty === false, advance });
      return (key, value, timestampMs, headers) => {
        const closeMs = advance(timestampMs, headers);
        if (value === null || (key === null && !isOuter))
          return task.dropNull(step.label, value === null ? "value" : "key");
        if (key === null) return forward(key, synchronous(combine(value, null, key)), timestampMs, headers);
        if (!task.usesWatermarks && timestampMs === streamTime.value && unmatched?.isDue(isLeft, timestampMs))
          emitClosed(step, timestampMs, headers);
        const storeKey = other.keys.storeKey(key);
        const toMs = Math.max(0, timestampMs + afterMs);
        // As in Java, a late record is still joined with the partners that have not expired.
        if (toMs < closeMs) task.dropLate(step.label, timestampMs);
        const partners = other.search(storeKey, timestampMs - beforeMs, toMs);
        for (let i = 0; i < partners.length; i++) {
          const { 0: id, 1: stored } = partners[i]!;
          const partnerMs = other.layout.timeOf(id);
          unmatched?.remove(storeKey, !isLeft, partnerMs, timestampMs);
          const joined = synchronous(combine(value, other.values.decode(valueOf(stored)), key));
          forward(key, joined, Math.max(timestampMs, partnerMs), headers);
        }
        if (!isOuter || partners.length > 0) return;
        // Java does not wait for the grace period of a record that is out of order, although its partner can still come.
        if (!unmatched || toMs < (task.usesWatermarks ? closeMs : streamTime.value))
          return forward(key, synchronous(combine(value, null, key)), timestampMs, headers);
        const data = own.values.bytes(value);
        if (data) unmatched.add({ key: storeKey, isLeft, timestampMs, data });
      };
    };

  return [side(true), side(false)];
}
