import * as fc from "fast-check";
import type { KGroupedStream, KStream, KTable } from "../dsl/api";
import { aggregateSlices } from "../dsl/planner-steps";
import { StreamsBuilder } from "../dsl/streams-builder";
import type { Windowed } from "../serdes/windowed";
import { Harness, strings } from "../testing/harness";
import { SessionWindows, SlidingWindows, TimeWindows } from "./windows";

type Results = KTable<Windowed<string>, string | null>;

const concat = (first: unknown, second: unknown) => `${String(first)}+${String(second)}`;
const store = { name: "windows", ...strings };
const onClose = { emit: "onWindowClose" } as const;
const hopping = TimeWindows.of({ sizeMs: 10, advanceMs: 5, graceMs: 3 });
const groups = (input: KStream<string, string>): KGroupedStream<string, string> => input.groupByKey(strings);

const aggregations: Record<string, (input: KStream<string, string>) => Results> = {
  hopping: (input) => groups(input).windowedBy(hopping, onClose).reduce(concat, store),
  sliced: (input) => aggregateSlices(input, { windows: hopping, merge: concat }, store) as Results,
  sliding: (input) =>
    groups(input)
      .windowedBy(SlidingWindows.of({ timeDifferenceMs: 10, graceMs: 3 }), onClose)
      .reduce(concat, store),
  session: (input) =>
    groups(input)
      .windowedBy(SessionWindows.of({ inactivityGapMs: 5, graceMs: 3 }), onClose)
      .reduce(concat, store),
};

describe.each(Object.entries(aggregations))("the final results of %s windows", (_name, aggregate) => {
  /** The filter lets the watermark close windows without a write to the store. */
  function run(interrupt: (harness: Harness) => void) {
    const builder = new StreamsBuilder();
    aggregate(builder.stream("in", strings).filter((key) => key === "k"))
      .toStream()
      .map(({ window }, value) => [`${window.startMs}-${window.endMs}`, value!])
      .to("out", strings);
    const harness = new Harness(builder, { usesWatermarks: true });
    for (const timeMs of [101, 103, 112]) harness.pipe("in", "k", String(timeMs), timeMs);
    harness.pipe("in", "other", "", 118);
    const before = harness.output();
    interrupt(harness);
    for (const timeMs of [102, 119, 200]) harness.pipe("in", "k", String(timeMs), timeMs);
    return { before, after: harness.output().slice(before.length) };
  }

  // The offsets of a task are deleted with its input topic, and can expire, while its stores remain.
  it.each([true, false])("do not change if the offsets are lost (with local state: %s)", (keepsStores) => {
    const expected = run(() => {});
    expect(expected.before).not.toEqual([]);
    expect(expected.after).not.toEqual([]);
    expect(run((harness) => harness.restart({ keepsOffsets: false, keepsStores }))).toEqual(expected);
  });
});

const sessions = SessionWindows.of({ inactivityGapMs: 10, graceMs: 5 });
const retained = { retentionMs: 1_000, ...store };

describe.each<[string, (input: KStream<string, string>) => Results]>([
  ["onWindowClose", (input) => groups(input).windowedBy(sessions, onClose).reduce(concat, retained)],
  [
    "suppress",
    (input) =>
      groups(input).windowedBy(sessions).reduce(concat, retained).suppress({ name: "final", untilWindowCloses: true }),
  ],
])("retained sessions with %s", (_name, aggregate) => {
  /** Each result lists the indexes of its records. */
  function finalResults(records: readonly [key: string, timeMs: number][]): string[] {
    const results: string[] = [];
    const builder = new StreamsBuilder();
    aggregate(builder.stream("in", strings))
      .toStream()
      .foreach((_key, value) => void results.push(value!));
    const harness = new Harness(builder, { usesWatermarks: true });
    for (const [i, [key, timeMs]] of [...records, ["last", 200] as const].entries()) {
      harness.pipe("in", key, String(i), timeMs);
      harness.commit();
    }
    return results;
  }

  it.each([
    [95, ["0+2", "1"]],
    [96, ["0", "2", "1"]],
  ])("grow only while they are open (stream time %i)", (streamMs, expected) => {
    expect(
      finalResults([
        ["a", 80],
        ["b", streamMs],
        ["a", 88],
      ]),
    ).toEqual(expected);
  });

  it("emit no record twice", async () => {
    const record = fc.tuple(fc.constantFrom("a", "b"), fc.integer({ min: 50, max: 100 }));
    await fc.assert(
      fc.property(fc.array(record, { minLength: 5 }), (records) => {
        const emitted = finalResults(records).flatMap((result) => result.split("+"));
        expect(emitted).toEqual([...new Set(emitted)]);
      }),
    );
  });
});
