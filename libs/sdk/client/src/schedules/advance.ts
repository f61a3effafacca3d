// One step of a schedule. The jobs and the schedule's new position are one transaction, and all instances use one transactional id for
// it. The position is read after the id is taken, so a commit succeeds only if no other instance has written since (KIP-98).
import type { ClientOptions, RecordPlace, RecordToSend } from "../api";
import { createTransactionalProducer } from "../producer/create-producer";
import { type Due, dueOccurrences, occurrencesOf } from "./occurrences";
import type { Declaration, ScheduleLog, StoredSchedule } from "./schedule-log";

/** A crashed instance's transaction holds back the queue for this long, unless another instance aborts it. */
const TRANSACTION_TIMEOUT_MS = 10_000;

export interface Step {
  readonly client: ClientOptions;
  readonly log: ScheduleLog;
  readonly name: string;
  readonly writer: string;
  /** Applies if nothing is stored. With `replaces`, it also replaces what is stored. */
  readonly declaration?: Declaration;
  readonly replaces?: boolean;
  /** Sends the next occurrence even if it is in the future. */
  readonly isEarly?: boolean;
}

export async function advance(
  step: Step,
): Promise<Due & { stored: StoredSchedule | undefined; places: RecordPlace[] }> {
  const { client, log, name } = step;
  const producer = createTransactionalProducer({
    ...client,
    transactionalId: `${log.topic}:${name}`,
    transactionTimeoutMs: TRANSACTION_TIMEOUT_MS,
    allowAutoTopicCreation: false,
  });
  try {
    await producer.initTransactions();
    await log.readAll();
    const nowMs = Date.now();
    const before = inForce(log.get(name), step);
    const due = dueOf(before, nowMs, step);
    const stored = storedAfter(before, due, nowMs, step);
    if (stored === undefined) return { ...due, stored: before, places: [] };
    const jobs = due.timesMs.map((timeMs) => jobOf(before!, timeMs, step));
    await producer.beginTransaction();
    const places = await producer.send([
      ...jobs,
      { topic: log.topic, partition: 0, key: name, value: JSON.stringify(stored) },
    ]);
    await producer.commitTransaction();
    return { ...due, stored, places };
  } finally {
    // The next step completes or aborts a transaction that stays open.
    await producer.close().catch(() => undefined);
  }
}

/**
 * A new declaration also applies to the occurrences that are still due by the stored expression. Otherwise, a value that the topic
 * rejects could never be corrected, and a changed `missed` would come too late.
 */
function inForce(stored: StoredSchedule | undefined, { declaration, replaces }: Step): StoredSchedule | undefined {
  if (stored === undefined || !replaces) return stored;
  return { ...stored, ...declaration, cron: stored.cron, timeZone: stored.timeZone };
}

function dueOf(stored: StoredSchedule | undefined, nowMs: number, { isEarly }: Step): Due {
  if (stored === undefined) return { timesMs: [], untilMs: nowMs, omittedFromMs: undefined, hasMore: false };
  const nextMs = isEarly ? occurrencesOf(stored)(stored.untilMs) : Infinity;
  return dueOccurrences(stored, nextMs < Infinity ? nextMs : nowMs);
}

/** Undefined if there is nothing to write. */
function storedAfter(
  before: StoredSchedule | undefined,
  due: Due,
  nowMs: number,
  step: Step,
): StoredSchedule | undefined {
  const { declaration, replaces, writer } = step;
  if (declaration === undefined || due.hasMore || (before !== undefined && !replaces)) {
    return before && due.untilMs !== before.untilMs ? { ...before, untilMs: due.untilMs, writer } : undefined;
  }
  // The past occurrences of a new expression were not missed.
  const isSame = before?.cron === declaration.cron && before.timeZone === declaration.timeZone;
  return { version: 1, ...declaration, untilMs: isSame ? due.untilMs : Math.max(nowMs, due.untilMs), writer };
}

function jobOf({ key, value, headers }: Declaration, timeMs: number, { log, name }: Step): RecordToSend {
  const bytesOf = (text: string | null) => (text === null ? null : Buffer.from(text, "base64"));
  return {
    topic: log.queueTopic,
    key: bytesOf(key),
    value: bytesOf(value),
    headers: [
      ...headers.map((header) => ({ name: header.name, value: bytesOf(header.value) })),
      { name: "moldau.schedule.name", value: name },
      { name: "moldau.schedule.time", value: new Date(timeMs).toISOString() },
    ],
  };
}
