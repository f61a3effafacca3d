// The life cycle of a server process: starting → running → stopping → exited. A signal, `stop` or `fatal` begins the stop,
// also during the start, and the first reason counts. The exit status is 0 after a clean stop, 2 after an error that
// the operator can correct, and 1 after any other error or a stop that took too long.
import { isatty } from "node:tty";
import { timerMs } from "@moldau/base";
import { raiseFileThreads } from "@moldau/disk";
import { logProcessWarnings, type OwnedTelemetry, writeStandard } from "@moldau/telemetry";
import { allocateYoung } from "@moldau/threads";
import { exitProcess } from "./exit-process";
import { returnFreeMemory } from "./free-memory";
import type { StopTimes } from "./stop-times";

/** The user's input cannot be used. The message is one line that says what to do; the exit status is 2. */
export class UsageError extends Error {
  override name = "UsageError";
}

/**
 * Errors whose cause is in the configuration or the environment, such as a port in use or an unusable disk. They are
 * printed without a stack trace. They are matched by name, because this package cannot import all of their classes.
 */
const CORRECTABLE_ERRORS: ReadonlySet<string> = new Set([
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
  return error instanceof Error && CORRECTABLE_ERRORS.has(error.name) ? 2 : 1;
}

export interface ProcessLife {
  /** A role cannot continue. This stops the process cleanly, with the status that `exitStatusOf` gives. */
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

/**
 * How long a stop waits for an unfinished start. A start may wait forever, for example for a controller, and has nothing
 * to hand over. The process therefore exits just before Docker's default of 10 s, after which it would be killed.
 */
const UNFINISHED_START_MS = 9_500;

/**
 * Calls `start`, waits for SIGINT, SIGTERM, `life.stop` or `life.fatal`, stops cleanly, and exits. A SIGINT during the stop exits
 * at once, but a repeated SIGTERM does not. SIGHUP stops a process whose terminal was closed; without a terminal it reopens the log files.
 * @param start must release what it has acquired before it rejects, because it then returns nothing to stop
 * @throws the error of `start`, or a correctable error that was passed to `life.fatal`, for `runMain` to print
 */
export async function runUntilStopped(
  telemetry: Pick<OwnedTelemetry, "log" | "reopenLog">,
  { processMs: stopTimeoutMs }: Pick<StopTimes, "processMs">,
  start: (life: ProcessLife) => Promise<RunningProcess>,
): Promise<void> {
  // These tune V8 and the allocator for a server. They affect only speed and memory.
  allocateYoung();
  returnFreeMemory();
  const { promise: ended, resolve: end } = Promise.withResolvers<{ reason: string; error?: Error }>();
  let ending = false;
  void ended.then(() => (ending = true));
  for (const signal of ["SIGINT", "SIGTERM"] as const) {
    process.on(signal, () => {
      // Supervisors repeat SIGTERM routinely, but a user who presses Ctrl-C during a stop wants to cut it short.
      if (ending && signal === "SIGINT") exitProcess(1);
      end({ reason: signal });
    });
  }
  /** Set when `start` has succeeded. */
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
      // The process that waits for this one has a timeout too. It needs a report now and then, but not for each part.
      if (timeout === undefined || performance.now() - timeout.reportedMs < Math.min(1_000, stopTimeoutMs / 10)) return;
      timeout.reportedMs = performance.now();
      started?.stopAdvances?.();
    },
    ended: ended.then(() => undefined),
    isEnding: () => ending,
  };
  logProcessWarnings(telemetry.log);
  process.on("uncaughtException", (error) => life.fatal(error));
  process.on("unhandledRejection", (error) => life.fatal(error instanceof Error ? error : new Error(String(error))));

  const starting = start(life).then((running) => (started = running));
  // A start that fails before the stop begins throws here.
  await Promise.race([starting, ended]);
  const outcome = await ended.then((value) => {
    telemetry.log.info({ reason: value.reason }, "stopping");
    return value;
  });
  const giveUp = (): never => {
    telemetry.log.error("the clean shutdown took too long; exiting now");
    exitProcess(1);
  };
  timeout = { timer: setTimeout(giveUp, timerMs(stopTimeoutMs)).unref(), reportedMs: performance.now() };
  setTimeout(() => {
    if (started === undefined) giveUp();
  }, UNFINISHED_START_MS).unref();
  const isCorrectable = outcome.error !== undefined && exitStatusOf(outcome.error) === 2;
  if (outcome.error && !isCorrectable) telemetry.log.fatal({ err: outcome.error }, outcome.error.message);
  const running = started ?? (await starting.catch(() => undefined));
  if (outcome.error) running?.failed?.(outcome.error.message);
  await running?.stop();
  telemetry.log.info("stopped");
  if (isCorrectable) throw outcome.error as Error;
  exitProcess(outcome.error ? 1 : 0);
}

/** Runs a program's main function; an error becomes one line on standard error and an exit status. */
export function runMain(program: string, main: () => Promise<void>): void {
  raiseFileThreads();
  // A server uses `process.stdout` only for its help, whose reader may leave early, as `| head` does.
  if (process.argv.includes("--help") || process.argv.includes("-h")) {
    process.stdout.on("error", (error: NodeJS.ErrnoException) => {
      if (error.code !== "EPIPE") throw error;
    });
  }
  // This also catches what `main` throws before it returns a promise.
  new Promise((resolve) => resolve(main())).catch((error: unknown) => {
    const message = error instanceof Error ? error.message : String(error);
    process.send?.({ type: "failed", message });
    writeStandard(2, `${program}: ${message}\n`);
    if (exitStatusOf(error) === 1 && error instanceof Error && error.stack) writeStandard(2, `${error.stack}\n`);
    exitProcess(exitStatusOf(error));
  });
}
