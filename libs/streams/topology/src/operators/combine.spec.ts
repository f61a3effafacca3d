import * as fc from "fast-check";
import { combineByKey } from "../dsl/planner-steps";
import { StreamsBuilder } from "../dsl/streams-builder";
import { Serdes } from "../serdes/serdes";
import { Harness, strings } from "../testing/harness";
import { SessionWindows, TimeWindows } from "./windows";

type Windows = TimeWindows | SessionWindows;
type Input = { readonly key: string; readonly timestampMs: number; readonly commits: boolean };

const plus = (a: string, b: string) => String(Number(a) + Number(b));

function finalCounts(windows: Windows, inputs: readonly Input[], combines: boolean) {
  const builder = new StreamsBuilder();
  const read = builder.stream("in", strings);
  const stream = combines
    ? combineByKey(read, { name: "partial", identify: (key) => key, merge: plus, windows })
    : read;
  const grouped = stream.repartition({ name: "counts" }).groupByKey();
  const add = (_key: string, a: string | null, b: string | null) => plus(a!, b!);
  const [options, store] = [{ emit: "onWindowClose" } as const, { name: "counts", value: Serdes.string }];
  const table =
    windows.kind === "session"
      ? grouped.windowedBy(windows, options).aggregate<string | null>(() => "0", add, add, store)
      : grouped.windowedBy(windows, options).aggregate<string | null>(() => "0", add, store);
  table
    .toStream()
    .selectKey(({ key, window }) => `${key} ${window.startMs}-${window.endMs}`)
    .to("out", strings);
  const harness = new Harness(builder);
  for (const { key, timestampMs, commits } of [...inputs, { key: "end", timestampMs: 1e6, commits: true }]) {
    harness.add("in", key, "1", timestampMs);
    harness.task.process(Infinity, 0);
    if (commits) harness.commit();
  }
  return {
    results: harness.output().sort(),
    late: harness.task.counters.droppedLate,
    sent: harness.output("app-counts-repartition").length,
  };
}

const small = (min: number) => fc.integer({ min, max: 12 });
const anyWindows = fc.oneof(
  fc
    .tuple(small(1), small(1), small(0))
    .map(([a, b, graceMs]) => TimeWindows.of({ sizeMs: Math.max(a, b), advanceMs: Math.min(a, b), graceMs })),
  fc.tuple(small(1), small(0)).map(([inactivityGapMs, graceMs]) => SessionWindows.of({ inactivityGapMs, graceMs })),
);
const anyInputs = fc
  .array(fc.tuple(fc.constantFrom("a", "b"), fc.nat(25), fc.nat(15)), { minLength: 20, maxLength: 50 })
  .map((all) =>
    all.map(([key, jitterMs, dice], index) => ({ key, timestampMs: index + jitterMs, commits: dice === 0 })),
  );

it("changes neither a result, nor its timestamp, nor which records are late", async () => {
  await fc.assert(
    fc.property(anyWindows, anyInputs, (windows, inputs) => {
      const { results, late } = finalCounts(windows, inputs, false);
      expect(finalCounts(windows, inputs, true)).toMatchObject({ results, late });
    }),
    { numRuns: 150 },
  );
});

it("keeps a record at the end of its grace period apart from a session that has left the store", () => {
  const windows = SessionWindows.of({ inactivityGapMs: 2, graceMs: 1 });
  const inputs = [30, 33, 32].map((timestampMs) => ({ key: "a", timestampMs, commits: false }));
  for (const combines of [false, true])
    expect(finalCounts(windows, inputs, combines).results).toEqual(["a 30-30=1@30", "a 32-33=2@33"]);
});

it("sends one record for each key and window", () => {
  const inputs = Array.from({ length: 200 }, (_, timestampMs) => ({ key: "a", timestampMs, commits: false }));
  expect(finalCounts(TimeWindows.of({ sizeMs: 100, graceMs: 0 }), inputs, true)).toEqual({
    results: ["a 0-100=100@99", "a 100-200=100@199"],
    late: 0,
    sent: 3,
  });
});
