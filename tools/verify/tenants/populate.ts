// Gives a user something of every kind that a request can name.
import { eventually, until } from "@moldau/e2e-support";
import { ApiKey, writeConsumerProtocolAssignment, writeConsumerProtocolSubscription, Writer } from "@moldau/protocol";
import { buildBatch } from "@moldau/record-batch";
import type { Answer } from "../differential/stage";
import { LIFETIME_MS, type Session } from "./session";

export const KINDS = ["classic", "consumer", "share", "streams"] as const;
export type Kind = (typeof KINDS)[number];
export const DEAD_LETTER_KEY = "errors.deadletterqueue.topic.name";

/** A topic, a group and an open transaction with one name, so that this name fits any field of a request. */
export interface Target {
  readonly name: string;
  readonly topicId: string;
  readonly memberId: string;
  /** Of the member. */
  readonly epoch: number;
  readonly producerId: number;
  readonly fetchSessionId: number;
  /** A SCRAM user with ACLs and a quota. */
  readonly user: string;
}

export type Targets = Readonly<Record<Kind, Target>>;

const MEMBER_ID = "bWVtYmVyIG9mIGEgZ3JvdX";
const partitions = [0];
/** The same in all clusters of a run. */
const TIMESTAMP = Date.now();

export const batchOf = (value: string) =>
  buildBatch({ records: [{ timestamp: TIMESTAMP, value: Buffer.from(value) }] });

export function subscriptionOf(topic: string): Uint8Array {
  const writer = new Writer();
  writer.int16(1);
  writeConsumerProtocolSubscription(writer, { topics: [topic], ownedPartitions: [{ topic, partitions }] }, 1);
  return writer.toBytes();
}

export function assignmentOf(topic: string): Uint8Array {
  const writer = new Writer();
  writer.int16(1);
  writeConsumerProtocolAssignment(writer, { assignedPartitions: [{ topic, partitions }] }, 1);
  return writer.toBytes();
}

export function topologyOf(name: string) {
  const [repartition, changelog] = [`${name}-repartition`, `${name}-changelog`];
  return {
    epoch: 0,
    subtopologies: [
      { subtopologyId: "0", sourceTopics: [name], repartitionSinkTopics: [repartition] },
      {
        subtopologyId: "1",
        repartitionSourceTopics: [{ name: repartition }],
        stateChangelogTopics: [{ name: changelog }],
      },
    ],
  };
}

/** `secret` is in the records and the committed offsets. */
export async function populate(
  session: Session,
  { stem, user, secret }: { stem: string; user: string; secret: string },
): Promise<Targets> {
  for (const keyType of [0, 1]) await session.must(ApiKey.FindCoordinator, { keyType, coordinatorKeys: [stem] });
  const targets: Partial<Record<Kind, Target>> = {};
  for (const kind of KINDS) {
    const name = `${stem}-${kind}`;
    const topicId = await createTopic(session, name);
    const partitionData = [{ index: 0, records: batchOf(secret) }];
    await session.must(ApiKey.Produce, { acks: -1, timeoutMs: 30_000, topicData: [{ topicId, partitionData }] });
    const committed = [{ partitionIndex: 0, committedOffset: 1, committedMetadata: secret }];
    if (kind === "classic" || kind === "consumer")
      await session.must(ApiKey.OffsetCommit, { groupId: name, topics: [{ topicId, partitions: committed }] });
    const { producerId } = await session.must(ApiKey.InitProducerId, {
      transactionalId: name,
      transactionTimeoutMs: LIFETIME_MS,
    });
    const added = { v3AndBelowTransactionalId: name, v3AndBelowProducerId: producerId };
    await session.must(ApiKey.AddPartitionsToTxn, { ...added, v3AndBelowTopics: [{ name, partitions }] }, 3);
    const fetched = [{ topicId, partitions: [{ partition: 0, partitionMaxBytes: 1_000 }] }];
    const { sessionId } = await session.must(ApiKey.Fetch, { sessionEpoch: 0, topics: fetched });
    const member = await joins[kind](session, name);
    if (kind === "share") await session.must(ApiKey.ShareFetch, { groupId: name, memberId: member.memberId });
    targets[kind] = { name, topicId, producerId, fetchSessionId: sessionId, user, ...member };
  }
  await createAccount(session, `${stem}-classic`, user);
  const name = `${stem}-streams`;
  const declaration = { groups: [name], inputs: [name], outputs: [name], stateTopics: [name] };
  const workload = { kind: "streams", name } as const;
  await session.call("workloads", { action: "declare", workload, declaration });
  const incident = { key: "lost", message: secret, repair: "None.", topics: [name], atMs: 0 };
  await session.call("workloads", { action: "open-incident", workload, incident });
  return targets as Targets;
}

export async function createTopic(session: Session, name: string): Promise<string> {
  const topic = { name, numPartitions: 1, replicationFactor: 1 };
  return (await session.must(ApiKey.CreateTopics, { topics: [topic] })).topics[0].topicId;
}

async function createAccount(session: Session, resourceName: string, user: string): Promise<void> {
  const password = { mechanism: 1, iterations: 4096, salt: Buffer.from("salt"), saltedPassword: Buffer.alloc(32) };
  await session.must(ApiKey.AlterUserScramCredentials, { upsertions: [{ name: user, ...password }] });
  const acl = { resourceType: 2, resourcePatternType: 3, host: "*", operation: 3, permissionType: 3 };
  const creations = [
    { ...acl, resourceName, principal: `User:${user}` },
    { ...acl, resourceName: "*", principal: `User:${user}` },
    { ...acl, resourceName, principal: "User:*" },
  ];
  await session.must(ApiKey.CreateAcls, { creations });
  const entity = [{ entityType: "user", entityName: user }];
  await session.must(ApiKey.AlterClientQuotas, {
    entries: [{ entity, ops: [{ key: "consumer_byte_rate", value: 1e9 }] }],
  });
  await session.must(ApiKey.CreateDelegationToken, { ownerPrincipalType: "User", ownerPrincipalName: user });
}

/** Sends heartbeats until the member has an assignment. */
async function heartbeats(
  session: Session,
  key: number,
  first: { groupId: string },
  has: (response: Answer) => unknown,
) {
  const member = { groupId: first.groupId, memberId: MEMBER_ID };
  let response = await session.must(key, { ...first, ...member });
  const isAssigned = async () => {
    if (has(response)) return true;
    response = await session.must(key, { ...member, memberEpoch: response.memberEpoch });
    return false;
  };
  await until(() => `${first.groupId} has an assignment: ${JSON.stringify(response)}`, isAssigned, {
    intervalMs: 2,
    timeoutMs: 5_000,
  });
  return { memberId: MEMBER_ID, epoch: response.memberEpoch as number };
}

/** The coordinator resolves the expression later than the name. */
const hasBoth = ({ assignment }: Answer) => assignment?.topicPartitions.length >= 2;
const hasPartitions = ({ assignment }: Answer) => assignment?.topicPartitions.length > 0;

const joins: Record<Kind, (session: Session, name: string) => Promise<Pick<Target, "memberId" | "epoch">>> = {
  async classic(session, groupId) {
    const protocols = [{ name: "range", metadata: subscriptionOf(groupId) }];
    const join = { groupId, sessionTimeoutMs: LIFETIME_MS, rebalanceTimeoutMs: LIFETIME_MS, protocolType: "consumer" };
    const { memberId, generationId } = await session.must(ApiKey.JoinGroup, { ...join, protocols }, 3);
    const assignments = [{ memberId, assignment: assignmentOf(groupId) }];
    await session.must(ApiKey.SyncGroup, { groupId, memberId, generationId, assignments }, 3);
    return { memberId, epoch: generationId };
  },
  async consumer(session, groupId) {
    // This waits for the thread that matches expressions. A heartbeat waits only briefly, and a late match raises the group's epoch.
    await eventually(() => session.must(ApiKey.ListTransactions, { transactionalIdPattern: ".*" }));
    const subscription = { subscribedTopicNames: [groupId], subscribedTopicRegex: "^.*-classic$" };
    const first = { groupId, rebalanceTimeoutMs: LIFETIME_MS, topicPartitions: [], ...subscription };
    return heartbeats(session, ApiKey.ConsumerGroupHeartbeat, first, hasBoth);
  },
  async share(session, groupId) {
    const configs = [
      { name: "share.auto.offset.reset", value: "earliest" },
      { name: DEAD_LETTER_KEY, value: "dlq.jobs" },
    ];
    await session.must(ApiKey.IncrementalAlterConfigs, {
      resources: [{ resourceType: 32, resourceName: groupId, configs }],
    });
    const first = { groupId, subscribedTopicNames: [groupId] };
    return heartbeats(session, ApiKey.ShareGroupHeartbeat, first, hasPartitions);
  },
  async streams(session, groupId) {
    // The coordinator would create them in the background, at a time that shows in the group's epoch.
    await createTopic(session, `${groupId}-repartition`);
    await createTopic(session, `${groupId}-changelog`);
    const tasks = { activeTasks: [], standbyTasks: [], warmupTasks: [] };
    const member = { processId: "process", userEndpoint: { host: "host", port: 1 }, rebalanceTimeoutMs: LIFETIME_MS };
    const first = { groupId, topology: topologyOf(groupId), ...member, ...tasks };
    return heartbeats(session, ApiKey.StreamsGroupHeartbeat, first, ({ activeTasks }) => activeTasks?.length > 0);
  },
};
