import { entriesOf, fieldsOf, KafkaError } from "@moldau/base";
import { JOB_DELAY_HEADER } from "@moldau/extensions";
import type { RecordDraft } from "@moldau/record-batch";
import type { RecordToSend } from "../api";
import { KafkaClientError } from "../client-error";
import { warnOnce } from "../warn-once";
import { type BatchMemory, isRecycled } from "./batch-memory";
import { headersOf, type JobIdentity, readJobIdentity } from "./job-id";

/** A record from the program, after validation and conversion. */
export interface ReadRecord {
  readonly topic: string;
  /** Undefined if the producer chooses the partition. */
  readonly partition: number | undefined;
  readonly draft: RecordDraft;
  /** The record has `delayMs`, which not every cluster supports. */
  readonly isDelayed?: true;
  readonly job?: JobIdentity | undefined;
}

export const JOB_ID_REMEDY = "set it in the records that a producer sends";

type Headers = NonNullable<RecordDraft["headers"]>;

/**
 * Reads a record that may come from plain JavaScript. Unambiguous variants are accepted: text in headers, headers as an object,
 * `timestamp` and the `key` of a header as other clients call them, digits for a number. Anything else is rejected here, before
 * it can fail a batch with other records. All bytes are copied, so the caller may reuse its buffers. A large value is copied
 * into `memory`.
 * @throws KafkaClientError
 */
export function readRecord(record: RecordToSend, memory?: BatchMemory): ReadRecord {
  const given = record as unknown;
  if (typeof given !== "object" || given === null)
    throw invalidRecord("a record must be an object with topic and value", given);
  const { topic, partition, key, value, headers, timestampMs, delayMs } = record;
  if (typeof topic !== "string" || topic === "")
    throw invalidRecord("topic: a record needs the name of its topic", topic);
  const { delay, DelaySeconds } = given as { delay?: unknown; DelaySeconds?: unknown };
  const job = readJobIdentity(record);
  if ((delay ?? DelaySeconds) !== undefined) warnOnce("delay and DelaySeconds of a record have no effect; set delayMs");
  const read = {
    topic,
    job,
    partition: partition === undefined ? undefined : readPartition(partition),
    draft: {
      key: key === undefined || key === null ? null : bytesOf(key, "key"),
      value: value === null ? null : bytesOf(value, "value", memory),
      headers: headers === undefined ? undefined : readHeaders(headers),
      timestamp: timestampMs === undefined ? readOtherTimestamp(record) : readTimestamp(timestampMs),
    },
  };
  if (job !== undefined) read.draft.headers = [...(read.draft.headers ?? []), ...headersOf(job)];
  return delayMs === undefined || delayMs === 0 ? read : withDelay(read, delayMs);
}

function withDelay(read: ReadRecord, given: unknown): ReadRecord {
  const delayMs = Math.ceil(numberOf(given));
  if (!(delayMs < 1e15)) throw invalidRecord("delayMs: not a number of milliseconds", given);
  // A delay that was computed from a time in the past is negative, and counts as 0.
  const header = { key: JOB_DELAY_HEADER, value: bytesOfText(String(Math.max(0, delayMs))) };
  return { ...read, isDelayed: true, draft: { ...read.draft, headers: [...(read.draft.headers ?? []), header] } };
}

/**
 * Returns undefined for a single record, and otherwise the records, which may be given as a list, or as `messages`, as kafkajs
 * and @platformatic/kafka take them.
 */
export function severalOf(given: RecordToSend | readonly RecordToSend[]): readonly RecordToSend[] | undefined {
  if (Array.isArray(given)) return given as readonly RecordToSend[];
  const { topic, value, messages } = (given ?? {}) as { topic: string; value?: unknown; messages?: unknown };
  // Beside a value, `messages` is a field of the program's own.
  if (!Array.isArray(messages) || value !== undefined) return undefined;
  return messages.map((message: RecordToSend) => ({ ...plainRecord(message), topic: topic ?? message?.topic }));
}

/** A copy that can be spread, also of an instance of a class. */
export function plainRecord<R extends object>(record: R): R {
  return fieldsOf(record ?? {}, [
    "topic",
    "partition",
    "key",
    "value",
    "headers",
    "timestampMs",
    "timestamp",
    "delayMs",
    "jobId",
    "deduplicationMs",
  ]);
}

function readPartition(given: unknown): number | undefined {
  if (given === null) return undefined;
  const number = numberOf(given);
  if (!Number.isInteger(number)) throw invalidRecord("partition: not a whole number", given);
  return number;
}

/**
 * Reads a record's time from `timestamp`, which is the field's name in other clients. If that field holds no time, the
 * current time is used.
 */
function readOtherTimestamp(record: object): number {
  const { timestamp } = record as { timestamp?: unknown };
  if (timestamp === undefined || timestamp === null) return Date.now();
  const ms = millisecondsOf(timestamp);
  if (ms !== undefined) return ms;
  warnOnce(
    "timestamp: this field of a record is not a time in milliseconds, so the current time is sent; set timestampMs",
  );
  return Date.now();
}

function readTimestamp(given: unknown): number {
  const ms = millisecondsOf(given);
  if (ms !== undefined) return ms;
  throw invalidRecord("timestampMs: not a time in milliseconds; a Date that could not be read gives NaN", given);
}

function millisecondsOf(given: unknown): number | undefined {
  const ms = Math.trunc(given instanceof Date ? given.getTime() : numberOf(given));
  return Number.isSafeInteger(ms) ? ms : undefined;
}

/** Digits may be in a string, as kafkajs has them. */
function numberOf(given: unknown): number {
  if (typeof given === "number") return given;
  return typeof given === "string" && /^-?\d+$/.test(given) ? Number(given) : NaN;
}

/** Up to this length, a loop is faster than the two native calls of `Buffer.from`. */
const COPIED_TEXT_MAX = 32;

function bytesOfText(text: string): Buffer {
  if (text.length > COPIED_TEXT_MAX) return Buffer.from(text);
  const bytes = Buffer.allocUnsafe(text.length);
  for (let i = 0; i < text.length; i++) {
    const code = text.charCodeAt(i);
    if (code > 0x7f) return Buffer.from(text);
    bytes[i] = code;
  }
  return bytes;
}

/** The bytes of any kind of buffer, without a copy. */
export function viewOf(given: unknown): Uint8Array | undefined {
  if (given instanceof Uint8Array) return given;
  if (ArrayBuffer.isView(given)) return new Uint8Array(given.buffer, given.byteOffset, given.byteLength);
  if (given instanceof ArrayBuffer || given instanceof SharedArrayBuffer) return new Uint8Array(given);
  return undefined;
}

function bytesOf(given: unknown, what: string, memory?: BatchMemory): Uint8Array {
  if (typeof given === "string") return bytesOfText(given);
  const view = viewOf(given);
  if (view !== undefined) {
    const copy = memory && isRecycled(view.length) ? memory.take(view.length) : Buffer.allocUnsafe(view.length);
    copy.set(view);
    return copy;
  }
  let remedy = "";
  if (typeof given === "object") remedy = "; use JSON.stringify to convert an object to a string";
  else if (given !== undefined) remedy = "; use String to convert it to a string";
  else if (what === "value") remedy = "; to delete the key in a compacted topic, send null";
  throw invalidRecord(`${what}: neither text nor bytes${remedy}`, given);
}

export function readHeaders(given: unknown): Headers {
  if (given === null) return [];
  if (typeof given !== "object") throw invalidRecord("headers: neither a list nor an object", given);
  if (Array.isArray(given)) return given.map(readHeader);
  return entriesOf(given).flatMap(([name, value]) => {
    const key = readName(name);
    // A list is a header that appears several times.
    return (Array.isArray(value) ? value : [value]).map((one) => ({ key, value: headerValue(key, one) }));
  });
}

function readHeader(given: unknown): Headers[number] {
  if (typeof given !== "object" || given === null)
    throw invalidRecord("headers: not an object with name and value", given);
  const { name, key, value } = given as { name?: unknown; key?: unknown; value?: unknown };
  const read = readName(name ?? key);
  return { key: read, value: headerValue(read, value) };
}

function readName(given: unknown): string {
  if (typeof given !== "string") throw invalidRecord("headers: a header needs a name", given);
  return given;
}

function headerValue(name: string, given: unknown): Uint8Array | null {
  return given === null ? null : bytesOf(given, `header ${name}`);
}

function invalidRecord(what: string, given: unknown): KafkaClientError {
  const shown = given === null || typeof given === "object" ? "" : ` (${typeof given})`;
  return new KafkaClientError(
    `record rejected: ${what}${given === undefined ? " (undefined)" : shown}`,
    KafkaError.INVALID_RECORD,
  );
}
