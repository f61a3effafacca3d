// What the brokers and the job worker agree on, beyond Kafka's share groups.

/** A record header with decimal digits. Share groups deliver the record so many milliseconds after its timestamp. */
export const JOB_DELAY_HEADER = "moldau.delay.ms";

/** A record header with the id by which a job is found, cancelled and deduplicated. */
export const JOB_ID_HEADER = "moldau.job.id";
export const JOB_ID_BYTES_MAX = 512;

/** A topic's key: for how long the id of a record rejects later records with the same id. */
export const DEDUPLICATION_KEY = "moldau.deduplication.ms";
/** A queue that deduplicates sets this key of its topic to LogAppendTime. */
export const TIMESTAMP_TYPE_KEY = "message.timestamp.type";
/** A record header with decimal digits, which shortens that period for one record. With 0, the record is not deduplicated. */
export const JOB_DEDUPLICATION_HEADER = DEDUPLICATION_KEY;

/** The headers that a job's results may inherit. Results that all had its id would be dropped as duplicates of each other. */
export function withoutJobId<Headers extends readonly { readonly name: string }[]>(
  headers: Headers,
): Headers | Headers[number][] {
  return headers.some(isOfJobId) ? headers.filter((header) => !isOfJobId(header)) : headers;
}

function isOfJobId({ name }: { readonly name: string }): boolean {
  return name === JOB_ID_HEADER || name === JOB_DEDUPLICATION_HEADER;
}

/**
 * The error message for a record that is not written because of its id (KIP-467). `originalOffset` is undefined if an earlier record
 * of the same batch has the id.
 */
export function duplicateJobMessage(originalOffset: number | undefined): string {
  return originalOffset === undefined ? "repeats a job id of its batch" : `duplicate of offset ${originalOffset}`;
}

/** The offset in a `duplicateJobMessage`. */
export function readOriginalOffset(message: string | null): number | undefined {
  const digits = /^duplicate of offset (\d+)$/.exec(message ?? "")?.[1];
  return digits === undefined ? undefined : Number(digits);
}

/** The value of a `JOB_DELAY_HEADER` or a `JOB_DEDUPLICATION_HEADER`; undefined if it is malformed. */
export function readJobDelayMs(value: Uint8Array | null): number | undefined {
  const text = value === null || value.length > 15 ? "" : String.fromCharCode(...value);
  return /^\d+$/.test(text) ? Number(text) : undefined;
}

/**
 * A job is interrupted when its worker crashes or freezes, which any job of that worker may have caused. After `suspect`
 * interruptions, such jobs start only gradually. After `alone`, it runs beside no other job, and a further one is its own failure.
 */
export const JobInterruptions = { suspect: 2, alone: 3 } as const;

/** A handler's error is cut to this many characters for the dead letter. */
export const JOB_FAILURE_LENGTH_MAX = 1_000;

/** The configuration of a queue's new topic. Jobs are kept for 14 days, whatever the brokers' defaults are. */
export const QUEUE_TOPIC_CONFIGS = {
  "retention.ms": "1209600000",
  "retention.bytes": "-1",
  "cleanup.policy": "delete",
};

/** Begins the ids of the groups whose offsets show how far dead letters have been sent back. */
export const REDRIVE_GROUP_PREFIX = "moldau-redrive:";
