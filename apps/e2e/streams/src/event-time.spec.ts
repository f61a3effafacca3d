import { openIncidents } from "@moldau/e2e-support";
import { TimeWindows } from "@moldau/streams";
import { eventually, Fixture, text, topologyOf } from "./testing/fixture";

const fixture = new Fixture();

test("after a repartition, a wrong clock closes no window, and a late record goes to its topic", async () => {
  await fixture.createTopics(3, "timed.in", "timed.out", "timed.late");
  const topology = topologyOf((builder) =>
    builder
      .stream("timed.in", { ...text, timestamp: ({ value }) => Number(value) })
      .groupBy(() => "all", text)
      .windowedBy(TimeWindows.of({ sizeMs: 100, graceMs: 0 }), { emit: "onWindowClose" })
      .count({ name: "counts" })
      .toStream()
      .map(({ window }, count) => [String(window.startMs), String(count)])
      .to("timed.out", text),
  );
  const send = (partition: number, ...times: number[]) =>
    fixture.producer.send(times.map((timeMs) => ({ topic: "timed.in", partition, value: String(timeMs) })));
  await send(0, 1, 2 * Date.now(), 101, 201);
  await send(1, 2, 102, 103);
  const streams = await fixture.start("timed", topology, { lateRecordTopic: "timed.late", upstreamIdleMs: 0 });
  await eventually(await fixture.table("timed.out"), { 0: "2", 100: "3" });
  await send(2, 50);
  await eventually(await fixture.table("timed.late"), { all: "50" });
  expect(streams.status().droppedLate).toBe(1);
  expect(fixture.warningCodes()).toEqual(expect.arrayContaining(["FUTURE_TIMESTAMP", "LATE_RECORD"]));
  expect(await openIncidents(fixture.admin, "timed")()).toEqual([]);
});
