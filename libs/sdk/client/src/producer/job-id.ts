// Deduplication by job id. A record can have a `jobId`, which is sent as a header. The partition's leader does not write a record whose id
// it has seen within the deduplication period. The topic sets that period, and a record's `deduplicationMs` can shorten it. This file
// validates both fields, and checks that the topic deduplicates as the record expects.
import { KafkaError } from "@moldau/base";
import { DEDUPLICATION_KEY, JOB_DEDUPLICATION_HEADER, JOB_ID_BYTES_MAX, JOB_ID_HEADER } from "@moldau/extensions";
import type { RecordHeader } from "@moldau/record-batch";
import type { Header, RecordToSend } from "../api";
import { KafkaClientError } from "../client-error";
import type { TopicInfo } from "../topic-info";

export interface JobIdentity {
  readonly id: Buffer;
  /** Undefined for the topic's period. */
  readonly deduplicationMs: number | undefined;
}

/** A period is sent as a header of at most 15 digits. */
const PERIOD_MS_LIMIT = 1e15;
const EXPECTED_ID = `text of 1 to ${JOB_ID_BYTES_MAX} bytes, or a whole number`;

/** Returns undefined if the value is no id. */
export function jobIdText(given: unknown): string | undefined {
  const text = typeof given === "string" || Number.isSafeInteger(given) ? String(given) : "";
  return text !== "" && Buffer.byteLength(text) <= JOB_ID_BYTES_MAX ? text : undefined;
}

export function jobIdOf(headers: readonly Header[]): string | undefined {
  const value = headers.findLast(({ name }) => name === JOB_ID_HEADER)?.value;
  return value ? Buffer.from(value).toString() : undefined;
}

/**
 * Returns the job id and period of a record, or undefined if it has no id.
 * @throws KafkaClientError
 */
export function readJobIdentity({ jobId, deduplicationMs }: RecordToSend): JobIdentity | undefined {
  if (deduplicationMs !== undefined && !isPeriod(deduplicationMs))
    throw rejected("deduplicationMs: not a whole number of milliseconds");
  const text = jobIdText(jobId);
  if (text !== undefined) return { id: Buffer.from(text), deduplicationMs };
  if (deduplicationMs) throw rejected(`deduplicationMs needs a jobId, which is ${EXPECTED_ID}`);
  if (jobId !== undefined && jobId !== null) throw rejected(`jobId must be ${EXPECTED_ID}`);
  return undefined;
}

function isPeriod(ms: number): boolean {
  return Number.isInteger(ms) && ms >= 0 && ms < PERIOD_MS_LIMIT;
}

export function headersOf({ id, deduplicationMs }: JobIdentity): RecordHeader[] {
  const header = { key: JOB_ID_HEADER, value: id };
  if (deduplicationMs === undefined) return [header];
  return [header, { key: JOB_DEDUPLICATION_HEADER, value: Buffer.from(String(deduplicationMs)) }];
}

export function isDeduplicated({ deduplicationMs }: JobIdentity, topic: TopicInfo): boolean {
  return (deduplicationMs ?? topic.deduplicationMs ?? 0) > 0;
}

/** Returns an error if the job cannot be deduplicated as requested. An id requests that, unless the job or its topic has the period 0. */
export function deduplicationProblem(
  job: JobIdentity,
  topic: TopicInfo,
  { acks }: { acks: number },
): Error | undefined {
  const { name, deduplicationMs: limitMs = 0 } = topic;
  const remedy = `set deduplicationMs in createQueue, or the topic's ${DEDUPLICATION_KEY} (Moldau only)`;
  if ((job.deduplicationMs ?? 0) > limitMs)
    return rejected(`deduplicationMs is longer than the period of topic ${name}, which is ${limitMs} ms; ${remedy}`);
  if (isDeduplicated(job, topic) && acks === 0) return rejected("a jobId is deduplicated only with acks of 1 or -1");
  if (job.deduplicationMs === undefined && topic.deduplicationMs === undefined)
    return rejected(`topic ${name} does not deduplicate by jobId; ${remedy}, or send the job with deduplicationMs: 0`);
  return undefined;
}

function rejected(what: string): KafkaClientError {
  return new KafkaClientError(`record rejected: ${what}`, KafkaError.INVALID_RECORD);
}
