// Requests whose mapping has an effect only in a state that the generated probes do not reach. Each scenario sets that state up.
import type { CallName, CallRequest, TopicPolicy } from "@moldau/extensions";
import { ApiKey, apis, callTag } from "@moldau/protocol";
import { buildBatch } from "@moldau/record-batch";
import { servedApis } from "../../../libs/roles/gateway/src/requests/served-apis";
import type { Answer } from "../differential/stage";
import { batchOf, createTopic, topologyOf } from "./populate";
import type { Neighbourhood, Probe } from "./probes";
import { LIFETIME_MS, type Session, STOPPED_BROKER_ID } from "./session";

export interface Scene extends Neighbourhood {
  readonly session: Session;
  /** The cluster's administrator. */
  readonly admin: Session;
  readonly tenant: string;
  /** It is empty if the session is that of a super user. */
  readonly prefix: string;
  /** Sends a request of the scenario's API, by default in the newest version, and adds the response to the transcript. */
  probe(label: string, body: object, version?: number): Promise<Answer>;
}

type Scenario = (scene: Scene) => Promise<void>;

const NAME = "scene";
const partitions = [0];
const tags = <Name extends CallName>(name: Name, request: CallRequest<Name>) => ({
  unknownTags: [callTag(name, request)],
});

async function openTransaction(session: Session): Promise<number> {
  const init = { transactionalId: NAME, transactionTimeoutMs: LIFETIME_MS };
  return (await session.must(ApiKey.InitProducerId, init)).producerId as number;
}

async function produce({ session, probe }: Scene): Promise<void> {
  const topicId = await createTopic(session, NAME);
  const producerId = await openTransaction(session);
  const records = [{ timestamp: Date.now(), value: Buffer.from(NAME) }];
  const request = (batch: Uint8Array) => ({
    acks: -1,
    timeoutMs: 30_000,
    topicData: [{ topicId, partitionData: [{ index: 0, records: batch }] }],
  });
  const transactional = buildBatch({ records, producerId, producerEpoch: 0, baseSequence: 0, transactional: true });
  await probe("in a transaction", { transactionalId: NAME, ...request(transactional) });
  const configs = [{ name: "cleanup.policy", value: "compact" }];
  await session.must(ApiKey.IncrementalAlterConfigs, { resources: [{ resourceType: 2, resourceName: NAME, configs }] });
  await probe("without a key for a compacted topic", request(batchOf(NAME)));
}

/** A session repeats a partition that has records or an error, until the partition is forgotten. */
async function fetch({ own, other, probe }: Scene): Promise<void> {
  const newest = servedApis.get(ApiKey.Fetch)!.max;
  for (const [version, topic] of [
    [12, { topic: own.classic.name }],
    [newest, { topicId: other.classic.topicId }],
  ] as const) {
    const topics = [{ partitions: [{ partition: 0, partitionMaxBytes: 1_000 }], ...topic }];
    const { sessionId } = await probe("a new session", { sessionEpoch: 0, topics }, version);
    const forgottenTopicsData = [{ partitions, ...topic }];
    await probe("a forgotten topic", { sessionId, sessionEpoch: 1, forgottenTopicsData }, version);
  }
}

export async function startReassignment(admin: Session, name: string): Promise<void> {
  const topics = [{ name, partitions: [{ partitionIndex: 0, replicas: [1, STOPPED_BROKER_ID] }] }];
  await admin.must(ApiKey.AlterPartitionReassignments, { timeoutMs: 30_000, topics });
}

async function listReassignments({ session, admin, prefix, other, probe }: Scene): Promise<void> {
  await createTopic(session, NAME);
  await startReassignment(admin, prefix + NAME);
  await probe("all reassignments", { topics: null });
  const topics = [NAME, other.classic.name].map((name) => ({ name, partitionIndexes: partitions }));
  await probe("named reassignments", { topics });
}

/** Only an empty group's offsets can be changed. */
async function alterShareOffsets({ own, probe }: Scene): Promise<void> {
  const topics = [{ topicName: own.share.name, partitions: [{ partitionIndex: 0, startOffset: 0 }] }];
  await probe("an empty group", { groupId: NAME, topics });
}

/** The request with the later epoch succeeds when it is repeated with quotations. */
async function acknowledge({ session, own, probe }: Scene): Promise<void> {
  const member = { groupId: NAME, memberId: own.share.memberId };
  await session.must(ApiKey.ShareFetch, member);
  const acknowledgementBatches = [{ firstOffset: 0, lastOffset: 0, acknowledgeTypes: [1] }];
  const topics = [{ topicId: own.share.topicId, partitions: [{ partitionIndex: 0, acknowledgementBatches }] }];
  for (const shareSessionEpoch of [2, 1])
    await probe(`the epoch ${shareSessionEpoch}`, { shareSessionEpoch, topics, ...member });
}

/** Only an empty group's offsets can be deleted. */
async function deleteShareOffsets({ session, other, probe }: Scene): Promise<void> {
  await createTopic(session, NAME);
  const offsets = [{ topicName: NAME, partitions: [{ partitionIndex: 0, startOffset: 0 }] }];
  await session.must(ApiKey.AlterShareGroupOffsets, { groupId: NAME, topics: offsets });
  await probe("an empty group", { groupId: NAME, topics: [{ topicName: NAME }, { topicName: other.share.name }] });
}

/** Two processes get an active and a standby task each, and so both lists of an endpoint have topics. */
async function streamsHeartbeat({ session, probe }: Scene): Promise<void> {
  for (const name of [NAME, `${NAME}-repartition`, `${NAME}-changelog`]) await createTopic(session, name);
  const configs = [{ name: "streams.num.standby.replicas", value: "1" }];
  await session.must(ApiKey.IncrementalAlterConfigs, {
    resources: [{ resourceType: 32, resourceName: NAME, configs }],
  });
  const noTasks = { activeTasks: [], standbyTasks: [], warmupTasks: [] };
  const joinOf = (processId: string) => ({
    groupId: NAME,
    memberId: processId,
    processId,
    topology: topologyOf(NAME),
    userEndpoint: { host: processId, port: 1 },
    rebalanceTimeoutMs: LIFETIME_MS,
    ...noTasks,
  });
  await probe("the empty group id", { ...joinOf("first"), groupId: "" });
  const members = ["first", "second"].map((memberId) => ({
    request: joinOf(memberId) as object,
    memberId,
    ...noTasks,
  }));
  // The first member gives up a task, and the second one receives it in the round after that.
  for (let round = 0; round < 4; round++) {
    for (const member of members) {
      const response = await probe(`round ${round} of ${member.memberId}`, member.request);
      const { activeTasks, standbyTasks, warmupTasks } = Object.assign(
        member,
        response.activeTasks === null ? {} : response,
      ) as Answer;
      const identity = { groupId: NAME, memberId: member.memberId, memberEpoch: response.memberEpoch };
      member.request = { activeTasks, standbyTasks, warmupTasks, endpointInformationEpoch: -1, ...identity };
    }
  }
}

async function commitInTransaction({ session, own, probe }: Scene): Promise<void> {
  const producerId = await openTransaction(session);
  const topics = [{ topicId: own.classic.topicId, partitions: [{ partitionIndex: 0, committedOffset: 1 }] }];
  await probe("the empty group id", { transactionalId: NAME, groupId: "", producerId, topics });
}

/** The tenant's `*` is stored as a prefixed pattern, which version 0 cannot express. */
async function deleteAcls({ session, own, probe }: Scene): Promise<void> {
  const principal = `User:${own.classic.user}`;
  const acl = {
    resourceType: 2,
    resourceName: "*",
    resourcePatternType: 3,
    host: "*",
    operation: 4,
    permissionType: 3,
  };
  await session.must(ApiKey.CreateAcls, { creations: [{ principal, ...acl }] });
  const filter = { resourceTypeFilter: 2, resourceNameFilter: "*", principalFilter: principal, hostFilter: null };
  await probe("an ACL on all topics", { filters: [{ operation: 4, permissionType: 3, ...filter }] }, 0);
}

/** Sends a change that a policy warns about, and the request to ignore a policy that rejects it. */
function underPolicies(rule: Partial<TopicPolicy>, change: (name: string) => object, needsTopic: boolean): Scenario {
  return async ({ session, admin, tenant, prefix, probe }) => {
    const names = [`${NAME}-warned`, `${NAME}-rejected`];
    if (needsTopic) for (const name of names) await createTopic(session, name);
    // A warning quotes the policy's name.
    const policy = { name: `${prefix}rule`, tenant, ...rule };
    await admin.call("policies", { action: "set", policy: { warnOnly: true, ...policy } });
    await probe("a warning", { ...change(names[0]!), ...tags("policyWarnings", true) });
    await admin.call("policies", { action: "set", policy });
    await probe("an ignored policy", { ...change(names[1]!), ...tags("ignorePolicies", true) });
    await admin.call("policies", { action: "delete", name: policy.name });
  };
}

const ofApis = new Map<number, Scenario>([
  [ApiKey.Produce, produce],
  [ApiKey.Fetch, fetch],
  [ApiKey.ListPartitionReassignments, listReassignments],
  [ApiKey.AlterShareGroupOffsets, alterShareOffsets],
  [ApiKey.ShareAcknowledge, acknowledge],
  [ApiKey.DeleteShareGroupOffsets, deleteShareOffsets],
  [ApiKey.StreamsGroupHeartbeat, streamsHeartbeat],
  [ApiKey.TxnOffsetCommit, commitInTransaction],
  [ApiKey.DeleteAcls, deleteAcls],
]);

const fewPartitions = { partitions: { max: 2 } };
const ofCalls = new Map<number, Scenario>([
  [
    ApiKey.CreateTopics,
    underPolicies(fewPartitions, (name) => ({ topics: [{ name, numPartitions: 3, replicationFactor: 1 }] }), false),
  ],
  [
    ApiKey.CreatePartitions,
    underPolicies(fewPartitions, (name) => ({ topics: [{ name, count: 3, assignments: null }] }), true),
  ],
  [
    ApiKey.IncrementalAlterConfigs,
    underPolicies(
      { configs: { "segment.ms": { max: 1e9 } } },
      (resourceName) => ({
        resources: [{ resourceType: 2, resourceName, configs: [{ name: "segment.ms", value: "2000000000" }] }],
      }),
      true,
    ),
  ],
]);

/** Plays the subject's scenario, if it has one, and returns the responses. */
export async function playScenario(
  { key, withCalls }: { key: number; withCalls: boolean },
  scene: Omit<Scene, "probe">,
): Promise<(Probe & { response: unknown })[]> {
  const transcript: (Probe & { response: unknown })[] = [];
  const probe: Scene["probe"] = async (label, body, version = servedApis.get(key)!.max) => {
    const response: unknown = await scene.session.send(key, version, body);
    const title = `${apis.get(key)!.name} v${version}, ${label}`;
    if (response === undefined) throw new Error(`${title}: the version cannot express the request`);
    transcript.push({ label: title, version, body, response });
    return response;
  };
  await (withCalls ? ofCalls : ofApis).get(key)?.({ probe, ...scene });
  return transcript;
}
