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
import { KafkaClientError } from "./client-error";
import { asBuffer } from "./consumer/fetched-records";
import { plainRecord, readHeaders, viewOf } from "./producer/read-record";
import { partitionName } from "./topic-partition";

/** UTF-8, like Java's StringSerializer. */
export const text: Serde<string | null> = {
  serialize: (value) => value,
  deserialize: (bytes) => (bytes === null ? null : asBuffer(bytes).toString()),
  sharesBytes: false,
};

/** JSON. A null value, which deletes a key in a compacted topic, stays null. */
export function json<T>(): Serde<T> {
  return {
    serialize: (value) => (value === null ? null : JSON.stringify(value)),
    deserialize: (bytes) => (bytes === null ? null : JSON.parse(asBuffer(bytes).toString())) as T,
    sharesBytes: false,
  };
}

const RETRIES_PER_WARNING = 60;

const bytes: Serde<Uint8Array | null> = { serialize: (value) => value, deserialize: (value) => value };

/**
 * Wraps a handler for `each`, so that it receives deserialized keys and values. With `waitsDuringOutages`, a record waits while a
 * schema registry is unavailable, instead of failing.
 */
export function typed<K = Uint8Array | null, V = Uint8Array | null>(
  serdes: Serdes<K, V>,
  handle: (record: TypedRecord<K, V>, context: HandlerContext) => void | Promise<void>,
  options: { readonly waitsDuringOutages?: boolean | undefined } = {},
): Handler {
  const { key, value } = withDefaults(serdes);
  return async (record, context) => {
    const outageWaitSignal = options.waitsDuringOutages ? context.signal : undefined;
    const read = await Promise.all([
      readPart(record, key, true, outageWaitSignal),
      readPart(record, value, false, outageWaitSignal),
    ]);
    await handle({ ...record, key: read[0], value: read[1] }, context);
  };
}

/** Wraps a producer so that it sends typed records. The wrapped producer is not closed. */
export function typedProducer<K = Uint8Array | string | null, V = Uint8Array | string | null>(
  producer: RecordSink,
  serdes: Serdes<K, V> & { topic?: string },
): TypedProducer<K, V> {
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
    send: (record) =>
      new Promise((resolve, reject) => {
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

async function readPart<T>(
  record: IncomingRecord,
  serde: Serde<T>,
  isKey: boolean,
  outageWaitSignal: AbortSignal | undefined,
): Promise<T> {
  for (let retries = 0; ; retries++) {
    try {
      return await serde.deserialize(isKey ? record.key : record.value, {
        topic: record.topic,
        isKey,
        headers: record.headers,
      });
    } catch (cause) {
      if (outageWaitSignal === undefined || !isOutage(cause)) throw unreadable(record, isKey, cause);
      if (retries % RETRIES_PER_WARNING === 0)
        process.emitWarning(`${partitionName(record)} waits until its records can be deserialized: ${cause.message}`);
      await delay(OUTAGE_RETRY_MS, undefined, { signal: outageWaitSignal });
    }
  }
}

/** The error for a key or value whose deserializer has thrown `cause`. */
export function unreadable(record: IncomingRecord, isKey: boolean, cause: unknown): KafkaClientError {
  const what = `${partitionName(record)} at offset ${record.offset}: the ${isKey ? "key" : "value"} cannot be read`;
  return new KafkaClientError(`${what}: ${(cause as Error).message}`, KafkaError.INVALID_RECORD, { cause });
}
