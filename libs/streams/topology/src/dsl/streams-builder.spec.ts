import { JoinWindows } from "../operators/windows";
import { Serdes } from "../serdes/serdes";
import { strings } from "../testing/harness";
import { StreamsBuilder } from "./streams-builder";

it("describes and plans subtopologies, stores and internal topics", () => {
  const builder = new StreamsBuilder();
  builder
    .stream("in", strings)
    .groupBy((_key, value) => value, { key: Serdes.string })
    .count({ name: "counts" });
  const topology = builder.build();
  expect(topology.describe()).toContain(`  Sub-topology: 1
    Source: counts-repartition-source (topics: [counts-repartition])
      --> KSTREAM-AGGREGATE-0000000002
    Processor: KSTREAM-AGGREGATE-0000000002 (stores: [counts])
      --> none
      <-- counts-repartition-source
`);
  expect(topology.toMermaid()).toMatch(/^flowchart TD\n {2}subgraph s0 [^]*\[\("counts"\)\]/);
  expect(topology.plan("app").subtopologies).toMatchObject([
    { sourceTopics: ["in"], sinkTopics: ["app-counts-repartition"] },
    { sourceTopics: ["app-counts-repartition"], stores: [{ changelog: { name: "app-counts-changelog" } }] },
  ]);
});

it("rejects a missing serde or name in the call that needs it", () => {
  const builder = new StreamsBuilder();
  const stream = builder.stream("in", strings);
  expect(() => stream.mapValues(Number).to("out")).toThrow("(to topic out) has no serde for its value option");
  // @ts-expect-error An aggregation needs a name.
  expect(() => stream.groupByKey().count({})).toThrow("An aggregation needs a name");
  expect(() => stream.join(builder.table("t", strings), (a) => a)).toThrow("The table of topic t needs a store");
  expect(() => builder.stream("in")).toThrow("Topic in is already read");
});

it("infers types, and rejects wrong keys and unhandled tombstones at compile time", () => {
  const builder = new StreamsBuilder();
  const window = JoinWindows.of({ timeDifferenceMs: 1 });
  const words = builder.stream("words", strings);
  const unkeyed = builder.stream("unkeyed", { key: Serdes.nullable(Serdes.string), value: Serdes.int });
  const numbers = builder.stream("numbers", { key: Serdes.int, value: Serdes.int });
  const byWord = builder.table("by-word", { name: "by-word", key: Serdes.string, value: Serdes.int });
  const byNumber = builder.table("by-number", { name: "by-number", key: Serdes.int, value: Serdes.string });
  const global = builder.globalTable("global", { name: "global", key: Serdes.int, value: Serdes.string });
  words.join(unkeyed, (word, n) => word.repeat(n), { name: "a", window }).to("out", strings);
  unkeyed.join(words, (n, word, key) => key.length + word.repeat(n), { name: "b", window });
  unkeyed.leftJoin(byWord, (a, b) => a + (b ?? 0));
  words.join(
    global,
    (key) => key.length,
    (a, b) => a.concat(b),
  );
  byWord.join(
    byNumber,
    (n) => n,
    (n, word) => word.repeat(n),
    { name: "c" },
  );
  byWord
    .toStream()
    .filter((_key, n) => n !== null)
    .mapValues((n) => n.toFixed());
  // @ts-expect-error The keys are strings and numbers.
  words.join(numbers, (a) => a, { name: "d", window });
  // @ts-expect-error The keys are strings and numbers.
  words.join(byNumber, (a) => a);
  // @ts-expect-error The keys are strings and numbers.
  byWord.join(byNumber, (a) => a);
  const same = (text: string) => text;
  // @ts-expect-error The global table's keys are numbers.
  words.join(global, same, same);
  // @ts-expect-error The serde does not write strings.
  words.to("out", { value: Serdes.int });
  // @ts-expect-error The value may be a tombstone.
  byWord.toStream().mapValues((n) => n.toFixed());
  expect(builder.build().plan("app").copartitionGroups[0]).toEqual(
    expect.arrayContaining(["words", "unkeyed", "by-word"]),
  );
});
