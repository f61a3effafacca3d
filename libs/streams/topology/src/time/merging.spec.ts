import { SeededRandom } from "@moldau/base";
import { StreamsBuilder } from "../dsl/streams-builder";
import { TimeWindows } from "../operators/windows";
import type { InputRecord, Task, TaskOptions, TaskPosition } from "../ports";
import { encodePositionMetadata } from "../task/position-metadata";
import { MapStore, strings } from "../testing/harness";
import { UpstreamProgress } from "./upstream-progress";
import { watermarkMark, writerHeader } from "./writer-header";

const TOPIC = "app-moved-repartition";
const BYTES_MAX = 4000;

/** The task after a repartition, with a host that reads where the task wants. */
class Reader {
  readonly seen: number[] = [];
  readonly log: InputRecord[] = [];
  readonly plan;
  task!: Task;
  peakBytes = 0;

  constructor(private readonly writers: number) {
    const builder = new StreamsBuilder();
    builder
      .stream("in", strings)
      .repartition({ name: "moved" })
      .peek((_key, value) => void this.seen.push(Number(value)))
      .groupByKey()
      .windowedBy(TimeWindows.of({ sizeMs: 10, graceMs: 0 }))
      .count({ name: "counts" });
    this.plan = builder.build().plan("app");
    this.start([{ topic: TOPIC, offset: 0, metadata: "" }]);
  }

  start(committed: readonly TaskPosition[], options: Partial<TaskOptions> = {}): void {
    const host = { store: () => new MapStore(), send() {}, partitionCount: () => 1, wake() {} };
    const merging = { writers: new Map([[TOPIC, [...Array(this.writers).keys()]]]), mergedBytesMax: BYTES_MAX };
    this.task = this.plan.subtopologies[1]!.createTask(0, host, {
      cacheBytesMax: 0,
      idleMsMax: 0,
      usesWatermarks: true,
      committed,
      onFailure: () => "fail",
      ...merging,
      ...options,
    });
  }

  write(writer: number | undefined, ...times: number[]): void {
    for (const timestampMs of times) {
      const headers = writer === undefined ? [] : [writerHeader(writer, 0)];
      const data = { key: Buffer.from("k"), value: Buffer.from(String(timestampMs)), headers };
      this.log.push({ topic: TOPIC, partition: 0, offset: this.log.length, timestampMs, ...data });
    }
  }

  run(steps = 5): number[] {
    const { task, log } = this;
    for (let step = 0; step < steps; step++) {
      const { readOffset = 0, demand } = task.input(TOPIC);
      const position = Math.min(readOffset + 5, log.length);
      if (demand === "more") {
        task.add(TOPIC, log.slice(readOffset, position), true);
        task.advance(TOPIC, { position, lag: log.length - position });
      }
      this.peakBytes = Math.max(this.peakBytes, task.queuedBytes(TOPIC));
      task.process(7, 0);
    }
    return this.seen;
  }
}

describe("a task after a repartition", () => {
  it.each([1, 2, 3])("takes each record once and in order, in bounded memory and across restarts (seed %i)", (seed) => {
    const random = new SeededRandom(seed);
    const reader = new Reader(4);
    const all = Array.from({ length: 4500 }, (_, timeMs) => timeMs);
    const unsent = [0, 1, 2].map((writer) => all.filter((timeMs) => timeMs % 3 === writer));
    while (reader.log.length < all.length) {
      const writer = random.below(3);
      reader.write(writer, ...unsent[writer]!.splice(0, random.pick([3, 100, 1200])));
    }
    for (let round = 0; round < 200 && reader.seen.length < all.length; round++) {
      const done = {
        fromOffset: all.length,
        timeMs: all.length,
        passed: undefined,
        emptied: undefined,
        activity: "active" as const,
      };
      reader.task.reportWriters(
        TOPIC,
        [0, 1, 2, 3].map((writer) => ({ writer, ...done })),
      );
      reader.run(random.below(2000));
      reader.start(reader.task.positions());
    }
    expect(reader.seen).toEqual(all);
    expect(reader.peakBytes).toBeLessThan(2 * BYTES_MAX);
  });

  it("keeps the offset order of records that Java has written", () => {
    const reader = new Reader(2);
    reader.write(undefined, 9, 7);
    reader.write(0, 3, 20);
    reader.write(1, 2, 30);
    expect(reader.run()).toEqual([9, 7, 2, 3, 20]);
  });

  it("repeats nothing when it stops merging", () => {
    const reader = new Reader(2);
    reader.write(0, 5, 6);
    reader.write(1, 1, 2);
    expect(reader.run()).toEqual([1, 2]);
    reader.start(reader.task.positions(), { writers: undefined });
    reader.write(undefined, 3);
    expect(reader.run()).toEqual([1, 2, 5, 6, 3]);
  });

  it("holds records while a silent writer has input left, and the watermark until that writer is idle", () => {
    const reader = new Reader(2);
    const { inputs } = reader.plan.subtopologies[0]!.lanes[0]!;
    const upstream = { applicationId: "app", subtopology: 0, tasks: 2, firstId: 0, inputs };
    const progress = new UpstreamProgress(new Map([[TOPIC, [upstream]]]), 1000);
    const sample = (atMs: number, { offset, end, sentMs }: Record<"offset" | "end" | "sentMs", number>) => {
      const metadata = encodePositionMetadata({
        partitionTimeMs: sentMs,
        marks: new Map([[watermarkMark("app", TOPIC), sentMs]]),
      });
      const ends = new Map(Object.entries({ "in-0": 2, "in-1": end, [`${TOPIC}-0`]: reader.log.length }));
      progress.add({
        atMs,
        wallClockMs: atMs,
        committed: new Map([["app", new Map([["in-1", { offset, metadata }]])]]),
        ends,
      });
      reader.task.reportWriters(TOPIC, progress.of(TOPIC, 0, [TOPIC]));
      reader.run();
      reader.task.flush(0);
      return reader.seen;
    };
    reader.write(0, 10, 50);
    expect(sample(0, { offset: 1, end: 2, sentMs: 5 })).toEqual([]);
    expect(sample(9000, { offset: 1, end: 2, sentMs: 5 })).toEqual([]);
    expect(reader.task.awaited).toEqual([{ topic: TOPIC, writer: 1 }]);
    expect(sample(9100, { offset: 2, end: 2, sentMs: 20 })).toEqual([10, 50]);
    expect(reader.task.watermarks).toEqual({ counts: 20 });
    expect(sample(10_100, { offset: 2, end: 2, sentMs: 20 })).toEqual([10, 50]);
    expect(reader.task.watermarks).toEqual({ counts: 50 });
    reader.write(0, 60);
    expect(sample(10_200, { offset: 2, end: 3, sentMs: 20 })).toEqual([10, 50]);
  });

  it("lets a record pass the lower timestamps that another writer sends after it", () => {
    const reader = new Reader(3);
    reader.start([{ topic: TOPIC, offset: 0, metadata: "" }], { confirmsInputs: true });
    reader.write(0, 9000);
    reader.write(1, 1);
    reader.run();
    const passed = new Map([[TOPIC, { offset: 2, timeMs: -1 }]]);
    reader.task.reportWriters(
      TOPIC,
      [0, 1, 2].map((writer) => ({ writer, fromOffset: 2, timeMs: -1, passed, emptied: passed, activity: "active" })),
    );
    reader.task.confirm(() => 2);
    reader.write(1, 2);
    expect(reader.run()).toEqual([1, 9000]);
  });

  it("reaches the watermark that its writers have lost together with their input, once they are idle", () => {
    const reader = new Reader(2);
    const passed = new Map([[TOPIC, { offset: 1, timeMs: -1 }]]);
    const report = (activity: "active" | "idle", times: number[]) => {
      reader.run();
      reader.task.reportWriters(
        TOPIC,
        times.map((timeMs, writer) => ({ writer, fromOffset: 1, timeMs, passed, emptied: passed, activity })),
      );
      reader.run();
      reader.task.flush(0);
      return reader.task.watermarks;
    };
    reader.start([{ topic: TOPIC, offset: 0, metadata: "" }]);
    reader.write(0, 10);
    expect(report("active", [50, -1])).toEqual({ counts: -1 });
    reader.start(reader.task.positions());
    expect(report("active", [-1, -1])).toEqual({ counts: -1 });
    expect(report("idle", [-1, -1])).toEqual({ counts: 50 });
  });

  it("releases the final results of its reader, according to the plan", () => {
    const builder = new StreamsBuilder();
    builder
      .stream("in", strings)
      .groupBy((_key, value) => value, strings)
      .windowedBy(TimeWindows.of({ sizeMs: 10, graceMs: 0 }), { emit: "onWindowClose" })
      .count({ name: "counts" });
    const { subtopologies } = builder.build().plan("app");
    expect(subtopologies.map(({ lanes }) => lanes[0]!.inputs[0]!.releasesResults)).toEqual([false, true]);
  });

  it("is not merged if no step depends on time", () => {
    const builder = new StreamsBuilder();
    builder
      .stream("in", strings)
      .groupBy((_key, value) => value, strings)
      .count({ name: "counts" });
    expect(builder.build().plan("app").repartitionTopics).toMatchObject([{ isOrdered: false }]);
  });
});
