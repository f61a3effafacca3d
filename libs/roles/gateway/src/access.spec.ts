// What each API of the gateway asks for, and what it answers without the right.
import { KafkaError } from "@moldau/base";
import type { AppendRequest, ReadRequest } from "@moldau/contracts";
import { newReadResult, newShareResult } from "@moldau/contracts";
import { ApiKey, apis, type Draft, type MetadataResponse, Reader, readResponseHeader } from "@moldau/protocol";
import { apiPermissions, listedPermissions, RecordedAccess } from "@moldau/security";
import { appended, type Brokers, image, noMemory, startGateway, topicId } from "./testing/one-gateway";

const denials: readonly number[] = [29, 30, 31, 53];
const { TOPIC_AUTHORIZATION_FAILED } = KafkaError;

const brokers: Brokers = {
  share: (_id, request) => Promise.resolve({ partitions: request.partitions.map(() => newShareResult()) }),
  append: (_id, request: AppendRequest) => Promise.resolve(appended(request, 5)),
  read: (_id, request: ReadRequest) =>
    Promise.resolve({ partitions: request.partitions.map((partition) => newReadResult(partition, 0)) }),
};

function start(granted: readonly string[] = [], { creates = false } = {}) {
  const access = new RecordedAccess();
  for (const right of granted) access.granted.add(right);
  const overrides = new Map([["auto.create.topics.enable", String(creates)]]);
  const send = startGateway(brokers, undefined, noMemory, image({ shareGroups: true }), { access, overrides });
  const ask = async <S>(apiKey: number, version: number, request: object, atController = false): Promise<S> => {
    const api = apis.get(apiKey)!;
    const answer = await send(
      apiKey,
      version,
      (writer) => api.writeRequest(writer, request, version),
      "PLAINTEXT",
      1,
      atController,
    );
    const reader = new Reader(Buffer.concat(answer as Uint8Array[]));
    readResponseHeader(reader, apiKey, version);
    return api.readResponse(reader, version) as S;
  };
  return { access, ask };
}

/** All error codes in an answer. */
function codesIn(value: unknown): number[] {
  if (Array.isArray(value)) return value.flatMap(codesIn);
  if (typeof value !== "object" || value === null) return [];
  return Object.entries(value).flatMap(([key, each]) => (/errorCode$/i.test(key) ? [each as number] : codesIn(each)));
}

const transactional = Buffer.alloc(61);
transactional[22] = 1 << 4;
const produce = (records: Buffer, transactionalId: string | null = null) => ({
  acks: -1,
  timeoutMs: 30_000,
  transactionalId,
  topicData: [{ name: "t", topicId, partitionData: [{ index: 0, records }] }],
});
const fetch = (replicaId: number) => ({
  replicaId,
  sessionEpoch: -1,
  topics: [{ topic: "t", topicId, partitions: [{ partition: 0 }] }],
});
const partitionsOf = (name: string) => [{ name, partitions: [{ partitionIndex: 0 }] }];
const configs = (resourceType: number, resourceName: string) => ({
  resources: [{ resourceType, resourceName, configurationKeys: null, configs: [] }],
});

/** `rights`: any of these is enough. */
type Case = [
  what: string,
  key: number,
  version: number,
  request: object,
  denial: number,
  rights: string[],
  atController?: true,
];

const cases: Case[] = [
  ["Produce", 0, 9, produce(Buffer.from("batch")), 29, ["WRITE TOPIC t"]],
  ["Produce by topic id", 0, 13, produce(Buffer.from("batch")), 29, ["WRITE TOPIC t"]],
  ["Fetch", 1, 12, fetch(-1), 29, ["READ TOPIC t"]],
  ["Fetch by topic id", 1, 13, fetch(-1), 29, ["READ TOPIC t"]],
  ["Fetch as a replica", 1, 12, fetch(2), 29, ["CLUSTER_ACTION CLUSTER"]],
  ["ListOffsets", 2, 7, { topics: partitionsOf("t") }, 29, ["DESCRIBE TOPIC t"]],
  ["Metadata", 3, 12, { topics: [{ name: "t" }] }, 29, ["DESCRIBE TOPIC t"]],
  ["Metadata by topic id", 3, 12, { topics: [{ name: null, topicId }] }, 29, ["DESCRIBE TOPIC t"]],
  ["FindCoordinator of a group", 10, 4, { keyType: 0, coordinatorKeys: ["g"] }, 30, ["DESCRIBE GROUP g"]],
  ["FindCoordinator of a transactional id", 10, 3, { keyType: 1, key: "x" }, 53, ["DESCRIBE TRANSACTIONAL_ID x"]],
  ["DeleteRecords", 21, 2, { topics: partitionsOf("t"), timeoutMs: 30_000 }, 29, ["DELETE TOPIC t"]],
  ["InitProducerId", 22, 4, { transactionalId: null }, 31, ["IDEMPOTENT_WRITE CLUSTER", "WRITE TOPIC other"]],
  [
    "OffsetForLeaderEpoch",
    23,
    4,
    { topics: [{ topic: "t", partitions: [{ partition: 0 }] }] },
    29,
    ["DESCRIBE TOPIC t", "CLUSTER_ACTION CLUSTER"],
  ],
  ["AddPartitionsToTxn of brokers", 24, 4, { transactions: [] }, 31, ["CLUSTER_ACTION CLUSTER"]],
  [
    "WriteTxnMarkers",
    27,
    1,
    { markers: [{ topics: [{ name: "t", partitionIndexes: [2] }] }] },
    31,
    ["ALTER CLUSTER", "CLUSTER_ACTION CLUSTER"],
  ],
  [
    "DescribeAcls",
    29,
    3,
    { resourceTypeFilter: 1, patternTypeFilter: 1, operation: 1, permissionType: 1 },
    31,
    ["DESCRIBE CLUSTER"],
  ],
  ["DescribeConfigs of a topic", 32, 4, configs(2, "t"), 29, ["DESCRIBE_CONFIGS TOPIC t"]],
  ["DescribeConfigs of a group", 32, 4, configs(32, "g"), 30, ["DESCRIBE_CONFIGS GROUP g"]],
  ["DescribeConfigs of a broker", 32, 4, configs(4, "1"), 31, ["DESCRIBE_CONFIGS CLUSTER"]],
  [
    "AlterReplicaLogDirs",
    34,
    2,
    { dirs: [{ path: "/x", topics: [{ name: "t", partitions: [0] }] }] },
    31,
    ["ALTER CLUSTER"],
  ],
  ["DescribeLogDirs", 35, 4, { topics: null }, 31, ["DESCRIBE CLUSTER"]],
  ["IncrementalAlterConfigs of loggers", 44, 1, configs(8, "1"), 31, ["ALTER_CONFIGS CLUSTER"]],
  ["IncrementalAlterConfigs of loggers at a controller", 44, 1, configs(8, "1"), 31, ["CLUSTER_ACTION CLUSTER"], true],
  ["DescribeClientQuotas", 48, 1, { components: [] }, 31, ["DESCRIBE_CONFIGS CLUSTER"]],
  ["DescribeUserScramCredentials", 50, 0, { users: null }, 31, ["DESCRIBE CLUSTER"]],
  ["DescribeCluster at a controller", 60, 2, { endpointType: 2 }, 31, ["ALTER CLUSTER"], true],
  ["DescribeProducers", 61, 0, { topics: [{ name: "t", partitionIndexes: [0] }] }, 29, ["READ TOPIC t"]],
  ["ListConfigResources", 74, 1, { resourceTypes: [2] }, 31, ["DESCRIBE_CONFIGS CLUSTER"]],
  ["StreamsGroupTopologyDescriptionUpdate", 93, 0, { groupId: "g" }, 30, ["READ GROUP g"]],
  ["DescribeTopicPartitions", 75, 0, { topics: [{ name: "t" }], responsePartitionLimit: 9 }, 29, ["DESCRIBE TOPIC t"]],
  [
    "FindCoordinator of share state",
    10,
    6,
    { keyType: 2, coordinatorKeys: [`g:${topicId}:0`] },
    31,
    ["CLUSTER_ACTION CLUSTER"],
  ],
  ...[83, 84, 85, 86, 87].map((key): Case => [
    `API ${key} of share state`,
    key,
    0,
    { groupId: "g", topics: [{ topicId, partitions: [{ partition: 0 }] }] },
    31,
    ["CLUSTER_ACTION CLUSTER"],
  ]),
];

it.each(cases)("%s", async (...each: Case) => {
  const [, key, version, request, denial, rights, atController] = each;
  expect(codesIn(await start().ask(key, version, request, atController))).toContain(denial);
  for (const right of rights) {
    const codes = codesIn(await start([right]).ask(key, version, request, atController));
    expect(codes.filter((code) => denials.includes(code))).toEqual([]);
  }
});

const shareRequest = (shareSessionEpoch: number) => ({
  groupId: "g",
  memberId: "m",
  shareSessionEpoch,
  maxRecords: 1,
  topics: [{ topicId, partitions: [{ partitionIndex: 0 }] }],
});

it("share sessions need Read on the group and on the topic", async () => {
  const codes = async (...rights: string[]) => {
    const { ask } = start(rights);
    const responses = [await ask(78, 2, shareRequest(0)), await ask(79, 2, shareRequest(1))];
    return codesIn(responses).filter((code) => code !== 0);
  };
  expect(await codes("READ TOPIC t")).toEqual([30, 30]);
  expect(await codes("READ GROUP g")).toEqual([29, 29]);
  expect(await codes("READ GROUP g", "READ TOPIC t")).toEqual([]);
});

it("asks for what the table of permissions says", async () => {
  const asked = new Map<number, Set<string>>();
  const note = (key: number, rights: Iterable<string>) => {
    const known = asked.get(key) ?? new Set();
    asked.set(key, new Set([...known, ...rights]));
  };
  const more: Case[] = [
    ["", 0, 9, produce(transactional, "x"), 0, []],
    [
      "",
      3,
      8,
      { topics: [{ name: "new" }], allowAutoTopicCreation: true, includeClusterAuthorizedOperations: true },
      0,
      ["DESCRIBE TOPIC"],
    ],
    ["", 60, 0, { includeClusterAuthorizedOperations: true }, 0, []],
  ];
  for (const [, key, version, request, , rights, atController] of [...cases, ...more]) {
    const { access, ask } = start(rights.slice(0, 1), { creates: true });
    const without = start([], { creates: true });
    await ask(key, version, request, atController);
    await without.ask(key, version, request, atController);
    note(key, [...access.asked, ...without.access.asked]);
  }
  const member = start(["READ GROUP g"]);
  for (const key of [ApiKey.ShareFetch, ApiKey.ShareAcknowledge]) {
    member.access.asked.clear();
    await member.ask(key, 2, shareRequest(key - ApiKey.ShareFetch));
    note(key, member.access.asked);
  }
  const listed = [...apiPermissions].filter(([, { needs }]) => needs.some(({ role }) => role === "gateway"));
  // Delegation tokens have a test of their own.
  expect(listed.map(([key]) => key).filter((key) => !asked.has(key))).toEqual([ApiKey.DescribeDelegationToken]);
  for (const [key, rights] of asked)
    expect([key, [...rights].sort()]).toEqual([key, [...listedPermissions(key, "gateway")].sort()]);
});

it("transactional records need the transactional id, and then nothing is written", async () => {
  const ask = (...rights: string[]) => start(rights).ask(0, 9, produce(transactional, "x"));
  expect(codesIn(await ask("WRITE TOPIC t"))).toEqual([KafkaError.TRANSACTIONAL_ID_AUTHORIZATION_FAILED]);
  expect(codesIn(await ask("WRITE TRANSACTIONAL_ID x"))).toEqual([TOPIC_AUTHORIZATION_FAILED]);
  expect(codesIn(await ask("WRITE TOPIC t", "WRITE TRANSACTIONAL_ID x"))).toEqual([0]);
});

describe("Metadata", () => {
  const named = (...names: string[]) => ({ topics: names.map((name) => ({ name })), allowAutoTopicCreation: true });
  const topicsOf = async (request: object, rights: string[], creates = false) => {
    const { topics } = await start(rights, { creates }).ask<MetadataResponse>(3, 12, request);
    return topics.map(({ name, topicId: id, errorCode }) => ({ name, errorCode, known: id === topicId }));
  };
  const denied = (name: string) => ({ name, errorCode: TOPIC_AUTHORIZATION_FAILED, known: false });

  it("tells nobody which topics exist", async () => {
    expect(await topicsOf(named("t", "missing"), [])).toEqual([denied("t"), denied("missing")]);
    const byId = { topics: [{ name: null, topicId }] };
    expect(await topicsOf(byId, [])).toEqual([{ name: null, errorCode: TOPIC_AUTHORIZATION_FAILED, known: true }]);
  });

  it("lists what may be described", async () => {
    expect(await topicsOf({ topics: null }, ["DESCRIBE TOPIC t"])).toEqual([{ name: "t", errorCode: 0, known: true }]);
    expect(await topicsOf({ topics: null }, [])).toEqual([]);
  });

  it("creates a topic only for a client that may", async () => {
    const mayDescribe = ["DESCRIBE TOPIC new"];
    const notCreated = { name: "new", errorCode: KafkaError.UNKNOWN_TOPIC_OR_PARTITION, known: false };
    expect(await topicsOf(named("new"), mayDescribe)).toEqual([notCreated]);
    expect(await topicsOf(named("new"), mayDescribe, true)).toEqual([denied("new")]);
    // There is no controller in this test.
    expect(await topicsOf(named("new"), [...mayDescribe, "CREATE TOPIC new"], true)).toEqual([notCreated]);
    expect(await topicsOf(named("new"), [...mayDescribe, "CREATE CLUSTER"], true)).toEqual([notCreated]);
  });

  it("tells the allowed operations", async () => {
    const ask = async (...rights: string[]) => {
      const request: Draft<object> = {
        topics: [{ name: "t" }],
        includeTopicAuthorizedOperations: true,
        includeClusterAuthorizedOperations: true,
      };
      const answer = await start(["DESCRIBE TOPIC", ...rights]).ask<MetadataResponse>(3, 8, request);
      return [answer.topics[0]!.topicAuthorizedOperations, answer.clusterAuthorizedOperations];
    };
    expect(await ask("READ TOPIC")).toEqual([(1 << 8) | (1 << 3), 0]);
    expect(await ask("DESCRIBE CLUSTER")).toEqual([1 << 8, 1 << 8]);
  });
});
