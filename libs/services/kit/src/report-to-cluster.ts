// Lets the cluster's health checks cover a service. Because the service reports itself, a check needs neither its
// address nor its credentials, and does not load a service that starts on first use.
import { hasCode, KafkaError, timerMs } from "@moldau/base";
import { SERVICE_REPORT_INTERVAL_MS, type ServiceReport, type WorkloadReport } from "@moldau/extensions";
import { type ClientOptions, createAdmin, KafkaClientError } from "@moldau/client";
import { within } from "@moldau/timers";
import type { Log, StandaloneHost } from "./log";

type ServiceState = Partial<Pick<ServiceReport, "problem" | "workloads" | "isLeader">>;

export type ServiceIdentity = Pick<ServiceReport, "kind" | "groupId" | "instance">;

interface ReportOptions
  extends ServiceIdentity, Pick<ServiceReport, "internalTopics" | "groups" | "contents" | "replicationFactor"> {
  client: ClientOptions;
  log: Log | undefined;
  standalone: StandaloneHost | undefined;
  /** Rejects when the service has failed. A later stop is not reported as clean. */
  failed?: Promise<never>;
  state?: () => ServiceState;
}

const REQUEST_MS = 5_000;
/** A cluster that is down must not delay the service's stop. */
const LAST_REPORT_MS = 1_000;
/**
 * The interval after a rejection, or if the cluster has never accepted a report. New ACLs or an upgrade may let a later one
 * succeed.
 */
const SLOW_INTERVAL_MS = 60_000;
/** A problem is reported only after it has lasted this long, so that elections and rebalances are not reported. */
const PROBLEM_MS_MIN = 15_000;
/** A failed workload counts as running again only after this time, because it runs for a moment between two failures. */
const RECOVERY_MS = 8_000;
const ERROR_LENGTH_MAX = 300;
/** How often a service tests its own password. The cluster audits each test as an authentication. */
const PASSWORD_CHECK_MS = 60_000;
const STALE_PASSWORD =
  "cannot open connections, because the cluster rejects its password; restart it with the current one";

/**
 * Periodically sends the service's state to a gateway. Returns a function that reports a clean stop and ends the reports. It
 * never rejects.
 */
export function reportToCluster({
  client,
  log,
  state,
  standalone,
  failed,
  ...identity
}: ReportOptions): () => Promise<void> {
  const admin = adminOf(client);
  // The password of a built-in service never changes.
  const hasStalePassword = standalone && client.sasl && "password" in client.sasl ? watchPassword(client) : undefined;
  let report: ServiceReport = {
    ...identity,
    isStandalone: standalone !== undefined,
    clientId: client.clientId ?? "",
    workloads: [],
  };
  let timer: NodeJS.Timeout | undefined;
  let stopped: Promise<void> | undefined;
  let wasAccepted = false;
  let logged = "";
  let hasFailed = false;
  failed?.catch(() => (hasFailed = true));
  const withHeldFailures = holdingFailures();
  let lastHealthyAtMs = performance.now();

  /** Resolves with the time until the next report. */
  async function send(): Promise<number> {
    try {
      const isLockedOut = wasAccepted && (await hasStalePassword?.());
      const { problem: own, isLeader, workloads = [] } = state?.() ?? {};
      const problem = isLockedOut ? STALE_PASSWORD : own;
      if (problem === undefined) lastHealthyAtMs = performance.now();
      report = {
        ...report,
        isLeader,
        certificateDays: standalone?.certificateDays(),
        problem: performance.now() - lastHealthyAtMs < PROBLEM_MS_MIN ? undefined : problem,
        workloads: withHeldFailures(workloads, performance.now()),
      };
      if (await admin.reportService(report)) wasAccepted = true;
      return wasAccepted ? SERVICE_REPORT_INTERVAL_MS : SLOW_INTERVAL_MS;
    } catch (error) {
      if (stopped || (error instanceof KafkaClientError && error.retriable)) return SERVICE_REPORT_INTERVAL_MS;
      const { message } = error as Error;
      if (message !== logged) {
        logged = message;
        log?.("warn", `health checks do not cover this service: ${message}`);
      }
      return SLOW_INTERVAL_MS;
    }
  }

  async function repeat(): Promise<void> {
    const pauseMs = await send();
    if (!stopped) timer = setTimeout(() => void (sending = repeat()), timerMs(pauseMs)).unref();
  }

  async function stop(): Promise<void> {
    clearTimeout(timer);
    const isClean = !hasFailed && !standalone?.hasFailed;
    const last = sending.then(() => wasAccepted && isClean && admin.reportService({ ...report, isStopped: true }));
    await within(
      LAST_REPORT_MS,
      last.catch(() => false),
      false,
    );
    await admin.close();
  }

  let sending = repeat();
  return () => (stopped ??= stop());
}

/** Sends one report for a service that could not be opened. The caller repeats it with each attempt. */
export async function reportFailedStart(client: ClientOptions, identity: ServiceIdentity, error: Error): Promise<void> {
  const admin = adminOf(client);
  const problem = `cannot start: ${shortened(error.message)}`;
  await admin
    .reportService({ ...identity, clientId: client.clientId ?? "", internalTopics: [], problem, workloads: [] })
    .finally(() => admin.close());
}

function adminOf(client: ClientOptions) {
  return createAdmin({ ...client, timeoutMs: REQUEST_MS, traceparent: () => "", onEvent: undefined });
}

/**
 * Returns a function that tells whether the cluster rejects the client's password. A changed password ends no session, so the
 * reports continue on their connection while every new one fails.
 */
function watchPassword(client: ClientOptions): () => Promise<boolean> {
  let last = { atMs: performance.now(), isRejected: false };
  return async () => {
    if (performance.now() - last.atMs < PASSWORD_CHECK_MS) return last.isRejected;
    const admin = adminOf(client);
    const isRejected = await admin.ownTenant().then(
      () => false,
      (error: unknown) => hasCode(error, KafkaError.SASL_AUTHENTICATION_FAILED),
    );
    await admin.close();
    last = { atMs: performance.now(), isRejected };
    return isRejected;
  };
}

function shortened(error: string): string {
  return error.slice(0, ERROR_LENGTH_MAX).split("\n")[0]!;
}

/** Returns a function that shortens errors, and reports a workload as failed until it has run for a while. */
function holdingFailures(): (workloads: readonly WorkloadReport[], nowMs: number) => WorkloadReport[] {
  const failures = new Map<string, { error: string | undefined; atMs: number }>();
  return (workloads, nowMs) => {
    for (const [name, { atMs }] of failures) if (nowMs - atMs > RECOVERY_MS) failures.delete(name);
    return workloads.map((workload) => {
      const error = workload.error && shortened(workload.error);
      if (workload.state === "failed") failures.set(workload.name, { error, atMs: nowMs });
      const recent = workload.state === "running" && failures.get(workload.name);
      return recent ? { ...workload, state: "failed", error: recent.error } : { ...workload, error };
    });
  };
}
