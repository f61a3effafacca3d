import { isOutage, withoutJobId } from "@moldau/extensions";
import type { Job, JobContext, JobHandler, Serde, Serdes, ShareRecord } from "../api";
import { jobIdOf } from "../producer/job-id";
import { unreadable } from "../serialization";
import { isRejectedJob, isRetryLater } from "./job-errors";

/** Wraps a handler so that it receives deserialized jobs. A job costs a promise only if a deserializer returns one. */
export function withDeserializers<K, V>(
  serdes: Serdes<K, V>,
  handle: JobHandler<K, V>,
): (record: ShareRecord, context: JobContext) => unknown {
  return (record, context) => {
    const key = read(record, serdes.key, true);
    if (isThenable(key)) return key.then((readKey) => withKey(record, readKey, context));
    return withKey(record, key, context);
  };

  function withKey(record: ShareRecord, key: K, context: JobContext): unknown {
    const value = read(record, serdes.value, false);
    if (isThenable(value)) return value.then((readValue) => handle(jobOf(record, key, readValue), context));
    return handle(jobOf(record, key, value), context);
  }
}

export function isThenable<T>(value: T | Promise<T>): value is Promise<T> {
  return typeof (value as Partial<Promise<T>> | null | undefined)?.then === "function";
}

function read<T>(record: ShareRecord, serde: Serde<T> | undefined, isKey: boolean): T | Promise<T> {
  const bytes = isKey ? record.key : record.value;
  if (serde === undefined) return bytes as T;
  try {
    const result = serde.deserialize(bytes, { topic: record.topic, isKey, headers: record.headers });
    if (!isThenable(result)) return result;
    return Promise.resolve(result).catch((cause: unknown) => Promise.reject(failure(record, isKey, cause)));
  } catch (cause) {
    throw failure(record, isKey, cause);
  }
}

/** A deserializer depends on a service that is not working, which says nothing about the job. */
export class DeserializerUnavailableError extends Error {}

/** Converts a deserializer's error to the job's error. A deserializer may reject or postpone a job, as a handler does. */
function failure(record: ShareRecord, isKey: boolean, cause: unknown): Error {
  if (isRejectedJob(cause) || isRetryLater(cause)) return cause as Error;
  if (isOutage(cause)) return new DeserializerUnavailableError(cause.message, { cause });
  return unreadable(record, isKey, cause);
}

function jobOf<K, V>(record: ShareRecord, key: K, value: V): Job<K, V> {
  const { topic, partition, offset, timestampMs, timestampType, leaderEpoch, headers, deliveryCount } = record;
  const job = { topic, partition, offset, timestampMs, timestampType, leaderEpoch, key, value, headers, deliveryCount };
  const jobId = jobIdOf(headers);
  return jobId === undefined ? job : { jobId, ...job, headers: withoutJobId(headers) };
}
