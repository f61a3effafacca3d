import { mkdtempSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { KafkaError, SeededRandom } from "@moldau/base";
import { nodeDisk } from "@moldau/disk";
import { remedied, until } from "@moldau/e2e-support";
import { historyIdOf, packEntry, record, writeMetadataRecord } from "@moldau/metadata";
import { noContext } from "@moldau/rpc";
import { seedQuorum } from "./quorum";
import { Follower, RoleCluster } from "./testing/role-cluster";

const IDS = [201, 202, 203];
const CLUSTER_ID = "chosen-by-the-operator";
let directory: string;
let cluster: RoleCluster;

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "moldau-histories-"));
  cluster = new RoleCluster(IDS, directory, { "moldau.cluster.id": CLUSTER_ID });
});
afterEach(async () => {
  await cluster.stopAll();
  rmSync(directory, { recursive: true, maxRetries: 5 });
});

const dataOf = (id: number) => join(directory, `controller-${id}`);
const startAll = (config = {}) => Promise.all(IDS.map((id) => cluster.start(id, config)));

async function historyAt(id: number): Promise<string> {
  const { role, service } = cluster.nodes.get(id)!;
  await until(`controller ${id} is ready`, () => role.notReady().length === 0);
  const watcher = new Follower(service);
  return until(`controller ${id} has a history`, () => historyIdOf(watcher.image)).finally(() => watcher.stop());
}

/** Starts all controllers, and waits until they have one history. */
async function settle(): Promise<string> {
  await startAll();
  const [first, ...others] = await Promise.all(IDS.map(historyAt));
  expect(others).toEqual([first, first]);
  return first!;
}

/** A cluster as an import or an earlier release leaves it. */
async function storeClusterWithoutHistory(): Promise<void> {
  const snapshot = packEntry([writeMetadataRecord(record("ClusterIdRecord", { clusterId: CLUSTER_ID }))]);
  const seed = { disk: nodeDisk, voters: IDS, clusterId: CLUSTER_ID, offset: 1, epoch: 1, snapshot };
  for (const nodeId of IDS)
    await seedQuorum({ nodeId, directory: dataOf(nodeId), random: new SeededRandom(nodeId), ...seed });
}

async function unmountAll(): Promise<void> {
  await cluster.stopAll();
  for (const id of IDS) renameSync(dataOf(id), `${dataOf(id)}.volume`);
}

async function remount(id: number): Promise<void> {
  await cluster.stop(id);
  rmSync(dataOf(id), { recursive: true });
  renameSync(`${dataOf(id)}.volume`, dataOf(id));
  await cluster.start(id);
}

function logOf(data: string): Buffer[] {
  const folder = join(data, "__cluster_metadata-0");
  const names = readdirSync(folder).filter((name) => /\.(raftlog|checkpoint)$/.test(name));
  return names.map((name) => readFileSync(join(folder, name)));
}

it("gives a stored cluster one history, also on a controller that returns later, and keeps it", async () => {
  await storeClusterWithoutHistory();
  await Promise.all([cluster.start(201), cluster.start(202)]);
  const history = await historyAt(201);
  await cluster.start(203);
  expect(await historyAt(203)).toBe(history);
  await cluster.stopAll();
  expect(await settle()).toBe(history);
});

it.each([
  ["without a history", storeClusterWithoutHistory],
  ["with a history", () => storeClusterWithoutHistory().then(settle)],
])("keeps a log %s from a second cluster with the same id", async (_, prepare) => {
  await prepare();
  await unmountAll();
  cluster.format();
  const second = await settle();
  const stored = logOf(`${dataOf(201)}.volume`);
  await remount(201);
  await remedied(
    "controller-histories-differ",
    () => cluster.nodes.get(201)!.findings(),
    async (message) => {
      expect(message).toMatch(new RegExp(`controller 201 has .*controller 20[23] has history ${second}`));
      expect(cluster.nodes.get(201)!.role.notReady().join()).toContain(second);
      expect(logOf(dataOf(201))).toEqual(stored);
      await remount(202);
      await remount(203);
    },
  );
  expect(await historyAt(203)).not.toBe(second);
});

it("tells the controllers of a new cluster that their cluster ids differ", async () => {
  await Promise.all(IDS.map((id) => cluster.start(id, { "moldau.cluster.id": `generated-on-${id}` })));
  const reason = () => cluster.nodes.get(201)!.role.notReady().join();
  await until("the other ids are known", () => reason().includes("generated-on-202"));
  expect(reason()).toMatch(/controller 202 has no history id .* format all controllers with the same cluster id/);
});

it("treats the epoch of a node from another history as stale", async () => {
  await settle();
  const { service } = await cluster.active();
  const request = {
    nodeId: 1,
    nodeEpoch: 3,
    metadataOffset: 3,
    metadataEpoch: 1,
    wantFence: false,
    wantShutDown: false,
    offlineLogDirs: [],
  };
  const reply = await service.heartbeat({ historyId: "another", ...request }, noContext);
  expect(reply.errorCode).toBe(KafkaError.STALE_BROKER_EPOCH);
});

it("creates no cluster on empty mount points, and finds the original when the volumes return", async () => {
  const history = await settle();
  await unmountAll();
  await startAll();
  for (const { role } of cluster.nodes.values())
    expect(role.notReady().join()).toContain("If its volume is missing, mount it");
  await remount(201);
  await remount(202);
  // The third still has an empty directory, and joins.
  expect(await historyAt(203)).toBe(history);
});

const KAFKA = { listeners: "CONTROLLER://:10201,RPC://:10201", "controller.listener.names": "CONTROLLER" };
const DYNAMIC = {
  listeners: "RPC://127.0.0.1:10201",
  "controller.quorum.voters": "",
  "controller.quorum.bootstrap.servers": "127.0.0.1:10201",
  "moldau.controller.initial.voters": "201@127.0.0.1:10201",
};

it.each([
  ["Kafka's configuration", KAFKA],
  ["a dynamic quorum", DYNAMIC],
])("starts the only voter of %s only in a formatted directory", async (_, config) => {
  cluster = new RoleCluster([201], join(directory, "alone"), config);
  await expect(cluster.start(201)).rejects.toMatchObject({
    name: "DataDirectoryError",
    message: expect.stringContaining("kafka-storage format") as string,
  });
  writeFileSync(join(directory, "alone", "controller-201", "bootstrap.checkpoint"), "");
  await cluster.start(201);
  await historyAt(201);
});
