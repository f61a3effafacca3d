import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { KafkaError } from "@moldau/base";
import { leavesTurns, story, turnsOf } from "@moldau/e2e-support";
import { noContext } from "@moldau/rpc";
import { ApiKey } from "@moldau/protocol";
import { ask, type ControllerNode, join as register, RoleCluster } from "./testing/role-cluster";

// Large requests take longer, but must not block the event loop for longer.

const PARTITIONS = 5_000;
const BROKERS = [1, 2, 3, 4];
const directory = mkdtempSync(join(tmpdir(), "large-requests-"));
const cluster = new RoleCluster([201], directory, { "broker.session.timeout.ms": "600000" });
let node: ControllerNode;
const epochs = new Map<number, number>();

beforeAll(async () => {
  node = await cluster.start(201);
  await cluster.active();
  for (const nodeId of BROKERS) epochs.set(nodeId, (await register(node, nodeId)).nodeEpoch);
});
afterAll(async () => {
  await cluster.stopAll();
  rmSync(directory, { recursive: true, force: true });
});

const heartbeat = (nodeId: number, wantFence: boolean) =>
  node.service.heartbeat(
    {
      nodeId,
      nodeEpoch: epochs.get(nodeId)!,
      metadataOffset: 1e9,
      metadataEpoch: 1,
      wantFence,
      wantShutDown: false,
      offlineLogDirs: [],
    },
    noContext,
  );

async function snapshotForANewWatcher(): Promise<void> {
  const request = { nodeId: 9, fromOffset: 0, clusterId: "" };
  for await (const { snapshotEnd } of node.service.watchMetadata(request, noContext)) if (snapshotEnd) return;
}

const topic = (name: string, numPartitions: number) => ({
  name,
  numPartitions,
  replicationFactor: 3,
  assignments: [],
  configs: [],
});

/** Sends a request, which must succeed. */
async function done(apiKey: number, version: number, request: object): Promise<void> {
  const { response } = await ask<object>(node, apiKey, version, { timeoutMs: 30_000, validateOnly: false, ...request });
  const codes = JSON.stringify(response).match(/"errorCode":-?\d+/g);
  expect(new Set(codes)).toEqual(new Set(['"errorCode":0']));
}

const requests: [string, (round: number) => Promise<unknown>][] = [
  [
    "a topic with many partitions is created",
    (round) => done(ApiKey.CreateTopics, 4, { topics: [topic(`large-${round}`, PARTITIONS)] }),
  ],
  [
    "many topics are created and deleted",
    async (round) => {
      const topics = Array.from({ length: 1_000 }, (_, i) => topic(`small-${round}-${i}`, 3));
      await done(ApiKey.CreateTopics, 4, { topics });
      await done(ApiKey.DeleteTopics, 5, { topicNames: topics.map(({ name }) => name) });
    },
  ],
  [
    "many groups are configured",
    (round) =>
      done(ApiKey.IncrementalAlterConfigs, 1, {
        resources: Array.from({ length: PARTITIONS }, (_, i) => ({
          resourceType: 32,
          resourceName: `group-${round}-${i}`,
          configs: [{ name: "consumer.session.timeout.ms", configOperation: 0, value: "50000" }],
        })),
      }),
  ],
  [
    "many partitions are reassigned",
    (round) =>
      done(ApiKey.AlterPartitionReassignments, 0, {
        topics: [
          {
            name: "large-0",
            partitions: Array.from({ length: PARTITIONS }, (_, partitionIndex) => ({
              partitionIndex,
              replicas: [0, 1, 2].map((turn) => BROKERS[(partitionIndex + round + turn) % BROKERS.length]!),
            })),
          },
        ],
      }),
  ],
  [
    "a broker with many partitions is fenced and unfenced",
    async (round) => {
      // A fenced broker has left the ISRs, so fencing it again would change few partitions.
      const nodeId = BROKERS.at(-1 - round)!;
      expect((await heartbeat(nodeId, true)).isFenced).toBe(true);
      expect((await heartbeat(nodeId, false)).isFenced).toBe(false);
    },
  ],
  [
    "all preferred leaders are elected",
    () => ask(node, ApiKey.ElectLeaders, 2, { electionType: 0, topicPartitions: null, timeoutMs: 30_000 }),
  ],
  ["a new watcher gets a snapshot", snapshotForANewWatcher],
  [
    "the controller starts again",
    async () => {
      await cluster.stopAll();
      node = await cluster.start(201);
      await cluster.active();
    },
  ],
];

const step = story("large requests to a controller whose metadata grow");

step.each(requests)("other work can run during a request", async (_, request) => {
  expect(await leavesTurns(1 / 3, request)).toBe(true);
});

step("refuses too many partitions before it places their replicas", async () => {
  const topics = Array.from({ length: 2_000 }, (_, i) => topic(`excess-${i}`, 10_000));
  const { totalMs: oneMs } = await turnsOf(() => done(ApiKey.CreateTopics, 4, { topics: [topic("allowed", 9_000)] }));
  const { totalMs } = await turnsOf(async () => {
    const request = { topics, timeoutMs: 30_000, validateOnly: false };
    const { response } = await ask<{ topics: { errorCode: number }[] }>(node, ApiKey.CreateTopics, 4, request);
    expect(new Set(response.topics.map(({ errorCode }) => errorCode))).toEqual(new Set([KafkaError.POLICY_VIOLATION]));
  });
  // Twenty million partitions.
  expect(totalMs).toBeLessThan(20 * oneMs);
});

step("shortens error messages that contain the longest possible strings", async () => {
  const long = "n".repeat(32_767);
  const configs = [{ name: "retention.ms", value: long }];
  const topics = [topic(long, 1), { ...topic("long", 1), configs }];
  const request = { topics, timeoutMs: 30_000, validateOnly: false };
  const { response } = await ask<{ topics: { errorCode: number }[] }>(node, ApiKey.CreateTopics, 4, request);
  const { INVALID_TOPIC_EXCEPTION, INVALID_CONFIG } = KafkaError;
  expect(response.topics.map(({ errorCode }) => errorCode)).toEqual([INVALID_TOPIC_EXCEPTION, INVALID_CONFIG]);
});

step("refuses what is too long for one entry of the metadata log, and creates the rest", async () => {
  const value = Array.from({ length: 2_000 }, (_, i) => `${i}:1`).join();
  const configs = [{ name: "leader.replication.throttled.replicas", value }];
  const topics = Array.from({ length: 600 }, (_, i) => ({ ...topic(`throttled-${i}`, 1), configs }));
  const request = { topics, timeoutMs: 30_000, validateOnly: false };
  const { response } = await ask<{ topics: { errorCode: number }[] }>(node, ApiKey.CreateTopics, 4, request);
  const codes = response.topics.map(({ errorCode }) => errorCode);
  expect(new Set(codes.slice(0, 50))).toEqual(new Set([KafkaError.NONE]));
  expect(codes.at(-1)).toBe(KafkaError.POLICY_VIOLATION);
});
