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
  /** The problem in the catalog of `moldau explain`. A check that is turned off has none. */
  id?: string;
  /** The tenant whose own problem it is. Outside that tenant, it is at most a warning. */
  tenant?: string;
}

export interface HealthCheck {
  name: HealthCheckName;
  /** `unused`: the cluster knows nothing that this check applies to. */
  status: "unhealthy" | "degraded" | "unknown" | "warning" | "ok" | "unused";
  /** The worst finding, or what was checked. */
  summary: string;
  findings: HealthFinding[];
}
