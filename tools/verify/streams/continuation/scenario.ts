// An application whose final results do not depend on the timing of commits or on the order in which partitions are read.
import { SeededRandom } from "@moldau/base";
import { KEYS } from "../scenario/functions";
import type { Operation, Scenario, Step } from "../scenario/scenario";

export interface Input {
  readonly topic: string;
  readonly key: string;
  readonly value: string | null;
  readonly timestampMs: number;
}

const store = { caching: true, logging: true };
const byKey = { op: "aggregate", regroup: false, store } as const;
const step = (id: number, operation: Operation, ...inputs: number[]): Step => ({
  id,
  ...operation,
  inputs,
  named: true,
});

export const APPLICATION: Scenario = {
  storage: "disk",
  events: [],
  steps: [
    step(0, { op: "stream" }),
    step(1, { ...byKey, kind: "count", regroup: true }, 0),
    step(2, { ...byKey, kind: "aggregate", windows: { type: "time", sizeMs: 4000, advanceMs: 2000, graceMs: 500 } }, 0),
    step(3, { ...byKey, kind: "count", windows: { type: "session", sizeMs: 1500, graceMs: 500 } }, 0),
    step(
      4,
      { ...byKey, kind: "count", windows: { type: "time", sizeMs: 7000, advanceMs: 7000, graceMs: 500 }, suppress: {} },
      0,
    ),
    step(5, { op: "stream" }),
    step(6, { op: "streamJoin", type: "left", beforeMs: 1000, afterMs: 1000, graceMs: 500 }, 0, 5),
    step(7, { op: "table", store }),
    step(8, { op: "table", store }),
    step(9, { op: "foreignKeyJoin", type: "inner", store }, 7, 8),
  ],
};

/** Of a table, the last value of each key is compared. Of a stream, every record is, so a duplicate is a difference. */
export const OUTPUTS = [
  { topic: "out-1", title: "counts after a repartition", isTable: true },
  { topic: "windows-2", title: "hopping windows", isTable: true },
  { topic: "windows-3", title: "sessions", isTable: true },
  { topic: "windows-4", title: "suppressed windows", isTable: false },
  { topic: "out-6", title: "left join of streams", isTable: false },
  { topic: "out-9", title: "foreign-key join", isTable: true },
] as const;

export const INPUT_TOPICS = ["in-0", "in-5", "in-7", "in-8"] as const;

/** The two halves of the input. Windows, sessions and joins are open at the end of the first. */
export function generateInput(): [Input[], Input[]] {
  const random = new SeededRandom(1);
  const keys = Array.from({ length: 20 }, (_, index) => `k${index}`);
  // A time in the past would let the broker delete records.
  const startMs = (Math.floor(Date.now() / 28_000) - 10) * 28_000;
  const records = Array.from({ length: 2000 }, (_, index): Input => {
    const topic = random.pick(["in-0", "in-0", "in-5", "in-7", "in-8"]);
    // Many rows of the left table are not updated in the second half, so their results depend on Java's subscriptions.
    const key = topic === "in-8" ? random.pick(KEYS) : topic === "in-7" ? `row${random.below(300)}` : random.pick(keys);
    const value = topic === "in-7" && random.chance(0.1) ? null : `v${index}`;
    return { topic, key, value, timestampMs: startMs + 30 * index };
  });
  // These records close the windows of every partition.
  const last = keys.flatMap((key) =>
    ["in-0", "in-5"].map((topic) => ({ topic, key, value: "last", timestampMs: startMs + 100_000 })),
  );
  return [records.slice(0, 1000), [...records.slice(1000), ...last]];
}
