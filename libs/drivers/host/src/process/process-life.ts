import { isatty } from "node:tty";
import { timerMs } from "@moldau/base";
import { raiseFileThreads } from "@moldau/disk";
import { type OwnedTelemetry, writeStandard } from "@moldau/telemetry";
import { exitProcess } from "./exit-process";
import { returnFreeMemory } from "./free-memory";
import { raiseGcThreshold } from "./gc-threshold";
import { allocateYoung, keepTicksFast } from "./short-lived";
import type { StopTimes } from "./stop-times";

/** The user's input cannot be used. The message is one line that says what to do; the exit status is 2. */
export class UsageError extends Error {
  override name = "UsageError";
}

/** Errors after which the process cannot start as requested: exit status 2, without a stack trace. */
const refusals: ReadonlySet<string> = new Set([
  "UsageError",
  "ConfigError",
  "ListenError",
  "TopologyError",
  "DataDirectoryError",
  "BucketError",
  "RegistrationRefused",
  "StorageError",
  "QuorumStorageError",
  "TlsError",
]);

/** Exit status for an error at start: 2 if the user can correct it, 1 for a failure. */
export function exitStatusOf(error: unknown): 1 | 2 {
  return error instanceof Error && refusals.has(error.name) ? 2 : 1;
}

export interface ProcessLife {
  /** A role cannot continue: ends the process with status 1 after a clean stop. */
  fatal(error: Error): void;
  /** Ends the process after a clean stop, with status 0. */
  stop(reason: string): void;
  /** A part of the stop is done, so its timeout begins again. */
  noteStopProgress(): void;
  /** Resolves when the stop begins. */
  readonly ended: Promise<void>;
  isEnding(): boolean;
}

export interface RunningProcess {
  stop(): Promise<void>;
  /** Reports to the parent process why this one ends. */
  failed?(message: string): void;
  /** Reports to the process that waits for this one that its stop advances. */
  stopAdvances?(): void;
  /** Makes the processes that this one started reopen their log files. */
  reopenLogs?(): void;
}

/** A start may wait for ever, for example for a controller, and has nothing to hand over: it does not get a long grace period. */
const UNFINISHED_START_MS = 9_500;

/**
 * Starts, waits for SIGINT, SIGTERM, a fatal error or the parent, stops cleanly, and ends the process. A SIGINT during the stop ends
 * it at once, a repeated SIGTERM does not. SIGHUP stops a process whose terminal was closed; without a terminal it reopens the log files.
 * @throws errors at start that the user can correct, after everything was stopped again
 */
export async function runUntilStopped(
  telemetry: Pick<OwnedTelemetry, "log" | "reopenLog">,
  { processMs }: Pick<StopTimes, "processMs">,
  start: (life: ProcessLife) => Promise<RunningProcess>,
): Promise<void> {
  raiseGcThreshold();
  allocateYoung();
  keepTicksFast();
  returnFreeMemory();
  let end!: (outcome: { reason: string; error?: Error }) => void;
  const ended = new Promise<{ reason: string; error?: Error }>((resolve) => (end = resolve));
  let ending = false;
  void ended.then(() => (ending = true));
  for (const signal of ["SIGINT", "SIGTERM"] as const) {
    process.on(signal, () => {
      // Supervisors repeat SIGTERM; who presses Ctrl-C during a stop wants to end it.
      if (ending && signal === "SIGINT") exitProcess(1);
      end({ reason: signal });
    });
  }
  let started: RunningProcess | undefined;
  // Node restores the default action of SIGHUP even under nohup, so the terminal is checked here. Neither nohup nor a supervisor
  // leaves a terminal on any of the three streams.
  const hasTerminal = [0, 1, 2].some((fd) => isatty(fd));
  process.on("SIGHUP", () => {
    if (hasTerminal) return end({ reason: "SIGHUP: the terminal was closed" });
    telemetry.reopenLog();
    started?.reopenLogs?.();
  });
  // A closed pipe or terminal must not end the process.
  for (const stream of [process.stdout, process.stderr]) stream.on("error", () => undefined);
  let timeout: { timer: NodeJS.Timeout; reportedMs: number } | undefined = undefined;
  const life: ProcessLife = {
    fatal(error) {
      if (ending) telemetry.log.error({ err: error }, "another failure during shutdown");
      end({ reason: error.message, error });
    },
    stop: (reason) => end({ reason }),
    noteStopProgress() {
      timeout?.timer.refresh();
      if (timeout === undefined || performance.now() - timeout.reportedMs < Math.min(1_000, processMs / 10)) return;
      timeout.reportedMs = performance.now();
      started?.stopAdvances?.();
    },
    ended: ended.then(() => undefined),
    isEnding: () => ending,
  };
  process.on("uncaughtException", (error) => life.fatal(error));
  process.on("unhandledRejection", (error) => life.fatal(error instanceof Error ? error : new Error(String(error))));

  const starting = start(life).then((running) => (started = running));
  const startedOrEnded = await Promise.race([starting, ended.then(() => undefined)]);
  const outcome = await ended.then((value) => {
    telemetry.log.info({ reason: value.reason }, "stopping");
    return value;
  });
  const giveUp = (): never => {
    telemetry.log.error("the clean shutdown took too long; exiting now");
    exitProcess(1);
  };
  timeout = { timer: setTimeout(giveUp, timerMs(processMs)).unref(), reportedMs: performance.now() };
  setTimeout(() => started ?? giveUp(), UNFINISHED_START_MS).unref();
  const refused = outcome.error !== undefined && exitStatusOf(outcome.error) === 2;
  if (outcome.error && !refused) telemetry.log.fatal({ err: outcome.error }, outcome.error.message);
  const running = startedOrEnded ?? (await starting.catch(() => undefined));
  if (outcome.error) running?.failed?.(outcome.error.message);
  await running?.stop();
  telemetry.log.info("stopped");
  if (refused) throw outcome.error as Error;
  exitProcess(outcome.error ? 1 : 0);
}

/** Runs a program's main function; an error becomes one line on standard error and an exit status. */
export function runMain(program: string, main: () => Promise<void>): void {
  raiseFileThreads();
  main().catch((error: unknown) => {
    const message = error instanceof Error ? error.message : String(error);
    process.send?.({ type: "failed", message });
    writeStandard(2, `${program}: ${message}\n`);
    if (exitStatusOf(error) === 1 && error instanceof Error && error.stack) writeStandard(2, `${error.stack}\n`);
    exitProcess(exitStatusOf(error));
  });
}
