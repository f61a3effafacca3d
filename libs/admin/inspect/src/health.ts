import { STOPPED_BY_RESTORE } from "@moldau/base";
import type { Admin, BrokerLogDirs, ClusterNode, TopicDescription } from "@moldau/client";
import { partitionName } from "./offsets";
import { partitionStorageOf, type StorageFigures, storageProblemsOf, totalStorageOf } from "./tiered-storage";
import { findStuckDeadLetters, type StuckDeadLetters } from "./stuck-dead-letters";

export interface Health {
  /** degraded: all partitions can be read and written, but with less redundancy than configured. */
  status: "healthy" | "degraded" | "unhealthy";
  /** The running nodes of all roles. */
  nodes: number[];
  /** The running nodes by role. */
  roles: Record<string, number[]>;
  /** The active controller; -1 if there is none. */
  controllerId: number;
  quorum: { leaderId: number; voters: { id: number; behind: number; silentMs: number }[] } | null;
  topics: number;
  partitions: number;
  /** Partitions without a leader: neither readable nor writable. */
  offlinePartitions: string[];
  /** Fewer in-sync replicas than min.insync.replicas: acks=all fails. */
  underMinIsrPartitions: string[];
  /** Fewer in-sync replicas than replicas. */
  underReplicatedPartitions: string[];
  /** Partitions that are being reassigned, which is no problem. */
  reassigningPartitions: string[];
  /** Log directories that reject writes because their disk is full. */
  fullLogDirs: FullLogDir[];
  /** Absent if no partition uses tiered storage. */
  tieredStorage?: StorageFigures;
  /** One line each, the worst first. */
  problems: string[];
}

export interface FullLogDir {
  brokerId: number;
  path: string;
}

export interface HealthFacts {
  nodes: readonly Pick<ClusterNode, "nodeId" | "roles" | "state">[];
  controllerId: number;
  quorum:
    | {
        leaderId: number;
        highWatermark: number;
        voters: readonly { id: number; logEndOffset: number; lastFetchTimestamp?: number }[];
      }
    | undefined;
  topics: readonly TopicDescription[];
  /** Undefined where the cluster is too old to report it. */
  reassigning?: readonly { topic: string; partition: number; adding: readonly number[] }[];
  /** By topic; only for topics with replicas out of sync. */
  minInSync: ReadonlyMap<string, number>;
  fullLogDirs?: readonly FullLogDir[];
  logDirs?: readonly BrokerLogDirs[];
  stuckDeadLetters?: readonly StuckDeadLetters[];
}

/** A controller that the leader has not heard from for so long is down or disconnected. */
const SILENT_MS = 5000;
/** A broker that was just killed is still listed, and must not delay the verdict for long. */
const FINDINGS_WAIT_MS = 2000;
/** As in marker.ts of the room `backup`, which is too large to load for a name. */
const RESTORE_MARKER = "moldau-restore-unfinished-";

/** Asks a cluster for the facts and assesses them. */
export async function examineHealth(admin: Admin): Promise<Health> {
  const [{ nodes, controllerId, quorum }, topics, reassigning] = await Promise.all([
    admin.describeNodes(),
    admin.describeTopics(),
    admin.listReassignments().catch(() => []),
  ]);
  const lacking = topics.filter((topic) => topic.partitions.some(({ isr, replicas }) => isr.length < replicas.length));
  const names = lacking.map(({ name }) => name);
  const values = await admin.topicConfigValues(names, "min.insync.replicas").catch(() => []);
  const minInSync = new Map([...values].map(([name, value]) => [name, Number(value)]));
  const brokers = nodes.filter(({ state, roles }) => state === "up" && roles.includes("broker"));
  const stuck = orNothing(findStuckDeadLetters(admin, topics));
  const logDirs = (await Promise.all(brokers.map(({ nodeId }) => logDirsOf(admin, nodeId)))).flat();
  const fullLogDirs = logDirs.flatMap(fullLogDirsOf);
  return assessHealth({
    nodes,
    controllerId,
    quorum,
    topics,
    reassigning,
    minInSync,
    fullLogDirs,
    logDirs,
    stuckDeadLetters: await stuck,
  });
}

/** Empty if the broker does not respond, or this user may not describe the cluster. */
export function logDirsOf(admin: Admin, brokerId: number): Promise<BrokerLogDirs[]> {
  return orNothing(admin.describeLogDirs([brokerId]));
}

/** Empty if the request fails or is slow. */
async function orNothing<T>(findings: Promise<T[]>): Promise<T[]> {
  let timer: NodeJS.Timeout | undefined;
  const late = new Promise<[]>((resolve) => (timer = setTimeout(() => resolve([]), FINDINGS_WAIT_MS)));
  const found = await Promise.race([findings.catch(() => []), late]);
  clearTimeout(timer);
  return found;
}

function fullLogDirsOf({ brokerId, dirs }: BrokerLogDirs): FullLogDir[] {
  const full = dirs.filter(({ totalBytes, usableBytes }) => totalBytes > 0 && usableBytes === 0);
  return full.map(({ path }) => ({ brokerId, path }));
}

/** Assesses a cluster from what any client may ask for. */
export function assessHealth(facts: HealthFacts): Health {
  const running = facts.nodes.filter(({ state }) => state === "up").sort((a, b) => a.nodeId - b.nodeId);
  const roles: Health["roles"] = {};
  for (const node of running) for (const role of node.roles) (roles[role] ??= []).push(node.nodeId);
  const brokers = roles["broker"] ?? [];
  const offline: string[] = [];
  const underMinIsr: string[] = [];
  const underReplicated: string[] = [];
  const adding = new Map((facts.reassigning ?? []).map((each) => [partitionName(each), each.adding]));
  const missing = new Set<number>();
  for (const topic of facts.topics) {
    for (const partition of topic.partitions) {
      const name = partitionName({ topic: topic.name, partition: partition.partition });
      if (partition.leader < 0) offline.push(name);
      else if (partition.isr.length < (facts.minInSync.get(topic.name) ?? 0)) underMinIsr.push(name);
      // A replica that is being added need not be in sync yet.
      const lacking = (id: number) => !partition.isr.includes(id) && !adding.get(name)?.includes(id);
      if (partition.replicas.some(lacking)) underReplicated.push(name);
      for (const id of partition.replicas) if (!brokers.includes(id)) missing.add(id);
    }
  }
  // The leader's own entry has the current time of its clock.
  const leader = facts.quorum?.voters.find(({ id }) => id === facts.quorum?.leaderId);
  const nowMs = leader?.lastFetchTimestamp ?? -1;
  const quorum = facts.quorum && {
    leaderId: facts.quorum.leaderId,
    voters: facts.quorum.voters.map(({ id, logEndOffset, lastFetchTimestamp: heardMs = -1 }) => ({
      id,
      behind: logEndOffset < 0 ? -1 : Math.max(0, facts.quorum!.highWatermark - logEndOffset),
      silentMs: nowMs >= 0 && heardMs >= 0 ? Math.max(0, nowMs - heardMs) : 0,
    })),
  };
  const broken: string[] = [];
  const weak: string[] = [];
  if (brokers.length === 0) broken.push("no broker is up");
  if (roles["coordinator"] === undefined && facts.nodes.some((node) => node.roles.includes("coordinator"))) {
    broken.push("no coordinator is running: groups and transactions are unavailable");
  }
  if (facts.controllerId < 0 && !(quorum && quorum.leaderId >= 0)) broken.push("no controller is active");
  if (quorum && quorum.leaderId < 0) broken.push("the controller quorum has no leader");
  if (offline.length > 0) broken.push(`${count(offline.length, "partition")} offline: ${listed(offline)}`);
  if (underMinIsr.length > 0) {
    broken.push(`${count(underMinIsr.length, "partition")} below min.insync.replicas: ${listed(underMinIsr)}`);
  }
  const fullLogDirs = [...(facts.fullLogDirs ?? [])];
  if (fullLogDirs.length > 0) {
    const where = fullLogDirs.map(({ brokerId, path }) => `${path} of broker ${brokerId}`);
    broken.push(`${count(where.length, "disk")} full, so writes are rejected until space is freed: ${listed(where)}`);
  }
  if (missing.size > 0) {
    const ids = [...missing].sort((a, b) => a - b);
    weak.push(`${count(ids.length, "node")} with replicas not running: ${ids.join(", ")}`);
  }
  if (underReplicated.length > 0) {
    weak.push(`${count(underReplicated.length, "partition")} under-replicated: ${listed(underReplicated)}`);
  }
  const stored = partitionStorageOf(facts.logDirs ?? []);
  weak.push(...storageProblemsOf(facts.logDirs ?? []));
  const silent =
    quorum?.voters.filter(({ behind, silentMs }) => behind < 0 || silentMs > SILENT_MS).map(({ id }) => id) ?? [];
  if (silent.length > 0) weak.push(`${count(silent.length, "controller")} not responding: ${silent.join(", ")}`);
  for (const { groupId, records, reason } of facts.stuckDeadLetters ?? []) {
    weak.push(`share group ${groupId} cannot write ${count(records, "dead letter")}: ${reason}`);
  }
  for (const { name } of facts.topics) {
    if (name.startsWith(RESTORE_MARKER))
      weak.push(`a restore is unfinished (topic ${name}); moldau restore resumes it`);
    if (name.endsWith(STOPPED_BY_RESTORE))
      weak.push(
        `a restore has stopped a streams application; reset it, or delete the topic ${name} to accept its state`,
      );
  }
  return {
    status: broken.length > 0 ? "unhealthy" : weak.length > 0 ? "degraded" : "healthy",
    nodes: running.map(({ nodeId }) => nodeId),
    roles,
    controllerId: facts.controllerId,
    quorum: quorum ?? null,
    topics: facts.topics.length,
    partitions: facts.topics.reduce((sum, topic) => sum + topic.partitions.length, 0),
    offlinePartitions: offline,
    underMinIsrPartitions: underMinIsr,
    underReplicatedPartitions: underReplicated,
    reassigningPartitions: [...adding.keys()],
    fullLogDirs,
    ...(stored.length > 0 && { tieredStorage: totalStorageOf(stored) }),
    problems: [...broken, ...weak],
  };
}

function count(number: number, noun: string): string {
  return `${number} ${noun}${number === 1 ? "" : "s"}`;
}

function listed(names: readonly string[]): string {
  return names.length <= 5 ? names.join(", ") : `${names.slice(0, 5).join(", ")} and ${names.length - 5} more`;
}
