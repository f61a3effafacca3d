// What the brokers and the job worker agree on, beyond Kafka's share groups.

/** A record header with decimal digits. Share groups deliver the record so many milliseconds after its timestamp. */
export const JOB_DELAY_HEADER = "moldau.delay.ms";

/** The value of a `JOB_DELAY_HEADER`; undefined if it is malformed. */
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
