import type { KTable } from "../dsl/api";
import { StreamsBuilder } from "../dsl/streams-builder";
import { SessionWindows } from "../operators/windows";
import { sessionWindowedSerde, type Windowed } from "../serdes/windowed";
import { Harness, strings } from "../testing/harness";

const windows = SessionWindows.of({ inactivityGapMs: 10, graceMs: 5 });

function suppressedSessions(options: { closesSessions?: boolean } = {}) {
  const builder = new StreamsBuilder();
  const table = builder
    .stream("in", strings)
    .groupByKey()
    .windowedBy(windows)
    .reduce((a, b) => `${a}+${b}`, { name: "visits", retentionMs: 1_000, caching: false });
  const suppressed = table.filter(() => true).suppress({ name: "final", untilWindowCloses: true, ...options });
  return { builder, table, suppressed, warnings: () => builder.build().plan("test").sharedSessions };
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

it("keeps the updates that a step beside suppress reads, and warns", () => {
  const { builder, table, warnings } = suppressedSessions();
  const updates = valuesOf(table);
  pipeLateRecord(builder);
  expect(updates).toEqual(["first", null, "first+late"]);
  expect(warnings()).toEqual([expect.stringMatching(/^Step final can emit .* of visits.*closesSessions: true/)]);
});

it("closes the sessions for both steps on request", () => {
  const { builder, table, suppressed, warnings } = suppressedSessions({ closesSessions: true });
  const [updates, finals] = [valuesOf(table), valuesOf(suppressed)];
  pipeLateRecord(builder);
  expect(updates).toEqual(["first", "late"]);
  expect(finals).toEqual(["first", "late"]);
  expect(warnings()).toEqual([]);
});

it.each([
  [{}, ["first", "late"]],
  [{ closesSessions: false }, ["first", "first+late"]],
])("does not warn if suppress is the only reader (%j)", (options, expected) => {
  const { builder, suppressed, warnings } = suppressedSessions(options);
  const finals = valuesOf(suppressed);
  pipeLateRecord(builder);
  expect(finals).toEqual(expected);
  expect(warnings()).toEqual([]);
});

it.each([
  ["table", 1],
  ["suppressed", 0],
] as const)("counts a lookup as a reader only if it bypasses the buffer (%s)", (side, count) => {
  const topology = suppressedSessions();
  topology.builder
    .stream("lookups", { key: sessionWindowedSerde(strings.key), value: strings.value })
    .join(topology[side], (_value, session) => session)
    .foreach(() => {});
  expect(topology.warnings()).toHaveLength(count);
});

it("counts updates that are joined with the final results", () => {
  const { table, suppressed, warnings } = suppressedSessions();
  table.toStream().leftJoin(suppressed, (update) => update);
  expect(warnings()).toHaveLength(1);
});

it.each([null, 0, "false"])("rejects closesSessions: %j", (value) => {
  expect(() => suppressedSessions({ closesSessions: value as never })).toThrow("must be true or false");
});

it("rejects two steps that contradict each other", () => {
  const { table, warnings } = suppressedSessions({ closesSessions: true });
  table.suppress({ name: "other", untilWindowCloses: true, closesSessions: false });
  expect(warnings).toThrow("differ in closesSessions");
});

it("reports the option of a step that does not wait for sessions", () => {
  const { builder, table } = suppressedSessions();
  table.suppress({ name: "limited", timeLimitMs: 1, closesSessions: true } as never);
  expect(builder.build().plan("test").unknownOptions).toEqual([expect.stringContaining("limited has no effect")]);
});
