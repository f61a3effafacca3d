// The stored state of a schedule, which sends a job to a topic at each occurrence of a cron expression. Each schedule has one JSON record
// in the compacted topic `schedules.TOPIC`. It holds the *declaration* (when to send, and what) and the *position*, `untilMs`: the time up
// to which all occurrences are handled. An *instance* is a call of `startSchedule` in some process. It sends jobs and advances the position
// in one transaction.
import { createHash } from "node:crypto";
import { KafkaError } from "@moldau/base";
import { KafkaClientError } from "../client-error";
import { occurrencesOf, outside, type Span, type Timing } from "./occurrences";

/** When a schedule runs, and the contents of its jobs. Keys and values are in base64. */
export interface Declaration extends Timing {
  readonly key: string | null;
  readonly value: string | null;
  readonly headers: readonly { name: string; value: string | null }[];
}

/** What a schedule needs to recover from a clock that was ahead; see `movedBack`. */
interface Corrections {
  /** The last span whose missed occurrences got no job. */
  readonly omitted?: Span | undefined;
  /** The occurrences that a fast clock has sent. They are skipped after the position has moved back. */
  readonly sentEarly?: readonly Span[] | undefined;
}

/** Times are in ms since the epoch. */
export interface StoredSchedule extends Corrections {
  readonly declaration: Declaration;
  /**
   * When the instance with this declaration started. If running instances declare a schedule differently, the latest one
   * applies (`contest.ts`).
   */
  readonly declaredMs: number;
  /** The position: every occurrence up to this time has become a job, or was omitted. */
  readonly untilMs: number;
  readonly isPaused: boolean;
  readonly lastRunMs: number | undefined;
  /** Identifies the last manual run, so that its retry sends no second job. */
  readonly triggerId: string | undefined;
  /** The process that has last declared the schedule or moved its position. Empty after `runSchedulesNow`. */
  readonly writer: string;
}

interface Json extends Declaration, Corrections {
  readonly version: number;
  readonly untilMs: number;
  readonly writer: string;
  readonly declaredMs?: number | undefined;
  readonly lastRunMs?: number | undefined;
  /** A copy of the position, which shows that the other fields are current; see `decodeSchedule`. */
  readonly lastRunAsOfMs?: number | undefined;
  readonly triggerId?: string | undefined;
  /** While this is set, an instance of release 0.7 with a fast clock follows the cluster's too. */
  readonly witness?: string;
  /** The correct position, if an instance of release 0.7 has followed its own fast clock. */
  readonly returnToMs?: number;
}

/** A pause is stored by adding about 3,000 years to the position. */
const PAUSE_SHIFT_MS = 1e14;

export function encodeSchedule({ declaration, isPaused, untilMs, ...others }: StoredSchedule): string {
  const sentEarly = others.sentEarly?.filter((span) => span.untilMs > untilMs);
  const json: Json = {
    version: 1,
    ...declaration,
    ...others,
    sentEarly: sentEarly?.length ? sentEarly : undefined,
    witness: "cluster",
    untilMs: isPaused ? untilMs + PAUSE_SHIFT_MS : untilMs,
    lastRunAsOfMs: untilMs,
  };
  return JSON.stringify(json);
}

/**
 * Parses a record. `where` names it in error messages.
 * @throws KafkaClientError if the text is not a schedule that this release can read
 */
export function decodeSchedule(text: string, where: string): StoredSchedule {
  const json = parse(text);
  if (json === undefined)
    throw new KafkaClientError(`${where} is not a schedule; remove it`, KafkaError.INVALID_RECORD);
  if (json.version !== 1)
    throw new KafkaClientError(`${where} is of a later release; upgrade this client`, KafkaError.UNSUPPORTED_VERSION);
  const { cron, timeZone, missed, key, value, headers, declaredMs = 0, triggerId, writer, omitted, sentEarly } = json;
  const declaration = { cron, timeZone, missed, key, value, headers };
  const isPaused = json.untilMs >= PAUSE_SHIFT_MS;
  const storedMs = isPaused ? json.untilMs - PAUSE_SHIFT_MS : json.untilMs;
  // In a record that release 0.6 stored last, only the declaration, `untilMs` and `writer` are current. The other fields are
  // missing or outdated. If the position is exactly on an occurrence, that was the last run. Its jobs are not in `sentEarly`,
  // so moving the position back would repeat them.
  const isOutdated = json.lastRunAsOfMs !== storedMs;
  const lastRunMs = isOutdated && occurrencesOf(declaration)(storedMs - 1) === storedMs ? storedMs : json.lastRunMs;
  const untilMs = isOutdated ? storedMs : Math.min(storedMs, json.returnToMs ?? Infinity);
  return { declaration, declaredMs, untilMs, isPaused, lastRunMs, triggerId, writer, omitted, sentEarly };
}

/** Whether a record is a schedule of any release. Other programs may write to a topic such as `schedules.trains`. */
export function isSchedule(text: string): boolean {
  return parse(text) !== undefined;
}

/** Equal for equal declarations, in every process. */
export function digestOf({ cron, timeZone, missed, key, value, headers }: Declaration): string {
  const fields = [cron, timeZone, missed, key, value, headers.map((header) => [header.name, header.value])];
  return createHash("sha256").update(JSON.stringify(fields)).digest().toString("base64", 0, 12);
}

/** The first occurrence after the position; Infinity if there is none, or during a pause. */
export function nextRunMs({ declaration, untilMs, isPaused, sentEarly }: StoredSchedule): number {
  return isPaused ? Infinity : outside(sentEarly, occurrencesOf(declaration))(untilMs);
}

function parse(text: string): Json | undefined {
  try {
    const json = JSON.parse(text) as Json;
    const hasPosition = typeof json.version === "number" && typeof json.untilMs === "number";
    return hasPosition && typeof json.cron === "string" && Array.isArray(json.headers) ? json : undefined;
  } catch {
    return undefined;
  }
}
