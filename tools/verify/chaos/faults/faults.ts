// Injects the scheduled faults into the running cluster and heals them.
import { createAdmin } from "@moldau/client";
import { holdsWithin } from "@moldau/e2e-support";
import { damageLogs } from "./damage";
import type { LoopDisk } from "./disks";
import type { FaultEnvironment, Heal } from "./fault-environment";
import { delay } from "../cluster/machine";
import { changeVoters, reassign } from "./membership";
import { blackOut, unmountVolumes } from "./outages";
import type { Cluster, Node } from "../cluster/nodes";
import { describe, type Fault, type Target } from "./schedule";

/** Without durability=fsync: how long to wait for all replicas to be in sync before a power cut. */
const inSyncTimeoutMs = 30_000;
/** A lookup of a leader that takes longer falls back to a random node. */
const lookupTimeoutMs = 2_000;

/** After its disk is healed a process may still end because of an earlier error, for this long. */
const afterDiskFaultMs = 10_000;
const isOfDisks = (name: string) => ["disk-full", "disk-error", "power-cut"].includes(name);

/** Begins a fault and returns the function that heals it. A fault that is not applicable now is skipped with a message. */
export async function inject(env: FaultEnvironment, fault: Fault): Promise<Heal> {
  const nodes = fault.class === "client" || fault.class === "membership" ? [] : await resolve(env, fault.targets);
  const whom = nodes.map(({ name }) => name).join(", ");
  env.say(`fault: ${describe(fault)}${whom === "" ? "" : ` -> ${whom}`}`);
  if (!isOfDisks(fault.class)) return begin(env, fault, nodes);
  // A broker has to survive a full disk. A controller exits, so that another voter takes over.
  const mayEnd = nodes.filter(({ role }) => fault.class !== "disk-full" || role !== "broker");
  for (const node of mayEnd) node.mayEnd(Infinity);
  const heal = await begin(env, fault, nodes);
  return async () => {
    await heal();
    for (const node of mayEnd) node.mayEnd(afterDiskFaultMs);
  };
}

async function begin(env: FaultEnvironment, fault: Fault, nodes: readonly Node[]): Promise<Heal> {
  switch (fault.class) {
    case "kill":
      await Promise.all(nodes.map((node) => node.kill()));
      return () => startAgain(nodes);
    case "pause":
      for (const node of nodes) node.pause();
      return () => {
        for (const node of nodes) node.resume();
        return Promise.resolve();
      };
    case "partition":
      cut(env, fault.cut, nodes);
      return () => {
        env.network.healAll();
        return Promise.resolve();
      };
    case "disk-full": {
      const disks = disksOf(env, nodes);
      for (const disk of disks) disk.fill();
      return () => {
        for (const disk of disks) disk.free();
        return Promise.resolve();
      };
    }
    case "disk-error":
      return failCalls(env, nodes, fault.what);
    case "power-cut":
      return cutPower(env, nodes);
    case "damage":
      return damageLogs(env, nodes, () => inSync(env));
    case "missing-volumes":
      return unmountVolumes(env, nodes, () => inSync(env));
    case "blackout":
      return blackOut(env, nodes, () => inSync(env));
    case "clock":
      for (const node of nodes) env.clocks!.step(node.name, fault.stepMs);
      return () => {
        for (const node of nodes) env.clocks!.step(node.name, 0);
        return Promise.resolve();
      };
    case "client": {
      const names = env.fleet.pick(env.random, fault.count);
      for (const name of names) {
        if (fault.what === "kill") env.fleet.crash(name);
        else env.fleet.pause(name);
      }
      return () => {
        env.fleet.resumeAll();
        return Promise.resolve();
      };
    }
    case "membership":
      return fault.what === "voters" ? changeVoters(env) : reassign(env, fault.pick);
  }
}

async function startAgain(nodes: readonly Node[]): Promise<void> {
  for (const node of nodes) node.start();
}

async function failCalls(
  env: FaultEnvironment,
  nodes: readonly Node[],
  what: "write" | "sync" | "both",
): Promise<Heal> {
  const failing = nodes.filter((node) => node.pid !== undefined);
  for (const node of failing) await env.failingCalls!.begin(node.pid!, what);
  return async () => {
    // A process that ended because of the errors has a new pid, whose calls do not fail.
    for (const node of failing) if (node.pid !== undefined) await env.failingCalls!.end(node.pid);
  };
}

/** Processes are paused first, so that none runs between the loss of its unsynced data and its kill. */
async function cutPower(env: FaultEnvironment, nodes: readonly Node[]): Promise<Heal> {
  const storing = nodes.filter(({ name }) => env.disks.has(name));
  const broker = storing.find(({ role }) => role === "broker")?.name;
  // The default settings tolerate the power failure of one machine in any state of the partitions.
  const isTolerated =
    env.durability === "fsync" || (env.durability === "default" && (env.lastPowerLoss ?? broker) === broker);
  if (broker !== undefined && !isTolerated && !(await inSync(env))) {
    env.say("fault skipped: a replica is not in sync, so that a power cut could lose records without durability=fsync");
    return () => Promise.resolve();
  }
  if (broker !== undefined) env.lastPowerLoss = broker;
  for (const node of storing) node.pause();
  for (const node of storing) await env.disks.get(node.name)!.cutPower();
  await Promise.all(storing.map((node) => node.kill()));
  return async () => {
    for (const node of storing) {
      await env.disks.get(node.name)!.restorePower();
      node.start();
    }
  };
}

/** Waits until every replica of every partition is in sync; false after `timeoutMs`. */
export async function inSync(env: { cluster: Cluster }, timeoutMs = inSyncTimeoutMs): Promise<boolean> {
  const admin = createAdmin({ bootstrap: env.cluster.bootstrap, clientId: "chaos", timeoutMs: lookupTimeoutMs });
  try {
    return await holdsWithin(async () => {
      const topics = await admin.describeTopics().catch(() => undefined);
      return (
        topics !== undefined &&
        topics.every(({ partitions }) => partitions.every((p) => p.isr.length === p.replicas.length))
      );
    }, timeoutMs);
  } finally {
    await admin.close();
  }
}

function disksOf(env: FaultEnvironment, nodes: readonly Node[]): LoopDisk[] {
  return nodes.flatMap(({ name }) => env.disks.get(name) ?? []);
}

function cut({ cluster, network }: FaultEnvironment, how: string, nodes: readonly Node[]): void {
  const inside = new Set(nodes.map(({ name }) => name));
  const addresses = (names: readonly Node[]) => names.map(({ name }) => network.addressOf(name));
  for (const node of nodes) {
    switch (how) {
      case "isolate":
        network.block(node.name, { from: "all", to: "all" });
        break;
      case "lossy":
        network.block(node.name, { from: "all", to: "all", share: 0.2 });
        break;
      case "deaf":
        network.block(node.name, { from: "all", to: [] });
        break;
      case "mute":
        network.block(node.name, { from: [], to: "all" });
        break;
      default: {
        const lost = cluster.nodes.filter((other) =>
          how === "pair" ? inside.has(other.name) && other !== node : !inside.has(other.name),
        );
        network.block(node.name, { from: addresses(lost), to: addresses(lost) });
      }
    }
  }
}

/** The processes that the targets currently refer to, without duplicates. */
async function resolve(env: FaultEnvironment, targets: readonly Target[]): Promise<Node[]> {
  const found = new Set<Node>();
  for (const target of targets) {
    if (target === "all") for (const node of env.cluster.nodes) found.add(node);
    else if (target.startsWith("all:")) {
      for (const node of env.cluster.nodes) if (node.role === target.slice(4)) found.add(node);
    } else if (target === "active-controller") found.add(await activeController(env));
    else if (target.startsWith("leader:")) found.add(await leaderOf(env, Number(target.slice(7))));
    else found.add(env.cluster.node(target));
  }
  return [...found];
}

async function activeController(env: FaultEnvironment): Promise<Node> {
  const fallback = env.random.pick(env.cluster.nodes.filter(({ role }) => role === "controller"));
  const quorum = await ask(env, (admin) => admin.describeQuorum());
  return env.cluster.nodeOf(quorum?.leaderId ?? -1) ?? fallback;
}

async function leaderOf(env: FaultEnvironment, pick: number): Promise<Node> {
  const fallback = env.random.pick(env.cluster.nodes.filter(({ role }) => role === "broker"));
  const all = env.topics.flatMap(({ name, partitions }) =>
    Array.from({ length: partitions }, (_, partition) => ({ name, partition })),
  );
  const wanted = all[pick % all.length]!;
  const topics = await ask(env, (admin) => admin.describeTopics([wanted.name]));
  const leader = topics?.[0]?.partitions.find(({ partition }) => partition === wanted.partition)?.leader;
  return env.cluster.nodeOf(leader ?? -1) ?? fallback;
}

async function ask<T>(
  env: FaultEnvironment,
  question: (admin: ReturnType<typeof createAdmin>) => Promise<T>,
): Promise<T | undefined> {
  const admin = createAdmin({ bootstrap: env.cluster.bootstrap, clientId: "chaos", timeoutMs: lookupTimeoutMs });
  try {
    return await Promise.race([question(admin), delay(lookupTimeoutMs).then(() => undefined)]);
  } catch {
    return undefined;
  } finally {
    await admin.close().catch(() => undefined);
  }
}
