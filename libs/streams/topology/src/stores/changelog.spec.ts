import { toBytes } from "../bytes/text";
import { StreamsBuilder } from "../dsl/streams-builder";
import { JoinWindows, SessionWindows, TimeWindows } from "../operators/windows";
import type { InputRecord } from "../ports";
import { Harness, MapStore, strings } from "../testing/harness";

const storesOf = (builder: StreamsBuilder) =>
  builder.build().plan("app", { singleTask: true }).subtopologies[0]!.stores;

test("the compacted changelog of a versioned table has the latest accepted version of each key", () => {
  const builder = new StreamsBuilder();
  builder.table("in", { name: "rates", historyRetentionMs: 10, ...strings });
  const harness = new Harness(builder);
  harness.pipe("in", "rejected", "kept", 1);
  harness.pipe("in", "late", "new", 100);
  harness.pipe("in", "late", "old", 95);
  harness.pipe("in", "deleted", null, 100);
  harness.pipe("in", "deleted", "old", 95);
  harness.pipe("in", "rejected", "too old", 2);
  const log = harness.topics.get("app-rates-changelog")!;
  harness.topics.set(
    "app-rates-changelog",
    log.filter((record) => record === log.findLast(({ key }) => String(key) === String(record.key))),
  );
  harness.restart();
  expect([...harness.task.view("rates")!.all()]).toEqual([
    { key: "late", value: "new", timestampMs: 100 },
    { key: "rejected", value: "kept", timestampMs: 1 },
  ]);
});

test("every kind of store is restored from its dump", () => {
  const builder = new StreamsBuilder();
  const stream = builder.stream("in", strings);
  const grouped = stream.groupByKey();
  grouped.count({ name: "counts" }).suppress({ name: "held", timeLimitMs: 1000 });
  grouped
    .windowedBy(TimeWindows.of({ sizeMs: 10, graceMs: 1000 }), { emit: "onWindowClose" })
    .count({ name: "windows" });
  grouped.windowedBy(SessionWindows.of({ inactivityGapMs: 5, graceMs: 1000 })).count({ name: "sessions" });
  stream.join(stream, (a) => a, { name: "pairs", window: JoinWindows.of({ timeDifferenceMs: 1000, graceMs: 0 }) });
  stream.toTable({ name: "versions", historyRetentionMs: 10 });
  const harness = new Harness(builder);
  for (const [key, ms] of [
    ["z", 1],
    ["é", 50],
    ["a", 100],
    ["a", 103],
  ] as const)
    harness.pipe("in", key, `v${ms}`, ms);
  for (const { name, dump, restore } of storesOf(builder)) {
    const original = harness.stores.get(name)!;
    const restored = new MapStore();
    restore(
      restored,
      [...dump(original)].map((entry) => ({ ...entry, key: toBytes(entry.key!) }) as InputRecord),
    );
    expect(original.approximateCount()).toBeGreaterThan(2);
    expect([name, restored.range({})]).toEqual([name, original.range({})]);
  }
});

test("a changelog with a retention of the application's choice is left to the brokers", () => {
  const builder = new StreamsBuilder();
  const windows = builder
    .stream("in", strings)
    .groupByKey()
    .windowedBy(TimeWindows.of({ sizeMs: 10, graceMs: 0 }));
  windows.count({ name: "counts", logging: { "retention.ms": "5000" } });
  expect(storesOf(builder)).toMatchObject([
    { changelogKeptMs: undefined, changelog: { configs: { "retention.ms": "5000" } } },
  ]);
});
