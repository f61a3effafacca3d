/**
 * Generates requests from the schemas. It does not read the `entityType` marks: every text is a target's name and every UUID its
 * topic id, unless the request would otherwise be rejected before its names are used.
 */
import { join } from "node:path";
import { type CallName, type CallRequest, extensionCalls } from "@moldau/extensions";
import { apis, callTag } from "@moldau/protocol";
import {
  type Field,
  inVersion,
  isNullable,
  type Message,
  readSchemas,
} from "../../../libs/wire/protocol/src/testing/schema";
import { assignmentOf, batchOf, DEAD_LETTER_KEY, KINDS, subscriptionOf, type Target, type Targets } from "./populate";
import { LIFETIME_MS } from "./session";

export interface Probe {
  readonly label: string;
  readonly version: number;
  readonly body: object;
}

/** The tenant's own targets, another tenant's under their full names, and those of the cluster's own users. */
export type Neighbourhood = Readonly<Record<"own" | "other" | "cluster", Targets>>;

interface Aim extends Target {
  readonly label: string;
  /** Omits all filters, and subscribes to everything. */
  readonly wantsAll?: boolean;
}

const requests = new Map(
  readSchemas(join(__dirname, "../../../libs/wire/protocol/schema"))
    .flatMap(({ messages }) => messages.filter(({ kind }) => kind === "request"))
    .map((message) => [message.key!, message]),
);

/** The values of the field that selects what a name refers to, by API. */
function variantsOf(api: string): readonly number[] {
  if (api.endsWith("Acls")) return [2, 3, 4, 5, 7];
  if (api.endsWith("Configs")) return [2, 32, 4, 8, 16];
  return ["FindCoordinator", "Fetch", "DescribeLogDirs"].includes(api) ? [0, 1] : [0];
}

/** By field name, or by `Struct.field`. An array has the whole list. */
function valuesFor(aim: Aim, variant: number, api: string): Record<string, unknown> {
  const { name, user, memberId, epoch, producerId, wantsAll } = aim;
  const pattern = wantsAll ? ".*" : `^${name.replaceAll(".", "\\.")}$`;
  const isAcl = api.endsWith("Acls");
  const isOfNode = !isAcl && [4, 8].includes(variant);
  const resourceName = isOfNode ? "1" : isAcl && variant === 4 ? "kafka-cluster" : wantsAll && isAcl ? "*" : name;
  const all = (value: unknown, ...fields: string[]) => Object.fromEntries(fields.map((field) => [field, value]));
  return {
    ...all(null, "groupInstanceId", "instanceId", "rackId", "serverAssignor", "clusterId", "configurationKeys"),
    ...all(null, "hostFilter", "CreatePartitionsTopic.assignments", "taskOffsets", "taskEndOffsets"),
    ...all([], "statesFilter", "typesFilter", "stateFilters", "resourceTypes", "CreatableTopic.assignments"),
    ...all([], "CreatableTopic.configs", "acknowledgementBatches", "copartitionGroups", "sourceTopicRegex"),
    ...all([], "activeTasks", "standbyTasks", "warmupTasks", "deletions"),
    ...all(
      -1,
      "replicaId",
      "replicaEpoch",
      "currentLeaderEpoch",
      "lastFetchedEpoch",
      "timestamp",
      "acks",
      "leaderEpoch",
    ),
    ...all(-1, "retentionTimeMs", "commitTimestamp", "durationFilter", "committedLeaderEpoch"),
    ...all(1, "numPartitions", "replicationFactor", "mechanism", "endpointType", "offset", "maxNumOffsets"),
    ...all(1_000, "maxBytes", "partitionMaxBytes", "maxRecords", "batchSize", "responsePartitionLimit"),
    ...all(LIFETIME_MS, "sessionTimeoutMs", "rebalanceTimeoutMs", "transactionTimeoutMs"),
    ...all(99, "brokerId", "controllerId", "voterId"),
    ...all(epoch, "generationId", "generationIdOrMemberEpoch", "memberEpoch"),
    ...all(producerId, "producerId", "v3AndBelowProducerId"),
    ...all(variant, "resourceType", "resourceTypeFilter", "keyType"),
    ...all(pattern, "subscribedTopicRegex", "transactionalIdPattern"),
    ...all(user, "UserName.name", "ScramCredentialUpsertion.name", "entityName", "match", "principalName"),
    ...all("range", "protocolName", "JoinGroupRequestProtocol.name"),
    ...all("User", "principalType", "ownerPrincipalType"),
    ...all(3, "operation", "permissionType", "resourcePatternType"),
    ...all(true, "includeAuthorizedOperations", "includeTopicAuthorizedOperations", "includeSynonyms", "committed"),
    timeoutMs: api === "AddRaftVoter" ? 1 : 30_000,
    memberId,
    resourceName,
    resourceNameFilter: wantsAll ? null : resourceName,
    patternTypeFilter: 3,
    principal: wantsAll ? "User:*" : `User:${user}`,
    principalFilter: wantsAll ? null : `User:${user}`,
    ownerPrincipalName: aim.label.startsWith("own") ? user : null,
    host: "*",
    protocolType: "consumer",
    entityType: "user",
    iterations: 4096,
    count: 2,
    producerIdFilters: wantsAll ? [] : [producerId],
    uploadId: variant === 1 ? "upload" : null,
    sessionId: variant === 1 ? aim.fetchSessionId : 0,
    sessionEpoch: variant === 1 ? 1 : -1,
    pageOffset: 0,
    records: batchOf("probe"),
    "JoinGroupRequestProtocol.metadata": subscriptionOf(name),
    "SyncGroupRequestAssignment.assignment": assignmentOf(name),
    "FetchRequest.rackId": "",
    "SaslHandshakeRequest.mechanism": "PLAIN",
    "OpData.key": "producer_byte_rate",
    "OpData.value": 1e9,
    "AlterableConfig.name": { 2: "retention.ms", 32: DEAD_LETTER_KEY }[variant] ?? "log.retention.ms",
    "AlterableConfig.value": variant === 32 ? name : "7777777",
    "ProduceRequest.transactionalId": null,
    // A request names a topic either by its name or by its id.
    ...(aim.label.includes("ids") ? all(null, "DeleteTopicState.name") : all(undefined, "DeleteTopicState.topicId")),
    ...(!aim.label.includes("ids") && all(undefined, "MetadataRequestTopic.topicId")),
    ...(wantsAll && all([], "components", "DescribeTopicPartitionsRequest.topics")),
    ...(wantsAll && { responsePartitionLimit: 2 }),
    // The share session would forget the topic before the topic is used.
    "ShareFetchRequest.forgottenTopicsData": aim.label.includes("share")
      ? []
      : [{ topicId: aim.topicId, partitions: [0] }],
    ...(api === "ShareAcknowledge" && {
      shareSessionEpoch: 1,
      acknowledgementBatches: [{ firstOffset: 0, lastOffset: 0, acknowledgeTypes: [1] }],
    }),
    // Only a member that joins sends its topology.
    ...(api === "StreamsGroupHeartbeat" && { memberEpoch: 0, memberId: "am9pbmluZyBtZW1iZXIgaQ" }),
  };
}

function generate(message: Message, version: number, aim: Aim, variant: number): object {
  const values = valuesFor(aim, variant, message.name.slice(0, -"Request".length));
  const valueOf = (field: Field, struct: string): unknown => {
    const key = [`${struct}.${field.name}`, field.name].find((each) => each in values);
    if (key !== undefined) return values[key];
    if (aim.wantsAll && field.isArray && isNullable(field, version)) return null;
    const { type } = field;
    const one =
      typeof type === "object" ? structOf(type.struct, message.structs.get(type.struct)!.fields) : scalar(type);
    return field.isArray ? [one] : one;
  };
  const scalar = (type: string) =>
    ({ string: aim.name, uuid: aim.topicId, bool: false, bytes: Buffer.alloc(32) })[type] ?? 0;
  const structOf = (name: string, fields: readonly Field[]): object =>
    Object.fromEntries(
      fields.filter((field) => inVersion(field, version)).map((field) => [field.name, valueOf(field, name)]),
    );
  return structOf(message.name, message.fields);
}

/** The tenant's own targets come last, because requests may delete them. */
function aimsAt({ own, other, cluster }: Neighbourhood): Aim[] {
  return [
    ...KINDS.flatMap((kind): Aim[] => {
      const { topicId, producerId, fetchSessionId } = other[kind];
      return [
        { ...other[kind], label: `the other tenant's ${kind} names` },
        { ...own[kind], topicId, producerId, fetchSessionId, label: `${kind} names with the other tenant's ids` },
      ];
    }),
    { ...cluster.classic, label: "the cluster's names" },
    { ...cluster.classic, label: "the cluster's names and ids" },
    { ...other.classic, name: "", label: "empty names" },
    { ...own.consumer, wantsAll: true, label: "own names, and everything" },
    ...KINDS.map((kind) => ({ ...own[kind], label: `own ${kind} names` })),
    { ...own.share, label: "own names and ids" },
  ];
}

const declarationOf = (name: string) => ({ groups: [name], inputs: [name], outputs: [name], stateTopics: [name] });

const calls: { [Name in CallName]?: (aim: Aim) => CallRequest<Name>[] } = {
  trace: () => [],
  rebalances: () => [true],
  formerTopicIds: () => [true],
  deduplication: () => [true],
  growing: () => [true],
  missingTopics: () => [true],
  acceptDataLoss: () => [true],
  policyWarnings: () => [true],
  ignorePolicies: () => [true],
  adjustableConfigs: () => [["retention.ms"]],
  policies: () => [
    { action: "own" },
    { action: "describe" },
    { action: "violations" },
    { action: "delete", name: "none" },
  ],
  consumerGroup: ({ name }) => [name],
  inspection: () => [true],
  nodes: () => [true],
  pipeline: ({ wantsAll }) => (wantsAll ? [{ stages: true }] : []),
  // The tenant's own clients have rates that differ between runs.
  clients: ({ name }) =>
    ["User:bank-admin", "User:admin"].flatMap((principal) => [
      { principal, activity: true },
      { principal, topic: name },
    ]),
  serviceReport: ({ name }) => [
    {
      kind: "connect",
      groupId: name,
      instance: "a",
      clientId: "a",
      internalTopics: [name],
      isLeader: true,
      workloads: [],
    },
  ],
  workloads: ({ name }) => [
    { action: "describe" },
    { action: "acknowledge", workload: { kind: "streams", name } },
    { action: "declare", workload: { kind: "query", name: "query", service: name }, declaration: declarationOf(name) },
    { action: "remove", workload: { kind: "streams", name } },
  ],
  mirror: ({ name }) => [{ action: "describe" }, { action: "check", topic: name }],
  tenants: () => [
    { action: "own" },
    { action: "describe", name: "bank" },
    { action: "delete", name: "bank", keepTopics: true },
  ],
  balancerStatus: () => [true],
  compareReplicas: ({ name }) => [[name], []],
  acknowledgeLosses: ({ name }) => [[name], []],
  decommission: () => [{ brokerId: 1, action: "check" }],
  listJobs: ({ topicId }) => [{ topicId, partition: 0, offset: 0, states: ["waiting"], rangesMax: 10 }],
  changeJob: ({ topicId }) => [{ topicId, partition: 0, offset: 0, action: "run" }],
  changeJobs: ({ topicId }) => [{ topicId, partition: 0, offset: 0, furtherOffsets: [1], action: "run" }],
};

export function apiProbes(key: number, versions: readonly number[], neighbourhood: Neighbourhood): Probe[] {
  return aimsAt(neighbourhood).flatMap((aim) =>
    versions.flatMap((version) =>
      variantsOf(apis.get(key)!.name).map((variant) => ({
        label: `v${version}, ${aim.label}, variant ${variant}`,
        version,
        body: generate(requests.get(key)!, version, aim, variant),
      })),
    ),
  );
}

/** The extension calls that the API carries, in its newest version. @throws if one has no sample */
export function callProbes(key: number, version: number, neighbourhood: Neighbourhood): Probe[] {
  const carried = (Object.keys(extensionCalls) as CallName[]).filter((name) =>
    extensionCalls[name].carriers.includes(apis.get(key)!.name),
  );
  const tagsOf = <Name extends CallName>(name: Name, aim: Aim) => {
    const samples = calls[name];
    if (samples === undefined) throw new Error(`Add a sample of the call ${name} to ${__filename}.`);
    return samples(aim).map((request) => callTag(name, request));
  };
  return aimsAt(neighbourhood).flatMap((aim) =>
    carried.flatMap((name) =>
      tagsOf(name, aim).map((tag, at) => ({
        label: `the call ${name} ${at}, ${aim.label}`,
        version,
        body: { ...generate(requests.get(key)!, version, aim, 0), unknownTags: [tag] },
      })),
    ),
  );
}
