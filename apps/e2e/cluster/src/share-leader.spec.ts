// Share fetches of several partitions, and in unusual conditions, at a single broker.
import { KafkaError, splitAddress } from "@moldau/base";
import { type Admin, createAdmin, createProducer } from "@moldau/client";
import { simulateDelay, until } from "@moldau/e2e-support";
import { ApiKey, type MetadataResponse, type ShareFetchResponse } from "@moldau/protocol";
import { startCluster, type TestCluster } from "@moldau/testkit";
import { RawConnection } from "./testing/raw-connection";
import { ACCEPT, RawShareMember, REJECT } from "./testing/raw-share-member";

jest.setTimeout(60_000);

let cluster: TestCluster;
let admin: Admin;

beforeAll(async () => {
  cluster = await startCluster({ config: { "offsets.topic.num.partitions": "1" } });
  admin = createAdmin(cluster.client);
});
afterAll(async () => {
  await admin.close();
  await cluster.stop();
});

/** Creates a topic with two partitions, and a group of the same name that starts at their beginning. */
async function queue(topic: string, jobCount: number): Promise<void> {
  const records = Array.from({ length: jobCount }, (_, i) => ({ partition: i % 2, value: "job" }));
  await cluster.createTopics({ [topic]: { partitions: 2, records } });
  await admin.alterShareGroupOffsets(
    topic,
    [0, 1].map((partition) => ({ topic, partition, offset: 0 })),
  );
}

interface Job {
  partitionIndex: number;
  offset: number;
}

/** A session with both partitions, which takes one job at a time. All sessions have the same member id. */
async function openSession(topic: string, groupId = topic) {
  const { host, port } = splitAddress(cluster.bootstrap[0]!);
  const connection = new RawConnection(host, port);
  const metadata = await connection.send<MetadataResponse>(ApiKey.Metadata, 12, { topics: [{ name: topic }] });
  const { topicId } = metadata.topics[0]!;
  let epoch = 0;
  const request = (accepted: Job | undefined) => {
    const batch = { firstOffset: accepted?.offset, lastOffset: accepted?.offset, acknowledgeTypes: [ACCEPT] };
    const partitions = [0, 1].map((partitionIndex) => ({
      partitionIndex,
      acknowledgementBatches: partitionIndex === accepted?.partitionIndex ? [batch] : [],
    }));
    return { groupId, memberId: "member", shareSessionEpoch: epoch++, topics: [{ topicId, partitions }] };
  };
  const fetch = async (maxWaitMs: number, accepted?: Job) => {
    const limits = { maxWaitMs, maxRecords: 1, minBytes: 1, maxBytes: 1 << 20, shareAcquireMode: 1 };
    const response = await connection.send<ShareFetchResponse>(ApiKey.ShareFetch, 2, {
      ...request(accepted),
      ...limits,
    });
    return response.responses.flatMap(({ partitions }) => partitions);
  };
  return {
    socket: connection.socket,
    fetch,
    async take(accepted?: Job): Promise<Job | undefined> {
      const partition = (await fetch(10_000, accepted)).find(({ acquiredRecords }) => acquiredRecords.length > 0);
      return (
        partition && { partitionIndex: partition.partitionIndex, offset: partition.acquiredRecords[0]!.firstOffset }
      );
    },
    accept: (job: Job | undefined) => connection.send(ApiKey.ShareAcknowledge, 2, request(job)),
    [Symbol.dispose]: () => void connection.socket.destroy(),
  };
}

it.each([
  { topic: "fast-separate", jobMs: 0, acceptsInFetch: false },
  { topic: "slow-separate", jobMs: 300, acceptsInFetch: false },
  { topic: "slow-combined", jobMs: 300, acceptsInFetch: true },
])("the backlog of one partition does not starve another: $topic", async ({ topic, jobMs, acceptsInFetch }) => {
  await queue(topic, 20);
  using session = await openSession(topic);
  const served: (number | undefined)[] = [];
  for (let job: Job | undefined; served.length < 7; await simulateDelay(jobMs)) {
    if (job !== undefined && !acceptsInFetch) await session.accept(job);
    job = await session.take(acceptsInFetch ? job : undefined);
    served.push(job?.partitionIndex);
  }
  expect(served.slice(2)).toEqual(expect.arrayContaining([0, 1]));
});

it("the fetch of a closed connection stops acquiring, although its session continues on another", async () => {
  await queue("reopened", 0);
  using old = await openSession("reopened");
  await old.fetch(0);
  const fetches = await cluster.delayRequests({ api: "ShareFetch", delayMs: 0, count: 1 });
  const waiting = old.fetch(50_000).catch(() => undefined);
  await until("the fetch arrives", () => fetches.hits() > 0);
  await fetches.clear();
  using session = await openSession("reopened");
  await session.fetch(0);
  old.socket.destroy();
  await waiting;
  // The broker ends waits of one second in order, so the old connection's call in progress ends before this fetch.
  await session.fetch(2_000);
  await using producer = createProducer(cluster.client);
  await producer.send({ topic: "reopened", partition: 0, value: "job" });
  expect(await session.take()).toEqual({ partitionIndex: 0, offset: 0 });
});

it("writes dead letters at share.version 1, which an imported cluster can have", async () => {
  const [update] = await admin.updateFeatures([{ name: "share.version", level: 1, type: "safe_downgrade" }]);
  expect(update!.error).toBeNull();
  await cluster.createTopics({ "dlq.imported": { configs: { "errors.deadletterqueue.group.enable": "true" } } });
  await admin.alterConfigs(
    { type: "group", name: "imported" },
    { "errors.deadletterqueue.topic.name": "dlq.imported" },
  );
  await queue("imported", 1);
  using member = await RawShareMember.connect(cluster.bootstrap[0]!, "imported");
  expect(await member.take(1)).toBe("0-0#1");
  expect(await member.acknowledge([0, 0, REJECT])).toBe(KafkaError.NONE);
  expect(await cluster.waitForRecords("dlq.imported", 1)).toHaveLength(1);
});

it("a group id that is too long after decoding fails only its own fetch", async () => {
  await queue("malformed", 1);
  const groupId = "x".repeat(20_000);
  using session = await openSession("malformed", groupId);
  // Each byte that is not UTF-8 is decoded to a character of three bytes.
  const write = session.socket.write.bind(session.socket);
  jest.spyOn(session.socket, "write").mockImplementation((bytes) => {
    const frame = bytes as Buffer;
    const start = frame.indexOf(groupId);
    return write(frame.fill(0xff, start, start + groupId.length));
  });
  expect((await session.fetch(10_000))[0]!.errorCode).toBe(KafkaError.UNKNOWN_SERVER_ERROR);
  using other = await openSession("malformed");
  expect(await other.take()).toEqual({ partitionIndex: 0, offset: 0 });
});
