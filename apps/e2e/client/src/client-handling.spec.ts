import {
  type ConsumerOptions,
  createAdmin,
  createConsumer,
  createProducer,
  createTransactionalProducer,
  type IncomingRecord,
  retryTopics,
} from "@moldau/client";
import { simulateDelay, until } from "@moldau/e2e-support";
import { startCluster, type TestCluster } from "@moldau/testkit";

// Records handled one by one, with commits that follow.

let cluster: TestCluster;
beforeAll(
  async () => (cluster = await startCluster({ brokers: 1, config: { "transaction.state.log.num.partitions": "4" } })),
);
afterAll(() => cluster.stop());

async function fill(topic: string, count: number, partitions = 1): Promise<void> {
  await using admin = createAdmin({ bootstrap: cluster.bootstrap });
  await admin.createTopic({ name: topic, partitions });
  await using producer = createProducer({ bootstrap: cluster.bootstrap, lingerMs: 0 });
  await Promise.all(Array.from({ length: count }, (_, i) => producer.send({ topic, key: `k${i % 7}`, value: `${i}` })));
}

async function join(topic: string, more: Partial<ConsumerOptions> = {}) {
  const options = { bootstrap: cluster.bootstrap, groupId: topic, offsetReset: "earliest" as const };
  const consumer = createConsumer({ ...options, ...more });
  await consumer.subscribe([topic]);
  return consumer;
}

async function committed(groupId: string): Promise<number> {
  await using admin = createAdmin({ bootstrap: cluster.bootstrap });
  return (await admin.committedOffsets(groupId)).reduce((sum, { offset }) => sum + offset, 0);
}

it("each handles several keys at a time, each key in order, and commits what was handled", async () => {
  await fill("keys", 200, 2);
  const consumer = await join("keys");
  const seen = new Map<string, number[]>();
  let running = 0;
  let most = 0;
  let count = 0;
  await consumer.each(
    async ({ key, value }) => {
      most = Math.max(most, ++running);
      await simulateDelay(Number(String(value)) % 4);
      const list = seen.get(String(key)) ?? [];
      seen.set(String(key), [...list, Number(String(value))]);
      running--;
      if (++count === 200) void consumer.close();
    },
    { concurrency: 5, orderBy: "key" },
  );
  for (const values of seen.values()) expect(values).toEqual([...values].sort((a, b) => a - b));
  expect([...seen.values()].flat()).toHaveLength(200);
  expect(most).toBe(5);
  expect(await committed("keys")).toBe(200);
});

it("a record whose handler fails ends the loop, and is delivered again with those behind it", async () => {
  await fill("fails", 5);
  const values: string[] = [];
  const handle = ({ value }: IncomingRecord): void => {
    if (String(value) === "3" && values.length === 3) throw new Error("no stock");
    values.push(String(value));
  };
  await using first = await join("fails");
  await expect(first.each(handle)).rejects.toThrow("no stock");
  expect(await committed("fails")).toBe(3);
  await first.close();
  values.push("again");
  await using second = await join("fails");
  const ending = new AbortController();
  await second.each(
    (record) => {
      handle(record);
      if (String(record.value) === "4") ending.abort();
    },
    { signal: ending.signal },
  );
  expect(values).toEqual(["0", "1", "2", "again", "3", "4"]);
});

it("onFailure can take care of a record", async () => {
  await fill("cared", 3);
  const cared: string[] = [];
  await using consumer = await join("cared");
  await consumer.each(
    ({ value }) => {
      if (String(value) === "1") throw new Error("bad");
      if (String(value) === "2") void consumer.close();
    },
    { onFailure: ({ value }, error) => void cared.push(`${String(value)}: ${(error as Error).message}`) },
  );
  expect(cared).toEqual(["1: bad"]);
  expect(await committed("cared")).toBe(3);
});

it("for await hands out records, and commits those for which the next one was asked", async () => {
  await fill("loop", 5);
  const values: string[] = [];
  await using first = await join("loop");
  for await (const { value } of first) {
    values.push(String(value));
    if (values.length === 3) break;
  }
  expect(await committed("loop")).toBe(2);
  await first.close();
  await using second = await join("loop");
  for await (const { value } of second) {
    values.push(String(value));
    if (String(value) === "4") void second.close();
  }
  expect(values).toEqual(["0", "1", "2", "2", "3", "4"]);
  expect(await committed("loop")).toBe(5);
});

it.each(["classic", "consumer"] as const)(
  "members that come and go in a %s group hand over without handling a record twice",
  async (groupProtocol) => {
    const topic = `moves-${groupProtocol}`;
    await fill(topic, 400, 4);
    const seen: string[] = [];
    const handle = async ({ value }: IncomingRecord): Promise<void> => {
      await simulateDelay(2);
      seen.push(String(value));
    };
    const first = await join(topic, { groupProtocol });
    const working = first.each(handle, { concurrency: 4 });
    await until("the first member works", () => seen.length >= 50);
    const second = await join(topic, { groupProtocol });
    const helping = second.each(handle, { concurrency: 4 });
    await until("the second member has partitions", () => second.assignment().length > 0);
    await first.close();
    await until("all records are handled", () => new Set(seen).size >= 400);
    await second.close();
    await Promise.all([working, helping]);
    expect(new Set(seen).size).toBe(400);
    expect(seen).toHaveLength(400);
  },
);

it("seek goes back, and a paused partition rests", async () => {
  await fill("seeks", 3);
  await using consumer = createConsumer({ bootstrap: cluster.bootstrap });
  const at = { topic: "seeks", partition: 0 };
  await consumer.assign([{ ...at, offset: "earliest" }]);
  const read = async (): Promise<string[]> => (await consumer.poll(20_000)).map(({ value }) => String(value));
  expect(await read()).toEqual(["0", "1", "2"]);
  consumer.seek({ ...at, offset: 1 });
  expect(await read()).toEqual(["1", "2"]);
  consumer.pause([at]);
  consumer.seek({ ...at, offset: "earliest" });
  expect(await consumer.poll(300)).toEqual([]);
  consumer.resume();
  expect(await read()).toEqual(["0", "1", "2"]);
  expect(() => consumer.seek({ topic: "seeks", partition: 1, offset: 0 })).toThrow("seeks-1 is not assigned");
});

it("a failed record is tried again later without holding up others, and ends among the dead letters", async () => {
  await fill("retried", 3);
  await using admin = createAdmin({ bootstrap: cluster.bootstrap });
  await using producer = createProducer({ bootstrap: cluster.bootstrap, lingerMs: 0 });
  const retries = retryTopics({ producer, topic: "retried", delaysMs: [50, 100] });
  for (const name of [...retries.topics, "retried.dead-letters"]) await admin.createTopic({ name, partitions: 1 });
  const order: string[] = [];
  const handle = ({ topic, value }: IncomingRecord): void => {
    order.push(`${topic} ${String(value)}`);
    if (String(value) === "1") throw new Error("no stock");
  };
  await using first = await join("retried");
  await using later = createConsumer({ bootstrap: cluster.bootstrap, groupId: "later", offsetReset: "earliest" });
  await later.subscribe(retries.topics);
  const working = first.each(handle, { onFailure: retries.onFailure });
  // Otherwise, the first retry could overtake the last record.
  await until("the first attempts have ended", () => order.length >= 3);
  const retrying = later.each(retries.whenDue(handle), { onFailure: retries.onFailure });
  await using dead = await join("retried.dead-letters", { groupId: "dead" });
  const [letter] = await dead.poll(20_000);
  expect(order).toEqual(["retried 0", "retried 1", "retried 2", "retried.retry-1 1", "retried.retry-2 1"]);
  expect(letter!.headers.find(({ name }) => name === "dead-letter.error")?.value?.toString()).toBe("no stock");
  await Promise.all([first.close(), later.close()]);
  await Promise.all([working, retrying]);
});

it("transaction commits records and positions together, or neither", async () => {
  await fill("moved", 4);
  await using source = await join("moved");
  await using producer = createTransactionalProducer({ bootstrap: cluster.bootstrap, transactionalId: "moved" });
  const move = (isBroken: boolean) =>
    producer.transaction(async (transaction) => {
      const records = await source.poll(20_000, 2);
      for (const { value } of records) void transaction.send({ topic: "target", value });
      await transaction.commitPositionsOf(source);
      if (isBroken) throw new Error("a mistake");
      return records.length;
    });
  expect(await move(false)).toBe(2);
  await expect(move(true)).rejects.toThrow("a mistake");
  expect(await move(false)).toBe(2);
  await using target = await join("target", { isolation: "read_committed" });
  const values: string[] = [];
  while (values.length < 4) for (const { value } of await target.poll(20_000)) values.push(String(value));
  expect(values.map(Number).sort()).toEqual([0, 1, 2, 3]);
  expect(await committed("moved")).toBe(4);
});

it("a cooperative group moves only what has to move, and its members read the rest without a pause", async () => {
  await fill("cooperative", 8, 4);
  const revoked: number[] = [];
  const options = { assignor: "cooperative-sticky", groupId: "cooperative", heartbeatIntervalMs: 200 } as const;
  await using first = await join("cooperative", {
    ...options,
    onRevoked: (partitions) => void revoked.push(partitions.length),
  });
  const ownedBy = async (...members: (typeof first)[]): Promise<string> => {
    await Promise.all(members.map((member) => member.poll(50)));
    return members.map((member) => member.assignment().length).join();
  };
  await until("the first member has all partitions", async () => (await ownedBy(first)) === "4");
  const second = await join("cooperative", options);
  await until("each member has two", async () => (await ownedBy(first, second)) === "2,2");
  expect(revoked).toEqual([2]);
  await second.close();
  await until("the first member has all again", async () => (await ownedBy(first)) === "4");
  expect(revoked).toEqual([2]);
});

it("a classic group follows a pattern, with topics that are created later", async () => {
  await fill("like-1", 1);
  await using consumer = createConsumer({
    bootstrap: cluster.bootstrap,
    groupId: "like",
    offsetReset: "earliest",
    heartbeatIntervalMs: 200,
  });
  await consumer.subscribe({ pattern: "like-.*" });
  const topics = new Set<string>();
  const read = async (count: number): Promise<void> => {
    await until(`records of ${count} topics`, async () => {
      for (const { topic } of await consumer.poll(100)) topics.add(topic);
      return topics.size >= count;
    });
  };
  await read(1);
  await fill("like-2", 1);
  await fill("unlike", 1);
  await read(2);
  expect([...topics]).toEqual(["like-1", "like-2"]);
});
