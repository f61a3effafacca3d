import { entriesOf, fieldsOf, KafkaError, unknownOptionProblem } from "@moldau/base";
import { JOB_DELAY_HEADER } from "@moldau/extensions";
import type { RecordDraft } from "@moldau/record-batch";
import type { RecordToSend } from "../api";
import { KafkaClientError } from "../client-error";
import { type BatchMemory, isRecycled } from "./batch-memory";
import type { EncodedBatch } from "./encoded-batch";
import { headersOf, type JobIdentity, readJobIdentity } from "./job-id";

/** A record from the program, after validation and conversion. */
export interface ReadRecord {
  readonly topic: string;
  /** Undefined if the producer chooses the partition. */
  readonly partition: number | undefined;
  readonly draft: RecordDraft;
  readonly encoded?: EncodedBatch;
  /** The record has `delayMs`, which not every cluster supports. */
  readonly isDelayed?: true;
  readonly job?: JobIdentity | undefined;
}

const FIELDS = {
  names: ["topic", "partition", "key", "value", "headers", "timestampMs", "delayMs", "jobId", "deduplicationMs"],
  // Other clients have `timestamp`. The rest belongs to a consumed record, which a program may forward.
  accepted: ["timestamp", "offset", "timestampType", "leaderEpoch", "deliveryCount"],
  remedies: {
    DelaySeconds: "use delayMs",
    MessageGroupId: "use key",
    MessageDeduplicationId: "use jobId",
    data: "use value",
    attempts: "set it in createQueue",
    backoff: "set it in createQueue",
    repeat: "use startSchedule",
    acks: "set it in createProducer",
    compression: "set it in createProducer",
  },
};
const KNOWN_FIELDS = new Set([...FIELDS.names, ...FIELDS.accepted]);
const COPIED_FIELDS = [...FIELDS.names, "timestamp", "messages"];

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
  const { topic, partition, key, value, headers, delayMs } = record;
  if (typeof topic !== "string" || topic === "")
    throw invalidRecord("topic: a record needs the name of its topic", topic);
  const job = readJobIdentity(record);
  const read = {
    topic,
    job,
    partition: partition === undefined ? undefined : readPartition(partition),
    draft: {
      key: key === undefined || key === null ? null : bytesOf(key, "key"),
      value: value === null ? null : bytesOf(value, "value", memory),
      headers: headers === undefined ? undefined : readHeaders(headers),
      timestamp: readTimestamp(record),
    },
  };
  if (job !== undefined) read.draft.headers = [...(read.draft.headers ?? []), ...headersOf(job)];
  return delayMs === undefined || delayMs === 0 ? read : withDelay(read, delayMs);
}

/** Rejects an unknown field, and ill-formed text. `enqueue` omits this check, because its callers keep their own state in a record. */
export function checkFields(record: object): void {
  for (const name in record) {
    const problem = KNOWN_FIELDS.has(name) ? undefined : unknownOptionProblem(record, FIELDS);
    if (problem !== undefined) throw invalidRecord(problem, null);
  }
  checkText((record as RecordToSend | null)?.key, "key");
  checkText((record as RecordToSend | null)?.value, "value");
}

function checkText(given: unknown, what: string): void {
  if (typeof given === "string" && !given.isWellFormed())
    throw invalidRecord(`${what}: has a lone surrogate, which UTF-8 cannot encode; toWellFormed() replaces it`, given);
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
  if (!Array.isArray((given as { messages?: unknown } | null)?.messages)) return undefined;
  const { messages, ...common } = plainRecord(given) as Partial<RecordToSend> & { messages: RecordToSend[] };
  // The other fields, such as `topic`, apply to each message, and are checked with it.
  return messages.map((message) => ({ ...common, ...plainRecord(message), topic: common.topic ?? message?.topic }));
}

/** A copy that can be spread, also of an instance of a class. */
export function plainRecord<R extends object>(record: R): R {
  return fieldsOf(record ?? {}, COPIED_FIELDS);
}

function readPartition(given: unknown): number | undefined {
  if (given === null) return undefined;
  const number = numberOf(given);
  if (!Number.isInteger(number)) throw invalidRecord("partition: not a whole number", given);
  return number;
}

function readTimestamp(record: RecordToSend & { timestamp?: unknown }): number {
  const { timestampMs } = record;
  const given: unknown = timestampMs === undefined ? (record.timestamp ?? Date.now()) : timestampMs;
  const ms = Math.trunc(given instanceof Date ? given.getTime() : numberOf(given));
  if (Number.isSafeInteger(ms)) return ms;
  const name = timestampMs === undefined ? "timestamp" : "timestampMs";
  throw invalidRecord(`${name}: not a time in milliseconds; a Date that could not be read gives NaN`, given);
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
