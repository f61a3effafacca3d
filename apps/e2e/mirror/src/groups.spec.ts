import { KafkaError } from "@moldau/base";
import type { MirroredGroupState } from "@moldau/extensions";
import { type ConsumerOptions, createAdmin, createConsumer, createProducer, createShareConsumer } from "@moldau/client";
import { eventually, quietPeriod, until, useStallFreeTime } from "@moldau/e2e-support";
import { Kafka, logLevel } from "kafkajs";
import { Site, startTwoClusters } from "./two-clusters";

useStallFreeTime();

jest.setTimeout(90_000);

const config = {
  "group.consumer.min.heartbeat.interval.ms": "100",
  "group.consumer.heartbeat.interval.ms": "100",
  "group.share.min.heartbeat.interval.ms": "100",
  "group.share.heartbeat.interval.ms": "100",
};
let source: Site, target: Site;

beforeAll(async () => {
  [source, target] = await startTwoClusters({ brokers: 2, coordinators: 2, config }, { config });
});
afterAll(() => Promise.all([source?.stop(), target?.stop()]));
afterEach(async () => {
  for (const { name, phase } of (await target.admin.mirror({ action: "describe" })).mirrors) {
    if (phase === "forwarding") await target.admin.mirror({ action: "cancel-cutover", name });
    await target.admin.mirror({ action: "delete", name, deletesTopics: true });
  }
});

// Each test has a mirror, a topic and a group with the same name.

async function append(topic: string, count: number, site = source): Promise<void> {
  await using producer = createProducer(site.cluster.client);
  await Promise.all(Array.from({ length: count }, () => producer.send({ topic, partition: 0, value: "x" })));
}

async function startMirror(name: string, from = source): Promise<void> {
  await from.cluster.createTopics({ [name]: {} });
  await append(name, 5, from);
  await target.mirror(name, from, { groups: [`${name}*`] });
  await target.untilCopied(name, from);
}

const commit = (site: Site, name: string, offset: number, metadata = "") =>
  site.admin.commitOffsets(name, [{ topic: name, partition: 0, offset, metadata }]);
const offsetAt = async (site: Site, name: string) => (await site.admin.committedOffsets(name))[0]?.offset;
const untilState = (name: string, state: MirroredGroupState | undefined) =>
  target.untilStatus(name, ({ groups }) => groups.find(({ groupId }) => groupId === name)?.state === state);

/** A consumer that commits after each poll. `stop` rejects if a call has failed. */
function consume(site: Site, name: string, options: Partial<ConsumerOptions> = {}) {
  const member = { offsets: [] as number[], isAssigned: false, stop };
  const consumer = createConsumer({
    ...site.cluster.client,
    groupId: name,
    offsetReset: "earliest",
    ...(options.groupProtocol === "consumer" ? {} : { groupProtocol: "classic", heartbeatIntervalMs: 100 }),
    onAssigned: (partitions) => void (member.isAssigned ||= partitions.length > 0),
    onRevoked: () => void (member.isAssigned = false),
    ...options,
  });
  let isStopped = false;
  const running = (async () => {
    await consumer.subscribe([name]);
    while (!isStopped) {
      const records = await consumer.poll(50);
      if (records.length > 0) await consumer.commit();
      member.offsets.push(...records.map(({ offset }) => offset));
    }
  })().finally(() => consumer.close());
  running.catch(() => undefined);
  function stop(): Promise<void> {
    isStopped = true;
    return running;
  }
  return member;
}

test("copies offsets with their metadata, and follows resets and deletions", async () => {
  await startMirror("copies");
  await commit(source, "copies", 4, "stream time");
  await until(async () => (await offsetAt(target, "copies")) !== undefined);
  await untilState("copies", "following");
  expect(await target.admin.committedOffsets("copies")).toEqual([
    { topic: "copies", partition: 0, offset: 4, leaderEpoch: -1, metadata: "stream time" },
  ]);
  await commit(source, "copies", 1);
  await eventually(async () => expect(await offsetAt(target, "copies")).toBe(1));
  await source.admin.deleteGroup("copies");
  await untilState("copies", undefined);
  expect(await offsetAt(target, "copies")).toBeUndefined();
});

test("caps an offset at the records that are here, and moves the group only when the others have arrived", async () => {
  await startMirror("lags");
  await commit(source, "lags", 2);
  await untilState("lags", "following");
  await target.admin.mirror({ action: "pause", name: "lags" });
  await target.cluster.settled();
  await append("lags", 5);
  await commit(source, "lags", 8);
  // Only the request itself copies offsets while the mirror is paused.
  await eventually(async () => expect(await offsetAt(target, "lags")).toBe(5));
  const consumer = consume(target, "lags");
  await quietPeriod(500);
  expect(consumer.isAssigned).toBe(false);
  await target.admin.mirror({ action: "resume", name: "lags" });
  await until(() => consumer.offsets.length > 1);
  await consumer.stop();
  expect(consumer.offsets).toEqual([8, 9]);
});

test("moves a streams application only when its changelog has arrived", async () => {
  await source.cluster.createTopics({ "app-counts-changelog": {} });
  await startMirror("app");
  await target.untilCopied("app", source, 2);
  await commit(source, "app", 4);
  await untilState("app", "following");
  await target.admin.mirror({ action: "pause", name: "app" });
  await target.cluster.settled();
  await append("app-counts-changelog", 1);
  const consumer = consume(target, "app");
  await quietPeriod(500);
  expect(consumer.isAssigned).toBe(false);
  await target.admin.mirror({ action: "resume", name: "app" });
  await until(() => consumer.isAssigned);
  expect(await target.read("app-counts-changelog")).toEqual(["0:x"]);
  await consumer.stop();
});

test("moves a group whose offset is beyond the source's own end", async () => {
  await startMirror("beyond");
  await commit(source, "beyond", 1_000);
  await untilState("beyond", "following");
  const consumer = consume(target, "beyond");
  await until(() => consumer.isAssigned);
  await consumer.stop();
  expect(await offsetAt(target, "beyond")).toBe(5);
});

test.each(["classic", "consumer"] as const)("moves a %s group when it is empty, and back", async (groupProtocol) => {
  const name = groupProtocol;
  await startMirror(name);
  await target.admin.mirror({ action: "cutover", name });
  const first = consume(source, name, { groupProtocol });
  await until(() => first.offsets.length === 5);
  const second = consume(target, name, { groupProtocol });
  await append(name, 2);
  await until(() => first.offsets.length === 7);
  const { promotion } = await target.promote(name);
  expect(promotion).toMatchObject({ state: "declined", reasons: [expect.stringContaining(`at the source: ${name}.`)] });
  expect(second).toMatchObject({ isAssigned: false, offsets: [] });

  await first.stop();
  await append(name, 2);
  await until(() => second.offsets.length > 1);
  expect(second.offsets).toEqual([7, 8]);
  await eventually(async () => expect(await offsetAt(source, name)).toBe(9));

  const third = consume(source, name, { groupProtocol });
  await until(() => third.isAssigned && !second.isAssigned);
  await untilState(name, "following");
  expect((await target.status(name)).notes.find(({ affectsData }) => affectsData)?.message).toContain(
    "members in both clusters",
  );
  await append(name, 1);
  await until(() => third.offsets.length > 0);
  await second.stop();
  await third.stop();
  expect([second.offsets, third.offsets]).toEqual([[7, 8], [9]]);
});

test("lets a kafkajs consumer wait for its group without an error", async () => {
  await startMirror("kafkajs");
  const first = consume(source, "kafkajs");
  await until(() => first.offsets.length === 5);
  const errors: unknown[] = [];
  const logCreator = () => (entry: unknown) => void errors.push(entry);
  const kafka = new Kafka({ brokers: [...target.cluster.bootstrap], logLevel: logLevel.ERROR, logCreator });
  const consumer = kafka.consumer({ groupId: "kafkajs", maxWaitTimeInMs: 50 });
  const offsets: string[] = [];
  await consumer.subscribe({ topic: "kafkajs", fromBeginning: true });
  const running = consumer.run({ eachMessage: ({ message }) => Promise.resolve(void offsets.push(message.offset)) });
  await quietPeriod(500);
  expect(offsets).toEqual([]);
  await first.stop();
  await append("kafkajs", 1);
  await running;
  await until(() => offsets.length > 0);
  await consumer.disconnect();
  expect({ offsets, errors }).toEqual({ offsets: ["5"], errors: [] });
});

test("lets a consumer wait for longer than its timeout for coordinators", async () => {
  await startMirror("waits");
  const first = consume(source, "waits");
  await until(() => first.offsets.length === 5);
  // The gateway holds each JoinGroup for 5 s, so this consumer receives the coordinator's error after its timeout.
  const second = consume(target, "waits", { timeoutMs: 4_000 });
  await quietPeriod(5_500);
  await first.stop();
  await append("waits", 1);
  await until(() => second.offsets.length > 0);
  await second.stop();
  expect(second.offsets).toEqual([5]);
});

test("holds a group that the periodic copy has not found yet, also if the source responds slowly", async () => {
  await startMirror("unseen");
  await target.admin.mirror({ action: "pause", name: "unseen" });
  await target.cluster.settled();
  await commit(source, "unseen", 3);
  const slowness = await source.cluster.delayRequests({ api: "OffsetFetch", delayMs: 1_500 });
  const consumer = consume(target, "unseen");
  await until(() => consumer.offsets.length > 0);
  await consumer.stop();
  expect(slowness.hits()).toBe(1);
  expect(consumer.offsets).toEqual([3, 4]);
});

test("holds the groups that the source begins to use while the controller is down", async () => {
  const protocols = ["classic", "consumer"] as const;
  const here = await Site.start({ mode: "split", offsetsTopic: true, config });
  try {
    await source.cluster.createTopics({ unrecorded: { records: ["a", "b"] } });
    await here.mirror("unrecorded", source, { groups: ["unrecorded-*"] });
    await here.untilCopied("unrecorded", source);
    await here.cluster.stopNode("controller");
    const startAt = (site: Site) =>
      protocols.map((groupProtocol) =>
        consume(site, "unrecorded", { groupProtocol, groupId: `unrecorded-${groupProtocol}` }),
      );
    const first = startAt(source);
    const groupId = "unrecorded-share";
    await using workerAtSource = createShareConsumer({ ...source.cluster.client, groupId });
    await workerAtSource.subscribe(["unrecorded"]);
    const hasShareGroup = async ({ admin }: Site) =>
      (await admin.listGroups()).some((group) => group.groupId === groupId);
    await until(async () => first.every(({ offsets }) => offsets.length === 2) && (await hasShareGroup(source)));
    const joinStreamsGroup = (site: Site) => site.joinStreamsGroup("unrecorded-streams", "unrecorded");
    expect(await joinStreamsGroup(source)).toBe(KafkaError.NONE);
    const warnings: string[] = [];
    const onWarning = (message: string) => void warnings.push(message);
    await using worker = createShareConsumer({ ...here.cluster.client, groupId, timeoutMs: 10_000, onWarning });
    // The second member of each group joins while the first one's group is being looked up.
    const others = [...startAt(here), ...startAt(here)];
    const [streamsError] = await Promise.all([joinStreamsGroup(here), worker.subscribe(["unrecorded"])]);
    expect(streamsError).toBe(KafkaError.COORDINATOR_LOAD_IN_PROGRESS);
    expect(warnings.at(-1)).toMatch(/COORDINATOR_LOAD_IN_PROGRESS/);
    expect(others.filter(({ isAssigned }) => isAssigned)).toEqual([]);
    expect(await hasShareGroup(here)).toBe(false);
    await here.cluster.startNode("controller");
    await Promise.all(first.map(({ stop }) => stop()));
    await append("unrecorded", 1);
    await until(() => others.flatMap(({ offsets }) => offsets).length >= 2);
    await Promise.all(others.map(({ stop }) => stop()));
    expect(new Set(others.flatMap(({ offsets }) => offsets))).toEqual(new Set([2]));
    expect(worker.assignment()).toEqual([]);
    await workerAtSource.close();
    await until(() => worker.assignment().length > 0);
  } finally {
    await here.stop();
  }
});

test("moves a group with a commit, and keeps a reset until the source commits again", async () => {
  await startMirror("resets");
  await commit(source, "resets", 3);
  await untilState("resets", "following");
  await commit(target, "resets", 1);
  await untilState("resets", "moved");
  await quietPeriod(500);
  expect([await offsetAt(source, "resets"), await offsetAt(target, "resets")]).toEqual([3, 1]);
  // The mirror notices a commit by comparing two observations, so the source commits as a running consumer does.
  let commits = 0;
  await until(async () => {
    await commit(source, "resets", 4, `${commits++}`);
    return (await offsetAt(target, "resets")) === 4;
  });
  await untilState("resets", "following");
});

test("leaves a local group with the same id alone, until it is deleted", async () => {
  await startMirror("own");
  await commit(target, "own", 1);
  await commit(source, "own", 4);
  await target.untilStatus("own", ({ notes }) => notes.some(({ message }) => message.includes("its own group")));
  await untilState("own", "local");
  await commit(target, "own", 2);
  expect(await offsetAt(target, "own")).toBe(2);
  await target.admin.deleteGroup("own");
  await eventually(async () => expect(await offsetAt(target, "own")).toBe(4));
});

test("writes the offsets of a group that starts here during a cut-over to the source", async () => {
  await startMirror("starts");
  await target.admin.mirror({ action: "cutover", name: "starts" });
  await commit(target, "starts", 2);
  await eventually(async () => expect(await offsetAt(source, "starts")).toBe(2));
  await untilState("starts", "moved");
});

test("writes the offsets of a group that started here before the cut-over to the source", async () => {
  await startMirror("early");
  await commit(target, "early", 2);
  await target.admin.mirror({ action: "cutover", name: "early" });
  await eventually(async () => expect(await offsetAt(source, "early")).toBe(2));
});

test("writes the first commit of a new group to the source before its response", async () => {
  const name = "first";
  await startMirror(name);
  await target.admin.mirror({ action: "cutover", name });
  await using consumer = createConsumer({ ...target.cluster.client, groupId: name, offsetReset: "earliest" });
  await consumer.subscribe([name]);
  await until(async () => (await consumer.poll(50)).at(-1)?.offset === 4);
  await consumer.commit();
  expect(await offsetAt(source, name)).toBe(5);

  const offsets = [{ topic: name, partition: 0, offset: 2 }];
  await target.admin.commitOffsets("first-without-members", offsets);
  expect(await offsetAt(source, "first-without-members")).toBe(2);
});

test("keeps the commits of unrelated groups from the source during a cut-over", async () => {
  const name = "related";
  await startMirror(name);
  await target.cluster.createTopics({ unrelated: {} });
  await commit(target, name, 1);
  await commit(source, name, 4);
  await target.admin.mirror({ action: "cutover", name });
  await commit(target, name, 2);
  await target.admin.commitOffsets("unselected", [{ topic: name, partition: 0, offset: 2 }]);
  await target.admin.commitOffsets("related-by-name", [{ topic: "unrelated", partition: 0, offset: 0 }]);
  expect([await offsetAt(source, name), await offsetAt(source, "unselected")]).toEqual([4, undefined]);
  expect((await untilState(name, "local")).groups).toEqual([{ groupId: name, state: "local" }]);
});

test("copies the start offsets of a share group, and moves it", async () => {
  const name = "jobs";
  await startMirror(name);
  const startAt = async (site: Site) => (await site.admin.describeShareGroupOffsets(name))[0]?.startOffset;
  await source.admin.alterShareGroupOffsets(name, [{ topic: name, partition: 0, offset: 3 }]);
  await eventually(async () => expect(await startAt(target)).toBe(3));
  await target.admin.mirror({ action: "cutover", name });
  await using consumer = createShareConsumer({ ...target.cluster.client, groupId: name });
  await consumer.subscribe([name]);
  const records = await until(async () => {
    const polled = await consumer.poll(100);
    return polled.length > 0 && polled;
  });
  expect(records).toMatchObject([{ offset: 3 }, { offset: 4 }]);
  for (const record of records || []) consumer.acknowledge(record, "accept");
  await consumer.commit();
  await eventually(async () => expect(await startAt(source)).toBe(5));
});

test("copies the final offsets in a promotion, and back in a failback", async () => {
  const name = "promoted";
  await startMirror(name);
  await commit(source, name, 3);
  expect((await target.promote(name)).promotion).toMatchObject({ state: "done" });
  expect(await offsetAt(target, name)).toBe(3);
  await commit(target, name, 5);
  await source.mirror(name, target, { groups: [name], isFailback: true });
  await eventually(async () => expect(await offsetAt(source, name)).toBe(5));
  expect((await source.status(name)).groups).toEqual([{ groupId: name, state: "following" }]);
});

test("moves a group only for a client that may read it, and reports a missing permission at the source", async () => {
  const name = "secured";
  const secured = {
    config: { "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer" },
    sasl: { users: { reader: "secret" } },
  };
  const sites = await startTwoClusters(secured, secured);
  try {
    const [there, here] = sites;
    await there.cluster.createTopics({ [name]: { records: ["a", "b"] } });
    await commit(there, name, 1);
    const acl = { principal: "User:reader", resourceName: name, patternType: "literal", host: "*" } as const;
    for (const { admin } of sites) {
      await admin.createAcls([
        { ...acl, permission: "allow", resourceType: "topic", operation: "all" },
        { ...acl, permission: "allow", resourceType: "group", operation: "describe" },
      ]);
    }
    const properties = {
      "security.protocol": "SASL_PLAINTEXT",
      "sasl.mechanism": "SCRAM-SHA-256",
      "sasl.jaas.config": 'ScramLoginModule required username="reader" password="secret";',
    };
    const options = { copiesAcls: false, schemaTopic: null };
    const from = { bootstrap: [...there.cluster.bootstrap], properties };
    await here.admin.mirror({ action: "create", name, source: from, options });
    await eventually(async () => expect(await offsetAt(here, name)).toBe(1));
    await here.untilCopied(name, there);
    await here.admin.mirror({ action: "cutover", name });

    const sasl = { mechanism: "SCRAM-SHA-256", username: "reader", password: "secret" } as const;
    await using reader = createAdmin({ ...here.cluster.client, sasl });
    await expect(reader.commitOffsets(name, [{ topic: name, partition: 0, offset: 0 }])).rejects.toMatchObject({
      code: KafkaError.GROUP_AUTHORIZATION_FAILED,
    });
    expect((await here.status(name)).groups).toEqual([{ groupId: name, state: "following" }]);

    await commit(here, name, 2);
    await here.untilStatus(name, ({ notes }) => notes.some(({ message }) => message.includes("lacks Read on secured")));
    expect([await offsetAt(there, name), await offsetAt(here, name)]).toEqual([1, 2]);
  } finally {
    await sites[1].stop();
    await sites[0].stop();
  }
});

test("holds groups while the source is down, until they are excluded or the mirror fails over", async () => {
  const name = "lost";
  const lost = await Site.start();
  try {
    await startMirror(name, lost);
    await commit(lost, name, 3);
    await lost.admin.commitOffsets("lost-excluded", [{ topic: name, partition: 0, offset: 4 }]);
    await until(async () => (await offsetAt(target, name)) === 3 && (await offsetAt(target, "lost-excluded")) === 4);
  } finally {
    await lost.stop();
  }
  const [held, excluded] = [consume(target, name), consume(target, name, { groupId: "lost-excluded" })];
  await target.admin.mirror({ action: "update", name, options: { excludedGroups: ["lost-excluded"] } });
  await until(() => excluded.offsets.length > 0);
  expect(held.isAssigned).toBe(false);
  await target.failOver(name);
  await until(() => held.offsets.length > 1);
  await Promise.all([held.stop(), excluded.stop()]);
  expect([held.offsets, excluded.offsets]).toEqual([[3, 4], [4]]);
});

it("copies the record of a workload, and follows its incidents", async () => {
  const workload = { kind: "streams", name: "declared" } as const;
  const incident = { key: "k", message: "m", repair: "r", atMs: 1 };
  const declaration = { groups: ["declared"], inputs: [], outputs: ["declared"], stateTopics: [] };
  await source.admin.changeWorkload({ action: "declare", workload, declaration });
  await source.admin.changeWorkload({ action: "open-incident", workload, incident });
  await startMirror("declared");
  await eventually(async () =>
    expect(await target.admin.describeWorkloads()).toMatchObject({
      workloads: [{ ...declaration, target: "stopped", incidents: [incident] }],
    }),
  );
  await source.admin.changeWorkload({ action: "resolve", workload });
  await eventually(async () => expect(await target.admin.describeWorkloads()).toMatchObject({ affectedTopics: [] }));
});
