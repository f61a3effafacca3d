import { existsSync } from "node:fs";
import { join } from "node:path";
import { performance } from "node:perf_hooks";
import { simulateDelay, until, useStallFreeTime } from "@moldau/e2e-support";
import { StreamsBuilder, type Topology } from "@moldau/streams";
import { eventually, Fixture, text } from "./testing/fixture";

useStallFreeTime();

jest.setTimeout(60_000);
const fixture = new Fixture();

function calling(app: string, call: (value: string) => Promise<string>): Topology {
  const builder = new StreamsBuilder();
  builder.stream(`${app}.in`, text).mapValuesAsync(call, { concurrency: 64 }).to(`${app}.out`, text);
  return builder.build();
}

test("calls for one key that together exceed the transaction timeout are spread over several transactions", async () => {
  await fixture.createTopics(1, "hot.in", "hot.out");
  const values = Array.from({ length: 40 }, (_, i) => String(i));
  const topology = calling("hot", (value) => simulateDelay(25, value));
  await fixture.producer.send(values.map((value) => ({ topic: "hot.in", key: "one", value })));
  const records = await fixture.follow("hot.out");
  // The runtime would take a stall for blocking work, and extend the timeout.
  const load = jest.spyOn(performance, "eventLoopUtilization").mockReturnValue({ idle: 0, active: 0, utilization: 0 });
  try {
    await fixture.start("hot", topology, { transactionTimeoutMs: 600 });
    await until("all results are committed", async () => (await records()).length >= values.length);
  } finally {
    load.mockRestore();
  }
  const results = await records();
  expect(results.map(({ value }) => String(value))).toEqual(values);
  // A transaction's marker takes an offset.
  expect(results.at(-1)!.offset - results[0]!.offset).toBeGreaterThanOrEqual(values.length);
  // A task that did not take fewer records afterwards would time out again and again.
  expect(fixture.warnings.filter(({ message }) => message.includes("has not finished")).length).toBeLessThan(3);
});

test("an instance stays in the group while a rebalance waits for a call that outlasts the session", async () => {
  await fixture.createTopics(1, "slow.in", "slow.out");
  const sessionTimeoutMs = 1500;
  let calls = 0;
  let finish!: () => void;
  const finished = new Promise<void>((resolve) => (finish = resolve));
  const topology = calling("slow", async (value) => {
    calls++;
    await finished;
    return value;
  });
  await fixture.start("slow", topology, { sessionTimeoutMs });
  await fixture.send("slow.in", "x");
  await eventually(() => calls, 1);
  const joining = fixture.start("slow", topology, { sessionTimeoutMs, instance: "b" });
  await eventually(async () => (await fixture.admin.describeGroups(["slow"]))[0]!.members.length, 2);
  await simulateDelay(1.5 * sessionTimeoutMs);
  finish();
  await joining;
  await eventually(await fixture.table("slow.out"), { 0: "x" });
  expect({ calls, warnings: fixture.warnings }).toEqual({ calls: 1, warnings: [] });
});

test("records that one input passes to an asynchronous step wait in a file", async () => {
  await fixture.createTopics(1, "wide.in", "wide.out");
  const file = join(fixture.options().stateDir, "wide", "values.spool");
  const numbers = Array.from({ length: 200 }, (_, i) => String(i));
  let hasFile = false;
  const builder = new StreamsBuilder();
  builder
    .stream("wide.in", text)
    .flatMapValues(() => numbers.map((number) => ({ number, page: Buffer.alloc(100_000, number) })))
    .mapValuesAsync(({ number, page }) => {
      hasFile ||= existsSync(file);
      return Promise.resolve(page.toString("utf8", 0, number.length));
    })
    .to("wide.out", text);
  await fixture.start("wide", builder.build());
  await fixture.send("wide.in", "x");
  const records = await fixture.follow("wide.out");
  await eventually(async () => (await records()).map(({ value }) => String(value)), numbers);
  expect([hasFile, existsSync(file)]).toEqual([true, false]);
});
