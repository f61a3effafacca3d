import { STOPPED_BY_RESTORE } from "./service-topics";

/**
 * The checks that `moldau cluster health`, `moldau doctor`, the console and the alerts share. Each has an entry in
 * docs/operations/monitoring.md, and each alert names one in its label `check`.
 */
export const HEALTH_CHECKS = [
  "controllers",
  "brokers",
  "coordinators",
  "gateways",
  "replication",
  "disks",
  "bucket",
  "restore",
  "processes",
  "certificates",
  "registry",
  "rest-proxy",
  "sql",
  "connect",
  "queries",
  "connectors",
  "streams",
  "queues",
  "consumers",
  "mirrors",
  "incidents",
] as const;

export type HealthCheckName = (typeof HEALTH_CHECKS)[number];

export const SERVICE_TITLES = {
  registry: "schema registry",
  "rest-proxy": "REST proxy",
  sql: "SQL server",
  connect: "Connect worker",
} as const;

export type ServiceKind = keyof typeof SERVICE_TITLES;

export const SERVICE_KINDS = Object.keys(SERVICE_TITLES) as readonly ServiceKind[];

/** The checks that depend on the coordinators' figures. */
export const GROUP_CHECKS: readonly HealthCheckName[] = ["queries", "streams", "queues", "consumers"];

export interface HealthFinding {
  check: HealthCheckName;
  /**
   * The last three leave the result of the check open: a process has not responded (`unreachable`), the caller lacks a
   * permission (`denied`), or the software does not report its state (`unsupported`).
   */
  level: "unhealthy" | "degraded" | "warning" | "unreachable" | "denied" | "unsupported";
  /** The node id, or the name of the service, query, connector or group; empty if there is no single one. */
  subject: string;
  message: string;
  /** The message says what to do, if anything, and the general remedy of the check does not apply. */
  isSelfContained?: boolean;
}

export interface HealthCheck {
  name: HealthCheckName;
  /** `unused`: the cluster knows nothing that this check applies to. */
  status: "unhealthy" | "degraded" | "unknown" | "warning" | "ok" | "unused";
  /** The worst finding, or what was checked. */
  summary: string;
  findings: HealthFinding[];
}

const CERTIFICATE_DAYS_MIN = 14;

/** `holder` completes "the certificate of". */
export function certificateFindings(
  days: number,
  { holder, subject }: Record<"holder" | "subject", string>,
): HealthFinding[] {
  if (!(days < CERTIFICATE_DAYS_MIN)) return [];
  const message = `the certificate of ${holder} ${days < 0 ? "has expired" : `expires in ${days.toFixed(1)} days`}`;
  return [{ check: "certificates", level: days < 0 ? "degraded" : "warning", subject, message }];
}

/** As in marker.ts of the package `backup`, which is too large to load for a name. */
const RESTORE_MARKER = "moldau-restore-unfinished-";

/** A restore marks its unfinished work with topics. */
export function* restoreFindings(topics: Iterable<string>): Generator<HealthFinding> {
  for (const subject of topics) {
    const finding = (message: string): HealthFinding => ({ check: "restore", level: "degraded", subject, message });
    if (subject.startsWith(RESTORE_MARKER))
      yield finding(`a restore is unfinished (topic ${subject}); moldau restore resumes it`);
    if (subject.endsWith(STOPPED_BY_RESTORE))
      yield finding(
        `a restore has stopped a streams application; reset it, or delete the topic ${subject} to accept its state`,
      );
  }
}
