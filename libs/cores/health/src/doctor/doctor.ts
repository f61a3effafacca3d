// The checks of `moldau doctor`. It repeats the health checks, and adds those of the setup: listeners, clocks, replication
// settings, placement, open files and the limits of tenants. The command collects the facts, and this file only judges them.

import type { HealthCheckName, HealthFinding, PipelineStage, Tenant } from "@moldau/extensions";
import { type Diagnosis, diagnosis, finding } from "@moldau/problems";
import { TENANT_LIMIT_OPTIONS } from "@moldau/tenants";
import type { Health } from "../cluster/health";
import { fixOf } from "../cluster/health-checks";
import type { BrokerLogDirs, TopicFacts } from "../cluster/health-facts";

/** Facts from the admin port of a process. */
export interface ProcessFacts {
  address: string;
  /** How far its clock is ahead of ours in milliseconds, accurate to one second. */
  clockAheadMs?: number;
  openFiles?: number;
  openFilesMax?: number;
  /** Why there are no facts. */
  problem?: string;
}

export interface DoctorFacts {
  health: Pick<Health, "checks">;
  /** The sizes and the upload lag, if the cluster uses tiered storage. */
  storageSummary?: string | undefined;
  /** Given addresses and advertised ones: undefined if they accept connections, otherwise the reason why not. */
  bootstrap: readonly { address: string; problem: string | undefined }[];
  nodes: readonly { nodeId: number; address: string; problem: string | undefined }[];
  /**
   * How far the active controller's clock is ahead of ours in milliseconds; undefined where the cluster does not report it. No
   * Kafka request reports the clocks of other processes.
   */
  controllerAheadMs: number | undefined;
  /** Undefined if this user may not see them. */
  logDirs: readonly BrokerLogDirs[] | undefined;
  topics: readonly TopicFacts[];
  /** `min.insync.replicas`, by topic. */
  minInSync: ReadonlyMap<string, number>;
  brokers: number;
  /** All brokers run on one machine and in one rack, as those of `moldau up` do. */
  isOneMachine?: boolean;
  /** Names the partitions whose replicas could be placed more safely. */
  placementProblem: string | undefined;
  /** The voters of the metadata quorum with the machines that they are on; none if the cluster does not tell. */
  voters: readonly { id: number; host: string }[];
  processes: readonly ProcessFacts[];
  /** The tenants that this user may see. */
  tenants?: readonly Tenant[] | undefined;
  /** The stages of the pipeline that this user may see. */
  stages?: readonly Pick<PipelineStage, "kind" | "name" | "formerDefaults">[] | undefined;
}

/** Larger differences make timestamps, retention and transaction timeouts hard to explain. */
const CLOCK_WARNING_MS = 2_000;
/** Kafka rejects records more than an hour ahead of the broker's clock. */
const CLOCK_ERROR_MS = 60_000;
/** If one of these is degraded, clients are still served. */
const TOLERABLE: readonly HealthCheckName[] = [
  "controllers",
  "brokers",
  "coordinators",
  "gateways",
  "replication",
  "bucket",
  "restore",
];
const FREE_DISK_SHARE_ERROR = 0.05;
/** Each segment needs up to three open files, each client a socket. */
const OPEN_FILES_MIN = 10_000;
const OPEN_FILES_USED_SHARE_MAX = 0.8;
/** The limits on what a tenant stores permanently, and thereby takes from other tenants. */
const NEEDED_LIMITS = ["partitions", "storedBytes", "groups", "transactionalIds", "users", "acls"] as const;

/** Finds common problems; passed checks are listed too. */
export function diagnose(facts: DoctorFacts): Diagnosis[] {
  return [
    ...reachability(facts),
    ...clocks(facts),
    ...sharedChecks(facts),
    ...replicationSettings(facts),
    ...placement(facts),
    ...quorum(facts),
    ...openFiles(facts.processes),
    ...tenantLimits(facts),
    ...keptDefaults(facts),
  ];
}

function reachability({ bootstrap, nodes }: DoctorFacts): Diagnosis[] {
  const check = "listeners";
  const findings: Diagnosis[] = bootstrap.flatMap(({ address, problem }) =>
    problem === undefined ? [] : diagnosis("bootstrap-unreachable", { address, problem }),
  );
  for (const { nodeId, address, problem } of nodes) {
    if (problem !== undefined) findings.push(diagnosis("advertised-address-unreachable", { nodeId, address, problem }));
  }
  return findings.some(({ level }) => level === "error")
    ? findings
    : [...findings, { check, level: "ok", message: `all ${nodes.length} advertised addresses are reachable` }];
}

function clocks({ controllerAheadMs, processes }: DoctorFacts): Diagnosis[] {
  const check = "clocks";
  const known = [
    ...(controllerAheadMs === undefined ? [] : [{ who: "the active controller", aheadMs: controllerAheadMs }]),
    ...processes.flatMap(({ address, clockAheadMs }) =>
      clockAheadMs === undefined ? [] : [{ who: address, aheadMs: clockAheadMs }],
    ),
  ];
  if (known.length === 0) {
    return [{ check, level: "skipped", message: "the cluster does not report its time; use --admin for each process" }];
  }
  const skewed = known.filter(({ aheadMs }) => Math.abs(aheadMs) > CLOCK_WARNING_MS);
  if (skewed.length === 0) {
    return [
      {
        check,
        level: "ok",
        message: `${known.length === 1 ? known[0]!.who : `${known.length} clocks`} within 2 s of this machine's`,
      },
    ];
  }
  return skewed.map((each) => diagnosis("clock-skew", { isMild: Math.abs(each.aheadMs) <= CLOCK_ERROR_MS, ...each }));
}

/** The checks of `moldau cluster health`. A problem that affects several checks is listed once. */
function sharedChecks(facts: DoctorFacts): Diagnosis[] {
  const { checks } = facts.health;
  const reasons = new Set<string>();
  return checks.flatMap(({ name, status, summary, findings }): Diagnosis[] => {
    const check = name === "bucket" ? "tiered storage" : name;
    if (status === "ok" || (status === "unused" && name === "replication"))
      return [{ check, level: "ok", message: (name === "bucket" && facts.storageSummary) || summary }];
    return findings.flatMap((found): Diagnosis[] => {
      const { message, id } = found;
      const level = levelOf(found, facts);
      if (level === "skipped") return [{ check, level, message, id }];
      if (reasons.has(message)) return [];
      reasons.add(message);
      if (found.isSelfContained) return [{ check, level, message, id }];
      return [
        {
          check,
          level,
          message,
          fix: found.level === "unreachable" ? "start that node, or check its log" : fixOf(name),
          id,
        },
      ];
    });
  });
}

/** Translates the level of a health finding into the doctor's. A warning about disks becomes an error if a disk is nearly full. */
function levelOf({ check, level, subject }: HealthFinding, { logDirs = [] }: DoctorFacts): Diagnosis["level"] {
  if (level === "denied" || level === "unsupported") return "skipped";
  if (level === "unhealthy" || (level === "degraded" && !TOLERABLE.includes(check))) return "error";
  const dirs = check === "disks" ? logDirs.find(({ brokerId }) => String(brokerId) === subject)?.dirs : [];
  return dirs?.some(({ usableBytes, totalBytes }) => usableBytes / totalBytes < FREE_DISK_SHARE_ERROR)
    ? "error"
    : "warning";
}

/** Accepts single replicas where all brokers share one machine: further ones would fail together with them. */
function replicationSettings({ topics, minInSync, brokers, isOneMachine }: DoctorFacts): Diagnosis[] {
  const findings: Diagnosis[] = [];
  const factorOf = (topic: TopicFacts) => Math.max(0, ...topic.partitions.map(({ replicas }) => replicas.length));
  const single = topics.filter((topic) => brokers >= 3 && !isOneMachine && factorOf(topic) === 1);
  if (single.length > 0) findings.push(diagnosis("single-replica", { brokers, names: single.map(({ name }) => name) }));
  const brittle = topics.filter((topic) => factorOf(topic) > 1 && minInSync.get(topic.name) === factorOf(topic));
  if (brittle.length > 0) findings.push(diagnosis("min-isr-too-high", { names: brittle.map(({ name }) => name) }));
  return findings;
}

function placement({ placementProblem: message, logDirs }: DoctorFacts): Diagnosis[] {
  const check = "placement";
  if (logDirs === undefined) return [{ check, level: "skipped", message: finding("check-denied", {}).message }];
  return message === undefined ? [] : [diagnosis("unsafe-placement", { message })];
}

/** Warns about voters that share a machine, unless all voters are on one machine, where they could not be placed better. */
function quorum({ voters }: DoctorFacts): Diagnosis[] {
  const hosts = [...new Set(voters.map(({ host }) => host))];
  if (hosts.length < 2) return [];
  return hosts.flatMap((host): Diagnosis[] => {
    const ids = voters.filter((voter) => voter.host === host).map(({ id }) => id);
    return ids.length < 2 ? [] : [diagnosis("voters-share-machine", { ids, host })];
  });
}

function openFiles(processes: readonly ProcessFacts[]): Diagnosis[] {
  const check = "open files";
  if (processes.length === 0) {
    return [{ check, level: "skipped", message: "use --admin host:port for each process, as moldau up prints it" }];
  }
  const findings = processes.flatMap((process): Diagnosis[] => {
    const { address, openFiles: open, openFilesMax: max, problem } = process;
    if (problem !== undefined) return [{ check, level: "skipped", message: `${address}: ${problem}` }];
    if (open === undefined || max === undefined) {
      return [{ check, level: "skipped", message: `${address} does not report its open files` }];
    }
    if (open > max * OPEN_FILES_USED_SHARE_MAX) return [diagnosis("open-files-exhausted", { address, open, max })];
    if (max < OPEN_FILES_MIN) return [diagnosis("open-files-limit-low", { address, max })];
    return [];
  });
  return findings.length > 0
    ? findings
    : [{ check, level: "ok", message: `${processes.length} processes are far below their limit` }];
}

function keptDefaults({ stages = [] }: DoctorFacts): Diagnosis[] {
  return stages.flatMap(({ kind, name, formerDefaults }) =>
    formerDefaults
      ? diagnosis(kind === "query" ? "query-keeps-former-defaults" : "connector-keeps-former-defaults", {
          name,
          formerDefaults,
        })
      : [],
  );
}

function tenantLimits({ tenants = [] }: DoctorFacts): Diagnosis[] {
  const existing = tenants.filter(({ isDeleted }) => !isDeleted);
  if (existing.length === 0) return [];
  const lacking = existing.flatMap(({ name, limits }) => {
    const options = NEEDED_LIMITS.flatMap((limit) => (limits[limit] === undefined ? TENANT_LIMIT_OPTIONS[limit] : []));
    return options.length === 0 ? [] : { name, options };
  });
  if (lacking.length === 0) return [{ check: "tenants", level: "ok", message: "all tenants have limits" }];
  return [...Map.groupBy(lacking, ({ options }) => options.join()).values()].map((same) =>
    diagnosis("tenant-unlimited", { options: same[0]!.options, names: same.map(({ name }) => name) }),
  );
}
