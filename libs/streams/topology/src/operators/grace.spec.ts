import type { KStream } from "../dsl/api";
import { StreamsBuilder } from "../dsl/streams-builder";
import type { TaskOptions, TaskPosition } from "../ports";
import { decodePositionMetadata, encodePositionMetadata } from "../task/position-metadata";
import { Harness, strings } from "../testing/harness";
import { type Grace, JoinWindows, SessionWindows, SlidingWindows, TimeWindows } from "./windows";

const MINUTE_MS = 60_000;
const DAY_MS = 86_400_000;
const START_MS = 100 * DAY_MS;

type Rows = KStream<string, string>;
const concat = (a: string, b: string | null) => `${a}+${b}`;
const tumbling = (grace: Grace) => TimeWindows.of({ sizeMs: 10, ...grace });
const sliding = (grace: Grace) => SlidingWindows.of({ timeDifferenceMs: 10, ...grace });
const session = (grace: Grace) => SessionWindows.of({ inactivityGapMs: 10, ...grace });
const joined = (grace: Grace) => ({ name: "pairs", window: JoinWindows.of({ timeDifferenceMs: 10, ...grace }) });
const store = { name: "sums", caching: false };

/** Each step has the result "a+b" for two records that are 2 ms apart. */
const steps = {
  tumbling: (rows, grace) => rows.groupByKey().windowedBy(tumbling(grace)).reduce(concat, store).toStream(),
  sliding: (rows, grace) => rows.groupByKey().windowedBy(sliding(grace)).reduce(concat, store).toStream(),
  session: (rows, grace) => rows.groupByKey().windowedBy(session(grace)).reduce(concat, store).toStream(),
  join: (rows, grace) => rows.join(rows, concat, joined(grace)),
} satisfies Record<string, (rows: Rows, grace: Grace) => unknown>;

function start(add: (rows: Rows) => unknown, options: Partial<TaskOptions> = {}) {
  const builder = new StreamsBuilder();
  const results: unknown[] = [];
  const late: number[] = [];
  (add(builder.stream("in", strings)) as Rows).foreach((_key, value) => void results.push(value));
  const onLate: TaskOptions["onLate"] = ({ timestampMs }) => void late.push(timestampMs - START_MS);
  const harness = new Harness(builder, { usesWatermarks: true, onLate, ...options });
  const pipe = (key: string, value: string, timeMs: number) => harness.pipe("in", key, value, START_MS + timeMs);
  return { harness, results, late, pipe };
}

function withoutCloseTimes(at: TaskPosition): TaskPosition {
  const { partitionTimeMs, marks } = decodePositionMetadata(at.metadata);
  const kept = new Map([...marks].filter(([name]) => !name.includes("#closed")));
  return { ...at, metadata: encodePositionMetadata({ partitionTimeMs, marks: kept }) };
}

describe.each(Object.entries(steps))("%s", (_name, step) => {
  it("accepts a record that is almost a day late by default, also after a restart, and reports a later one", () => {
    const { harness, results, late, pipe } = start((rows) => step(rows, {}));
    pipe("k", "a", 0);
    pipe("other", "", DAY_MS - MINUTE_MS);
    harness.restart();
    pipe("k", "b", 2);
    pipe("k", "c", -2 * MINUTE_MS);
    expect([results.includes("a+b"), late]).toEqual([true, [-2 * MINUTE_MS]]);
  });

  it.each([
    ["a longer grace period", { graceMs: DAY_MS }, (at: TaskPosition) => at],
    ["the default, from offsets without a close time", {}, withoutCloseTimes],
  ])("keeps expired windows closed after a change to %s", (_change, grace, committed) => {
    const before = start((rows) => step(rows, { graceMs: 0 }));
    before.pipe("k", "expired", 0);
    before.pipe("k", "a", 10 * MINUTE_MS);
    const { harness, results, late, pipe } = start((rows) => step(rows, grace));
    for (const [name, records] of before.harness.topics) harness.topics.set(name, records);
    for (const [name, bytes] of before.harness.stores) harness.stores.set(name, bytes);
    harness.restart({ keepsStores: true, positions: before.harness.task.positions().map(committed) });
    pipe("other", "", 20 * MINUTE_MS);
    harness.restart();
    pipe("k", "late", 2);
    pipe("k", "b", 10 * MINUTE_MS + 2);
    expect([results.includes("a+b"), late]).toEqual([true, [2]]);
  });
});

it.each<[string, (rows: Rows, grace: Grace) => unknown]>([
  [
    "Aggregation sums",
    (rows, grace) => rows.groupByKey().windowedBy(tumbling(grace), { emit: "onWindowClose" }).reduce(concat, store),
  ],
  [
    "Step final",
    (rows, grace) =>
      rows
        .groupByKey()
        .windowedBy(session(grace))
        .reduce(concat, store)
        .filter(() => true)
        .suppress({ name: "final", untilWindowCloses: true }),
  ],
  ["Join pairs", (rows, grace) => rows.leftJoin(rows, concat, joined(grace))],
])("%s waits for its windows to close, and needs a grace period", (subject, step) => {
  const add = (grace: Grace) => () => step(new StreamsBuilder().stream("in", strings), grace);
  expect(add({})).toThrow(new RegExp(`^${subject} emits .* need graceMs`));
  expect(add({ graceMs: 0 })).not.toThrow();
});

it("a retention shortens the default grace period, but not to nothing", () => {
  const retained = (retentionMs: number) =>
    start((rows) =>
      rows
        .groupByKey()
        .windowedBy(tumbling({}))
        .reduce(concat, { ...store, retentionMs })
        .toStream(),
    );
  const { results, late, pipe } = retained(5 * MINUTE_MS);
  pipe("k", "a", 2 * MINUTE_MS);
  pipe("k", "latest", 6 * MINUTE_MS);
  pipe("k", "b", 2 * MINUTE_MS);
  pipe("k", "late", 0);
  expect([results, late]).toEqual([["a", "latest", "a+b"], [0]]);
  expect(() => retained(10)).toThrow("needs a retentionMs of at least 60010");
});

it("a left join waits for the partner of a record that is out of order", () => {
  const { results, pipe } = start((rows) => {
    const side = (name: string) => rows.filter((_key, value) => value === name);
    return side("a").leftJoin(side("b"), concat, joined({ graceMs: 1000 }));
  });
  pipe("other", "b", 500);
  pipe("k", "a", 0);
  pipe("k", "b", 2);
  pipe("other", "b", 5000);
  expect(results).toEqual(["a+b"]);
});

it("a wrong clock does not let suppress emit a window whose last update is in the cache", () => {
  const finals = (rows: Rows) =>
    rows
      .groupByKey()
      .windowedBy(tumbling({ graceMs: 0 }))
      .reduce(concat, { name: "sums" })
      .suppress({ name: "final", untilWindowCloses: true })
      .toStream();
  const { harness, results, pipe } = start(finals, { futureMsMax: MINUTE_MS });
  harness.nowMs = START_MS + MINUTE_MS;
  pipe("k", "a", 1);
  pipe("wrong", "", DAY_MS);
  harness.add("in", "other", "c", START_MS + 2);
  harness.add("in", "k", "b", START_MS + 3);
  pipe("closes", "", 20);
  expect(results.toSorted()).toEqual(["a+b", "c"]);
});

it("an older version of a joined row is not late", () => {
  const { results, late, pipe } = start((rows) => {
    const table = rows.toTable({ name: "versions", historyRetentionMs: DAY_MS });
    return table
      .join(
        rows.toTable({ name: "latest" }).mapValues(() => "b"),
        concat,
      )
      .toStream();
  });
  pipe("k", "a", 2);
  pipe("k", "older", 0);
  expect([results.at(-1), late]).toEqual(["a+b", []]);
});
