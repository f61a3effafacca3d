// Sorts findings into the shared list of checks.
import { countText } from "@moldau/base";
import {
  HEALTH_CHECKS,
  type HealthCheck,
  type HealthCheckName,
  type HealthFinding,
  SERVICE_TITLES,
  type ServiceKind,
} from "@moldau/extensions";

export type CheckCounts = Partial<Record<HealthCheckName, number>>;

interface CheckTexts {
  /** The text for a check that has examined `count` things, and found nothing. */
  passed(count: number): string;
  /** The text for a check without anything to examine. */
  unused: string;
  fix: string;
}

const running = (noun: string, fix: string, plural = `${noun}s`): CheckTexts => ({
  passed: (count) => `${countText(count, `${noun} is`, `${plural} are`)} running`,
  unused: `the cluster reports no ${plural}`,
  fix,
});
const working = (noun: string, fix: string, plural = `${noun}s`): CheckTexts => ({
  ...running(noun, fix, plural),
  passed: (count) => `${countText(count, noun, plural)} without problems`,
});
const service = (kind: ServiceKind): CheckTexts => ({
  passed: () => `the ${SERVICE_TITLES[kind]} is running`,
  unused: `no ${SERVICE_TITLES[kind]} has reported to the cluster`,
  fix: `start the ${SERVICE_TITLES[kind]}; if it is running, its log shows why it cannot reach the cluster; if it is gone for good, run moldau workload retire NAME`,
});
const NODE_FIX =
  "start the node; if it is gone for good, run moldau kafka-cluster unregister --bootstrap-server HOST:PORT --id NODE";

const TEXTS: Readonly<Record<HealthCheckName, CheckTexts>> = {
  controllers: running("controller", "start the missing controllers; a majority must be able to reach each other"),
  brokers: running(
    "broker",
    "start the broker; if it is gone for good, run moldau broker decommission ID, after adding a broker if too few remain",
  ),
  coordinators: running("coordinator", NODE_FIX),
  gateways: running("gateway", NODE_FIX),
  replication: {
    passed: (count) => `${count} partitions have all replicas in sync`,
    unused: "there are no partitions",
    fix: "start the brokers that hold the replicas, or check their logs; moldau topic describe NAME lists those brokers",
  },
  disks: {
    passed: (count) => `${count} log directories online, each with more than 15 % left`,
    unused: "the cluster reports no log directories",
    fix: "replace an offline disk; for space, lower retention (moldau config set topic NAME retention.ms=…), enlarge the disk, or move partitions to emptier disks (moldau balancer mode repair)",
  },
  bucket: working(
    "tiered partition",
    "repair the store or its credentials; brokers keep what is not uploaded, and continue by themselves",
  ),
  restore: { passed: () => "no restore is unfinished", unused: "", fix: "see docs/operations/after-a-restore.md" },
  processes: working("node", "check the node's log and load; add nodes of its role if it is overloaded"),
  certificates: working(
    "certificate",
    "replace the listener's key store, or run moldau cert renew for a node certificate",
  ),
  registry: service("registry"),
  "rest-proxy": service("rest-proxy"),
  sql: service("sql"),
  connect: service("connect"),
  queries: working("query", "SHOW QUERIES EXTENDED in moldau sql shows the errors", "queries"),
  connectors: working("connector", "moldau connect show NAME shows the tasks and their errors"),
  streams: working(
    "streams application",
    "start the application, or check its log; if it is retired, run moldau group delete NAME",
  ),
  queues: working("queue", "start or add workers; moldau group describe NAME shows the jobs"),
  consumers: working("consumer group", "moldau group describe NAME shows the members and the lag of each partition"),
  mirrors: working("mirror", "moldau mirror status NAME shows the causes and the next step"),
  incidents: {
    passed: () => "no workload has an open incident",
    unused: "the cluster reports no workloads",
    fix: "apply the repair, or accept the damage with moldau workload acknowledge NAME",
  },
};

/** The worst first. */
const STATUSES = {
  unhealthy: "unhealthy",
  degraded: "degraded",
  unreachable: "unknown",
  denied: "unknown",
  warning: "warning",
  unsupported: "unknown",
} as const;
const LEVELS = Object.keys(STATUSES);

export function worstFirst(findings: readonly HealthFinding[]): HealthFinding[] {
  return findings.toSorted((a, b) => LEVELS.indexOf(a.level) - LEVELS.indexOf(b.level));
}

export function checksOf(all: readonly HealthFinding[], counts: CheckCounts): HealthCheck[] {
  return HEALTH_CHECKS.map((name) => {
    const distinct = new Map(all.filter(({ check }) => check === name).map((each) => [each.message, each]));
    const findings = worstFirst([...distinct.values()]);
    const [worst] = findings;
    if (worst) return { name, status: STATUSES[worst.level], summary: worst.message, findings };
    const count = counts[name] ?? 0;
    if (count === 0) return { name, status: "unused", summary: TEXTS[name].unused, findings };
    return { name, status: "ok", summary: TEXTS[name].passed(count), findings };
  });
}

export function fixOf(check: HealthCheckName): string {
  return TEXTS[check].fix;
}
