// Runs a Connect task in a worker thread, and restarts it in a new thread after a failure, with a growing pause.
//   starting → running     the thread reports RUNNING or PAUSED
//   running  → waiting     the task fails, runs out of memory or hangs: FAILED
//   waiting  → starting    the pause is over, or `restart` is called
//   running  → starting    `restart` has stopped the thread
//   any      → stopped     `stop`
import { backoffMs, timerMs } from "@moldau/base";
import type { ResolvedConfig, RunningTask, RuntimeOptions, TaskError, TaskOptions, TaskStatistics } from "../api";
import type { RuntimeConfig } from "../keys/runtime-keys";
import { type Failure, type JobEvent, REPORT_MS, type Report } from "../messages";
import { type Redact, redactor } from "../secrets";
import { mustStayFailed } from "./restart-policy";
import { TaskTotals } from "./task-totals";
import { outOfMemory, type Thread } from "./thread";
import type { ThreadPool } from "./thread-pool";

export interface Supervision {
  readonly config: RuntimeConfig;
  readonly pool: ThreadPool;
  readonly log: RuntimeOptions["log"];
  secretsOf(config: ResolvedConfig): Promise<string[]>;
}

/** One start of the task. */
interface Run {
  thread?: Thread;
  redact: Redact;
  /** `stop` or `restart` has been called, so an error is not a reason for the status FAILED. */
  isEnding: boolean;
  silentMs: number;
  reportsOverLimit: number;
}

/** Buffers that are garbage count until they are collected, so one report over the limit proves nothing. */
const REPORTS_OVER_LIMIT_MAX = 3;

export class SupervisedTask implements RunningTask {
  private readonly totals = new TaskTotals(Date.now());
  readonly stopped: Promise<void>;
  private isPaused: boolean;
  private isStopping = false;
  private run: Run | undefined;
  private runEnded: Promise<unknown> | undefined;
  private endPause: (() => void) | undefined;

  constructor(
    private readonly options: TaskOptions,
    private readonly supervision: Supervision,
  ) {
    this.isPaused = options.isPaused;
    this.stopped = this.supervise();
  }

  setPaused(isPaused: boolean): void {
    this.isPaused = isPaused;
    this.run?.thread?.send({ type: "pause", isPaused });
  }

  forgetTopics(): void {
    this.run?.thread?.send({ type: "forgetTopics" });
  }

  statistics(): TaskStatistics {
    return this.totals.statistics(Date.now());
  }

  async restart(): Promise<void> {
    if (this.isStopping) return;
    this.options.onStatus({ state: "RESTARTING" });
    await this.endRun();
  }

  async stop(): Promise<void> {
    this.isStopping = true;
    await this.endRun();
    await this.stopped;
  }

  private async endRun(): Promise<void> {
    const { run } = this;
    this.endPause?.();
    if (run === undefined) return;
    run.isEnding = true;
    run.thread?.send({ type: "stop" });
    const limitMs = this.supervision.config["task.shutdown.graceful.timeout.ms"];
    const message = `The task did not stop within ${limitMs} ms (task.shutdown.graceful.timeout.ms).`;
    const timer = setTimeout(() => void run.thread?.end(message), timerMs(limitMs));
    await this.runEnded;
    clearTimeout(timer);
  }

  private async supervise(): Promise<void> {
    const { config } = this.supervision;
    const pauses = { firstMs: config["task.restart.backoff.ms"], maxMs: config["task.restart.backoff.max.ms"] };
    let failures = 0;
    let previous: Failure | undefined;
    while (!this.isStopping) {
      const run: Run = { redact: (text) => text, isEnding: false, silentMs: 0, reportsOverLimit: 0 };
      const startMs = performance.now();
      this.run = run;
      const execution = this.execute(run);
      this.runEnded = execution;
      const failure = await execution;
      this.run = undefined;
      if (run.isEnding || performance.now() - startMs > pauses.maxMs) failures = 0;
      if (failure !== undefined) {
        if (run.isEnding) this.log("warn", run.redact(failure.message));
        else if (mustStayFailed(failure, previous)) await this.pauseAfter(failure, run, Infinity);
        else await this.pauseAfter(failure, run, backoffMs(pauses, failures++, Math.random()));
      }
      previous = failure;
      if (!this.isStopping) this.totals.restarts++;
    }
  }

  private async execute(run: Run): Promise<Failure | undefined> {
    const { options, supervision } = this;
    let watchdog: NodeJS.Timeout | undefined;
    try {
      const config = await options.config();
      const secrets = await supervision.secretsOf(config);
      run.redact = redactor(secrets);
      if (run.isEnding) return undefined;
      run.thread = supervision.pool.take();
      watchdog = setInterval(() => this.watch(run), REPORT_MS);
      const input = { taskId: options.taskId, taskCount: options.taskCount, isPaused: this.isPaused };
      const outcome = await run.thread.run(
        { name: "task", properties: config.properties, secrets, input },
        { onEvent: (event) => this.onEvent(event, run), confirmOwnership: async () => options.confirmOwnership?.() },
      );
      return outcome.type === "failed" ? outcome.failure : undefined;
    } catch (error) {
      return { message: (error as Error).message };
    } finally {
      clearInterval(watchdog);
      await run.thread?.end();
    }
  }

  /** Reports the failure, and waits before the restart. If `pauseMs` is Infinity, only `restart` or `stop` ends the wait. */
  private pauseAfter({ message, stack, record }: Failure, { redact }: Run, pauseMs: number): Promise<void> {
    const cause = redact(message).replace(/\s*\n\s*/g, " ");
    this.totals.lastError = redactError({ message: cause, atMs: Date.now(), record }, redact);
    const restart =
      pauseMs === Infinity
        ? `Each restart would repeat records. Fix the cause, and run moldau connect restart ${this.options.connectorName}.`
        : `The task will be restarted in ${pauseMs} ms.`;
    this.log("warn", `${cause} ${restart}`);
    return new Promise((resolve) => {
      const timer = pauseMs === Infinity ? undefined : setTimeout(resolve, timerMs(pauseMs));
      this.endPause = () => resolve(clearTimeout(timer));
      this.options.onStatus({ state: "FAILED", trace: [cause, restart, redact(stack ?? "")].join("\n").trimEnd() });
    });
  }

  /**
   * Ends a thread that has stopped reporting. It counts its own calls instead of the time, so that a suspended process does not
   * look like a hanging task.
   */
  private watch(run: Run): void {
    const limitMs = this.supervision.config["task.hang.timeout.ms"];
    run.silentMs += REPORT_MS;
    if (run.silentMs <= limitMs + REPORT_MS) return;
    void run.thread?.end(`The task blocked its thread for more than ${limitMs} ms (task.hang.timeout.ms).`);
  }

  private onEvent(event: JobEvent, run: Run): void {
    run.silentMs = 0;
    switch (event.type) {
      case "log":
        return this.log(event.level, run.redact(event.message));
      case "state":
        return run.isEnding ? undefined : this.options.onStatus({ state: event.state });
      case "topic":
        return this.options.onTopic(event.topic);
      case "report":
        return this.onReport(event.report, run);
      case "span":
      case "progress":
    }
  }

  private onReport(report: Report, run: Run): void {
    this.totals.add(report, Date.now());
    if (report.tables) this.options.onTables?.(report.tables);
    if (report.error) this.totals.lastError = redactError(report.error, run.redact);
    const limitMb = this.supervision.config["task.memory.max.mb"];
    run.reportsOverLimit = report.bufferBytes > limitMb * 2 ** 20 ? run.reportsOverLimit + 1 : 0;
    if (run.reportsOverLimit >= REPORTS_OVER_LIMIT_MAX) void run.thread?.end(outOfMemory(limitMb));
  }

  private log(...[level, message]: Parameters<RuntimeOptions["log"]>): void {
    this.supervision.log(level, `task ${this.options.connectorName}-${this.options.taskId}: ${message}`);
  }
}

export function redactError({ message, atMs, record }: TaskError, redact: Redact): TaskError {
  const sourceOffset = record?.sourceOffset && redact(record.sourceOffset);
  return {
    message: redact(message),
    atMs,
    record: record && { ...record, sourceOffset, excerpt: redact(record.excerpt) },
  };
}
