import type { KTable } from "../dsl/api";
import { StreamsBuilder } from "../dsl/streams-builder";
import type { Windowed } from "../serdes/windowed";
import { Harness, strings } from "../testing/harness";
import { SessionWindows } from "./windows";

const windows = SessionWindows.of({ inactivityGapMs: 10, graceMs: 5 });

function sessions() {
  const builder = new StreamsBuilder();
  const table = builder
    .stream("in", strings)
    .groupByKey()
    .windowedBy(windows)
    .reduce((a, b) => `${a}+${b}`, { name: "visits", retentionMs: 1_000, caching: false });
  return { builder, table };
}

function valuesOf(table: KTable<Windowed<string>, string | null>): (string | null)[] {
  const values: (string | null)[] = [];
  table.toStream().foreach(({ key }, value) => void (key === "a" && values.push(value)));
  return values;
}

function pipeLateRecord(builder: StreamsBuilder): void {
  const harness = new Harness(builder, { usesWatermarks: true });
  for (const [key, value, timeMs] of [
    ["a", "first", 80],
    ["b", "closes", 96],
    ["a", "late", 88],
    ["b", "closes", 200],
  ] as const) {
    harness.pipe("in", key, value, timeMs);
    harness.commit();
  }
}

it("a late record extends a closed session of which only the updates are read", () => {
  const { builder, table } = sessions();
  const updates = valuesOf(table);
  pipeLateRecord(builder);
  expect(updates).toEqual(["first", null, "first+late"]);
});

it("suppress emits each record once, and another reader sees the same sessions", () => {
  const { builder, table } = sessions();
  const updates = valuesOf(table);
  const finals = valuesOf(table.filter(() => true).suppress({ name: "final", untilWindowCloses: true }));
  pipeLateRecord(builder);
  expect({ updates, finals }).toEqual({ updates: ["first", "late"], finals: ["first", "late"] });
});
