// Outages of all brokers, after which partitions must be offline exactly as long as they have a reason.
import { renameSync, rmSync } from "node:fs";
import { createAdmin } from "@moldau/client";
import { holdsWithin } from "@moldau/e2e-support";
import { delay } from "../cluster/machine";
import type { Node } from "../cluster/nodes";
import { shuffle } from "../cluster/random";
import { dataOf, witnessesOf } from "./damage";
import type { FaultEnvironment, Heal } from "./fault-environment";

/** Covers the start of the processes, and the session of a broker that does not return. */
const electionMs = 90_000;
/** The time in which an empty replica could be elected. */
const withoutVolumesMs = 3_000;

/** The brokers start on empty directories. No partition may have a leader until the first volume returns, and then all must. */
export async function unmountVolumes(
  env: FaultEnvironment,
  brokers: readonly Node[],
  inSync: () => Promise<boolean>,
): Promise<Heal> {
  if (!(await isHealthy(env, inSync))) return () => Promise.resolve();
  await Promise.all(brokers.map((node) => node.kill()));
  for (const node of brokers) {
    renameSync(dataOf(node), volumeOf(node));
    node.start();
  }
  return async () => {
    await env.cluster.becomeReady(electionMs);
    await delay(withoutVolumesMs);
    if ((await leadersOf(env))?.some((leader) => leader >= 0))
      env.problems.push("a partition had a leader while all volumes were missing");
    for (const [at, node] of shuffle(env.random, brokers).entries()) {
      // A later volume would replace records that only the first broker and this one have.
      if (at > 0) await inSync();
      await node.kill();
      rmSync(dataOf(node), { recursive: true });
      renameSync(volumeOf(node), dataOf(node));
      node.start();
      if (at === 0) await expectLeaders(env, `the volume of ${node.name} had returned`);
      await env.cluster.becomeReady(electionMs);
    }
  };
}

/**
 * All brokers and controllers fail at once. One controller returns only when all partitions have leaders, and so does one broker if
 * the others are enough witnesses. With synced writes and disks of their own, they lose power.
 */
export async function blackOut(
  env: FaultEnvironment,
  brokers: readonly Node[],
  inSync: () => Promise<boolean>,
): Promise<Heal> {
  if (!(await isHealthy(env, inSync))) return () => Promise.resolve();
  const controllers = env.cluster.nodes.filter(({ role }) => role === "controller");
  const nodes = [...brokers, ...controllers];
  const lateBrokers = witnessesOf(brokers[0]!) < brokers.length ? [env.random.pick(brokers)] : [];
  const late = [...lateBrokers, env.random.pick(controllers)];
  const disks = env.durability === "fsync" ? nodes.flatMap(({ name }) => env.disks.get(name) ?? []) : [];
  for (const node of nodes) node.pause();
  for (const disk of disks) await disk.cutPower();
  await Promise.all(nodes.map((node) => node.kill()));
  return async () => {
    for (const disk of disks) await disk.restorePower();
    for (const node of nodes) if (!late.includes(node)) node.start();
    await expectLeaders(env, `only ${late[0]!.name} was down`, lateBrokers[0]);
    for (const node of late) node.start();
  };
}

function volumeOf(node: Node): string {
  return `${dataOf(node)}.volume`;
}

async function isHealthy(env: FaultEnvironment, inSync: () => Promise<boolean>): Promise<boolean> {
  await env.cluster.becomeReady(electionMs);
  if (await inSync()) return true;
  env.say("fault skipped: a replica is not in sync, so that a partition could have a reason to wait for it");
  return false;
}

async function expectLeaders(env: FaultEnvironment, situation: string, absent?: Node): Promise<void> {
  // Until the controllers run, gateways serve the leaders from before the outage.
  const isRunning = (leader: number) => leader >= 0 && env.cluster.nodeOf(leader) !== absent;
  const isOnline = async () => (await leadersOf(env))?.every(isRunning) ?? false;
  if (await holdsWithin(isOnline, electionMs)) env.say(`all partitions have leaders, while ${situation}`);
  else env.problems.push(`a partition stayed offline without a reason: ${situation}`);
}

/** Undefined if no gateway responds. */
async function leadersOf({ cluster, topics }: FaultEnvironment): Promise<number[] | undefined> {
  const admin = createAdmin({ bootstrap: cluster.bootstrap, clientId: "chaos", timeoutMs: 2_000 });
  const described = await admin.describeTopics(topics.map(({ name }) => name)).catch(() => undefined);
  await admin.close();
  return described?.flatMap(({ partitions }) => partitions.map(({ leader }) => leader));
}
