// Permissions for groups and transactions.
import { ApiKey } from "@moldau/protocol";
import { coordinatorIsThere as groupsAreThere } from "../scenarios/groups";
import { scenario, strangeProducer } from "../scenarios/scenario";
import { begin, coordinatorIsThere as transactionsAreThere } from "../scenarios/transactions";
import type { Answer } from "../stage";
import { type Check, checks } from "./check";
import { grant, type Right, stageWith } from "./rights";

const topics = ["g-a", "g-b"];
const member = { groupId: "g-one", memberId: "stranger", generationId: 1 };
const readsTopics = topics.map((name) => `Read Topic ${name}`);
const describesTopics = topics.map((name) => `Describe Topic ${name}`);

export const groupRights = checks("rights: groups", async (stage): Promise<readonly Check[]> => {
  await groupsAreThere(stage);
  const ids = [await stage.topic("g-a"), await stage.topic("g-b")];
  const committed = { partitionIndex: 0, committedOffset: 5 };
  await stage.until(
    ApiKey.OffsetCommit,
    9,
    { groupId: "g-one", topics: topics.map((name) => ({ name, partitions: [committed] })) },
    (answer) => answer.topics[0].partitions[0].errorCode === 0,
  );
  const subscription = {
    rebalanceTimeoutMs: 30_000,
    subscribedTopicNames: topics,
    topicPartitions: [],
  };
  // The member of g-new stays away afterwards, and is described. The first group waits until the coordinator knows both
  // topics, because a topic that appears later raises the group epoch.
  for (const groupId of ["g-first", "g-new"]) {
    await stage.until(
      ApiKey.ConsumerGroupHeartbeat,
      0,
      { groupId, memberId: "m", memberEpoch: 0, ...subscription },
      ({ assignment }) => assignment?.topicPartitions.length === 2,
    );
  }
  const fetch = (version: number, groupIds: string[], of: object[] | null) =>
    version < 8
      ? groupIds.length > 1
        ? undefined
        : { groupId: groupIds[0], topics: of }
      : { groups: groupIds.map((groupId) => ({ groupId, topics: of })) };
  const reads = ["Read Group g-one"];
  return [
    {
      key: ApiKey.FindCoordinator,
      label: "group",
      needs: ["Describe Group g-one"],
      also: { "through Read": reads, "through Delete": ["Delete Group g-one"] },
      body: (version) => ({
        keyType: 0,
        ...(version >= 4 ? { coordinatorKeys: ["g-one", "g-other"] } : { key: "g-one" }),
      }),
    },
    {
      key: ApiKey.JoinGroup,
      label: "join",
      needs: reads,
      body: () => ({
        ...member,
        sessionTimeoutMs: 10_000,
        rebalanceTimeoutMs: 10_000,
        protocolType: "consumer",
        protocols: [{ name: "range", metadata: Uint8Array.from([0, 0, 0, 0, 0, 0, 255, 255, 255, 255]) }],
      }),
    },
    { key: ApiKey.Heartbeat, label: "heartbeat", needs: reads, body: () => member },
    {
      key: ApiKey.SyncGroup,
      label: "sync",
      needs: reads,
      body: (version) => ({ ...member, ...(version >= 5 ? { protocolType: "consumer", protocolName: "range" } : {}) }),
    },
    {
      key: ApiKey.LeaveGroup,
      label: "leave",
      needs: reads,
      body: (version) =>
        version < 3
          ? { groupId: "g-one", memberId: "stranger" }
          : { groupId: "g-one", members: [{ memberId: "stranger" }] },
    },
    {
      key: ApiKey.DescribeGroups,
      label: "describe",
      needs: ["Describe Group g-one"],
      also: { "through Read and Delete": ["Read Group g-one", "Delete Group g-one"] },
      body: () => ({ groups: ["g-one", "g-other"], includeAuthorizedOperations: true }),
    },
    {
      key: ApiKey.ListGroups,
      label: "list",
      needs: ["Describe Group g-one"],
      also: { "Describe Cluster": ["Describe Cluster"], "by prefix": ["Describe Group g-*"] },
      body: () => ({}),
    },
    {
      key: ApiKey.OffsetCommit,
      label: "commit",
      needs: [...reads, ...readsTopics],
      body: (version) => ({
        groupId: "g-one",
        topics: topics.map((name, i) => ({
          ...(version >= 10 ? { topicId: ids[i] } : { name }),
          partitions: [committed],
        })),
      }),
    },
    {
      key: ApiKey.OffsetFetch,
      label: "two topics",
      needs: ["Describe Group g-one", ...describesTopics],
      body: (version) =>
        fetch(
          version,
          ["g-one"],
          topics.map((name, i) => ({
            ...(version >= 10 ? { topicId: ids[i] } : { name }),
            partitionIndexes: [0],
          })),
        ),
    },
    {
      key: ApiKey.OffsetFetch,
      label: "all",
      needs: ["Describe Group g-one", ...describesTopics],
      from: 2,
      body: (version) => fetch(version, ["g-one"], null),
    },
    {
      key: ApiKey.OffsetFetch,
      label: "two groups",
      needs: ["Describe Group g-one", ...describesTopics],
      from: 8,
      body: (version) => fetch(version, ["g-one", "g-other"], null),
    },
    {
      key: ApiKey.OffsetDelete,
      label: "delete offsets",
      needs: ["Delete Group g-one", ...readsTopics],
      body: () => ({
        groupId: "g-one",
        topics: topics.map((name) => ({ name, partitions: [{ partitionIndex: 9 }] })),
      }),
    },
    {
      key: ApiKey.DeleteGroups,
      label: "delete",
      needs: ["Delete Group g-nobody"],
      body: () => ({ groupsNames: ["g-nobody", "g-one"] }),
    },
    {
      key: ApiKey.ConsumerGroupHeartbeat,
      label: "heartbeat",
      needs: ["Read Group g-beat-*", ...describesTopics],
      body: (version, turn) => ({
        groupId: `g-beat-${version}-${turn}`,
        memberId: "m",
        memberEpoch: 0,
        ...subscription,
      }),
    },
    {
      key: ApiKey.ConsumerGroupDescribe,
      label: "describe",
      needs: ["Describe Group g-new", ...describesTopics],
      body: () => ({ groupIds: ["g-new", "g-other"], includeAuthorizedOperations: true }),
    },
  ];
});

export const transactionRights = checks("rights: transactions", async (stage): Promise<readonly Check[]> => {
  await transactionsAreThere(stage);
  await groupsAreThere(stage);
  for (const name of topics) await stage.topic(name);
  const own = { transactionalId: "x-one", ...(await begin(stage, "x-one")) };
  const partitions = topics.map((name) => ({ name, partitions: [0] }));
  const writes = ["Write TransactionalId x-one"];
  const described = { ...own, transactionalId: "x-seen", ...(await begin(stage, "x-seen")) };
  await stage.until(
    ApiKey.AddPartitionsToTxn,
    3,
    {
      v3AndBelowTransactionalId: "x-seen",
      v3AndBelowProducerId: described.producerId,
      v3AndBelowProducerEpoch: described.producerEpoch,
      v3AndBelowTopics: partitions,
    },
    (answer) => answer.resultsByTopicV3AndBelow[0].resultsByPartition[0].partitionErrorCode === 0,
  );
  return [
    {
      key: ApiKey.FindCoordinator,
      label: "transactional id",
      needs: ["Describe TransactionalId x-one"],
      from: 1,
      body: (version) => ({
        keyType: 1,
        ...(version >= 4 ? { coordinatorKeys: ["x-one", "x-two"] } : { key: "x-one" }),
      }),
    },
    {
      key: ApiKey.InitProducerId,
      label: "transactional",
      needs: ["Write TransactionalId x-init-*"],
      body: (version, turn) => ({ transactionalId: `x-init-${version}-${turn}`, transactionTimeoutMs: 60_000 }),
    },
    {
      key: ApiKey.InitProducerId,
      label: "idempotent",
      needs: ["IdempotentWrite Cluster"],
      also: {
        "writes one topic": ["Write Topic g-a"],
        "writes by prefix": ["Write Topic g-*"],
        "writes all": ["Write Topic *"],
        "reads only": ["Read Topic g-a"],
        "writes one, which is denied": ["Write Topic g-a", "Deny Write Topic g-a"],
        "writes one, denied by prefix": ["Write Topic g-a", "Deny Write Topic g-*"],
        "writes by prefix, one denied": ["Write Topic g-*", "Deny Write Topic g-a"],
        "writes one, all denied": ["Write Topic g-a", "Deny Write Topic *"],
        "all operations": ["All Topic g-a"],
        "from elsewhere": ["Write Topic g-a from 127.0.0.9"],
      },
      body: () => ({ transactionalId: null, transactionTimeoutMs: 60_000 }),
    },
    {
      key: ApiKey.AddPartitionsToTxn,
      label: "add partitions",
      needs: [...writes, ...topics.map((name) => `Write Topic ${name}`)],
      to: 3,
      body: () => ({
        v3AndBelowTransactionalId: own.transactionalId,
        v3AndBelowProducerId: own.producerId,
        v3AndBelowProducerEpoch: own.producerEpoch,
        v3AndBelowTopics: partitions,
      }),
    },
    {
      key: ApiKey.AddPartitionsToTxn,
      label: "add partitions, as a node",
      needs: ["ClusterAction Cluster"],
      also: { "as a client": [...writes, "Write Topic g-*"] },
      from: 4,
      body: () => ({ transactions: [{ ...own, verifyOnly: false, topics: partitions }] }),
    },
    {
      key: ApiKey.AddOffsetsToTxn,
      label: "add offsets",
      needs: [...writes, "Read Group g-one"],
      body: () => ({ ...own, groupId: "g-one" }),
    },
    {
      key: ApiKey.TxnOffsetCommit,
      label: "commit offsets",
      needs: [...writes, "Read Group g-one", ...readsTopics],
      to: 4,
      body: () => ({
        ...own,
        groupId: "g-one",
        topics: topics.map((name) => ({ name, partitions: [{ partitionIndex: 0, committedOffset: 7 }] })),
      }),
    },
    {
      key: ApiKey.TxnOffsetCommit,
      label: "commit offsets, which adds the group",
      needs: [...writes, "Read Group g-one", ...readsTopics],
      from: 5,
      body: () => ({
        ...own,
        producerId: strangeProducer,
        groupId: "g-one",
        topics: topics.map((name) => ({
          name,
          topicId: stage.topicIds.get(name),
          partitions: [{ partitionIndex: 0, committedOffset: 7 }],
        })),
      }),
    },
    {
      key: ApiKey.EndTxn,
      label: "end",
      needs: writes,
      body: () => ({ ...own, producerId: strangeProducer, committed: true }),
    },
    {
      key: ApiKey.DescribeTransactions,
      label: "describe",
      needs: ["Describe TransactionalId x-seen", ...describesTopics],
      body: () => ({ transactionalIds: ["x-seen", "x-two"] }),
    },
    {
      key: ApiKey.ListTransactions,
      label: "list",
      needs: ["Describe TransactionalId x-seen"],
      also: { "by prefix": ["Describe TransactionalId x-s*"] },
      body: () => ({ stateFilters: ["Ongoing"] }),
    },
    {
      key: ApiKey.WriteTxnMarkers,
      label: "unknown topic",
      needs: ["Alter Cluster"],
      also: { "as a node": ["ClusterAction Cluster"] },
      body: () => ({
        markers: [
          {
            producerId: strangeProducer,
            producerEpoch: 3,
            transactionResult: false,
            coordinatorEpoch: 5,
            topics: [{ name: "nowhere", partitionIndexes: [0] }],
          },
        ],
      }),
    },
  ];
});

/** The cluster resolves an expression to the topics that its member may see. */
export const expressionRights = scenario("rights: subscription by an expression", async (stage) => {
  await groupsAreThere(stage);
  for (const name of ["e-seen", "e-hidden"]) await stage.topic(name);
  const several: Readonly<Record<string, readonly Right[]>> = {
    "Describe one": ["Read Group e-one", "Describe Topic e-seen"],
    "Describe by prefix": ["Read Group e-two", "Describe Topic e-*"],
  };
  await grant(stage, Object.values(several));
  for (const [label, rights] of Object.entries(several)) {
    const member = stageWith(stage, rights);
    const joining = {
      groupId: rights[0]!.split(" ")[2],
      memberId: "m",
      rebalanceTimeoutMs: 30_000,
      topicPartitions: [],
    };
    const subscribed = { ...joining, memberEpoch: 0, subscribedTopicNames: null, subscribedTopicRegex: "e-.*" };
    // The answer that has the topics comes once they are found.
    const isAssigned = ({ assignment }: Answer) => assignment?.topicPartitions.length > 0;
    const assigned = await member.until(ApiKey.ConsumerGroupHeartbeat, 1, subscribed, isAssigned);
    const names = new Map([...stage.topicIds].map(([name, id]) => [id, name]));
    const found = assigned.assignment.topicPartitions.map(({ topicId }: { topicId: string }) => names.get(topicId));
    stage.note("ConsumerGroupHeartbeat", label, { topics: found.sort() });
    await member.ask(ApiKey.ConsumerGroupHeartbeat, 1, `${label}: leaves`, { ...joining, memberEpoch: -1 });
    member.close();
  }
});
