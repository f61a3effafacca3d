import { StreamsBuilder } from "../dsl/streams-builder";
import { JoinWindows, TimeWindows } from "../operators/windows";
import type { TaskOptions } from "../ports";
import { Harness, strings } from "../testing/harness";

const FAR_MS = 9_000_000;

function counting(options: Partial<TaskOptions>, advanceMs = 10): Harness {
  const builder = new StreamsBuilder();
  builder
    .stream("in", { ...strings, timestamp: ({ value }) => Number(value) })
    .groupByKey()
    .windowedBy(TimeWindows.of({ sizeMs: 10, advanceMs, graceMs: 0 }))
    .count({ name: "counts" })
    .toStream()
    .map(({ window }, count) => [String(window.startMs), String(count)])
    .to("out", strings);
  return new Harness(builder, options);
}

function pipe(harness: Harness, ...times: number[]): void {
  for (const timeMs of times) harness.pipe("in", "k", String(timeMs), 0);
}

describe("a timestamp in the future", () => {
  it("counts in its own window and closes no other, also after a restore", () => {
    const onAhead = jest.fn();
    const harness = counting({ futureMsMax: 100, onAhead });
    pipe(harness, 1, FAR_MS, 2);
    harness.restart();
    pipe(harness, 3, FAR_MS);
    expect(harness.table()).toEqual({ 0: "3", [FAR_MS]: "2" });
    expect(onAhead).toHaveBeenCalledTimes(2);
  });

  it("closes all windows without a limit, as in Java", () => {
    const harness = counting({});
    pipe(harness, 1, FAR_MS, 2);
    expect(harness.table()).toEqual({ 0: "1", [FAR_MS]: "1" });
  });

  it("is recognized in a backlog by the records after it, unlike a real gap", () => {
    const harness = counting({ futureMsMax: 100, idleMsMax: 0 });
    harness.nowMs = 3 * FAR_MS;
    pipe(harness, 1, FAR_MS, 2, 3, 4, 5, 6, 2 * FAR_MS, 7);
    harness.task.advance("in", { position: 9, lag: 0 });
    harness.commit();
    expect(harness.table()).toEqual({ 0: "6", [FAR_MS]: "1", [2 * FAR_MS]: "1" });
    expect(harness.task.counters.droppedLate).toBe(1);
  });

  it.each(
    [
      [5, FAR_MS, 5, 5, 5],
      [5, FAR_MS, 3, FAR_MS, 4, 4, 4],
    ].map((times) => [times]),
  )("is recognized in the backlog %j", (times) => {
    const harness = counting({ futureMsMax: 100, idleMsMax: 0 });
    harness.nowMs = 3 * FAR_MS;
    pipe(harness, ...times);
    expect(harness.task.counters).toMatchObject({ processed: times.length, droppedLate: 0 });
  });

  it("is recognized in a backlog in which most records have it", () => {
    const harness = counting({ futureMsMax: 100, idleMsMax: 0 });
    harness.nowMs = 3 * FAR_MS;
    pipe(harness, ...[1, 2, 3, 4, 5].flatMap((timeMs) => [timeMs, FAR_MS, FAR_MS, FAR_MS]));
    expect(harness.task.counters).toMatchObject({ processed: 9, droppedLate: 0 });
  });

  it("does not overtake the older rows of a table", () => {
    const builder = new StreamsBuilder();
    builder
      .stream("in", strings)
      .leftJoin(builder.table("prices", { name: "prices", ...strings }), (_order, price) => price)
      .to("out", strings);
    const harness = new Harness(builder, { futureMsMax: 100 });
    harness.nowMs = 50;
    harness.add("in", "k", "order", FAR_MS);
    harness.task.advance("in", { position: 1, lag: 0 });
    harness.pipe("prices", "k", "9", 1);
    expect(harness.table()).toEqual({ k: "9" });
  });

  it("leaves the history of a versioned table, also after a restore", () => {
    const builder = new StreamsBuilder();
    const prices = builder.table("prices", { name: "prices", historyRetentionMs: 50, ...strings });
    builder
      .stream("in", strings)
      .join(prices, (_order, price) => price)
      .to("out", strings);
    const harness = new Harness(builder, { futureMsMax: 100 });
    for (const timeMs of [1, FAR_MS, 5]) harness.pipe("prices", "k", `since ${timeMs}`, timeMs);
    harness.restart();
    for (const timeMs of [2, 6]) harness.pipe("in", "k", "order", timeMs);
    expect(harness.output()).toEqual(["k=since 1@2", "k=since 5@6"]);
  });
});

describe("a late record", () => {
  it("is counted for each window, and reported once", () => {
    const onLate = jest.fn();
    const harness = counting({ onLate }, 5);
    pipe(harness, 100, 17);
    expect(harness.task.counters.droppedLate).toBe(2);
    expect(onLate.mock.calls).toMatchObject([
      [{ step: "counts", record: { offset: 1 }, timestampMs: 17, streamTimeMs: 100 }],
    ]);
  });

  it("is reported by a join whose window has closed", () => {
    const builder = new StreamsBuilder();
    const window = JoinWindows.of({ timeDifferenceMs: 10, graceMs: 5 });
    builder.stream("a", strings).join(builder.stream("b", strings), (a, b) => a + b, { name: "pairs", window });
    const onLate = jest.fn();
    const harness = new Harness(builder, { onLate });
    for (const timeMs of [100, 85, 84]) harness.pipe("a", "k", "x", timeMs);
    expect(onLate.mock.calls).toMatchObject([[{ timestampMs: 84 }]]);
  });
});
