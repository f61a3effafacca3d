// What each API of the controller asks for, with an authorizer.
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join as path } from "node:path";
import { KafkaError, ZERO_UUID } from "@moldau/base";
import {
  ApiKey,
  type CreateAclsResponse,
  type CreateTopicsResponse,
  type DeleteTopicsResponse,
  type IncrementalAlterConfigsResponse,
} from "@moldau/protocol";
import { AclOperation as Operation, AclResourceType as Type } from "@moldau/security";
import { ask, type ControllerNode, join, RoleCluster } from "./testing/role-cluster";

const { TOPIC_AUTHORIZATION_FAILED, GROUP_AUTHORIZATION_FAILED, CLUSTER_AUTHORIZATION_FAILED } = KafkaError;
const denials: readonly number[] = [29, 30, 31, 53];
const CLUSTER = "kafka-cluster";

let directory: string;
let cluster: RoleCluster;
let node: ControllerNode;
let users = 0;

beforeAll(async () => {
  directory = await mkdtemp(path(tmpdir(), "moldau-access-"));
  cluster = new RoleCluster([201], directory, {
    "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
    "super.users": "User:root",
    // The broker sends no heartbeats.
    "broker.session.timeout.ms": "3600000",
  });
  await cluster.start(201);
  node = await cluster.active();
  await join(node, 1);
  await ask(node, ApiKey.CreateTopics, 7, newTopics("orders", "bills"), "User:root");
});
afterAll(async () => {
  await cluster.stopAll();
  await rm(directory, { recursive: true, maxRetries: 5 });
});

function newTopics(...names: string[]) {
  return { topics: names.map((name) => ({ name, numPartitions: 1, replicationFactor: 1 })), timeoutMs: 30_000 };
}

async function allow(principal: string, operation: Operation, resourceType: Type, resourceName: string): Promise<void> {
  const creation = {
    resourceType,
    resourceName,
    resourcePatternType: 3,
    principal,
    host: "*",
    operation,
    permissionType: 3,
  };
  const { response } = await ask<CreateAclsResponse>(
    node,
    ApiKey.CreateAcls,
    3,
    { creations: [creation] },
    "User:root",
  );
  expect(response.results[0]!.errorCode).toBe(0);
}

/** All error codes in an answer. */
function codesIn(value: unknown): number[] {
  if (Array.isArray(value)) return value.flatMap(codesIn);
  if (typeof value !== "object" || value === null) return [];
  return Object.entries(value).flatMap(([key, each]) => (/errorCode$/i.test(key) ? [each as number] : codesIn(each)));
}

const config = (resourceType: number, resourceName: string) => ({
  resources: [{ resourceType, resourceName, configs: [{ name: "x", configOperation: 0, value: "1" }] }],
});

it.each<[string, number, number, object, number, Operation, Type, string]>([
  ["CreateTopics, on the cluster", 19, 7, newTopics("a"), 29, Operation.CREATE, Type.CLUSTER, CLUSTER],
  ["CreateTopics, on the topic", 19, 7, newTopics("b"), 29, Operation.CREATE, Type.TOPIC, "b"],
  ["DeleteTopics", 20, 5, { topicNames: ["a"] }, 29, Operation.DELETE, Type.TOPIC, "a"],
  ["DeleteTopics, on the cluster", 20, 5, { topicNames: ["b"] }, 29, Operation.ALL, Type.CLUSTER, CLUSTER],
  ["AlterConfigs of a topic", 33, 2, config(2, "orders"), 29, Operation.ALTER_CONFIGS, Type.TOPIC, "orders"],
  ["AlterConfigs of a group", 33, 2, config(32, "g"), 30, Operation.ALTER_CONFIGS, Type.GROUP, "g"],
  ["AlterConfigs of a broker", 33, 2, config(4, ""), 31, Operation.ALTER_CONFIGS, Type.CLUSTER, CLUSTER],
  ["IncrementalAlterConfigs of a topic", 44, 1, config(2, "bills"), 29, Operation.ALTER_CONFIGS, Type.TOPIC, "bills"],
  ["IncrementalAlterConfigs of metrics", 44, 1, config(16, "m"), 31, Operation.ALTER_CONFIGS, Type.CLUSTER, CLUSTER],
  [
    "CreatePartitions",
    37,
    3,
    { topics: [{ name: "bills", count: 2, assignments: null }] },
    29,
    Operation.ALTER,
    Type.TOPIC,
    "bills",
  ],
  [
    "ElectLeaders",
    43,
    2,
    { topicPartitions: [{ topic: "bills", partitions: [0] }] },
    31,
    Operation.ALTER,
    Type.CLUSTER,
    CLUSTER,
  ],
  [
    "ElectLeaders, without an error for the request",
    43,
    0,
    { topicPartitions: [{ topic: "bills", partitions: [0] }] },
    31,
    Operation.ALTER,
    Type.CLUSTER,
    CLUSTER,
  ],
  [
    "AlterPartitionReassignments",
    45,
    1,
    { topics: [{ name: "bills", partitions: [{ partitionIndex: 0, replicas: null }] }] },
    31,
    Operation.ALTER,
    Type.CLUSTER,
    CLUSTER,
  ],
  ["ListPartitionReassignments", 46, 0, { topics: null }, 31, Operation.DESCRIBE, Type.CLUSTER, CLUSTER],
  [
    "AlterClientQuotas",
    49,
    1,
    { entries: [{ entity: [{ entityType: "user", entityName: "u" }], ops: [] }] },
    31,
    Operation.ALTER_CONFIGS,
    Type.CLUSTER,
    CLUSTER,
  ],
  [
    "DescribeQuorum",
    55,
    2,
    { topics: [{ topicName: "__cluster_metadata", partitions: [{ partitionIndex: 0 }] }] },
    31,
    Operation.DESCRIBE,
    Type.CLUSTER,
    CLUSTER,
  ],
  ["UpdateFeatures", 57, 1, { featureUpdates: [], validateOnly: true }, 31, Operation.ALTER, Type.CLUSTER, CLUSTER],
  ["UnregisterController", 94, 0, { controllerId: 99 }, 31, Operation.ALTER, Type.CLUSTER, CLUSTER],
  ["UnregisterBroker", 64, 0, { brokerId: 99 }, 31, Operation.ALTER, Type.CLUSTER, CLUSTER],
  ["AddRaftVoter", 80, 0, { clusterId: "x" }, 31, Operation.ALTER, Type.CLUSTER, CLUSTER],
  ["RemoveRaftVoter", 81, 0, { clusterId: "x" }, 31, Operation.ALTER, Type.CLUSTER, CLUSTER],
])("%s", async (_what, apiKey, version, request, errorCode, operation, type, name) => {
  const user = `User:u${users++}`;
  const denied = await ask(node, apiKey, version, request, user);
  expect(codesIn(denied.response)).toContain(errorCode);
  expect(denied.answer.metadataOffset).toBeUndefined();
  await allow(user, operation, type, name);
  const allowed = await ask(node, apiKey, version, request, user);
  expect(codesIn(allowed.response).filter((code) => denials.includes(code))).toEqual(
    // Who may create a topic need not see its configuration.
    apiKey === ApiKey.CreateTopics ? [TOPIC_AUTHORIZATION_FAILED] : [],
  );
});

it("what is denied does not affect the rest of a request", async () => {
  await allow("User:some", Operation.CREATE, Type.TOPIC, "mine");
  await allow("User:some", Operation.ALTER_CONFIGS, Type.TOPIC, "mine");
  const created = await ask<CreateTopicsResponse>(
    node,
    ApiKey.CreateTopics,
    7,
    newTopics("mine", "yours"),
    "User:some",
  );
  expect(created.response.topics).toMatchObject([
    { name: "mine", errorCode: 0, numPartitions: 1, topicConfigErrorCode: 0 },
    { name: "yours", errorCode: TOPIC_AUTHORIZATION_FAILED, errorMessage: "Authorization failed." },
  ]);
  const configs = [{ name: "retention.ms", configOperation: 0, value: "1000" }];
  const resources = [
    { resourceType: 2, resourceName: "mine", configs },
    { resourceType: 2, resourceName: "orders", configs },
    { resourceType: 32, resourceName: "g", configs },
    { resourceType: 4, resourceName: "1", configs },
  ];
  const altered = await ask<IncrementalAlterConfigsResponse>(
    node,
    ApiKey.IncrementalAlterConfigs,
    1,
    { resources },
    "User:some",
  );
  expect(altered.response.responses.map(({ errorCode }) => errorCode)).toEqual([
    0,
    TOPIC_AUTHORIZATION_FAILED,
    GROUP_AUTHORIZATION_FAILED,
    CLUSTER_AUTHORIZATION_FAILED,
  ]);
});

it("deleting tells strangers neither which topics exist nor the name of an id", async () => {
  const { response: created } = await ask<CreateTopicsResponse>(
    node,
    ApiKey.CreateTopics,
    7,
    newTopics("secret", "open"),
    "User:root",
  );
  const [secret, open] = created.topics.map(({ topicId }) => topicId);
  await allow("User:stranger", Operation.DESCRIBE, Type.TOPIC, "open");
  const topics = [
    { name: "secret", topicId: ZERO_UUID },
    { name: "missing", topicId: ZERO_UUID },
    { name: null, topicId: secret },
    { name: null, topicId: open },
  ];
  const { response } = await ask<DeleteTopicsResponse>(node, ApiKey.DeleteTopics, 6, { topics }, "User:stranger");
  expect(response.responses.map(({ name, errorCode }) => [name, errorCode])).toEqual([
    ["secret", TOPIC_AUTHORIZATION_FAILED],
    ["missing", TOPIC_AUTHORIZATION_FAILED],
    [null, TOPIC_AUTHORIZATION_FAILED],
    ["open", TOPIC_AUTHORIZATION_FAILED],
  ]);
});

it("the audit log tells who has changed what, without values", async () => {
  cluster.audited.length = 0;
  await allow("User:some", Operation.READ, Type.TOPIC, "bills");
  await ask(node, ApiKey.CreateTopics, 7, newTopics("audited", "bills"), "User:root");
  await ask(node, ApiKey.CreateTopics, 7, { ...newTopics("not made"), validateOnly: true }, "User:root");
  const configs = [{ name: "retention.ms", configOperation: 0, value: "1000" }];
  const resources = [{ resourceType: 2, resourceName: "audited", configs }];
  await ask(node, ApiKey.IncrementalAlterConfigs, 1, { resources }, "User:root");
  const change = { event: "change", principal: "User:root", host: "127.0.0.1", clientId: "test", count: 1 };
  expect(cluster.audited).toEqual([
    { ...change, api: "CreateAcls", names: ["Allow User:some from * Read on Topic bills"] },
    { ...change, api: "CreateTopics", names: ["audited"] },
    { ...change, api: "IncrementalAlterConfigs", names: ["Topic audited"] },
  ]);
});
