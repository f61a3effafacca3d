// One change of a schedule. The jobs and the schedule's new record are one transaction, and all clients use one transactional id for it.
// The record is read after the id is taken, so a commit succeeds only if no other client has written since (KIP-98).
import { KafkaError } from "@moldau/base";
import type { ProducerOptions, RecordPlace, RecordToSend } from "../api";
import { isClientError } from "../client-error";
import { TransactionalBufferedProducer } from "../producer/transactional-producer";
import { pause } from "../retry";
import { brokerTimeMs } from "./broker-time";
import type { Reading, ScheduleClock } from "./schedule-clock";
import type { ScheduleLog } from "./schedule-log";
import { encodeSchedule } from "./stored-schedule";
import type { Change } from "./transitions";

/** A crashed instance's transaction holds back the queue for this long, unless another instance aborts it. */
const TRANSACTION_TIMEOUT_MS = 10_000;
const RETRY_MS = 200;
const RETRY_MS_MAX = 10_000;
const OVERTAKEN_MAX = 20;

/** Another client has taken the transactional id. */
const OVERTAKEN: readonly number[] = [
  KafkaError.PRODUCER_FENCED,
  KafkaError.INVALID_PRODUCER_EPOCH,
  KafkaError.INVALID_TXN_STATE,
];

export interface Target {
  readonly log: ScheduleLog;
  readonly name: string;
  readonly clock: ScheduleClock;
  /** The result of `producerOptionsOf`. */
  readonly client?: ProducerOptions;
  readonly warn?: (message: string) => void;
}

export interface Committed extends Change {
  /** The offset of the schedule's record. */
  readonly offset: number;
  /** The places of the jobs. */
  readonly places: RecordPlace[];
}

/** The options of a client that apply to the producer of each transaction. */
export function producerOptionsOf(client: ProducerOptions): ProducerOptions {
  const { bootstrap, traceparent, compression, lingerMs, batchBytesMax, bufferBytesMax } = client;
  return { bootstrap, traceparent, compression, lingerMs, batchBytesMax, bufferBytesMax };
}

/** Calls `decide` when the log has the schedule's current record. Returns undefined if it decides to change nothing. */
export async function transact(
  target: Target,
  decide: (reading: Reading) => Change | undefined,
): Promise<Committed | undefined> {
  const { log, name, clock, client = { bootstrap: [] }, warn = () => undefined } = target;
  const settings = { transactionalId: `${log.topic}:${name}`, transactionTimeoutMs: TRANSACTION_TIMEOUT_MS };
  const producer = new TransactionalBufferedProducer(
    { allowAutoTopicCreation: false, ...settings, ...client },
    { cluster: log.cluster, hooks: {} },
  );
  try {
    await producer.initTransactions();
    let reading: Reading;
    do {
      await clock.check(() => brokerTimeMs(log, producer), warn);
      await log.readAll();
      reading = clock.read();
    } while (!reading.isChecked);
    const change = decide(reading);
    if (change === undefined) return undefined;
    const timestampMs = reading.nowMs;
    await producer.beginTransaction();
    const value = change.stored && encodeSchedule(change.stored);
    const [record, ...places] = await producer.send([
      { topic: log.topic, partition: 0, key: name, value, timestampMs },
      ...change.timesMs.map((timeMs) => jobOf(target, change, { timeMs, timestampMs })),
    ]);
    await producer.commitTransaction();
    return { offset: record!.offset, places, ...change };
  } finally {
    // The next transaction completes or aborts one that stays open.
    await producer.detach().catch(() => undefined);
    // Most schedules are idle for hours, and a process may have thousands.
    log.cluster.forgetCoordinator(settings.transactionalId, "transaction");
  }
}

/** Repeats `attempt` while another client takes the transactional id from it, which happens when clients start together. */
export async function untilNotOvertaken<T>(attempt: () => Promise<T>): Promise<T> {
  for (let failures = 0; ; failures++) {
    try {
      return await attempt();
    } catch (error) {
      if (!isOvertaken(error) || failures === OVERTAKEN_MAX) throw error;
      await pause(retryMs(failures));
    }
  }
}

export function isOvertaken(error: unknown): boolean {
  return isClientError(error) && OVERTAKEN.includes(error.code);
}

export function retryMs(failures: number): number {
  return Math.min(RETRY_MS_MAX, RETRY_MS * 2 ** failures) * (0.5 + Math.random());
}

function jobOf(
  { log, name }: Target,
  { stored, isTriggered }: Change,
  { timeMs, timestampMs }: Record<"timeMs" | "timestampMs", number>,
): RecordToSend {
  const { key, value, headers } = stored!.declaration;
  const bytesOf = (text: string | null) => (text === null ? null : Buffer.from(text, "base64"));
  return {
    topic: log.queueTopic,
    key: bytesOf(key),
    value: bytesOf(value),
    timestampMs,
    headers: [
      ...headers.map((header) => ({ name: header.name, value: bytesOf(header.value) })),
      ...(isTriggered ? [{ name: "moldau.schedule.triggered", value: "true" }] : []),
      { name: "moldau.schedule.name", value: name },
      { name: "moldau.schedule.time", value: new Date(timeMs).toISOString() },
    ],
  };
}
