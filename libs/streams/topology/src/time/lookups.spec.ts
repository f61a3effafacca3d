import { StreamsBuilder } from "../dsl/streams-builder";
import type { InputCut } from "../ports";
import { MapStore, strings } from "../testing/harness";
import { writerHeader } from "./writer-header";

const [STREAM, TABLE] = ["app-stream-repartition", "app-table-repartition"];
const versioned = { name: "versions", ...strings, historyRetentionMs: 1000 };

/** The task of a lookup with a grace period of 10 ms. Each side comes through a repartition topic with one writer. */
function startLookup() {
  const builder = new StreamsBuilder();
  const table = builder.stream("rows", strings).repartition({ name: "table" }).toTable(versioned);
  builder
    .stream("events", strings)
    .repartition({ name: "stream" })
    .leftJoin(table, (event, row) => `${event}+${row}`, { name: "join", ...strings, graceMs: 10 })
    .to("out", strings);
  const results: string[] = [];
  const plan = builder
    .build()
    .plan("app")
    .subtopologies.find(({ sinkTopics }) => sinkTopics.includes("out"))!;
  const task = plan.createTask(
    0,
    {
      store: () => new MapStore(),
      send: ({ topic, value }) => void (topic === "out" && results.push(Buffer.from(value!).toString())),
      partitionCount: () => 1,
      wake() {},
    },
    {
      cacheBytesMax: 0,
      idleMsMax: 0,
      usesWatermarks: true,
      committed: [STREAM, TABLE].map((topic) => ({ topic, offset: 0, metadata: "" })),
      onFailure: () => "fail",
      writers: new Map([STREAM, TABLE].map((topic) => [topic, [0]])),
    },
  );
  const ends = new Map([STREAM, TABLE].map((topic) => [topic, 0]));
  const write = (topic: string, value: string, timestampMs: number) => {
    const offset = ends.get(topic)!;
    const data = { key: Buffer.from("k"), value: Buffer.from(value), headers: [writerHeader(0, 0)] };
    task.add(topic, [{ topic, partition: 0, offset, timestampMs, ...data }]);
    task.advance(topic, { position: offset + 1, lag: 0 });
    ends.set(topic, offset + 1);
  };
  /** All records that exist now, while the stream's writer has the watermark `timeMs`. */
  const cutAt = (timeMs: number): InputCut =>
    new Map([...ends].map(([topic, offset]) => [topic, { offset, timeMs: topic === STREAM ? timeMs : -1 }]));
  const report = (topic: string, timeMs: number, passed: InputCut) =>
    task.reportWriters(topic, [
      { writer: 0, fromOffset: ends.get(topic)!, timeMs, passed, emptied: passed, activity: "active" },
    ]);
  /** As after two samples of the writers' progress, without a commit. */
  const run = () => {
    for (let sample = 0; sample < 2; sample++) {
      task.confirm((topic) => ends.get(topic)!);
      task.process(Infinity, 0);
    }
    return results;
  };
  write(TABLE, "old", 90);
  write(STREAM, "event", 100);
  const start = cutAt(100);
  report(STREAM, 100, start);
  report(TABLE, 90, start);
  run();
  return { write, cutAt, report, run };
}

describe("a lookup with a grace period whose stream has passed it", () => {
  it("waits while the table's writer has input left", () => {
    const { write, cutAt, report, run } = startLookup();
    report(STREAM, 200, cutAt(200));
    expect(run()).toEqual([]);
    write(TABLE, "new", 99);
    report(TABLE, 99, cutAt(200));
    expect(run()).toEqual(["event+new"]);
  });

  it("does not wait until that writer is idle", () => {
    const { cutAt, report, run } = startLookup();
    report(STREAM, 200, cutAt(200));
    run();
    report(TABLE, 90, cutAt(200));
    expect(run()).toEqual(["event+old"]);
  });
});

it("a repartition topic is committed with the state only if it leads back to a table of its writer", () => {
  const topicsOf = (looksUpFirst: boolean) => {
    const builder = new StreamsBuilder();
    const table = builder.stream("rows", strings).toTable(versioned);
    const events = builder.stream("events", strings);
    (looksUpFirst ? events.leftJoin(table, (event) => event) : events)
      .selectKey((_key, event) => event)
      .leftJoin(table, (event) => event, { name: "second", ...strings })
      .to("out", strings);
    return builder
      .build()
      .plan("app")
      .subtopologies.flatMap(({ topicsAfterTables }) => topicsAfterTables);
  };
  expect(topicsOf(true)).toEqual(["app-second-repartition"]);
  expect(topicsOf(false)).toEqual([]);
});
