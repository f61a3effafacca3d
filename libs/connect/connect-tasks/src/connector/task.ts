import { isDeepStrictEqual } from "node:util";
import { backoffMs } from "@moldau/base";
import type { ClientEvent, WorkloadReporter } from "@moldau/client";
import { errorKindOf, type RetriableError, type TableStatus } from "@moldau/connect";
import type { TaskError } from "../api";
import { type Report, type TaskPlace, zeroCounters } from "../messages";
import type { Connector, ConnectorPlugin } from "./connector";
import { DeadLetterQueue, type Letter } from "./dead-letters";
import { type BadRecord, messageOf, sentence } from "./failures";
import { storeIncidents } from "./incidents";
import type { Tracer } from "./tracer";

const FIRST_RETRY_MS = 300;
const LOG_EVERY_MS = 10_000;
/** The client retries a request after a change of leader, which is not worth a report. */
const CLIENT_ATTEMPTS_UNREPORTED = 4;

/** What the loops of sources and sinks share: their counters, and what happens after an error. */
export class Task<P extends ConnectorPlugin = ConnectorPlugin> {
  counters = zeroCounters();
  /** The loop of a source or sink sets `lag` and `tables`, which supply those parts of each report. */
  lag: () => Pick<Report, "lagSeconds" | "lagRecords"> = () => ({});
  tables: (() => readonly TableStatus[] | undefined) | undefined;
  tracer: Tracer | undefined;
  /** Set by a capture, which continues after a bad row of one of its tables. It returns whether the record is such a row. */
  onBadRecord: ((error: BadRecord) => boolean) | undefined;
  readonly deadLetters: DeadLetterQueue | undefined;
  /**
   * Incidents are problems that are stored in the cluster for an operator, such as missed records. Each commit first flushes
   * them, because the task will not see their cause again after the commit.
   */
  readonly incidents: Pick<WorkloadReporter, "flush">;
  readonly isTolerant: boolean;
  private lastError: TaskError | undefined;
  private reportedTables: readonly TableStatus[] | undefined;
  private loggedMs = -Infinity;
  private outage: { readonly sinceMs: number; failures: number } | undefined;

  constructor(
    readonly connector: Connector<P>,
    readonly place: TaskPlace,
  ) {
    const { common } = connector;
    this.incidents = storeIncidents(connector);
    this.isTolerant = common["errors.tolerance"] === "all";
    if (!this.isTolerant || common["errors.deadletterqueue.topic.name"] === "") return;
    this.deadLetters = new DeadLetterQueue(connector, place.taskId, () => void this.counters.deadLetters++);
  }

  /**
   * Skips a bad record, and sends it to the dead-letter topic if there is one. It throws the error unless errors are tolerated.
   */
  skip(error: BadRecord, letter: () => Letter): void {
    if (!this.onBadRecord?.(error) && !this.isTolerant) throw error;
    const { common, scope } = this.connector;
    const { message, record } = error;
    this.counters.skipped++;
    this.lastError = { message, atMs: Date.now(), record };
    this.deadLetters?.add(letter(), error);
    if (!common["errors.log.enable"] && !this.isTimeToLog()) return;
    const value = common["errors.log.include.messages"]
      ? ` Its value begins with ${JSON.stringify(record?.excerpt)}.`
      : "";
    scope.log.warn(
      `${message} The record is ${this.deadLetters ? "sent to the dead-letter topic" : "skipped"}.${value}`,
    );
  }

  /** Returns the pause before the next attempt. It throws the error if that is not retriable, or if the outage is too long. */
  retryPauseMs(error: unknown): number {
    if (errorKindOf(error) !== "retriable") throw error;
    const { common, scope } = this.connector;
    const outage = (this.outage ??= { sinceMs: performance.now(), failures: 0 });
    const limitMs = common["errors.retry.timeout"];
    if (limitMs >= 0 && performance.now() - outage.sinceMs >= limitMs) throw error;
    const maxMs = common["errors.retry.delay.max.ms"];
    const requestedMs = Math.min((error as RetriableError).retryAfterMs ?? 0, 10 * maxMs);
    const ownMs = backoffMs({ firstMs: FIRST_RETRY_MS, maxMs }, outage.failures++, Math.random());
    const pauseMs = Math.max(ownMs, requestedMs);
    scope.log.warn(`${this.countRetry(error)} The next attempt is in ${pauseMs} ms.`);
    return pauseMs;
  }

  /** Ends an outage, so that the next one begins with a short pause. */
  recovered(): void {
    if (this.outage) this.connector.scope.log.info(`The task continues after ${this.outage.failures} failed attempts.`);
    this.outage = undefined;
  }

  /** Repeats `work` during an outage. It throws the last error when the task stops. */
  async retrying<T>(work: () => T | Promise<T>): Promise<T> {
    const { scope } = this.connector;
    for (;;) {
      try {
        const result = await work();
        this.recovered();
        return result;
      } catch (error) {
        await scope.sleep(this.retryPauseMs(error));
        if (scope.isStopping) throw error;
      }
    }
  }

  /** Makes an outage of Kafka visible, which the clients retry on their own. */
  readonly onClientEvent = (event: ClientEvent): void => {
    if (event.type === "retry" && event.attempt > CLIENT_ATTEMPTS_UNREPORTED) this.reportKafkaProblem(event.error);
  };

  reportKafkaProblem(error: unknown): void {
    const message = this.countRetry(error);
    if (this.isTimeToLog()) this.connector.scope.log.warn(`${message} The request is retried.`);
  }

  /** Returns what has happened since the previous call. */
  takeReport(): Omit<Report, "bufferBytes"> {
    const outageMs = this.outage && performance.now() - this.outage.sinceMs;
    const report = {
      outageMs,
      counters: this.counters,
      error: this.lastError,
      tables: this.changedTables(),
      ...this.lag(),
    };
    this.counters = zeroCounters();
    this.lastError = undefined;
    return report;
  }

  private changedTables(): Report["tables"] {
    const tables = this.tables?.();
    if (isDeepStrictEqual(tables, this.reportedTables)) return undefined;
    this.reportedTables = tables;
    return tables;
  }

  private countRetry(error: unknown): string {
    this.counters.retries++;
    this.lastError = { message: sentence(messageOf(error)), atMs: Date.now() };
    return this.lastError.message;
  }

  private isTimeToLog(): boolean {
    if (performance.now() - this.loggedMs < LOG_EVERY_MS) return false;
    this.loggedMs = performance.now();
    return true;
  }
}
