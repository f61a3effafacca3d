import { SeededRandom } from "@moldau/base";
import { quietPeriod, simulateDelay, useStallFreeTime } from "@moldau/e2e-support";
import { record } from "@moldau/metadata";
import { ApiKey, apis, type Reader, type Writer } from "@moldau/protocol";
import { FakeCluster, ORDERS_ID } from "./testing/fake-cluster";

useStallFreeTime();

/** Random requests, valid or not, about a few groups and members. */
class RandomClients {
  /** Member ids from answers, so that some later requests are valid. */
  readonly memberIds = new Set(["", "m1"]);

  constructor(private readonly random: SeededRandom) {}

  pick<T>(...choices: readonly T[]): T {
    return choices[Math.floor(this.random.next() * choices.length)]!;
  }

  next(): { apiKey: number; version: number; body: object } {
    const few = <T>(make: () => T): T[] => Array.from({ length: this.pick(0, 1, 1, 2) }, make);
    const int = (): number => this.pick(-2_147_483_648, -2, -1, 0, 1, 2, 50, 10_000, 2_147_483_647);
    const memberId = this.pick(...this.memberIds);
    const who = { groupId: this.pick("g", "g", "h", ""), memberId };
    const generation = this.pick(-1, 0, 1, 1, 2, 3, int());
    const instance = this.pick(null, null, "i1", "i2", "");
    const topic = (): string => this.pick("orders", "orders", "none", "");
    // Empty, a subscription to "orders", or a truncated one.
    const subscription = Buffer.from("\0\x01\0\0\0\x01\0\x06orders\xff\xff\xff\xff\0\0\0\0", "latin1");
    const metadata = (): Uint8Array => this.pick(new Uint8Array(), subscription, subscription.subarray(0, 11));
    const partition = () => ({
      partitionIndex: this.pick(0, 1, int()),
      committedOffset: int(),
      committedMetadata: null,
    });
    const committed = () => ({ name: topic(), partitions: few(partition) });
    const timeouts = { sessionTimeoutMs: this.pick(1, 30, 10_000, int()), rebalanceTimeoutMs: this.pick(1, 30, int()) };
    const make = this.pick<() => [apiKey: number, version: number, body: object]>(
      () => [
        ApiKey.JoinGroup,
        this.pick(5, 9),
        {
          ...who,
          ...timeouts,
          groupInstanceId: instance,
          protocolType: this.pick("consumer", "consumer", "connect", ""),
          protocols: few(() => ({ name: this.pick("range", "range", "sticky"), metadata: metadata() })),
        },
      ],
      () => [
        ApiKey.SyncGroup,
        3,
        { ...who, generationId: generation, assignments: few(() => ({ memberId, assignment: metadata() })) },
      ],
      () => [ApiKey.Heartbeat, 4, { ...who, generationId: generation, groupInstanceId: instance }],
      () => [
        ApiKey.LeaveGroup,
        5,
        { groupId: who.groupId, members: few(() => ({ memberId, groupInstanceId: instance })) },
      ],
      () => [
        ApiKey.ConsumerGroupHeartbeat,
        1,
        {
          ...who,
          memberEpoch: this.pick(0, 0, generation, -2),
          instanceId: instance,
          rackId: this.pick(null, "r1", "r2"),
          rebalanceTimeoutMs: this.pick(-1, 30, int()),
          subscribedTopicNames: this.pick(null, few(topic)),
          subscribedTopicRegex: this.pick(null, null, "or.*", "a(b"),
          serverAssignor: this.pick(null, "range", "uniform", "none"),
          topicPartitions: this.pick(null, [], [{ topicId: ORDERS_ID, partitions: few(int) }]),
        },
      ],
      () => {
        const memberEpoch = this.pick(0, 0, generation, -2);
        const tasks = memberEpoch === 0 ? [] : this.pick(null, [], [{ subtopologyId: "0", partitions: few(int) }]);
        const subtopology = () => ({
          subtopologyId: this.pick("0", "1"),
          sourceTopics: this.pick(["orders"], few(topic)),
          copartitionGroups: this.pick([], [{ sourceTopics: [this.pick(0, -1, 5)] }]),
        });
        const body = {
          ...who,
          memberEpoch,
          instanceId: instance,
          rebalanceTimeoutMs: this.pick(30, int()),
          topology: memberEpoch === 0 ? { epoch: this.pick(0, int()), subtopologies: few(subtopology) } : null,
          activeTasks: tasks,
          standbyTasks: tasks,
          warmupTasks: tasks,
        };
        return [ApiKey.StreamsGroupHeartbeat, 1, body];
      },
      () => [ApiKey.StreamsGroupDescribe, 1, { groupIds: [who.groupId] }],
      () => [ApiKey.OffsetCommit, 9, { ...who, generationIdOrMemberEpoch: generation, topics: few(committed) }],
      () => [
        ApiKey.OffsetDelete,
        0,
        {
          groupId: who.groupId,
          topics: few(() => ({ name: topic(), partitions: few(() => ({ partitionIndex: int() })) })),
        },
      ],
      () => [ApiKey.DeleteGroups, 2, { groupsNames: [who.groupId] }],
      () => [ApiKey.DescribeGroups, 5, { groups: ["g", "h"] }],
    );
    const [apiKey, version, body] = make();
    return { apiKey, version, body };
  }
}

it.each([1, 2, 3, 4, 5, 6])("random requests do not stop a shard, and all are answered (seed %i)", async (seed) => {
  const clients = new RandomClients(new SeededRandom(seed));
  const cluster = new FakeCluster(1);
  cluster.write(
    ["group.version", "streams.version"].map((name) => record("FeatureLevelRecord", { name, featureLevel: 1 })),
  );
  const one = await cluster.startCoordinator(1, {
    "group.min.session.timeout.ms": "1",
    "group.consumer.session.timeout.ms": "60",
    "group.streams.session.timeout.ms": "60",
    "group.streams.initial.rebalance.delay.ms": "5",
  });
  cluster.assignAll(1, 1);
  await one.ready();
  const { claimOffset } = cluster.partitions[0]!;
  const answers: Promise<unknown>[] = [];
  for (let i = 0; i < 300; i++) {
    const { apiKey, version, body } = clients.next();
    const api = apis.get(apiKey)!;
    const write = (writer: Writer, request: object): void => api.writeRequest(writer, request, version);
    const read = (reader: Reader): { memberId?: string | null } => api.readResponse(reader, version) as object;
    answers.push(
      one
        .call({ key: apiKey, version, write, read }, body)
        .then(({ memberId }) => clients.memberIds.add(memberId ?? "")),
    );
    if (clients.pick(true, false, false)) await simulateDelay(clients.pick(0, 1, 5));
  }
  // Requests that still wait for other members are answered when the shard moves.
  await quietPeriod(100);
  // After an exception the shard would have been claimed again.
  expect([one.role.notReady(), cluster.partitions[0]!.claimOffset]).toEqual([[], claimOffset]);
  cluster.assignAll(2, 2);
  await Promise.all(answers);
  await cluster.stop();
});
