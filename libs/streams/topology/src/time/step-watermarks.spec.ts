import type { KStream } from "../dsl/api";
import { StreamsBuilder } from "../dsl/streams-builder";
import { JoinWindows, SlidingWindows, TimeWindows } from "../operators/windows";
import type { TaskOptions } from "../ports";
import { Harness, strings } from "../testing/harness";
import { codeOfDistance, distanceMsOf } from "./writer-header";

type Texts = KStream<string, string>;

/** Final counts in windows of 10 ms, after the given steps. */
function counting(
  steps: (input: Texts, builder: StreamsBuilder) => Texts,
  options: Partial<TaskOptions> = {},
): Harness {
  const builder = new StreamsBuilder();
  steps(builder.stream("in", strings), builder)
    .groupByKey(strings)
    .windowedBy(TimeWindows.of({ sizeMs: 10, graceMs: 0 }), { emit: "onWindowClose" })
    .count({ name: "counts" })
    .toStream()
    .map(({ window }, count) => [String(window.startMs), String(count)])
    .to("out", strings);
  return new Harness(builder, { usesWatermarks: true, ...options });
}

function pipe(harness: Harness, ...times: number[]): void {
  for (const timeMs of times) harness.add("in", "k", String(timeMs), timeMs);
  harness.task.advance("in", { position: harness.topics.get("in")!.length, lag: 0 });
  harness.commit();
  harness.commit();
}

it("passes a filter and a processor without records", () => {
  const harness = counting((input) =>
    input
      .filter((_key, value) => value === "1")
      .processValues<string>((context) => ({ process: (record) => context.forward(record) })),
  );
  pipe(harness, 1, 10);
  expect(harness.table()).toEqual({ 0: "1" });
});

it("follows the timestamps that a processor chooses, also after a restart", () => {
  const harness = counting((input) =>
    input
      .filter((_key, value) => value !== "1000")
      .processValues<string>((context) => ({
        process: ({ value, timestampMs }) => context.forward({ value, timestampMs: timestampMs - 1000 }),
      })),
  );
  pipe(harness, 1000);
  pipe(harness, 1001);
  harness.restart();
  pipe(harness, 1002, 1010);
  expect(harness.table()).toEqual({ 0: "2" });
});

it("is not advanced by the table of a lookup", () => {
  const harness = counting((input, builder) =>
    input.leftJoin(builder.table("t", { name: "t", ...strings }), (value) => value),
  );
  harness.pipe("t", "k", "row", 5000);
  pipe(harness, 1, 2, 10);
  expect(harness.table()).toEqual({ 0: "2" });
});

it("is held back by an outer join for exactly its window", () => {
  const window = JoinWindows.of({ timeDifferenceMs: 50, graceMs: 0 });
  const harness = counting((input, builder) =>
    input.leftJoin(builder.stream("b", strings), (value) => value, { name: "pairs", window }),
  );
  pipe(harness, 1, 15);
  harness.pipe("in", "paid", "", 30);
  harness.pipe("b", "paid", "", 31);
  pipe(harness, 60);
  expect([harness.table(), harness.task.watermarks?.["counts"]]).toEqual([{ 0: "1" }, 10]);
  pipe(harness, 70);
  expect(harness.table()).toEqual({ 0: "1", 10: "1" });
});

it("suppresses a sliding window until all records at its end have come", () => {
  const builder = new StreamsBuilder();
  builder
    .stream("in", strings)
    .groupByKey()
    .windowedBy(SlidingWindows.of({ timeDifferenceMs: 10, graceMs: 0 }))
    .count({ name: "counts" })
    .suppress({ name: "final", untilWindowCloses: true })
    .toStream()
    .map(({ window }, count) => [String(window.endMs), String(count)])
    .to("out", strings);
  const harness = new Harness(builder, { usesWatermarks: true });
  for (const timeMs of [20, 20, 21]) pipe(harness, timeMs);
  expect(harness.output()).toEqual(["20=2@20"]);
});

describe("a timestamp that is three minutes ahead", () => {
  const start = () => counting((input) => input, { futureMsMax: 300_000, idleMsMax: 0 });

  it("closes no window if the next records contradict it", () => {
    const harness = start();
    for (const timeMs of [1, 180_000, 2, 3, 4]) pipe(harness, timeMs);
    harness.nowMs = 6000;
    pipe(harness);
    pipe(harness, 5, 10);
    expect(harness.table()).toEqual({ 0: "5" });
  });

  it("lets the clock close windows if nothing does, also after a restart", () => {
    const harness = start();
    pipe(harness, 1, 180_000);
    harness.restart();
    pipe(harness);
    expect(harness.table()).toEqual({});
    harness.nowMs = harness.task.nextDeadlineMs() + 10;
    pipe(harness);
    expect(harness.table()).toEqual({ 0: "1" });
  });

  it("closes a window only when the clock has passed it", () => {
    const onAhead = jest.fn();
    const harness = counting((input) => input, { futureMsMax: 300_000, idleMsMax: 0, onAhead });
    pipe(harness, 1, 180_000);
    for (harness.nowMs of [12_000, 60_000]) {
      pipe(harness);
      pipe(harness, harness.nowMs - 100);
    }
    expect(harness.table()).toEqual({ 0: "1", 11_900: "1" });
    harness.nowMs = 200_000;
    pipe(harness);
    expect([harness.table()[59_900], harness.task.nextDeadlineMs()]).toEqual(["1", Infinity]);
    expect(onAhead).toHaveBeenCalledTimes(1);
  });

  it("closes windows early as a step of a simulation", () => {
    const harness = counting((input) => input, { futureMsMax: 300_000, idleMsMax: 0 });
    pipe(harness, 180_000, 360_000);
    harness.nowMs = 5000;
    pipe(harness);
    expect(harness.table()).toEqual({ 180_000: "1" });
  });

  it("closes windows at once without a limit", () => {
    const harness = counting((input) => input, { futureMsMax: Infinity, idleMsMax: 0 });
    pipe(harness, 1, 180_000);
    expect(harness.table()).toEqual({ 0: "1" });
  });

  it("is recognized as a batch in a backlog", () => {
    const harness = start();
    harness.nowMs = 1e9;
    pipe(harness, 1, ...Array<number>(500).fill(180_000), 2, 3, 10);
    expect(harness.table()).toEqual({ 0: "3" });
  });
});

it("a header never claims a later watermark than the writer has", () => {
  for (let distanceMs = 0; distanceMs < 1e13; distanceMs = Math.floor(distanceMs * 1.01) + 1)
    expect(distanceMsOf(codeOfDistance(distanceMs))).toBeGreaterThanOrEqual(distanceMs);
});
