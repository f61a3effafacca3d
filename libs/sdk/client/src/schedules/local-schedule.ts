// Runs one schedule for its *instances*, the calls of `startSchedule`, in one process. The schedule's record in the log holds its
// *declaration* (cron expression and job contents) and its *position* (the time up to which occurrences are handled). Each step
// sends the due jobs and advances the position in one transaction, but only while the stored declaration is this process's own.
//
// If another declaration is stored, the instances publish *claims* in every *round* to find out whether its instance still runs. If it does
// not, this process wins that *contest* and stores its declaration again (`contest.ts`).
import { isClientError } from "../client-error";
import type { ProducerOptions, ScheduleName } from "../api";
import { afterClaim, afterInterruption, afterRound, type Claim, type Contest, isWon } from "./contest";
import type { Reading, ScheduleClock } from "./schedule-clock";
import type { ScheduleLog } from "./schedule-log";
import { type Declaration, digestOf, nextRunMs, type StoredSchedule } from "./stored-schedule";
import { type Committed, isOvertaken, retryMs, transact, untilNotOvertaken } from "./transact";
import {
  type Change,
  create,
  declare,
  type Declared,
  hasOmittedEarly,
  isDeclaredAs,
  type Moment,
  movedBack,
  reclaim,
  sendDue,
} from "./transitions";

/** A position that is further in the future was not written by a correct clock. */
const AHEAD_MS_MAX = 60_000;

/** One call of `startSchedule`. */
export interface Instance extends Readonly<ScheduleName> {
  readonly declaration: Declaration;
  /** The program's callback, by which instances that share it are recognized. */
  readonly onWarning: unknown;
  warn(message: string): void;
  onRemoved(): void;
}

/** What the schedules of one topic share. */
export interface Surroundings {
  readonly log: ScheduleLog;
  readonly producerOptions: ProducerOptions;
  readonly clock: ScheduleClock;
  readonly writer: string;
  /** When this process sends an occurrence of a schedule that another process has written last. */
  takeoverMs(occurrenceMs: number): number;
}

interface Running extends Declared {
  readonly instance: Instance;
  readonly digest: string;
  /** The offset of its declaration in the log. */
  readonly offset: number;
}

/** The stored record, with the results that are expensive to compute instead of its declaration, which may be large. */
type View = { kind: "missing" | "unreadable" } | StoredView;

interface StoredView {
  readonly kind: "stored";
  readonly stored: Omit<StoredSchedule, "declaration" | "triggerId">;
  readonly digest: string;
  readonly nextMs: number;
}

export class LocalSchedule {
  /** The running transaction, once it has decided to write. It never rejects. */
  writing: Promise<unknown> | undefined;
  /** The running instances, in the order of their starts. The last one applies. */
  private running: Running[] = [];
  private contest: Contest | undefined;
  private cached: View | undefined;
  /** The offset of this process's last record. Until the log has been read up to it, `cached` is newer than the log. */
  private writtenOffset = -1;
  /** The generation of the log in which the schedule was last stored. */
  private generation = 0;
  private failures = 0;
  /** The time of the next attempt, on the monotonic clock. */
  private retryAtMs = 0;
  private isReportedAhead = false;

  constructor(
    readonly name: string,
    private readonly surroundings: Surroundings,
  ) {}

  get instance(): Instance | undefined {
    return this.own?.instance;
  }

  get claim(): Claim | undefined {
    const { own, name } = this;
    return own && { name, digest: own.digest, declaredMs: own.declaredMs };
  }

  /** Stores the declaration of a new instance. */
  async start(instance: Instance): Promise<void> {
    const { declaration } = instance;
    let committed: Committed;
    do {
      const attempt = () => this.transact(instance, (stored, moment) => declare(stored, declaration, moment));
      committed = (await untilNotOvertaken(attempt))!;
    } while (committed.hasMore);
    const declaredMs = committed.stored!.declaredMs;
    // Unlike `push`, `concat` reserves no space for further elements.
    this.running = this.running.concat({
      instance,
      declaration,
      digest: digestOf(declaration),
      declaredMs,
      offset: committed.offset,
    });
    this.contest = afterInterruption(this.contest);
    this.retryAtMs = 0;
  }

  stop(instance: Instance): void {
    if (instance === this.instance) this.contest = afterInterruption(this.contest);
    this.running = this.running.filter((each) => each.instance !== instance);
  }

  /** Returns the time of the occurrence if the record shows that another process has just sent one. */
  onRecord(offset: number): number | undefined {
    if (!this.surroundings.log.has(this.name)) {
      for (const each of this.running) if (each.offset < offset) each.instance.onRemoved();
    }
    if (offset < this.writtenOffset) return undefined;
    const before = this.cached;
    this.cached = undefined;
    const after = this.view();
    if (before?.kind !== "stored" || after.kind !== "stored" || after.stored.writer === this.surroundings.writer)
      return;
    const { lastRunMs, untilMs } = after.stored;
    return lastRunMs === untilMs && untilMs > before.stored.untilMs ? untilMs : undefined;
  }

  onReset(): void {
    this.cached = undefined;
    this.writtenOffset = -1;
  }

  onClaim(claim: Claim): void {
    const own = this.claim;
    if (own) this.contest = afterClaim(this.contest, { own, claim, monotonicMs: performance.now() });
  }

  onInterruption(): void {
    this.contest = afterInterruption(this.contest);
  }

  /** Follows a complete read of the log. Returns the claim to publish, if any. */
  onRound(reading: Reading): Claim | undefined {
    const view = this.view();
    if (this.own === undefined || view.kind !== "stored") return undefined;
    this.generation = this.surroundings.log.generation;
    this.report(view.stored, reading);
    this.contest = afterRound(this.contest, view.digest === this.own.digest ? "own" : "other");
    return this.contest && this.claim;
  }

  /** The time until `step` has something to do, in ms. */
  waitMs(reading: Reading): number {
    return Math.max(this.stepInMs(reading), this.retryAtMs - reading.monotonicMs);
  }

  /** Sends the due jobs, or restores the declaration. Returns whether it has succeeded; otherwise it has planned a retry. */
  async step(queuedMs: number): Promise<boolean> {
    const { log, clock } = this.surroundings;
    try {
      if (this.own === undefined) return true;
      // Taking the transactional id would abort the transaction of a process that has been faster.
      await log.read();
      if (this.waitMs(clock.read()) <= 0) await this.advance(queuedMs);
      this.failures = 0;
      return true;
    } catch (error) {
      if (!isOvertaken(error)) this.instance?.warn(`${reasonOf(error as Error)}; retrying`);
      this.retryAtMs = performance.now() + retryMs(this.failures++);
      return isOvertaken(error);
    }
  }

  private get own(): Running | undefined {
    return this.running.at(-1);
  }

  private view(): View {
    try {
      return (this.cached ??= viewOf(this.surroundings.log.get(this.name)));
    } catch {
      // The next step reports the error.
      return (this.cached = { kind: "unreadable" });
    }
  }

  /** The time until the next step is due, regardless of retries. It is Infinity while there is nothing to do. */
  private stepInMs(reading: Reading): number {
    const { own, surroundings } = this;
    if (own === undefined) return Infinity;
    const view = this.view();
    if (view.kind !== "stored") return 0;
    const { nowMs, wasSetBack } = reading;
    if (wasSetBack || hasOmittedEarly(view.stored, nowMs)) return 0;
    if (view.digest !== own.digest) return isWon(this.contest) ? 0 : Infinity;
    return (view.stored.writer === surroundings.writer ? view.nextMs : surroundings.takeoverMs(view.nextMs)) - nowMs;
  }

  /**
   * Runs one transaction, which recreates a record that was lost with its topic, sends the due jobs, or restores the
   * declaration after a won contest.
   */
  private async advance(queuedMs: number): Promise<void> {
    const own = this.own!;
    const contested = this.view();
    let outcome: "removed" | "reclaimed" | undefined;
    await this.transact(own.instance, (stored, moment) => {
      outcome = undefined;
      if (own !== this.own) return undefined;
      if (stored === undefined) {
        if (this.generation !== this.surroundings.log.generation) return create(own, moment);
        // Compaction has deleted the tombstone while this process was disconnected.
        outcome = "removed";
        return undefined;
      }
      if (isDeclaredAs(stored, own.digest)) return sendDue(stored, { queuedMs, ...moment });
      const isUnchanged = contested.kind === "stored" && contested.stored.declaredMs === stored.declaredMs;
      if (isUnchanged && isWon(this.contest)) {
        outcome = "reclaimed";
        const silenceMs = Math.ceil(performance.now() - this.contest!.lastSignMs);
        return reclaim(stored, { ...own, fromMs: moment.nowMs - silenceMs }, moment);
      }
      this.onInterruption();
      return undefined;
    });
    if (outcome === "removed") for (const { instance } of this.running) instance.onRemoved();
    if (outcome === "reclaimed") {
      this.onInterruption();
      own.instance.warn("no running instance has the stored declaration, so this instance's applies again");
    }
  }

  /**
   * Commits the change that `decide` returns for the current record. It first moves back a position that a fast clock
   * has advanced, and writes that even if `decide` returns nothing.
   */
  private async transact(
    instance: Instance,
    decide: (stored: StoredSchedule | undefined, moment: Moment) => Change | undefined,
  ): Promise<Committed | undefined> {
    const { name } = this;
    const { log, clock, writer, producerOptions: client } = this.surroundings;
    const warn = (message: string) => instance.warn(message);
    const result: Promise<Committed | undefined> = transact({ log, name, clock, client, warn }, ({ nowMs }) => {
      this.cached = undefined;
      const stored = log.get(name);
      const before = stored && movedBack(stored, nowMs);
      const onlyMovedBack = before === stored ? undefined : { stored: before!, timesMs: [] };
      const change = decide(before, { nowMs, writer }) ?? onlyMovedBack;
      if (change === undefined) return undefined;
      this.writing = result.catch(() => undefined);
      return change;
    });
    const committed = await result.finally(() => (this.writing = undefined));
    if (committed === undefined) return undefined;
    this.generation = log.generation;
    this.writtenOffset = committed.offset;
    this.cached = log.offset > committed.offset ? undefined : viewOf(committed.stored!);
    if (committed.omittedFromMs !== undefined)
      warn(`missed occurrences from ${isoOf(committed.omittedFromMs)} on get no job; the option missed decides that`);
    return committed;
  }

  /** Warns once if the schedule stays silent because a fast clock has moved its position into the future. */
  private report(stored: StoredView["stored"], { nowMs, wasSetBack }: Reading): void {
    if (wasSetBack) return;
    const isAhead = stored.untilMs > nowMs + AHEAD_MS_MAX && stored.writer !== "" && !hasOmittedEarly(stored, nowMs);
    if (isAhead && !this.isReportedAhead) {
      const remedy = "to repeat them, remove the schedule and start it again";
      this.instance?.warn(`a fast clock has already handled the occurrences up to ${isoOf(stored.untilMs)}; ${remedy}`);
    }
    this.isReportedAhead = isAhead;
  }
}

/**
 * Returns an error's message. For a failed transaction it returns the cause, because the advice to abort is not for the
 * program.
 */
export function reasonOf(error: Error): string {
  const isOfTransaction = isClientError(error) && error.remedy === "abort";
  return (isOfTransaction && error.cause instanceof Error ? error.cause : error).message;
}

function viewOf(stored: StoredSchedule): StoredView;
function viewOf(stored: StoredSchedule | undefined): View;
function viewOf(stored: StoredSchedule | undefined): View {
  if (stored === undefined) return { kind: "missing" };
  const { declaration, declaredMs, untilMs, isPaused, lastRunMs, writer, omitted } = stored;
  const kept = { declaredMs, untilMs, isPaused, lastRunMs, writer, omitted };
  return { kind: "stored", stored: kept, digest: digestOf(declaration), nextMs: nextRunMs(stored) };
}

function isoOf(timeMs: number): string {
  return new Date(timeMs).toISOString();
}
