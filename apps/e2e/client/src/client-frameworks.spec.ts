import {
  consumerProtocol,
  createAdmin,
  createConsumer,
  createPartitionReaders,
  createProducer,
  type IncomingRecord,
  joinGroup,
  KafkaError,
  type PartitionAssignor,
} from "@moldau/client";
import { until } from "@moldau/e2e-support";
import { startCluster, type TestCluster } from "@moldau/testkit";

// The parts of the client that frameworks build on.

let cluster: TestCluster;
let bootstrap: readonly string[];
beforeAll(async () => {
  cluster = await startCluster();
  bootstrap = cluster.bootstrap;
  await using admin = createAdmin({ bootstrap });
  await admin.createTopic({ name: "jobs", partitions: 3 });
});
afterAll(() => cluster.stop());

test("a custom assignor receives each member's user data, and sends its own", async () => {
  const greetings: string[] = [];
  const assignorFor = (wanted: number): PartitionAssignor => ({
    name: "by-request",
    userData: () => Uint8Array.of(wanted),
    assign: (members, counts) =>
      new Map(
        members.map(({ memberId, userData }) => {
          const greeting = `${userData![0]} of ${counts.get("jobs")}`;
          return [
            memberId,
            { partitions: [{ topic: "jobs", partition: userData![0]! }], userData: Buffer.from(greeting) },
          ];
        }),
      ),
    onAssignment: ({ userData }) => greetings.push(Buffer.from(userData!).toString()),
  });
  const options = { bootstrap, groupId: "custom", heartbeatIntervalMs: 20 };
  await using first = createConsumer({ ...options, assignor: assignorFor(2) });
  await using second = createConsumer({ ...options, assignor: assignorFor(0) });
  await Promise.all([first.subscribe(["jobs"]), second.subscribe(["jobs"])]);
  await until(async () => {
    await Promise.all([first.poll(5), second.poll(5)]);
    return first.assignment().length > 0 && second.assignment().length > 0;
  });
  expect([first, second].map((member) => member.assignment().map(({ partition }) => partition))).toEqual([[2], [0]]);
  expect(new Set(greetings)).toEqual(new Set(["2 of 3", "0 of 3"]));
});

test("a member with its own protocol appears as a consumer, commits, and starts a rebalance", async () => {
  let assignments = 0;
  const partitions = [{ topic: "jobs", partition: 1 }];
  const member = joinGroup(
    { bootstrap },
    {
      groupId: "own",
      type: "consumer",
      name: "own",
      sessionTimeoutMs: 30_000,
      heartbeatIntervalMs: 10_000,
      metadata: () => consumerProtocol.writeSubscription({ topics: ["jobs"] }),
      assign: (members) =>
        members.map(({ memberId }) => ({ memberId, assignment: consumerProtocol.writeAssignment({ partitions }) })),
      onAssigned: () => assignments++,
      onRevoked: () => Promise.resolve(),
      onError: () => undefined,
    },
  );
  await until(() => assignments === 1);
  const { generationId } = member.groupMetadata();
  member.rejoin();
  await until(() => assignments === 2);
  expect(member.groupMetadata().generationId).toBe(generationId! + 1);
  await member.commit([{ ...partitions[0]!, offset: 7 }]);
  await using admin = createAdmin({ bootstrap });
  expect(await admin.committedOffsets("own")).toMatchObject([{ partition: 1, offset: 7 }]);
  expect((await admin.describeGroups(["own"]))[0]!.members[0]!.assignment).toEqual([
    { topic: "jobs", partitions: [1] },
  ]);
  await member.leave();
});

test("enqueued records are reported to their listener, and partition readers return them", async () => {
  await using producer = createProducer({ bootstrap });
  const outcomes: unknown[] = [];
  const listener = {
    onAcknowledged: ({ offset }: { offset: number }) => outcomes.push(offset),
    onFailed: (error: Error) => outcomes.push(error.message),
  };
  expect(await producer.partitionCount("jobs")).toBe(3);
  for (const value of ["a", "b"]) producer.enqueue({ topic: "jobs", partition: 0, value }, listener);
  expect(producer.pendingBytes).toBeGreaterThan(0);
  await producer.flush();
  producer.enqueue({ topic: "jobs", partition: 9, value: "c" }, listener);
  await until(() => producer.pendingBytes === 0);
  expect(outcomes).toEqual([0, 1, expect.stringContaining("jobs has no partition 9")]);

  await using readers = createPartitionReaders({ bootstrap, maxWaitMs: 20, onReadable: () => undefined });
  const reader = readers.open({ topic: "jobs", partition: 0, offset: 1 });
  const beyond = readers.open({ topic: "jobs", partition: 1, offset: 50 });
  const records: IncomingRecord[] = [];
  await until(() => records.push(...reader.read(10)));
  expect([records.map(({ value }) => String(value)), reader.position, reader.endOffset]).toEqual([["b"], 2, 2]);
  await expect(until(() => beyond.read(1).length)).rejects.toMatchObject({ code: KafkaError.OFFSET_OUT_OF_RANGE });
});
