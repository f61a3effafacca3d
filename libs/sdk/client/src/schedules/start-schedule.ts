import { randomUUID } from "node:crypto";
import { setTimeout as delay } from "node:timers/promises";
import { KafkaError, timerMs } from "@moldau/base";
import type { ClientOptions, Schedule, ScheduledJob, ScheduleOptions } from "../api";
import { isClientError } from "../client-error";
import { Cluster } from "../cluster";
import { readOptions } from "../options";
import { JOB_ID_REMEDY, readRecord } from "../producer/read-record";
import { invalid } from "../share/read-share-options";
import { warnOnce } from "../warn-once";
import { advance, type Step } from "./advance";
import { CRON_DIALECTS, dialectAdvice, translateCron } from "./dialects";
import { occurrencesOf } from "./occurrences";
import { type Declaration, ScheduleLog, type StoredSchedule } from "./schedule-log";

/** The other instances leave an occurrence to the last writer for one to three times this long. */
const TAKEOVER_MS = 1_000;
/** How soon an instance notices another's declaration, or a step of the clock. */
const CHECK_MS = 30_000;
const RETRY_MS = 200;
const RETRY_MS_MAX = 10_000;
const OVERTAKEN_MAX = 20;

/** Another instance has taken the transactional id. */
const OVERTAKEN: readonly number[] = [
  KafkaError.PRODUCER_FENCED,
  KafkaError.INVALID_PRODUCER_EPOCH,
  KafkaError.INVALID_TXN_STATE,
];

/** Options of BullMQ's job schedulers, and of a record. They decide when jobs run, so the program must learn that they are ignored. */
const FOREIGN_OPTIONS = {
  every: "use cron",
  startDate: "start the schedule at that time",
  endDate: "close the schedule at that time",
  limit: "close the schedule after its last job",
  immediately: "send the first job with a producer",
  jobId: JOB_ID_REMEDY,
  data: "use value",
  delayMs: "use cron",
  partition: "use key",
};

/**
 * Declares a schedule, and sends a job for each of its occurrences until it is closed. Any number of instances may declare the same
 * schedule, and each occurrence still becomes one job. It resolves when the declaration is stored.
 */
export async function startSchedule(options: ScheduleOptions): Promise<Schedule> {
  const schedule = new RunningSchedule(options);
  await schedule.start().catch(async (error: unknown) => {
    await schedule.close();
    throw error;
  });
  return schedule;
}

/** Sends the next job of each schedule of a topic at once, instead of at its time. Returns these jobs. */
export async function runSchedulesNow({
  topic,
  ...client
}: ClientOptions & { topic: string }): Promise<ScheduledJob[]> {
  const cluster = new Cluster(readOptions(client));
  try {
    const log = new ScheduleLog(cluster, topic);
    if (!(await log.exists())) return [];
    await log.readAll();
    const sent: ScheduledJob[] = [];
    for (const name of log.names) {
      const { timesMs, places } = await untilNotOvertaken(() =>
        advance({ client, log, name, writer: "", isEarly: true }),
      );
      sent.push(...timesMs.map((timeMs, index) => ({ name, timeMs, ...places[index]! })));
    }
    return sent;
  } finally {
    await cluster.close();
  }
}

/**
 * One instance of a schedule: declaring → (waiting ⇄ advancing) → closed. It follows the stored declaration, which may be another
 * instance's. The instance that wrote last advances first, which only avoids conflicts: `advance` is safe for any number of callers.
 */
class RunningSchedule implements Schedule {
  private readonly cluster: Cluster;
  private readonly step: Step;
  private readonly closing = new AbortController();
  private running: Promise<void> | undefined;
  /** The result of this instance's last step, which a read may not show yet. */
  private written: StoredSchedule | undefined;

  constructor(private readonly options: ScheduleOptions) {
    const declaration = readDeclaration(options);
    const { topic, name } = options;
    const client = readOptions<ClientOptions>(options);
    this.cluster = new Cluster(client);
    this.step = { client, log: new ScheduleLog(this.cluster, topic), name, writer: randomUUID(), declaration };
  }

  async start(): Promise<void> {
    const { cron, dialect } = this.options;
    const advice = dialect ? undefined : dialectAdvice(cron);
    if (advice) this.warn(`"${cron}" may not run when you expect: ${advice}`);
    await this.step.log.create();
    while (await untilNotOvertaken(() => this.advance({ replaces: true })));
    const { signal } = this.options;
    if (signal?.aborted) return this.close();
    signal?.addEventListener("abort", this.onAbort);
    this.running = this.run();
  }

  async close(): Promise<void> {
    this.options.signal?.removeEventListener("abort", this.onAbort);
    this.closing.abort();
    await this.cluster.close();
    await this.running;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  private readonly onAbort = (): void => void this.close();

  private async run(): Promise<void> {
    const { signal } = this.closing;
    const pause = (ms: number) => delay(timerMs(ms), undefined, { signal }).catch(() => undefined);
    for (let failures = 0; !signal.aborted;) {
      try {
        if (failures > 0) await this.step.log.create();
        const waitMs = (await this.nextStepMs()) - Date.now();
        await (waitMs > 0 ? pause(Math.min(waitMs, CHECK_MS)) : this.advance({ replaces: false }));
        failures = 0;
      } catch (error) {
        if (!signal.aborted && !isOvertaken(error)) this.warn(`${reasonOf(error as Error)}; retrying`);
        await pause(retryMs(failures++));
      }
    }
  }

  private async nextStepMs(): Promise<number> {
    const { log, name, writer } = this.step;
    const isComplete = await log.read();
    const read = log.get(name);
    const stored = !isComplete && this.written && this.written.untilMs > (read?.untilMs ?? -1) ? this.written : read;
    if (stored === undefined) return 0;
    return (
      occurrencesOf(stored)(stored.untilMs) + (stored.writer === writer ? 0 : TAKEOVER_MS * (1 + 2 * Math.random()))
    );
  }

  /** Returns whether more occurrences are due. */
  private async advance({ replaces }: { replaces: boolean }): Promise<boolean> {
    const { stored, omittedFromMs, hasMore } = await advance({ ...this.step, replaces });
    this.written = stored;
    if (omittedFromMs !== undefined) {
      this.warn(
        `missed occurrences from ${new Date(omittedFromMs).toISOString()} on get no job; the option missed decides that`,
      );
    }
    return hasMore;
  }

  private warn(what: string): void {
    const { name, topic, onWarning = (message) => process.emitWarning(message, "MoldauWarning") } = this.options;
    // A failing callback must not end the schedule.
    void (async () => onWarning(`schedule ${name} of ${topic}: ${what}`))().catch((error: unknown) =>
      warnOnce(`the option onWarning threw ${String(error)}`),
    );
  }
}

function readDeclaration(options: ScheduleOptions): Declaration {
  const { topic, name, cron, timeZone = "UTC", missed = "latest", key, value = null, headers } = options ?? {};
  if (![topic, name, cron].every((text) => typeof text === "string" && text !== "")) {
    throw invalid('startSchedule: expected options, as in { topic: "emails", name: "digest", cron: "0 8 * * *" }');
  }
  const { tz, timezone } = options as { tz?: unknown; timezone?: unknown };
  if ((tz ?? timezone) !== undefined) throw invalid(`schedule ${name}: the option for the time zone is timeZone`);
  for (const [option, remedy] of Object.entries(FOREIGN_OPTIONS)) {
    if (Reflect.get(options, option) !== undefined) warnOnce(`${option} of a schedule has no effect; ${remedy}`);
  }
  if (!["latest", "all", "none"].includes(missed))
    throw invalid(`schedule ${name}: missed must be "latest", "all" or "none"`);
  const translated = readCron({ ...options, timeZone });
  const { draft } = readRecord({ topic, key, value, headers });
  const textOf = (bytes: Uint8Array | null | undefined) => (bytes ? Buffer.from(bytes).toString("base64") : null);
  const stored = (draft.headers ?? []).map((header) => ({ name: header.key, value: textOf(header.value) }));
  return { cron: translated, timeZone, missed, key: textOf(draft.key), value: textOf(draft.value), headers: stored };
}

/** Returns the expression in croner's syntax. */
function readCron({ name, cron, dialect, timeZone }: ScheduleOptions & { timeZone: string }): string {
  if (dialect !== undefined && !CRON_DIALECTS.includes(dialect))
    throw invalid(`schedule ${name}: dialect must be one of ${CRON_DIALECTS.join(", ")}`);
  try {
    // croner would accept a date, and every start of the program after that date would then fail.
    if (cron.includes(":")) throw new Error("for a single job at a given time, send a record with delayMs");
    const translated = translateCron(cron, dialect ?? "croner");
    if (occurrencesOf({ cron: translated, timeZone })(Date.now()) === Infinity)
      throw new Error("it has no future occurrence");
    return translated;
  } catch (error) {
    const reasons = [(error as Error).message, dialect ? undefined : dialectAdvice(cron)].filter(Boolean);
    throw invalid(`schedule ${name}: "${cron}" in the time zone ${timeZone} is invalid: ${reasons.join("; ")}`);
  }
}

/** Instances that start together overtake each other. */
async function untilNotOvertaken<T>(attempt: () => Promise<T>): Promise<T> {
  for (let failures = 0; ; failures++) {
    try {
      return await attempt();
    } catch (error) {
      if (!isOvertaken(error) || failures === OVERTAKEN_MAX) throw error;
      await delay(timerMs(retryMs(failures)));
    }
  }
}

/** The error of a failed transaction advises calls that only the schedule can make. */
function reasonOf(error: Error): string {
  const isOfTransaction = isClientError(error) && error.remedy === "abort";
  return (isOfTransaction && error.cause instanceof Error ? error.cause : error).message;
}

function isOvertaken(error: unknown): boolean {
  return isClientError(error) && OVERTAKEN.includes(error.code);
}

function retryMs(failures: number): number {
  return Math.min(RETRY_MS_MAX, RETRY_MS * 2 ** failures) * (0.5 + Math.random());
}
