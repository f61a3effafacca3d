// How the record of a schedule changes, and which jobs are sent with the change. No clock and no I/O.
// The record holds the *declaration* (cron expression and job contents) and the *position*, `untilMs`: the time up to which all occurrences
// are handled. Each function returns one transaction, or undefined if there is nothing to write.
import { dueOccurrences, MISSED_AFTER_MS } from "./occurrences";
import { type Declaration, digestOf, nextRunMs, type StoredSchedule } from "./stored-schedule";

/** One transaction. */
export interface Change {
  /** Null removes the schedule. */
  readonly stored: StoredSchedule | null;
  /** The times of the jobs, which have the contents of `stored`. */
  readonly timesMs: readonly number[];
  readonly isTriggered?: boolean;
  /** The first of the missed occurrences that get no job. */
  readonly omittedFromMs?: number | undefined;
  /** More occurrences are due than one transaction takes. */
  readonly hasMore?: boolean;
}

export interface Moment {
  readonly nowMs: number;
  readonly writer: string;
  /** How long the process was busy with other schedules. That time makes no occurrence count as missed. */
  readonly queuedMs?: number;
}

/** What a running instance declares. */
export interface Declared {
  readonly declaration: Declaration;
  readonly declaredMs: number;
}

export function create({ declaration, declaredMs }: Declared, { nowMs, writer }: Moment): Change {
  const neverRun = { isPaused: false, lastRunMs: undefined, triggerId: undefined };
  return { stored: { declaration, declaredMs, untilMs: nowMs, writer, ...neverRun }, timesMs: [] };
}

/**
 * Stores the declaration of a starting instance. The declaration also applies to the occurrences that are still due by the
 * stored expression. Otherwise, a value that the topic rejects could never be corrected, and a changed `missed` would come too
 * late.
 */
export function declare(before: StoredSchedule | undefined, declaration: Declaration, moment: Moment): Change {
  const { nowMs } = moment;
  if (before === undefined) return create({ declaration, declaredMs: nowMs }, moment);
  const { cron, timeZone } = before.declaration;
  const declaredMs = Math.max(nowMs, before.declaredMs + 1);
  // A position in the future keeps its writer, which tells whether a test or a fast clock has moved it there.
  const writer = before.untilMs > nowMs ? before.writer : moment.writer;
  // The due jobs are sent with the old timing and the new contents. The new timing is stored after the last of them.
  const interim = { ...before, declaration: { ...declaration, cron, timeZone }, declaredMs, writer };
  const sent = sendDue(interim, moment) ?? { stored: interim, timesMs: [] };
  if (sent.hasMore) return sent;
  return { ...sent, stored: withDeclaration(sent.stored, declaration, nowMs) };
}

/** Returns undefined if nothing is due. */
export function sendDue(
  before: StoredSchedule,
  { nowMs, writer, queuedMs }: Moment,
): (Change & { stored: StoredSchedule }) | undefined {
  if (before.isPaused) return undefined;
  const { untilMs, ...due } = dueOccurrences(
    { untilMs: before.untilMs, sentEarly: before.sentEarly, ...before.declaration },
    nowMs,
    queuedMs,
  );
  if (untilMs === before.untilMs) return undefined;
  const omitted =
    due.omittedFromMs === undefined
      ? before.omitted
      : { afterMs: before.untilMs, untilMs: due.timesMs.length > 0 ? due.timesMs[0]! - 1 : untilMs };
  const lastRunMs = due.timesMs.at(-1) ?? before.lastRunMs;
  return { stored: { ...before, untilMs, omitted, lastRunMs, writer }, ...due };
}

/** Whether occurrences were omitted that are still in the future, which shows that the clock was ahead at that time. */
export function hasOmittedEarly({ omitted }: Pick<StoredSchedule, "omitted">, nowMs: number): boolean {
  return omitted !== undefined && nowMs < omitted.untilMs - MISSED_AFTER_MS;
}

/** Moves the position back to such occurrences, and keeps the jobs that were sent after them from being repeated. */
export function movedBack(before: StoredSchedule, nowMs: number): StoredSchedule {
  if (!hasOmittedEarly(before, nowMs)) return before;
  const { afterMs, untilMs } = before.omitted!;
  const sent = [...(before.sentEarly ?? []), { afterMs: untilMs, untilMs: before.untilMs }];
  const sentEarly = sent.sort((a, b) => a.afterMs - b.afterMs);
  return { ...before, untilMs: Math.max(afterMs, nowMs - MISSED_AFTER_MS), omitted: undefined, sentEarly };
}

/** Sends the next occurrence, even if it is in the future. */
export function sendEarly(before: StoredSchedule, nowMs: number): Change | undefined {
  const nextMs = nextRunMs(before);
  return sendDue(before, { nowMs: nextMs < Infinity ? nextMs : nowMs, writer: "" });
}

/**
 * Replaces a declaration that no running instance has. The new expression applies from `fromMs` on, the last time at which the other one
 * is known to have had an instance, so no occurrence is lost while the instances find that out.
 */
export function reclaim(before: StoredSchedule, own: Declared & { fromMs: number }, { writer }: Moment): Change {
  const stored = withDeclaration(before, own.declaration, own.fromMs);
  return { stored: { ...stored, declaredMs: own.declaredMs, writer }, timesMs: [] };
}

export function pause(before: StoredSchedule): Change | undefined {
  return before.isPaused ? undefined : { stored: { ...before, isPaused: true }, timesMs: [] };
}

/** Ends a pause. The occurrences during the pause get no job, and do not count as missed. */
export function resume(before: StoredSchedule, { nowMs }: Moment): Change | undefined {
  if (!before.isPaused) return undefined;
  const untilMs = Math.max(before.untilMs, nowMs);
  return { stored: { ...before, isPaused: false, untilMs }, timesMs: [] };
}

/** Sends an additional job, which replaces no occurrence. */
export function trigger(before: StoredSchedule, { nowMs, writer: triggerId }: Moment): Change | undefined {
  if (before.triggerId === triggerId) return undefined;
  return { stored: { ...before, lastRunMs: nowMs, triggerId }, timesMs: [nowMs], isTriggered: true };
}

export function isDeclaredAs(stored: StoredSchedule, digest: string): boolean {
  return digestOf(stored.declaration) === digest;
}

/** Replaces the declaration. A new expression applies from `fromMs` on, and its earlier occurrences do not count as missed. */
function withDeclaration(before: StoredSchedule, declaration: Declaration, fromMs: number): StoredSchedule {
  const isSame = before.declaration.cron === declaration.cron && before.declaration.timeZone === declaration.timeZone;
  return { ...before, declaration, untilMs: isSame ? before.untilMs : Math.max(fromMs, before.untilMs) };
}
