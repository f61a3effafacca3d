// Operators against naive models, with out-of-order input, caches of several sizes, and restarts from the changelogs.
import * as fc from "fast-check";
import type { KTable } from "../dsl/api";
import { StreamsBuilder } from "../dsl/streams-builder";
import { Serdes } from "../serdes/serdes";
import type { Windowed } from "../serdes/windowed";
import { Harness, strings } from "../testing/harness";
import { JoinWindows, SessionWindows, SlidingWindows, TimeWindows } from "./windows";

const event = fc.record({
  topic: fc.constantFrom("a", "b"),
  key: fc.constantFrom("x", "x\0", "y"),
  value: fc.constantFrom("x", "x\0", "y", "z"),
  ms: fc.nat(50),
  isDeletion: fc.nat(4).map((n) => n === 0),
  then: fc.constantFrom("continue", "continue", "commit", "restart"),
});
type Event = typeof event extends fc.Arbitrary<infer T> ? T : never;

async function check(
  build: (builder: StreamsBuilder) => void,
  verify: (harness: Harness, events: Event[]) => void,
  deletes = false,
) {
  const property = fc.property(
    fc.array(event, { maxLength: 30, size: "max" }),
    fc.constantFrom(0, 900, 1e6),
    (events, cacheBytesMax) => {
      const builder = new StreamsBuilder();
      build(builder);
      const harness = new Harness(builder, { cacheBytesMax });
      for (const { topic, key, value, ms, isDeletion, then } of events) {
        harness.add(topic, key, deletes && isDeletion ? null : value, ms);
        harness.task.process(Infinity, 0);
        if (then !== "continue") harness.commit();
        if (then === "restart") harness.restart();
      }
      harness.commit();
      verify(harness, events);
    },
  );
  await fc.assert(property, { seed: 1, numRuns: 60 });
}

const grouped = (builder: StreamsBuilder) => builder.stream(["a", "b"], strings).groupByKey();
const nameOf = (key: string, startMs: number, endMs: number) => `${key}:${startMs}-${endMs}`;

function write(table: KTable<Windowed<string>, number | null>): void {
  table
    .toStream()
    .map(({ key, window }, count) => [nameOf(key, window.startMs, window.endMs), count === null ? null : `${count}`])
    .to("out", strings);
}

describe("hopping windows", () => {
  const windows = TimeWindows.of({ sizeMs: 10, advanceMs: 5, graceMs: 7 });
  function model(events: Event[], onlyClosed: boolean) {
    const counts: Record<string, string> = {};
    const lastMs = Math.max(...events.map(({ ms }) => ms));
    let streamMs = 0;
    for (const { key, ms } of events) {
      streamMs = Math.max(streamMs, ms);
      for (let start = 0; start <= ms; start += 5) {
        if (start + 10 <= ms || start + 17 <= streamMs || (onlyClosed && start + 17 > lastMs)) continue;
        const name = nameOf(key, start, start + 10);
        counts[name] = `${Number(counts[name] ?? 0) + 1}`;
      }
    }
    return counts;
  }
  const eachClosedOnce = (harness: Harness, events: Event[]) => {
    expect(harness.table()).toEqual(model(events, true));
    expect(harness.output()).toHaveLength(Object.keys(harness.table()).length);
  };

  it("count the records that are not late", () =>
    check(
      (builder) => write(grouped(builder).windowedBy(windows).count({ name: "s" })),
      (harness, events) => expect(harness.table()).toEqual(model(events, false)),
    ));

  it("emit each closed window once", () =>
    check(
      (builder) => write(grouped(builder).windowedBy(windows, { emit: "onWindowClose" }).count({ name: "s" })),
      eachClosedOnce,
    ));

  it("are suppressed until they close", () =>
    check((builder) => {
      const counts = grouped(builder).windowedBy(windows).count({ name: "s" });
      write(counts.suppress({ name: "final", untilWindowCloses: true }));
    }, eachClosedOnce));
});

it("sliding windows count the records that they cover, and each record ends one", () =>
  check(
    (builder) =>
      write(
        grouped(builder)
          .windowedBy(SlidingWindows.of({ timeDifferenceMs: 8, graceMs: 99 }))
          .count({ name: "s" }),
      ),
    (harness, events) => {
      const expected: Record<string, string> = {};
      for (const { key, ms } of events) {
        for (const start of [Math.max(0, ms - 8), ms + 1]) {
          const { length } = events.filter((other) => other.key === key && other.ms >= start && other.ms <= start + 8);
          if (length > 0) expected[nameOf(key, start, start + 8)] = `${length}`;
        }
      }
      expect(harness.table()).toEqual(expected);
    },
  ));

it("sessions are the runs of records without a gap", () =>
  check(
    (builder) =>
      write(
        grouped(builder)
          .windowedBy(SessionWindows.of({ inactivityGapMs: 4, graceMs: 99 }))
          .count({ name: "s" }),
      ),
    (harness, events) => {
      const runs: Event[][] = [];
      for (const each of events.toSorted((a, b) => a.ms - b.ms)) {
        const run = runs.find((run) => run[0]!.key === each.key && each.ms - run.at(-1)!.ms <= 4);
        if (!run?.push(each)) runs.push([each]);
      }
      const expected = runs.map((run) => [nameOf(run[0]!.key, run[0]!.ms, run.at(-1)!.ms), `${run.length}`]);
      expect(harness.table()).toEqual(Object.fromEntries(expected));
    },
  ));

describe("final results of sessions", () => {
  const build = (builder: StreamsBuilder, caching = true) => {
    const windows = SessionWindows.of({ inactivityGapMs: 2, graceMs: 30 });
    write(grouped(builder).windowedBy(windows, { emit: "onWindowClose" }).count({ name: "s", caching }));
    return builder;
  };

  it("do not depend on the cache, on commits or on restarts", () =>
    check(build, (harness, events) => {
      const plain = new Harness(build(new StreamsBuilder(), false));
      for (const { topic, key, value, ms } of events) plain.pipe(topic, key, value, ms);
      for (const each of [plain, harness]) each.pipe("a", "closing", "", 1000);
      expect(harness.output()).toEqual(plain.output());
    }));

  it("log a growing session once in each commit", () => {
    const harness = new Harness(build(new StreamsBuilder()));
    for (let ms = 0; ms < 20; ms++) harness.add("a", "x", "", ms);
    harness.commit();
    expect(harness.output("app-s-changelog")).toHaveLength(1);
  });
});

it("a join of streams pairs the records within its window", () =>
  check(
    (builder) => {
      const options = { name: "j", window: JoinWindows.of({ beforeMs: 3, afterMs: 9, graceMs: 99 }) };
      builder
        .stream("a", strings)
        .join(builder.stream("b", strings), (a, b) => a + b, options)
        .to("out", strings);
    },
    (harness, events) => {
      const [left, right] = ["a", "b"].map((topic) => events.filter((each) => each.topic === topic));
      const pairs = left!.flatMap((a) =>
        right!
          .filter((b) => b.key === a.key && b.ms >= a.ms - 3 && b.ms <= a.ms + 9)
          .map((b) => `${a.key}=${a.value}${b.value}@${Math.max(a.ms, b.ms)}`),
      );
      expect(harness.output().sort()).toEqual(pairs.sort());
    },
  ));

describe("tables", () => {
  type Table = KTable<string, string | null>;
  type Rows = Map<string, string>;
  const show = (a: string | null, b: string | null) => `${a}+${b}`;
  const cases: Record<string, [build: (a: Table, b: Table) => Table, model: (a: Rows, b: Rows) => string[][]]> = {
    "outer join": [
      (a, b) => a.outerJoin(b, show),
      (a, b) => [...a.keys(), ...b.keys()].map((key) => [key, show(a.get(key) ?? null, b.get(key) ?? null)]),
    ],
    "inner join of a filter": [
      (a, b) => a.filterNot((_key, value) => value === "z").join(b, show),
      (a, b) =>
        [...a]
          .filter(([key, value]) => value !== "z" && b.has(key))
          .map(([key, value]) => [key, show(value, b.get(key)!)]),
    ],
    "foreign-key left join": [
      (a, b) => a.leftJoin(b, (value) => value, show, { name: "fk" }),
      (a, b) => [...a].map(([key, value]) => [key, show(value, b.get(value) ?? null)]),
    ],
    "count of an outer join": [
      (a, b) =>
        a
          .outerJoin(b, show)
          .groupBy((key, value) => [value, key], strings)
          .count({ name: "c" })
          .mapValues((count) => (count === 0 ? null : `${count}`)),
      (a, b) =>
        [...new Set([...a.keys(), ...b.keys()])]
          .map((key) => show(a.get(key) ?? null, b.get(key) ?? null))
          .map((row, _, all) => [row, `${all.filter((other) => other === row).length}`]),
    ],
    "count by value": [
      (a) =>
        a
          .groupBy((key, value) => [value, key], strings)
          .count({ name: "c" })
          .mapValues((count) => (count === 0 ? null : `${count}`)),
      (a) => [...a.values()].map((value, _, all) => [value, `${all.filter((other) => other === value).length}`]),
    ],
  };
  it.each(Object.entries(cases))("%s ends with the rows of the final tables", (_name, [build, model]) =>
    check(
      (builder) => {
        const [a, b] = ["a", "b"].map((name) => builder.table(name, { name, ...strings }));
        build(a!, b!).toStream().to("out", { value: Serdes.string });
      },
      (harness, events) => {
        const rows: Record<string, Rows> = { a: new Map(), b: new Map() };
        for (const { topic, key, value, isDeletion } of events) {
          if (isDeletion) rows[topic]!.delete(key);
          else rows[topic]!.set(key, value);
        }
        expect(harness.table()).toEqual(Object.fromEntries(model(rows.a!, rows.b!)));
      },
      true,
    ),
  );
});
