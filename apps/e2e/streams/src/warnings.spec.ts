// A warning is an event, so each remedy is followed by more work, which must not cause the warning again.
import { createTransactionalProducer } from "@moldau/client";
import { openIncidents, quietPeriod, remedied, until } from "@moldau/e2e-support";
import { type KafkaStreamsOptions, TimeWindows, type Topology } from "@moldau/streams";
import { counting, Fixture, text, topologyOf } from "./testing/fixture";

const fixture = new Fixture();
const warnings = () => fixture.reported();
const incidentsOf = (app: string) => openIncidents(fixture.admin, app);

/** Forgets the earlier warnings, and runs an instance until it has processed records with these timestamps. */
async function run(app: string, topology: Topology, options: Partial<KafkaStreamsOptions> = {}, times = [Date.now()]) {
  fixture.warnings.length = 0;
  const streams = await fixture.start(app, topology, options);
  await fixture.producer.send(times.map((timeMs) => ({ topic: `${app}.in`, key: "k", value: String(timeMs) })));
  await fixture.processed(app, `${app}.in`);
  await streams.close();
}

const windowed = (app: string, windows: Parameters<typeof TimeWindows.of>[0]) =>
  topologyOf((builder) =>
    builder
      .stream(`${app}.in`, { ...text, timestamp: ({ value }) => Number(value) })
      .groupByKey()
      .windowedBy(TimeWindows.of(windows))
      .count({ name: "counts" }),
  );

test("a late record and a wrong clock", async () => {
  await fixture.createTopics(1, "timed.in");
  const strict = { sizeMs: 100, graceMs: 0 };
  const corrected = windowed("timed", { sizeMs: 100, graceMs: 10_000 });
  await run("timed", windowed("timed", strict), {}, [5_000, 1_000]);
  await remedied("LATE_RECORD", warnings, async () => {
    await remedied("late-records", incidentsOf("timed"), () => fixture.reset("timed", "timed.in"));
    await run("timed", corrected, {}, [9_000, 6_000]);
  });
  await run("timed", corrected, {}, [2 * Date.now()]);
  await remedied("FUTURE_TIMESTAMP", warnings, () => run("timed", corrected));
});

test("a listener that throws, and a service that is down", async () => {
  await fixture.createTopics(1, "failing.in");
  const onStateChange = () => {
    throw new Error("broken");
  };
  await run("failing", counting("failing"), { onStateChange });
  await remedied("LISTENER", warnings, () => run("failing", counting("failing"), { onStateChange() {} }));

  const outage = Object.assign(new Error("unavailable"), { retriable: true });
  const value = { ...text.value, deserialize: jest.fn().mockRejectedValueOnce(outage).mockResolvedValue("read") };
  const topology = topologyOf((builder) => builder.stream("retried.in", { value }).foreach(() => {}));
  await fixture.createTopics(1, "retried.in");
  await run("retried", topology);
  await remedied("RETRY", warnings, () => run("retried", topology));
});

test("a changelog with the wrong cleanup policy", async () => {
  await fixture.createTopics(1, "policy.in");
  const runWith = async (policy: string) => {
    await fixture.admin.alterConfigs({ type: "topic", name: "policy-state-changelog" }, { "cleanup.policy": policy });
    await run("policy", counting("policy"));
  };
  await run("policy", counting("policy"));
  await runWith("delete");
  await remedied("TOPICS", warnings, () => runWith("compact"));
});

test("input and state that were deleted", async () => {
  await fixture.createTopics(1, "deleted.in");
  const topology = counting("deleted");
  await run("deleted", topology);
  await fixture.send("deleted.in", "unread", "unread");
  await fixture.admin.deleteRecords([{ topic: "deleted.in", partition: 0, beforeOffset: 3 }]);
  await run("deleted", topology, { offsetReset: "earliest" });
  await remedied("OFFSET_RESET", warnings, async () => {
    await remedied("lost-input", incidentsOf("deleted"), () => fixture.reset("deleted", "deleted.in"));
    await run("deleted", topology);
  });
  await remedied("STATE_REBUILT", warnings, () => run("deleted", topology));

  await fixture.createTopics(1, "unlogged.in");
  const unlogged = counting("unlogged", { logging: false });
  await fixture.run("unlogged", unlogged, {}, [["k", "v"]]);
  await fixture.run("unlogged", unlogged, { instance: "b" }, [["k", "v"]]);
  await run("unlogged", unlogged);
  await remedied("STATE_LOST", warnings, async () => {
    await remedied("lost-state", incidentsOf("unlogged"), () => fixture.reset("unlogged", "unlogged.in"));
    await run("unlogged", unlogged);
  });
});

test("a deployment in which two versions of a topology run", async () => {
  await fixture.createTopics(1, "mixed.in", "mixed.more");
  const newer = topologyOf((builder) => {
    builder.stream("mixed.in", text).groupByKey().count({ name: "state" });
    builder.stream("mixed.more", text).foreach(() => {});
  });
  const first = await fixture.start("mixed", counting("mixed"));
  const second = fixture.create("mixed", newer, { instance: "b" });
  const started = second.start();
  await remedied("VERSION", warnings, async () => {
    await first.close();
    await started;
    await second.close();
    await run("mixed", newer);
  });
});

test("a record that waits for an upstream task, whose input has an open transaction", async () => {
  await fixture.createTopics(2, "held.in");
  const topology = topologyOf((builder) =>
    builder
      .stream("held.in", text)
      .groupBy(() => "all", { name: "all", ...text })
      .windowedBy(TimeWindows.of({ sizeMs: 60_000 }))
      .count({ name: "counts" })
      .toStream()
      .foreach((_window, count) => void counts.push(Number(count))),
  );
  const counts: number[] = [];
  await using writer = createTransactionalProducer({ ...fixture.cluster.client, transactionalId: "held" });
  await writer.beginTransaction();
  await writer.send({ topic: "held.in", partition: 1, value: "earlier" });
  await fixture.producer.send({ topic: "held.in", partition: 0, value: "later" });
  const streams = await fixture.start("held", topology);
  await until(() => streams.status().tasks.some(({ waitingFor }) => waitingFor !== undefined));
  // The wait is timed from the next sample.
  await quietPeriod(1_000);
  // The warning needs a minute, so the clock jumps ahead.
  const now = performance.now.bind(performance);
  const clock = jest.spyOn(performance, "now").mockImplementation(() => now() + 60_000);
  try {
    await remedied("WAITING", warnings, async (message) => {
      expect(message).toMatch(/task 0_1.*open transaction/);
      await writer.commitTransaction();
      await until(() => counts.length > 0 && streams.status().tasks.every(({ waitingFor }) => !waitingFor));
      fixture.warnings.length = 0;
      await fixture.send("held.in", "next");
      await fixture.processed("held", "held.in");
    });
    await streams.close();
  } finally {
    clock.mockRestore();
  }
}, 180_000);
