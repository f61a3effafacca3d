// How the record of a schedule changes, and which jobs are sent with the change. No clock and no I/O.
// The record holds the *declaration* (cron expression and job contents) and the *position*, `untilMs`: the time up to which all occurrences
// are handled. Each function returns one transaction, or undefined if there is nothing to write.
import { dueOccurrences } from "./occurrences";
import { type Declaration, digestOf, nextRunMs, type StoredSchedule } from "./stored-schedule";

/** One transaction. */
export interface Change {
  /** Null removes the schedule. */
  readonly stored: StoredSchedule | null;
  /** The times of the jobs, which have the contents of `stored`. */
  readonly timesMs: readonly number[];
  /** The timestamp of the records. By default, the earlier of the process's time and the cluster's. */
  readonly timestampMs?: number;
  readonly isTriggered?: boolean;
  /** The first of the missed occurrences that get no job. */
  readonly omittedFromMs?: number | undefined;
  /** More occurrences are due than one transaction takes. */
  readonly hasMore?: boolean;
}

export interface Moment {
  readonly nowMs: number;
  /** The cluster's time, if it is earlier. */
  readonly clusterMs?: number;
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
  const clocks = { witness: undefined, returnToMs: undefined, sentEarly: undefined };
  return { stored: { declaration, declaredMs, untilMs: nowMs, writer, ...neverRun, ...clocks }, timesMs: [] };
}

/**
 * Stores the declaration of a starting instance. The declaration also applies to the occurrences that are still due by the
 * stored expression. Otherwise, a value that the topic rejects could never be corrected, and a changed `missed` would come too
 * late.
 */
export function declare(before: StoredSchedule | undefined, declaration: Declaration, moment: Moment): Change {
  const { nowMs, clusterMs = nowMs } = moment;
  if (before === undefined) return create({ declaration, declaredMs: clusterMs }, moment);
  const { cron, timeZone } = before.declaration;
  const declaredMs = Math.max(clusterMs, before.declaredMs + 1);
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
  return { stored: { ...before, untilMs, lastRunMs: due.timesMs.at(-1) ?? before.lastRunMs, writer }, ...due };
}

/** Sends the next occurrence, even if it is in the future. */
export function sendEarly(before: StoredSchedule, nowMs: number): Change | undefined {
  const nextMs = nextRunMs(before);
  return sendDue({ ...before, returnToMs: undefined }, { nowMs: nextMs < Infinity ? nextMs : nowMs, writer: "" });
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
  const returnToMs = before.returnToMs === undefined ? undefined : Math.max(before.returnToMs, nowMs);
  return { stored: { ...before, isPaused: false, untilMs, returnToMs }, timesMs: [] };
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
