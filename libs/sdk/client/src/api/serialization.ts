// Public types for records with typed keys and values.
import type { Header, IncomingRecord, RecordPlace, RecordToSend } from "./records";

/** The record that a value is serialized for or deserialized from. */
export interface SerdeContext {
  readonly topic: string;
  readonly isKey: boolean;
  /** The record's headers; `serialize` may change them. */
  readonly headers?: Header[];
}

/**
 * Serializes values of one type to bytes, and deserializes them. An error thrown by `deserialize` counts as a failure
 * of the record's handler.
 */
export interface Serde<T> {
  serialize(value: T, context: SerdeContext): Uint8Array | string | null | Promise<Uint8Array | string | null>;
  deserialize(bytes: Uint8Array | null, context: SerdeContext): T | Promise<T>;
  /**
   * Set this to false if `serialize` never reuses a buffer, and the results of `deserialize` share no memory with its argument.
   * Streams then omits its copies. Default: true.
   */
  readonly sharesBytes?: boolean | undefined;
}

/** The serializers for keys and values. A key or value without one stays bytes. */
export interface Serdes<K, V> {
  key?: Serde<K>;
  value?: Serde<V>;
}

export type TypedRecord<K, V> = Omit<IncomingRecord, "key" | "value"> & { key: K; value: V };

export interface TypedProducer<K, V> {
  /** `topic` may be omitted if the producer was created for one topic. */
  send(
    record: Omit<RecordToSend, "key" | "value" | "topic"> & { topic?: string; key?: K; value: V },
  ): Promise<RecordPlace>;
}
