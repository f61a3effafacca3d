import { placementProblem } from "@moldau/admin-kit";
import type { BrokerLocation } from "@moldau/base";
import type { HealthCheckName, HealthFinding } from "@moldau/extensions";
import type { BrokerLogDirs, TopicDescription } from "@moldau/client";
import { fixOf, type Health } from "@moldau/inspect";
import { storageLine } from "./storage-text";

/** The result of one check. */
export interface Finding {
  check: string;
  /** skipped: the check was not possible, for the reason in `message`. */
  level: "ok" | "warning" | "error" | "skipped";
  message: string;
  /** How to fix it. */
  fix?: string;
}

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
  health: Pick<Health, "checks" | "tieredStorage">;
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
  topics: readonly TopicDescription[];
  /** `min.insync.replicas`, by topic. */
  minInSync: ReadonlyMap<string, number>;
  brokers: number;
  /** The running brokers. */
  locations: readonly BrokerLocation[];
  /** The voters of the metadata quorum with the machines that they are on; none if the cluster does not tell. */
  voters: readonly { id: number; host: string }[];
  processes: readonly ProcessFacts[];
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
const DISK_ERROR = 0.05;
/** Each segment needs up to three open files, each client a socket. */
const OPEN_FILES_MIN = 10_000;
const OPEN_FILES_USED = 0.8;
const NAMED_MAX = 5;
const NOT_AUTHORIZED = "this user is not authorized to describe the cluster";

/** Finds common problems; passed checks are listed too. */
export function diagnose(facts: DoctorFacts): Finding[] {
  return [
    ...reachability(facts),
    ...clocks(facts),
    ...sharedChecks(facts),
    ...replicationSettings(facts),
    ...placement(facts),
    ...quorum(facts),
    ...openFiles(facts.processes),
  ];
}

function reachability({ bootstrap, nodes }: DoctorFacts): Finding[] {
  const check = "listeners";
  const findings: Finding[] = bootstrap.flatMap(({ address, problem }) =>
    problem === undefined
      ? []
      : {
          check,
          level: "warning" as const,
          message: `bootstrap ${address}: ${problem}`,
          fix: "start that node, or remove its address from --bootstrap",
        },
  );
  for (const { nodeId, address, problem } of nodes) {
    if (problem === undefined) continue;
    findings.push({
      check,
      level: "error",
      message: `node ${nodeId} advertises ${address}, which cannot be reached from here: ${problem}`,
      fix: "set advertised.listeners of that node (or of the gateways) to an address that clients can reach",
    });
  }
  return findings.some(({ level }) => level === "error")
    ? findings
    : [...findings, { check, level: "ok", message: `all ${nodes.length} advertised addresses are reachable` }];
}

function clocks({ controllerAheadMs, processes }: DoctorFacts): Finding[] {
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
  const apart = known.filter(({ aheadMs }) => Math.abs(aheadMs) > CLOCK_WARNING_MS);
  if (apart.length === 0) {
    return [
      {
        check,
        level: "ok",
        message: `${known.length === 1 ? known[0]!.who : `${known.length} clocks`} within 2 s of this machine's`,
      },
    ];
  }
  return apart.map(({ who, aheadMs }) => ({
    check,
    level: Math.abs(aheadMs) > CLOCK_ERROR_MS ? "error" : "warning",
    message: `the clock of ${who} is ${(Math.abs(aheadMs) / 1000).toFixed(1)} s ${aheadMs > 0 ? "ahead of" : "behind"} this machine's`,
    fix: "synchronize the clocks of all machines with chrony or systemd-timesyncd",
  }));
}

/** The checks of `moldau cluster health`. A problem that affects several checks is listed once. */
function sharedChecks(facts: DoctorFacts): Finding[] {
  const { checks, tieredStorage } = facts.health;
  const reasons = new Set<string>();
  return checks.flatMap(({ name, status, summary, findings }): Finding[] => {
    const check = name === "bucket" ? "tiered storage" : name;
    if (status === "ok" || (status === "unused" && name === "replication"))
      return [
        { check, level: "ok", message: name === "bucket" && tieredStorage ? storageLine(tieredStorage) : summary },
      ];
    return findings.flatMap((finding): Finding[] => {
      const { message } = finding;
      const level = levelOf(finding, facts);
      if (level === "skipped") return [{ check, level, message }];
      if (reasons.has(message)) return [];
      reasons.add(message);
      if (finding.isSelfContained) return [{ check, level, message }];
      return [
        {
          check,
          level,
          message,
          fix: finding.level === "unreachable" ? "start that node, or check its log" : fixOf(name),
        },
      ];
    });
  });
}

function levelOf({ check, level, subject }: HealthFinding, { logDirs = [] }: DoctorFacts): Finding["level"] {
  if (level === "denied" || level === "unsupported") return "skipped";
  if (level === "unhealthy" || (level === "degraded" && !TOLERABLE.includes(check))) return "error";
  const dirs = check === "disks" ? logDirs.find(({ brokerId }) => String(brokerId) === subject)?.dirs : [];
  return dirs?.some(({ usableBytes, totalBytes }) => usableBytes / totalBytes < DISK_ERROR) ? "error" : "warning";
}

function replicationSettings({ topics, minInSync, brokers }: DoctorFacts): Finding[] {
  const check = "replication";
  const findings: Finding[] = [];
  const factorOf = (topic: TopicDescription) => Math.max(0, ...topic.partitions.map(({ replicas }) => replicas.length));
  const single = topics.filter((topic) => brokers >= 3 && factorOf(topic) === 1);
  if (single.length > 0) {
    findings.push({
      check,
      level: "warning",
      message: `only one replica, although there are ${brokers} brokers: ${listed(single)}`,
      fix: "moldau partition set-replication 3 NAME…",
    });
  }
  const brittle = topics.filter((topic) => factorOf(topic) > 1 && minInSync.get(topic.name) === factorOf(topic));
  if (brittle.length > 0) {
    findings.push({
      check,
      level: "warning",
      message: `min.insync.replicas equals the number of replicas, so that acks=all fails while one broker restarts: ${listed(brittle)}`,
      fix: "set min.insync.replicas to one less than the replication factor",
    });
  }
  return findings;
}

function placement({ topics, locations, logDirs }: DoctorFacts): Finding[] {
  const check = "placement";
  if (logDirs === undefined) return [{ check, level: "skipped", message: NOT_AUTHORIZED }];
  const all = topics.flatMap(({ name, partitions }) => partitions.map((each) => ({ topic: name, ...each })));
  const message = placementProblem(all, locations);
  return message === undefined ? [] : [{ check, level: "warning", message, fix: "moldau rebalance apply" }];
}

/** Says nothing where all voters share one machine: there is no other. */
function quorum({ voters }: DoctorFacts): Finding[] {
  const hosts = [...new Set(voters.map(({ host }) => host))];
  if (hosts.length < 2) return [];
  return hosts.flatMap((host): Finding[] => {
    const ids = voters.filter((voter) => voter.host === host).map(({ id }) => id);
    if (ids.length < 2) return [];
    return [
      {
        check: "quorum",
        level: "warning",
        message: `voters ${ids.join(" and ")} are on one machine, ${host}, and fail together`,
        fix: "run each voting controller on a separate machine; change the voters with moldau cluster quorum add and remove",
      },
    ];
  });
}

function openFiles(processes: readonly ProcessFacts[]): Finding[] {
  const check = "open files";
  if (processes.length === 0) {
    return [{ check, level: "skipped", message: "use --admin host:port for each process, as moldau up prints it" }];
  }
  const findings = processes.flatMap((process): Finding[] => {
    const { address, openFiles: open, openFilesMax: max, problem } = process;
    if (problem !== undefined) return [{ check, level: "skipped", message: `${address}: ${problem}` }];
    if (open === undefined || max === undefined) {
      return [{ check, level: "skipped", message: `${address} does not report its open files` }];
    }
    const fix = "raise the limit: LimitNOFILE=100000 in its systemd unit, or ulimit -n 100000 before it is started";
    if (open > max * OPEN_FILES_USED) {
      return [{ check, level: "error", message: `${address} has ${open} of ${max} files open`, fix }];
    }
    if (max < OPEN_FILES_MIN)
      return [{ check, level: "warning", message: `${address} can open only ${max} files`, fix }];
    return [];
  });
  return findings.length > 0
    ? findings
    : [{ check, level: "ok", message: `${processes.length} processes are far below their limit` }];
}

function listed(items: readonly { name: string }[]): string {
  const names = items.slice(0, NAMED_MAX).map(({ name }) => name);
  return items.length <= NAMED_MAX ? names.join(", ") : `${names.join(", ")} and ${items.length - NAMED_MAX} more`;
}
