// Decides which time applies to a schedule if a process's clock is ahead of the cluster's. No clock and no I/O.
//
// Either clock may be the wrong one, and a test may have set the time. The process therefore follows its own clock, unless another process,
// the *witness*, has confirmed the cluster's. Following a fast clock advances the schedule's position (`untilMs`, the time up to which
// occurrences are handled) too far. The process therefore also stores the correct position (`returnToMs`) and the occurrences that it has
// sent (`sentEarly`). The first witness moves the position back, and skips those occurrences, so that no job is lost or repeated.
import { MISSED_AFTER_MS, type Span } from "./occurrences";
import type { Reading } from "./schedule-clock";
import type { StoredSchedule } from "./stored-schedule";
import type { Change } from "./transitions";

/** The limit for `sentEarly`. Further spans are merged into the last one, which omits the occurrences between them. */
const SPANS_MAX = 16;

/**
 * - local: the process does not compare its clock.
 * - witness: its clock is not ahead, which confirms the cluster's.
 * - waiting: it is ahead, and is configured to follow the cluster's clock.
 * - outvoted: it is ahead, and follows the cluster's clock because of a witness.
 * - ahead: it is ahead, and follows its own clock.
 */
export type ClockRole = "local" | "witness" | "waiting" | "outvoted" | "ahead";

export function roleOf(
  stored: Pick<StoredSchedule, "witness"> | undefined,
  { source, aheadMs }: Reading,
  processId: string,
): ClockRole {
  if (source === "local") return "local";
  if (aheadMs === 0) return "witness";
  if (source === "cluster") return "waiting";
  return (stored?.witness ?? processId) === processId ? "ahead" : "outvoted";
}

/** The time up to which occurrences are due. */
export function timeOf(role: ClockRole, { nowMs, aheadMs }: Reading): number {
  return role === "ahead" ? nowMs + aheadMs : nowMs;
}

/** Moves the position (`untilMs`) back if a fast clock has advanced it. Otherwise it returns `stored` itself. */
export function movedBack(stored: StoredSchedule, nowMs: number): StoredSchedule {
  if (stored.returnToMs === undefined) return stored;
  const untilMs = Math.min(stored.untilMs, Math.max(stored.returnToMs, nowMs - MISSED_AFTER_MS));
  return { ...stored, untilMs, returnToMs: undefined };
}

export interface Writer {
  readonly role: ClockRole;
  readonly processId: string;
  readonly clusterMs: number;
}

/** Adds to a change what other processes must know of its writer's clock. */
export function withClock(before: StoredSchedule | undefined, change: Change, writer: Writer): Change {
  if (change.stored === null) return change;
  const stored = { ...change.stored, ...clockFields(before, { ...change, stored: change.stored }, writer) };
  // A span is no longer needed once the position cannot return to it.
  const sentEarly = stored.sentEarly?.filter((span) => span.untilMs > (stored.returnToMs ?? stored.untilMs));
  return { ...change, stored: { ...stored, sentEarly: sentEarly?.length ? sentEarly : undefined } };
}

function clockFields(
  before: StoredSchedule | undefined,
  { stored, timesMs, omittedFromMs }: Change & { stored: StoredSchedule },
  { role, processId, clusterMs }: Writer,
): Partial<StoredSchedule> {
  if (role === "witness") return { witness: processId };
  if (role !== "ahead") {
    // This writer does not record its jobs in `sentEarly`, so a position that it has changed must not move back.
    const isPositionUnchanged = stored.untilMs === before?.untilMs;
    return isPositionUnchanged ? {} : { returnToMs: undefined };
  }
  if (before === undefined) return { returnToMs: clusterMs };
  const { cron, timeZone } = stored.declaration;
  const isSameTiming = cron === before.declaration.cron && timeZone === before.declaration.timeZone;
  // Returning further than `MISSED_AFTER_MS` would only find missed occurrences. A new expression applies from now on.
  const returnToMs = Math.max(before.returnToMs ?? before.untilMs, clusterMs - (isSameTiming ? MISSED_AFTER_MS : 0));
  if (timesMs.length === 0) return { witness: undefined, returnToMs };
  const sent = { afterMs: omittedFromMs === undefined ? before.untilMs : timesMs[0]! - 1, untilMs: timesMs.at(-1)! };
  return { witness: undefined, returnToMs, sentEarly: union([...(before.sentEarly ?? []), sent]) };
}

/** Sorts the spans, and merges those that overlap or touch. */
function union(spans: Span[]): Span[] {
  const joined: Span[] = [];
  for (const span of spans.sort((a, b) => a.afterMs - b.afterMs)) {
    const last = joined.at(-1);
    if (last === undefined || (span.afterMs > last.untilMs && joined.length < SPANS_MAX)) joined.push(span);
    else joined[joined.length - 1] = { afterMs: last.afterMs, untilMs: Math.max(last.untilMs, span.untilMs) };
  }
  return joined;
}
