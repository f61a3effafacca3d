import { isUtf8 } from "node:buffer";
import { setTimeout as delay } from "node:timers/promises";
import { KafkaError } from "@moldau/base";
import { isOutage, OUTAGE_RETRY_MS } from "@moldau/extensions";
import type {
  Handler,
  HandlerContext,
  IncomingRecord,
  OutgoingRecord,
  RecordSink,
  Serde,
  Serdes,
  TypedProducer,
  TypedRecord,
} from "./api";
import { checkOptions, trailingOptionsError } from "./check-options";
import { KafkaClientError } from "./client-error";
import { asBuffer } from "./consumer/fetched-records";
import { parseJsonText, printJsonText } from "./json-text";
import { plainRecord, readHeaders, viewOf } from "./producer/read-record";
import { partitionName } from "./topic-partition";

/** UTF-8, like Java's StringSerializer, but it rejects text and bytes that would be replaced with U+FFFD. */
export const text: Serde<string | null> = {
  serialize(value) {
    if (typeof value !== "string" || value.isWellFormed()) return value;
    throw new TypeError("the string has a lone surrogate, which UTF-8 cannot encode");
  },
  deserialize: (bytes) => (bytes === null ? null : textOf(bytes)),
  sharesBytes: false,
};

/**
 * JSON. It rejects a value that would change, such as NaN or a `Set`, and reads an integer that a `number` cannot hold as a `bigint`.
 * A null value, which deletes a key in a compacted topic, stays null.
 */
export function json<T>(): Serde<T> {
  return {
    serialize: (value) => (value === null ? null : printJsonText(value)),
    deserialize: (bytes) => (bytes === null ? null : parseJsonText(textOf(bytes))) as T,
    sharesBytes: false,
  };
}

function textOf(bytes: Uint8Array): string {
  const decoded = asBuffer(bytes).toString();
  if (decoded.includes("\ufffd") && !isUtf8(bytes))
    throw new TypeError("the bytes are not UTF-8; read them without a serde");
  return decoded;
}

const RETRIES_PER_WARNING = 60;

const bytes: Serde<Uint8Array | null> = { serialize: (value) => value, deserialize: (value) => value };

/**
 * Wraps a handler for `each`, so that it receives deserialized keys and values. A record waits while a schema registry is
 * unavailable.
 */
export function typed<K = Uint8Array | null, V = Uint8Array | null>(
  serdes: Serdes<K, V>,
  handle: (record: TypedRecord<K, V>, context: HandlerContext) => void | Promise<void>,
): Handler {
  checkOptions("typed", serdes, { names: ["key", "value"], accepted: ["topic"] });
  const { key, value } = withDefaults(serdes);
  return async (record, context) => {
    const read = await Promise.all([
      readPart(record, key, true, context.signal),
      readPart(record, value, false, context.signal),
    ]);
    await handle({ ...record, key: read[0], value: read[1] }, context);
  };
}

/** Wraps a producer so that it sends typed records. The wrapped producer is not closed. */
export function typedProducer<K = Uint8Array | string | null, V = Uint8Array | string | null>(
  producer: RecordSink,
  serdes: Serdes<K, V> & { topic?: string },
): TypedProducer<K, V> {
  checkOptions("typedProducer", serdes, { names: ["topic", "key", "value"] });
  const { topic: defaultTopic } = serdes;
  const { key, value } = withDefaults(serdes);
  const serialize = async (record: Parameters<TypedProducer<K, V>["send"]>[0]): Promise<OutgoingRecord> => {
    const topic = record.topic ?? defaultTopic ?? "";
    // A serializer may write it as null, which deletes the key.
    if (record.value === undefined) {
      const what = "record rejected: value: undefined; to delete the key in a compacted topic, send null";
      throw new KafkaClientError(what, KafkaError.INVALID_RECORD);
    }
    const headers = readHeaders(record.headers ?? []).map((header) => ({ name: header.key, value: header.value }));
    const [writtenKey, writtenValue] = await Promise.all([
      record.key === undefined ? null : copyOf(key.serialize(record.key, { topic, isKey: true, headers })),
      copyOf(value.serialize(record.value, { topic, isKey: false, headers })),
    ]);
    return {
      ...plainRecord(record),
      topic,
      key: writtenKey,
      value: writtenValue,
      headers: headers.length > 0 ? headers : undefined,
    };
  };
  /** A record whose serializer waits for a registry must not be overtaken by a later one. */
  let handedOver: Promise<unknown> = Promise.resolve();
  return {
    send: (record, trailing?: unknown) =>
      new Promise((resolve, reject) => {
        const error = trailingOptionsError("send", trailing);
        if (error) throw error;
        const written = serialize(record).catch(reject);
        handedOver = Promise.all([written, handedOver])
          .then(([bytes]) => bytes && resolve(producer.send(bytes)))
          .catch(reject);
      }),
  };
}

/**
 * Copies a serializer's result. The serializer may reuse its buffer for the next call, which can come before this record
 * reaches the producer.
 */
function copyOf(data: ReturnType<Serde<unknown>["serialize"]>): typeof data {
  if (data instanceof Promise) return data.then(copyOf);
  const view = viewOf(data);
  return view === undefined ? data : Buffer.from(view);
}

function withDefaults<K, V>({ key, value }: Serdes<K, V>): Required<Serdes<K, V>> {
  return { key: key ?? (bytes as Serde<unknown> as Serde<K>), value: value ?? (bytes as Serde<unknown> as Serde<V>) };
}

async function readPart<T>(record: IncomingRecord, serde: Serde<T>, isKey: boolean, signal: AbortSignal): Promise<T> {
  for (let retries = 0; ; retries++) {
    try {
      return await serde.deserialize(isKey ? record.key : record.value, {
        topic: record.topic,
        isKey,
        headers: record.headers,
      });
    } catch (cause) {
      if (!isOutage(cause)) throw unreadable(record, isKey, cause);
      if (retries % RETRIES_PER_WARNING === 0)
        process.emitWarning(`${partitionName(record)} waits until its records can be deserialized: ${cause.message}`);
      await delay(OUTAGE_RETRY_MS, undefined, { signal });
    }
  }
}

/** The error for a key or value whose deserializer has thrown `cause`. */
export function unreadable(record: IncomingRecord, isKey: boolean, cause: unknown): KafkaClientError {
  const what = `${partitionName(record)} at offset ${record.offset}: the ${isKey ? "key" : "value"} cannot be read`;
  return new KafkaClientError(`${what}: ${(cause as Error).message}`, KafkaError.INVALID_RECORD, { cause });
}
