import { eventually, quietPeriod, until, useStallFreeTime } from "@moldau/e2e-support";
import { splitAddress } from "@moldau/base";
import {
  createAdmin,
  createConsumer,
  createProducer,
  createShareConsumer,
  createTransactionalProducer,
  KafkaError,
} from "@moldau/client";
import { ApiKey, type FindCoordinatorResponse, type StreamsGroupHeartbeatResponse } from "@moldau/protocol";
import { startCluster, type TestCluster } from "@moldau/testkit";
import { Kafka, logLevel } from "kafkajs";
import { RawConnection } from "./testing/raw-connection";

useStallFreeTime();

let cluster: TestCluster;
beforeAll(async () => {
  const config = {
    // A test without types may pass a number.
    "transaction.state.log.num.partitions": 1 as never,
    "group.consumer.min.heartbeat.interval.ms": "50",
    "group.consumer.heartbeat.interval.ms": "50",
  };
  cluster = await startCluster({ brokers: 2, config });
});
afterEach(() => cluster.reset());
afterAll(() => cluster.stop());

const valuesOf = async (topic: string, count: number) =>
  (await cluster.waitForRecords(topic, count)).map(({ value }) => String(value));

/** The error of a wait that times out. The timeout is doubled until the cluster has had time to respond. */
async function timeoutOf(wait: (timeoutMs: number) => Promise<unknown>, timeoutMs = 200): Promise<string> {
  const message = await wait(timeoutMs).then(() => "no timeout", String);
  return message.includes("did not respond") ? timeoutOf(wait, 2 * timeoutMs) : message;
}

it("creates topics with records, and reset removes them with their groups", async () => {
  await cluster.createTopics({ a: { records: ["1", { key: "k", value: "2" }] }, b: { partitions: 3 } });
  expect(await valuesOf("a", 2)).toEqual(["1", "2"]);
  expect(await timeoutOf((timeoutMs) => cluster.waitForRecords("a", 3, { timeoutMs }))).toContain("topic a has 2 of 3");
  await using admin = createAdmin(cluster.client);
  await admin.commitOffsets("g", [{ topic: "a", partition: 0, offset: 1 }]);
  await cluster.failRequests({ api: "Metadata", error: "INVALID_REQUEST", count: Infinity });
  await cluster.reset();
  expect((await admin.listTopics()).filter(({ internal }) => !internal)).toEqual([]);
  expect(await admin.listGroups()).toEqual([]);
});

it("waits for a group's last committed record, and ignores markers and aborted records", async () => {
  await cluster.createTopics({ a: {} });
  await using producer = createTransactionalProducer({ ...cluster.client, transactionalId: "t" });
  await producer.transaction((transaction) => transaction.send({ topic: "a", value: "kept" }));
  const aborted = producer.transaction(async (transaction) => {
    await transaction.send({ topic: "a", value: "aborted" });
    throw new Error("abort");
  });
  await expect(aborted).rejects.toThrow("abort");
  expect(await valuesOf("a", 1)).toEqual(["kept"]);
  await using admin = createAdmin(cluster.client);
  await admin.commitOffsets("g", [{ topic: "a", partition: 0, offset: 0 }]);
  expect(await timeoutOf((timeoutMs) => cluster.waitForGroup("g", { timeoutMs }))).toContain("offset 0 of a-0");
  await admin.commitOffsets("g", [{ topic: "a", partition: 0, offset: 1 }]);
  await cluster.waitForGroup("g");
});

it("makes a loop in this process commit what it has handled, and no more", async () => {
  await cluster.createTopics({ a: { records: ["quick", "slow"] } });
  await using consumer = createConsumer({ ...cluster.client, groupId: "g", offsetReset: "earliest" });
  await consumer.subscribe(["a"]);
  let finish = (): void => undefined;
  const finished = new Promise<void>((resolve) => (finish = resolve));
  const loop = consumer.each(({ offset }) => (offset === 0 ? undefined : finished), { commitEveryMs: 3_600_000 });
  await eventually(() => expect(cluster.waitForGroup("g", { timeoutMs: 500 })).rejects.toThrow("offset 1 of a-0"));
  finish();
  await cluster.waitForGroup("g");
  await consumer.close();
  await loop;
});

it("fails exactly the chosen requests, with or without their effect", async () => {
  await cluster.createTopics({ a: {} });
  const kafka = new Kafka({ brokers: [...cluster.bootstrap], clientId: "js", logLevel: logLevel.NOTHING });
  const producer = kafka.producer({ retry: { retries: 0 } });
  await producer.connect();
  const send = (value: string) => producer.send({ topic: "a", messages: [{ value }] });
  try {
    const other = await cluster.failRequests({ api: "Produce", error: "INVALID_RECORD", clientId: "other" });
    const fault = await cluster.failRequests({ api: "Produce", error: "NOT_ENOUGH_REPLICAS", count: 2 });
    for (const value of ["lost", "lost"]) await expect(send(value)).rejects.toThrow(/in-sync replicas/);
    await send("first");
    await cluster.failRequests({ api: "Produce", error: "REQUEST_TIMED_OUT", applied: true });
    await expect(send("second")).rejects.toThrow(/timed out/);
    expect([other.hits(), fault.hits()]).toEqual([0, 2]);
    expect(await valuesOf("a", 2)).toEqual(["first", "second"]);
  } finally {
    await producer.disconnect();
  }
});

it("fails a fetch within a session", async () => {
  await cluster.createTopics({ a: { records: ["1"] } });
  await using consumer = createConsumer(cluster.client);
  await consumer.assign([{ topic: "a", partition: 0, offset: 0 }]);
  expect(await consumer.poll(20_000)).toHaveLength(1);
  await cluster.failRequests({ api: "Fetch", error: "TOPIC_AUTHORIZATION_FAILED" });
  await expect(consumer.poll(20_000)).rejects.toMatchObject({ code: KafkaError.TOPIC_AUTHORIZATION_FAILED });
});

it("delays a request until the fault is cleared, and keeps the order of a connection", async () => {
  await cluster.createTopics({ a: {} });
  await using producer = createProducer({ ...cluster.client, lingerMs: 0 });
  await producer.send({ topic: "a", value: "0" });
  const fault = await cluster.delayRequests({ api: "Produce", delayMs: Infinity });
  const sent = [producer.send({ topic: "a", value: "1" })];
  await until(() => fault.hits() > 0);
  sent.push(producer.send({ topic: "a", value: "2" }));
  await quietPeriod(50);
  expect(await valuesOf("a", 1)).toEqual(["0"]);
  await fault.clear();
  await Promise.all(sent);
  expect(await valuesOf("a", 3)).toEqual(["0", "1", "2"]);
});

it("cuts the connections of one client", async () => {
  await using one = createAdmin({ ...cluster.client, clientId: "one" });
  await using two = createAdmin({ ...cluster.client, clientId: "two" });
  await Promise.all([one.listTopics(), two.listTopics()]);
  expect(await cluster.cutConnections({ clientId: "one" })).toBeGreaterThan(0);
  expect(await cluster.cutConnections({ clientId: "one" })).toBe(0);
  expect(await cluster.cutConnections()).toBeGreaterThan(0);
});

it.each([1, 2])("moves the leader of a partition with %d replicas", async (replicationFactor) => {
  await cluster.createTopics({ a: { replicationFactor, records: ["1"] } });
  const before = await cluster.leaderOf("a");
  expect(await cluster.moveLeader("a")).toBe(3 - before);
  expect(await cluster.leaderOf("a")).toBe(3 - before);
  expect(await valuesOf("a", 1)).toEqual(["1"]);
});

it.each(["classic", "consumer"] as const)("expires a member with the %s protocol", async (groupProtocol) => {
  await cluster.createTopics({ a: {} });
  const events: string[] = [];
  await using consumer = createConsumer({
    ...cluster.client,
    ...(groupProtocol === "classic" && { heartbeatIntervalMs: 50 }),
    groupId: "g",
    groupProtocol,
    onAssigned: () => void events.push("assigned"),
    onLost: () => void events.push("lost"),
  });
  await consumer.subscribe(["a"]);
  while (events.length < 1) await consumer.poll(10);
  await expect(cluster.expireMember("g", { clientId: "other" })).rejects.toThrow("0 members of group g match");
  await cluster.expireMember("g");
  while (events.length < 3) await consumer.poll(10);
  expect(events).toEqual(["assigned", "lost", "assigned"]);
});

it("waits for a share group's acknowledgements, expires its member, and deletes it", async () => {
  await cluster.createTopics({ a: { records: ["1"] } });
  await using admin = createAdmin(cluster.client);
  await using consumer = createShareConsumer({ ...cluster.client, groupId: "s", offsetReset: "earliest" });
  await consumer.subscribe(["a"]);
  const [job] = await consumer.poll(20_000);
  await expect(cluster.waitForGroup("s", { timeoutMs: 300 })).rejects.toThrow("after 300 ms");
  consumer.acknowledge(job!, "accept");
  await consumer.commit();
  await cluster.waitForGroup("s");
  const [before] = await admin.describeShareGroups(["s"]);
  expect(await cluster.expireMember("s")).toBe(before!.members[0]!.memberId);
  const [after] = await admin.describeShareGroups(["s"]);
  expect(after!.groupEpoch).toBeGreaterThan(before!.groupEpoch);
  await consumer.close();
  await cluster.reset();
  expect(await admin.listGroups()).toEqual([]);
});

/** Joins a streams group that reads one topic. The member sends no further heartbeat. */
async function joinStreamsGroup(groupId: string, topic: string): Promise<void> {
  const send = async <Response>(port: number, ...request: Parameters<RawConnection["send"]>) => {
    const connection = new RawConnection(bootstrap.host, port);
    return connection.send<Response>(...request).finally(() => connection.socket.destroy());
  };
  const bootstrap = splitAddress(cluster.bootstrap[0]!);
  const { port } = await send<FindCoordinatorResponse>(bootstrap.port, ApiKey.FindCoordinator, 3, { key: groupId });
  const { errorCode } = await send<StreamsGroupHeartbeatResponse>(port, ApiKey.StreamsGroupHeartbeat, 0, {
    groupId,
    memberId: "member",
    processId: "process",
    rebalanceTimeoutMs: 30_000,
    topology: { subtopologies: [{ subtopologyId: "0", sourceTopics: [topic] }] },
    activeTasks: [],
    standbyTasks: [],
    warmupTasks: [],
  });
  expect(errorCode).toBe(KafkaError.NONE);
}

it("waits for a streams group's offsets, expires its member, and deletes it with a member", async () => {
  await cluster.createTopics({ a: { records: ["1"] } });
  await using admin = createAdmin(cluster.client);
  // The first request for a group waits until its coordinator is loaded.
  await admin.committedOffsets("streams");
  await joinStreamsGroup("streams", "a");
  expect(await cluster.expireMember("streams")).toBe("member");
  expect(await admin.describeStreamsGroups(["streams"])).toMatchObject([{ members: [] }]);
  await expect(cluster.waitForGroup("streams", { topics: ["a"], timeoutMs: 300 })).rejects.toThrow("after 300 ms");
  await admin.commitOffsets("streams", [{ topic: "a", partition: 0, offset: 1 }]);
  await cluster.waitForGroup("streams");
  await joinStreamsGroup("streams", "a");
  await cluster.reset();
  expect(await admin.listGroups()).toEqual([]);
});

it("deletes the settings of groups in reset", async () => {
  await using admin = createAdmin(cluster.client);
  const [group, key] = [{ type: "group", name: "jobs" } as const, "share.delivery.count.limit"];
  await admin.alterConfigs(group, { [key]: "2" });
  await cluster.reset();
  expect((await admin.describeConfigs(group)).find(({ name }) => name === key)?.value).toBe("5");
});

it("names the remedy for a call that cannot work", async () => {
  await expect(cluster.killNode(1)).rejects.toThrow('pass mode: "split"');
  await expect(cluster.killNode(9)).rejects.toThrow("has no node 9; its nodes are 201 (controller), 1 (broker");
  await expect(cluster.failRequests({ api: "Produce", error: "OOPS" as never })).rejects.toThrow("but is OOPS");
  await expect(cluster.delayRequests({ api: "produce" as never, delayMs: 1 })).rejects.toThrow("one of Produce");
});

it("rejects the options that a test without types has misspelled, before they have an effect", async () => {
  const untyped = cluster as unknown as Record<keyof TestCluster, (...args: unknown[]) => Promise<unknown>>;
  const failure = { api: "Produce", error: "NOT_ENOUGH_REPLICAS" };
  const calls = [
    ["failRequests", [{ ...failure, topic: "a" }], "has no option topic; its options are api, clientId"],
    ["failRequests", [{ ...failure, error: "NOT_LEADER_FOR_PARTITION" }], "did you mean NOT_LEADER_OR_FOLLOWER?"],
    ["cutConnections", ["billing"], "needs an object with the options clientId"],
    ["expireMember", ["g", { clientID: "x" }], "did you mean clientId?"],
    ["waitForRecords", ["a"], "needs the number of records"],
    ["waitForGroup", ["g", { timeout: 50_000 }], "did you mean timeoutMs?"],
    ["createTopics", [["a"]], "takes topics by name"],
    ["createTopics", [{ a: {}, b: { numPartitions: 3 } }], "the topic b has no option numPartitions"],
    ["createTopics", [{ a: { records: [{ id: 1 }] } }], "record 0 of a has no value"],
  ] as const;
  for (const [name, args, message] of calls) await expect(untyped[name](...args)).rejects.toThrow(message);
  await cluster.createTopics({ a: {} });
});

it("warns of an unknown option of the cluster", async () => {
  const warn = jest.spyOn(process, "emitWarning").mockImplementation(() => undefined);
  try {
    await expect(startCluster({ broker: 3, mode: "none" } as never)).rejects.toThrow("the mode none is unknown");
    expect(warn).toHaveBeenCalledWith("startCluster has no option broker; did you mean brokers?", "MoldauWarning");
  } finally {
    warn.mockRestore();
  }
});
