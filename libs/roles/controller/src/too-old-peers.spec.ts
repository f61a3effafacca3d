// The requests below have the fields that release 0.6 sends.
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join as joinPath } from "node:path";
import { KafkaError, ZERO_UUID } from "@moldau/base";
import { until } from "@moldau/e2e-support";
import { hasTooOldController, imageOf, record } from "@moldau/metadata";
import { noContext } from "@moldau/rpc";
import { beat, Follower, join, RoleCluster } from "./testing/role-cluster";

const UPGRADE_PATH = "runs a release before 0\\.7.* to 0\\.7 first, or stop all processes";
let directory: string;
let cluster: RoleCluster;

beforeEach(() => (directory = mkdtempSync(joinPath(tmpdir(), "moldau-too-old-"))));
afterEach(async () => {
  await cluster.stopAll();
  rmSync(directory, { recursive: true, maxRetries: 5 });
});

async function startController() {
  cluster = new RoleCluster([201], directory);
  await cluster.start(201);
  return cluster.active();
}

it.each(["broker", "coordinator", "gateway"])(
  "rejects a %s with the upgrade path, and stores nothing",
  async (role) => {
    const node = await startController();
    const request = {
      nodeId: 1,
      clusterId: "",
      incarnationId: ZERO_UUID,
      roles: [role],
      endpoints: [],
      logDirs: [],
      previousNodeEpoch: -1,
      previousIncarnationIds: [],
      shareVersion: 2,
      mirrorVersion: 1,
      tenantVersion: 1,
    };
    const reply = await node.service.registerNode(request, noContext);
    expect(reply.errorCode).toBe(KafkaError.INVALID_REGISTRATION);
    expect(reply.errorMessage).toMatch(new RegExp(`^Node 1 ${UPGRADE_PATH}`));

    await join(node, 2);
    const watcher = new Follower(node.service);
    await until("node 2", () => watcher.image.brokers.has(2)).finally(() => watcher.stop());
    expect(watcher.image.brokers.has(1)).toBe(false);
    expect(watcher.image.features.get("moldau.queue.version")).toBe(1);
  },
);

it("makes a running node register again, and lets its successor replace the stored registration", async () => {
  const node = await startController();
  const { nodeEpoch } = await join(node, 1);
  const heartbeat = { nodeId: 1, nodeEpoch, metadataOffset: nodeEpoch, wantFence: false, wantShutDown: false };
  const reply = await node.service.heartbeat({ ...heartbeat, offlineLogDirs: [] }, noContext);
  expect(reply.errorCode).toBe(KafkaError.STALE_BROKER_EPOCH);

  const successor = await join(node, 1, ["broker"], { incarnationId: "B".repeat(21) + "A" });
  expect(await beat(node, 1, successor.nodeEpoch)).toMatchObject({ errorCode: KafkaError.NONE, isFenced: false });
});

it("elects no leader with a controller that does not identify its log, and gives the upgrade path", async () => {
  cluster = new RoleCluster([201, 202], directory);
  cluster.withoutIdentity.add(202);
  const [{ role }] = await Promise.all([cluster.start(201), cluster.start(202)]);
  const reason = await until("the reason", () => role.notReady().find((each) => each.includes("0.7")));
  expect(reason).toMatch(new RegExp(`no leader. Controller 202 ${UPGRADE_PATH}`));

  cluster.withoutIdentity.clear();
  await until("a leader after the upgrade", () => role.notReady().length === 0);
});

it("lets a node recognize a controller that has registered it without a history id", async () => {
  const node = await startController();
  await join(node, 1);
  const watcher = new Follower(node.service);
  const registration = await until("node 1", () => watcher.image.brokers.get(1)).finally(() => watcher.stop());
  expect(hasTooOldController(watcher.image, registration)).toBe(false);

  const { incarnationId } = registration;
  const fields = { brokerEpoch: 1, endPoints: [], rack: null, logDirs: [], fenced: true, inControlledShutdown: false };
  const old = imageOf([record("RegisterBrokerRecord", { brokerId: 1, incarnationId, ...fields })], watcher.image);
  expect(hasTooOldController(old, registration)).toBe(true);
  // A cluster that was stopped whole has the registration of the previous process.
  expect(hasTooOldController(old, { nodeId: 1, incarnationId: ZERO_UUID })).toBe(false);
});
