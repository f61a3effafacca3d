import { hostname } from "node:os";
import { setTimeout as delay } from "node:timers/promises";
import { isatty } from "node:tty";
import { loadTelemetryConfig } from "@moldau/config";
import { announceReady, serveStatus } from "@moldau/container";
import type { ConfiguredService, RunningService, ServiceDefinition } from "@moldau/services-kit";
import {
  auditServiceLine,
  createTelemetry,
  logProcessWarnings,
  openAuditLog,
  type OwnedTelemetry,
  ServiceTracing,
} from "@moldau/telemetry";
import { startWhenClusterIsUp } from "./wait-for-cluster";

/** How long a stop waits for an unfinished start, which may wait for the cluster forever, and has no work to hand over. */
const UNFINISHED_START_MS = 2_000;
/** The time limit for a stop after a failure, because then no supervisor is waiting to kill a process whose stop hangs. */
const FAILED_STOP_MS = 30_000;

/**
 * Runs a service until a signal or a failure ends it, and returns the status with which the caller must exit.
 * @param announce prints the ready line, for which scripts wait
 * @param waitFor if given, the start waits until this resolves, and is repeated while the cluster is unavailable
 * @throws errors of the start, which the user can correct
 */
export async function runService(
  { name, title }: ServiceDefinition,
  service: ConfiguredService,
  announce: (line: string, url: string) => unknown,
  waitFor?: () => Promise<void>,
): Promise<number> {
  const level = service.telemetryKeys["moldau.log.level"]?.toLowerCase() || "info";
  const { config, warnings } = loadTelemetryConfig(
    { ...service.telemetryKeys, "moldau.log.level": level },
    process.env,
  );
  const telemetry = createTelemetry({ config, service: name, nodeId: 0, instance: `${hostname()}:${process.pid}` });
  const { log } = telemetry;
  const tracing = new ServiceTracing(telemetry.tracing, name);
  for (const warning of [...service.warnings, ...warnings]) log.warn(warning);

  const audit = openAuditLog(config, 0);
  const life = watchProcess(telemetry);
  const abandoned = life.ended.then(() => delay(UNFINISHED_START_MS));
  let running: RunningService | void = undefined;
  const shortName = name.replace(/^moldau-/, "");
  await serveStatus(process.env, {
    name: shortName,
    status: () => ({
      addresses: running ? { [shortName]: running.url } : {},
      problems: running && life.isRunning() ? [] : [`the ${title} is ${life.isRunning() ? "starting" : "stopping"}`],
    }),
    warn: (text) => log.warn(text),
  });
  const start = () =>
    service.start({
      tracing,
      log: (level, message, fields = {}) => {
        auditServiceLine(audit, fields);
        log[level](fields, message);
      },
    });
  const report = (reason: string) => log.info(`waiting for the cluster: ${reason}`);
  const starting = waitFor ? startWhenClusterIsUp({ reach: waitFor, start, report }) : start();
  running = await Promise.race([starting, abandoned]);
  if (running) {
    running.failed.catch(life.fail);
    if (running.renderMetrics) telemetry.alsoPush?.({ render: running.renderMetrics });
    log.info({ url: running.url }, "ready");
    await announce(`${title} ready: ${running.url}`, running.url);
    announceReady();
    await life.ended;
    await running.close({ hasFailed: life.hasFailed() }).catch(life.fail);
  }
  await telemetry.shutdown();
  log.info("stopped");
  return life.hasFailed() ? 1 : 0;
}

/** Signals have the same meaning as for the roles. */
function watchProcess(telemetry: OwnedTelemetry) {
  let state: "running" | "stopping" | "failed" = "running";
  const { promise: ended, resolve: end } = Promise.withResolvers<void>();
  const stop = (signal: string): void => {
    // Supervisors repeat SIGTERM, but a second Ctrl-C is meant to end the process.
    if (state !== "running") return signal === "SIGINT" ? process.exit(130) : undefined;
    state = "stopping";
    telemetry.log.info({ reason: signal }, "stopping");
    end();
  };
  const fail = (err: unknown): void => {
    state = "failed";
    telemetry.log.fatal({ err }, err instanceof Error ? err.message : String(err));
    setTimeout(() => process.exit(1), FAILED_STOP_MS);
    end();
  };
  const hasTerminal = [0, 1, 2].some((fd) => isatty(fd));
  logProcessWarnings(telemetry.log);
  process.on("SIGINT", stop).on("SIGTERM", stop).on("uncaughtException", fail);
  process.on("SIGHUP", hasTerminal ? stop : () => telemetry.reopenLog());
  return { ended, fail, isRunning: () => state === "running", hasFailed: () => state === "failed" };
}
