import { once } from "node:events";
import { quietPeriod, simulateDelay, until, useStallFreeTime } from "@moldau/e2e-support";
import {
  type Consumer,
  type ConsumerOptions,
  createAdmin,
  createConsumer,
  createProducer,
  createTransactionalProducer,
  type IncomingRecord,
  retryTopics,
} from "@moldau/client";
import { startCluster, type TestCluster } from "@moldau/testkit";

useStallFreeTime();

// Loops take records ahead. None of these may be lost when a loop ends, rests, or gives partitions to another member.

let cluster: TestCluster;
beforeAll(async () => {
  cluster = await startCluster({
    brokers: 1,
    config: { "group.min.session.timeout.ms": "1000", "transaction.state.log.num.partitions": "4" },
  });
});
afterAll(() => cluster.stop());

async function write(topic: string, values: readonly unknown[], partition = 0): Promise<void> {
  await using producer = createProducer({ bootstrap: cluster.bootstrap, lingerMs: 0 });
  await producer.sendAll(values.map((value) => ({ topic, partition, value: String(value) })));
}

async function fill(topic: string, count: number, partitions = 1): Promise<void> {
  await using admin = createAdmin({ bootstrap: cluster.bootstrap });
  await admin.createTopic({ name: topic, partitions });
  for (let partition = 0; partition < partitions; partition++) await write(topic, [...Array(count).keys()], partition);
}

async function join(topic: string, more: Partial<ConsumerOptions> = {}): Promise<Consumer> {
  const options = { bootstrap: cluster.bootstrap, groupId: topic, offsetReset: "earliest" as const };
  const consumer = createConsumer({ ...options, heartbeatIntervalMs: 200, ...more });
  await consumer.subscribe([topic]);
  return consumer;
}

async function committed(groupId: string): Promise<number> {
  await using admin = createAdmin({ bootstrap: cluster.bootstrap });
  return (await admin.committedOffsets(groupId)).reduce((sum, { offset }) => sum + offset, 0);
}

const numberOf = ({ value }: IncomingRecord): number => Number(String(value));

it("after a loop that has failed, the consumer goes on with the record that was not handled", async () => {
  await fill("again", 10);
  const seen: number[] = [];
  const consumer = await join("again");
  const handle = (limit: number) => (record: IncomingRecord) => {
    if (numberOf(record) === limit) throw new Error("a mistake");
    seen.push(numberOf(record));
  };
  await expect(consumer.each(handle(3))).rejects.toThrow("a mistake");
  await expect(consumer.each(handle(5))).rejects.toThrow("a mistake");
  for await (const record of consumer) {
    if (numberOf(record) === 7) break;
    seen.push(numberOf(record));
  }
  const [next] = await consumer.poll(20_000, 1);
  expect(numberOf(next!)).toBe(7);
  await consumer.close({ commit: true });
  expect(seen).toEqual([0, 1, 2, 3, 4, 5, 6]);
  expect(await committed("again")).toBe(8);
});

it("commit in a loop, or in its onRevoked, commits what was handled", async () => {
  await fill("careful", 20);
  const ending = new AbortController();
  const consumer: Consumer = await join("careful", {
    onRevoked: async () => {
      await consumer.commit();
      ending.abort();
    },
  });
  let other: Consumer | undefined;
  const handle = async (record: IncomingRecord): Promise<void> => {
    if (numberOf(record) > 4) await simulateDelay(500);
    if (numberOf(record) !== 4) return;
    await consumer.commit();
    expect(await committed("careful")).toBe(4);
    other = await join("careful");
  };
  await consumer.each(handle, { signal: ending.signal });
  const [next] = await Promise.all([other!.poll(20_000, 1), consumer.close({ commit: true })]);
  // More were handled if the other member came late.
  expect(next.map(numberOf)).toEqual([await committed("careful")]);
  await other!.close();
});

it("a loop goes where seek says, and leaves a paused partition alone", async () => {
  await fill("moved-about", 6, 2);
  const seen: string[] = [];
  const consumer = await join("moved-about");
  let hasGoneBack = false;
  const at = { topic: "moved-about", partition: 1 };
  await consumer.each(async (record) => {
    seen.push(`${record.partition}-${numberOf(record)}`);
    if (record.partition === 1 && numberOf(record) === 1) consumer.pause([at]);
    if (record.partition === 0 && numberOf(record) === 3 && !hasGoneBack) {
      hasGoneBack = true;
      consumer.seek({ ...at, partition: 0, offset: 2 });
    }
    if (record.partition === 0 && numberOf(record) === 5) {
      await until(() => seen.includes("1-1"));
      await quietPeriod(300);
      seen.push("resumed");
      consumer.resume([at]);
    }
    if (record.partition === 1 && numberOf(record) === 5) void consumer.close();
  }, { concurrency: 2 }); // oxfmt-ignore
  const of = (partition: number) => seen.filter((each) => each.startsWith(`${partition}-`) || each === "resumed");
  expect(of(0).slice(0, -1)).toEqual(["0-0", "0-1", "0-2", "0-3", "0-2", "0-3", "0-4", "0-5"]);
  expect(of(1)).toEqual(["1-0", "1-1", "resumed", "1-2", "1-3", "1-4", "1-5"]);
});

it("onAssigned may say where to begin, although the committed offset is being looked up", async () => {
  await fill("chosen", 5, 2);
  const consumer: Consumer = await join("chosen", {
    onAssigned(partitions) {
      for (const { topic, partition } of partitions) {
        consumer.seek({ topic, partition, offset: partition === 0 ? 3 : "latest" });
      }
    },
  });
  const seen: string[] = [];
  const read = async (isEnough: () => boolean): Promise<void> => {
    while (!isEnough()) {
      for (const record of await consumer.poll(100)) seen.push(`${record.partition}-${numberOf(record)}`);
    }
  };
  await read(() => seen.length === 2 && consumer.assignment().every(({ position }) => position === 5));
  await write("chosen", [5], 1);
  await read(() => seen.length === 3);
  await consumer.close();
  expect(seen).toEqual(["0-3", "0-4", "1-5"]);
});

it("seek takes effect although a request for another offset is on its way", async () => {
  await fill("under-way", 5);
  await using consumer = createConsumer({ bootstrap: cluster.bootstrap, maxWaitMs: 2_000 });
  const at = { topic: "under-way", partition: 0 };
  await consumer.assign([{ ...at, offset: "earliest" }]);
  let count = 0;
  while (count < 5) count += (await consumer.poll(1_000)).length;
  // The next request waits at the broker for a sixth record.
  await consumer.poll(300);
  consumer.seek({ ...at, offset: 1 });
  await write("under-way", [5]);
  const seen: number[] = [];
  while (seen.length < 5) seen.push(...(await consumer.poll(1_000)).map(numberOf));
  expect(seen).toEqual([1, 2, 3, 4, 5]);
});

it("a member that takes long to give up its partitions keeps its place in the group", async () => {
  await fill("slow", 1, 2);
  const lost = jest.fn();
  const session = { sessionTimeoutMs: 3_000 };
  const revoked: number[] = [];
  await using first = await join("slow", {
    ...session,
    onLost: lost,
    onRevoked: async (partitions) => {
      await simulateDelay(1.5 * session.sessionTimeoutMs);
      // Refused if the member was expelled.
      await first.commit();
      revoked.push(partitions.length);
    },
  });
  while ((await first.poll(100)).length === 0) continue;
  await using second = await join("slow", session);
  await until("the second member has a partition", async () => {
    await Promise.all([first.poll(50), second.poll(50)]);
    return second.assignment().length === 1;
  });
  expect([revoked, first.assignment().length, lost.mock.calls]).toEqual([[2], 1, []]);
});

it("a cooperative member gives up nothing while the program works on its records", async () => {
  await fill("busy", 3, 2);
  const events: string[] = [];
  let isWorking = false;
  const options = { assignor: "cooperative-sticky" } as const;
  const onRevoked = () => void events.push(isWorking ? "revoked during work" : "revoked");
  await using first = await join("busy", { ...options, onRevoked });
  while ((await first.poll(100)).length === 0) continue;
  await using second = await join("busy", options);
  await until("the second member has a partition", async () => {
    await Promise.all([first.poll(20), second.poll(20)]);
    isWorking = true;
    await simulateDelay(400);
    isWorking = false;
    return second.assignment().length > 0;
  });
  expect(events).toEqual(["revoked"]);
});

it("a record that waits for its next attempt does not hold up those that are due", async () => {
  await using admin = createAdmin({ bootstrap: cluster.bootstrap });
  await using producer = createProducer({ bootstrap: cluster.bootstrap, lingerMs: 0 });
  const retries = retryTopics({ producer, topic: "patient", delaysMs: [200, 3_600_000] });
  for (const name of retries.topics) await admin.createTopic({ name, partitions: 1 });
  const record = (value: string, attempt: number): IncomingRecord => ({
    ...{ topic: "patient", partition: 0, offset: 0, timestampMs: 0, key: null, value: Buffer.from(value) },
    headers: [{ name: "retry.attempt", value: Buffer.from(String(attempt)) }],
  });
  await retries.onFailure(record("in an hour", 1), new Error("first"));
  await using consumer = createConsumer({ bootstrap: cluster.bootstrap, groupId: "patient", offsetReset: "earliest" });
  await consumer.subscribe(retries.topics);
  const seen: string[] = [];
  const working = consumer.each(retries.whenDue(({ value }) => void seen.push(String(value))));
  for (const value of ["a", "b"]) {
    await retries.onFailure(record(value, 0), new Error("second"));
    await until(`${value} is handled`, () => seen.includes(value));
  }
  await consumer.close();
  await working;
  expect(seen).toEqual(["a", "b"]);
});

it("a failed transaction goes back to where its consumer began if nothing was committed, and leaves pauses alone", async () => {
  await fill("first", 2, 2);
  await using source = await join("first", { offsetReset: "latest" });
  while (source.assignment().length < 2 || source.assignment().some(({ position }) => position < 0))
    await source.poll(50);
  source.pause([{ topic: "first", partition: 1 }]);
  await write("first", ["new"]);
  await write("first", ["paused"], 1);
  await using producer = createTransactionalProducer({ bootstrap: cluster.bootstrap, transactionalId: "first" });
  const seen: string[] = [];
  const move = (isBroken: boolean) =>
    producer.transaction(async (transaction) => {
      for (const { value } of await source.poll(10_000)) seen.push(String(value));
      await transaction.commitPositionsOf(source);
      if (isBroken) throw new Error("a mistake");
    });
  await expect(move(true)).rejects.toThrow("a mistake");
  await move(false);
  expect(seen).toEqual(["new", "new"]);
});

it("a transaction that fails before it names its consumer has the records read again", async () => {
  await fill("source", 4);
  await using source = await join("source");
  await using producer = createTransactionalProducer({ bootstrap: cluster.bootstrap, transactionalId: "early" });
  const seen: number[] = [];
  const move = (isBroken: boolean) =>
    producer.transaction(async (transaction) => {
      const records = await source.poll(20_000, 2);
      if (isBroken) throw new Error("a mistake");
      await transaction.commitPositionsOf(source);
      seen.push(...records.map(numberOf));
    });
  await move(false);
  await expect(move(true)).rejects.toThrow("a mistake");
  await move(false);
  expect(seen).toEqual([0, 1, 2, 3]);
  await source.close();
  await using looping = await join("source", { groupId: "source-2" });
  const failing = looping.each(() => producer.transaction((transaction) => transaction.commitPositionsOf(looping)));
  await expect(failing).rejects.toThrow("commitPositionsOf needs records from poll");
});

it("a loop outlasts an outage that is longer than the client's time limit", async () => {
  const away = await startCluster({ brokers: 1 });
  const bootstrap = away.bootstrap;
  const consumer = createConsumer({ bootstrap, groupId: "outage", offsetReset: "earliest", timeoutMs: 200 });
  const producer = createProducer({ bootstrap, lingerMs: 0 });
  await producer.send({ topic: "t", value: "before" });
  await consumer.subscribe(["t"]);
  const seen: string[] = [];
  const looping = consumer.each(({ value }) => void seen.push(String(value)));
  await until(() => seen.length >= 1);
  await away.restart();
  await producer.send({ topic: "t", value: "after" });
  await until(() => seen.includes("after"));
  await consumer.close();
  await looping;
  await producer.close();
  await away.stop();
});

it("close tells a handler that waits for its signal, and its record is delivered again", async () => {
  await fill("asked", 2);
  const consumer = await join("asked");
  let isWaiting = false;
  const loop = consumer.each(async ({ offset }, { signal }) => {
    isWaiting = offset === 1;
    if (isWaiting) await once(new EventTarget(), "never", { signal });
  });
  await until(() => isWaiting);
  await Promise.all([consumer.close(), loop]);
  expect(await committed("asked")).toBe(1);
});
