// Many groups on one coordinator process: latency and cost of heartbeats.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { KafkaError } from "@moldau/base";
import { build as buildHistogram } from "hdr-histogram-js";
import { anonymousMb } from "../figures/memory";
import type { Cluster } from "../../../verify/conformance/cluster.mjs";
import { coordinatorOf, inGroupsOf } from "./coordinators";
import { LoadMember } from "./group-member";
import { cpuSeconds, pidOfRole } from "../figures/process";

export interface HeartbeatPlan {
  groups: number;
  members: number;
  everyMs: number;
  seconds: number;
  /** Folder for the coordinator's CPU profile; undefined: no profile. */
  profileDirectory: string | undefined;
}

export interface HeartbeatResult {
  joinedMs: number;
  perSecond: number;
  p50Ms: number;
  p99Ms: number;
  maxMs: number;
  /** Delay of the load generator itself, which a busy machine adds to every answer. */
  generatorP99Ms: number;
  /** Cores used by each process, including the load generator. */
  cores: Map<string, number>;
  memoryMb: number;
  /** Number of failed heartbeats by error code. */
  errors: Map<number, number>;
  profile: string | undefined;
}

const joiningAtOnce = 200;
const tickMs = 5;

export async function measureHeartbeats(cluster: Cluster, plan: HeartbeatPlan): Promise<HeartbeatResult> {
  const address = cluster.bootstrap.split(",")[0]!;
  const joiningFrom = performance.now();
  const members: LoadMember[] = [];
  const names = Array.from({ length: plan.groups }, (_, i) => `bench-${i}`);
  // Members keep sending heartbeats while others join.
  const keeping = setInterval(() => {
    for (const member of members) void member.heartbeat();
  }, plan.everyMs);
  await inGroupsOf(joiningAtOnce, names, async (name, i) => {
    const door = await coordinatorOf(address, name);
    // The remainder is distributed over the first groups.
    const count = Math.floor(plan.members / plan.groups) + (i < plan.members % plan.groups ? 1 : 0);
    const own = await Promise.all(Array.from({ length: count }, () => LoadMember.open(name, door, 30_000)));
    await Promise.all(own.map((member) => member.enter()));
    members.push(...own);
  });
  clearInterval(keeping);
  const joinedMs = performance.now() - joiningFrom;

  const times = buildHistogram({ highestTrackableValue: 600_000_000 });
  const lateness = buildHistogram({ highestTrackableValue: 600_000_000 });
  const errors = new Map<number, number>();
  let measuring = false;
  let counted = 0;
  const startMs = performance.now();
  const dueMs = members.map(() => startMs + Math.random() * plan.everyMs);
  const beat = async (member: LoadMember) => {
    const sentMs = performance.now();
    const code = await member.heartbeat();
    if (!measuring) return;
    times.recordValue(Math.round((performance.now() - sentMs) * 1000));
    counted++;
    if (code !== KafkaError.NONE) errors.set(code, (errors.get(code) ?? 0) + 1);
  };
  const beating = setInterval(() => {
    const nowMs = performance.now();
    for (let i = 0; i < members.length; i++) {
      if (dueMs[i]! > nowMs) continue;
      if (measuring) lateness.recordValue(Math.round((nowMs - dueMs[i]!) * 1000));
      dueMs[i] = dueMs[i]! + plan.everyMs;
      void beat(members[i]!);
    }
  }, tickMs);
  // Two rounds to warm up the compiled code.
  await delay(2 * plan.everyMs);
  const pids = new Map([
    ...cluster.roles().map((role) => [role, pidOfRole(cluster.dir, role)] as const),
    ["load generator", process.pid] as const,
  ]);
  const coordinator = pids.get("coordinator-101")!;
  if (plan.profileDirectory !== undefined) process.kill(coordinator, "SIGUSR2");
  const before = new Map([...pids].map(([role, pid]) => [role, cpuSeconds(pid)]));
  const fromMs = performance.now();
  measuring = true;
  await delay(plan.seconds * 1000);
  measuring = false;
  const seconds = (performance.now() - fromMs) / 1000;
  const cores = new Map([...pids].map(([role, pid]) => [role, (cpuSeconds(pid) - before.get(role)!) / seconds]));
  clearInterval(beating);
  let profile: string | undefined;
  if (plan.profileDirectory !== undefined) {
    process.kill(coordinator, "SIGUSR2");
    await delay(3_000);
    profile = readFileSync(join(plan.profileDirectory, `${coordinator}.cpuprofile`), "utf8");
  }
  const memoryMb = anonymousMb(coordinator);
  for (const member of members) member.close();
  const ms = (histogram: typeof times, percentile: number) => histogram.getValueAtPercentile(percentile) / 1000;
  return {
    joinedMs,
    perSecond: counted / seconds,
    p50Ms: ms(times, 50),
    p99Ms: ms(times, 99),
    maxMs: times.maxValue / 1000,
    generatorP99Ms: ms(lateness, 99),
    cores,
    memoryMb,
    errors,
    profile,
  };
}

const delay = (ms: number) => new Promise<void>((resolve) => setTimeout(resolve, ms));
