// What only `moldau doctor` finds. It also reports the problems of the health checks.
import type { DoctorProblem } from "../kinds";
import { listed, verbatim } from "../problem";

type Address = { address: string };
type Topics = { names: readonly string[] };

const FILE_LIMIT = {
  check: "open files",
  fix: () => "raise the limit: LimitNOFILE=100000 in its systemd unit, or ulimit -n 100000 before it is started",
  remedy: "Raise the limit with `LimitNOFILE=100000` in its systemd unit, or with `ulimit -n 100000` before it starts.",
} as const;

export const DOCTOR_PROBLEMS = {
  "connection-failed": {
    check: "connection",
    level: "error",
    text: verbatim,
    fix: ({ remedy }: { remedy: string }) => remedy,
    cause: "A client with these settings cannot connect, trust the server, or authenticate.",
    remedy: "Change the setting that the message names.",
    page: "operations/troubleshooting.md#a-client-cannot-connect",
  },
  "listener-certificate-expiring": {
    check: "connection",
    level: "warning",
    text: ({ subject, address, days }: Address & { subject: string; days: number }) =>
      `the certificate of ${subject} at ${address} expires in ${days} ${days === 1 ? "day" : "days"}`,
    fix: ({ issuer }: { issuer: string }) => `request a new certificate from ${issuer}`,
    cause: "The certificate of a bootstrap server expires within 30 days.",
    remedy: "Request a new certificate from its issuer.",
    page: "security/tls.md#renewing-a-certificate",
  },
  "bootstrap-unreachable": {
    check: "listeners",
    level: "warning",
    text: ({ address, problem }: Address & { problem: string }) => `bootstrap ${address}: ${problem}`,
    fix: () => "start that node, or remove its address from --bootstrap",
    cause: "One of the bootstrap servers does not accept connections.",
    remedy: "Start that node, or remove its address from `--bootstrap`.",
  },
  "advertised-address-unreachable": {
    check: "listeners",
    level: "error",
    text: ({ nodeId, address, problem }: Address & { nodeId: number; problem: string }) =>
      `node ${nodeId} advertises ${address}, which cannot be reached from here: ${problem}`,
    fix: () => "set advertised.listeners of that node (or of the gateways) to an address that clients can reach",
    cause: "A node advertises an address that this machine cannot reach, which is common with Docker and NAT.",
    remedy: "Set `advertised.listeners` of that node, or of the gateways, to an address that clients can reach.",
    page: "concepts/overview.md#advertised-addresses",
  },
  "clock-skew": {
    check: "clocks",
    level: "error",
    mildIf: "the difference is at most a minute",
    text: ({ who, aheadMs }: { who: string; aheadMs: number }) =>
      `the clock of ${who} is ${(Math.abs(aheadMs) / 1000).toFixed(1)} s ${aheadMs > 0 ? "ahead of" : "behind"} this machine's`,
    fix: () => "synchronize the clocks of all machines with chrony or systemd-timesyncd",
    cause: "The clock of a process differs from this machine's by more than 2 seconds.",
    remedy: "Synchronize the clocks of all machines with chrony or systemd-timesyncd.",
  },
  "single-replica": {
    check: "replication",
    level: "warning",
    text: ({ brokers, names }: Topics & { brokers: number }) =>
      `only one replica, although there are ${brokers} brokers: ${listed(names)}`,
    fix: () => "moldau partition set-replication 3 NAME…",
    cause:
      "Topics have one replica, although the cluster has three or more brokers in several racks or on several machines.",
    remedy: "Run `moldau partition set-replication 3 NAME`.",
  },
  "min-isr-too-high": {
    check: "replication",
    level: "warning",
    text: ({ names }: Topics) =>
      `min.insync.replicas equals the number of replicas, so that acks=all fails while one broker restarts: ${listed(names)}`,
    fix: () => "set min.insync.replicas to one less than the replication factor",
    cause: "`min.insync.replicas` equals the number of replicas, so `acks=all` fails while one broker restarts.",
    remedy: "Set `min.insync.replicas` to one less than the replication factor.",
  },
  "unsafe-placement": {
    check: "placement",
    level: "warning",
    text: verbatim,
    fix: () => "moldau rebalance apply",
    cause: "Replicas share a rack or a machine, although the cluster allows a safer placement.",
    remedy: "Run `moldau rebalance apply`.",
  },
  "voters-share-machine": {
    check: "quorum",
    level: "warning",
    text: ({ ids, host }: { ids: readonly number[]; host: string }) =>
      `voters ${ids.join(" and ")} are on one machine, ${host}, and fail together`,
    fix: () =>
      "run each voting controller on a separate machine; change the voters with moldau cluster quorum add and remove",
    cause: "Two voting controllers are on one machine, and fail together.",
    remedy:
      "Run each on a separate machine. Change the voters with `moldau cluster quorum add` and `moldau cluster quorum remove`.",
  },
  "tenant-unlimited": {
    check: "tenants",
    level: "warning",
    text: ({ names, options }: Topics & { options: readonly string[] }) =>
      `tenants without ${options.join(", ")} can take resources from the others: ${listed(names)}`,
    fix: () => "set them with moldau tenant alter NAME",
    cause: "A tenant has no limit on its partitions, stored bytes, groups, transactional ids, users or ACLs.",
    remedy: "Set the missing options with `moldau tenant alter NAME`.",
    page: "security/tenants.md#limits",
  },
  "query-keeps-former-defaults": {
    check: "queries",
    level: "warning",
    text: ({ name, formerDefaults }: { name: string; formerDefaults: string }) =>
      `query ${name} keeps ${formerDefaults}, whose results can differ from standard SQL`,
    fix: () =>
      "drop its result with DELETE TOPIC and create it again; to keep its results, repeat its statement with OR REPLACE after SET 'moldau.sql.dialect' = 'ksql', or in the standard dialect SET 'moldau.fail.on.expression.error' = 'false'",
    cause:
      "A persistent query was created when ksqlDB's dialect, or skipping the records that fail, was the default, and keeps that.",
    remedy:
      "Drop its result with `DELETE TOPIC` and create it again. To keep its results, repeat its statement with `OR REPLACE` after `SET 'moldau.sql.dialect' = 'ksql'`, or in the standard dialect `SET 'moldau.fail.on.expression.error' = 'false'`.",
    page: "sql/expressions.md#standard-sql-and-ksqldb",
  },
  "connector-keeps-former-defaults": {
    check: "connectors",
    level: "warning",
    text: ({ name, formerDefaults }: { name: string; formerDefaults: string }) =>
      `connector ${name} keeps the encodings of an earlier release, which can lose detail: ${formerDefaults}`,
    fix: () => "when its readers are ready, set these keys to the defaults in the manual",
    cause:
      "An earlier release or Kafka's workers created the connector, and the worker has added the keys that keep its encodings.",
    remedy: "When its readers are ready, set these keys to the defaults in the manual.",
    page: "how-to/upgrade.md",
  },
  "open-files-exhausted": {
    ...FILE_LIMIT,
    level: "error",
    text: ({ address, open, max }: Address & { open: number; max: number }) =>
      `${address} has ${open} of ${max} files open`,
    cause: "A process uses more than 80 % of its limit of open files.",
  },
  "open-files-limit-low": {
    ...FILE_LIMIT,
    level: "warning",
    text: ({ address, max }: Address & { max: number }) => `${address} can open only ${max} files`,
    cause: "A process can open fewer than 10,000 files.",
  },
} as const satisfies Record<string, DoctorProblem>;
