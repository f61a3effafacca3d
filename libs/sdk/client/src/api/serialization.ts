// Public types for records whose keys and values are more than bytes.
import type { Header, IncomingRecord, RecordPlace, RecordToSend } from "./records";

/** Where a value goes to or comes from. */
export interface SerdeContext {
  readonly topic: string;
  readonly isKey: boolean;
  /** Those of the record; `serialize` may change them. */
  readonly headers?: Header[];
}

/** Writes values of a type as bytes, and reads them. What `deserialize` throws is a failure of the record's handler. */
export interface Serde<T> {
  serialize(value: T, context: SerdeContext): Uint8Array | string | null | Promise<Uint8Array | string | null>;
  deserialize(bytes: Uint8Array | null, context: SerdeContext): T | Promise<T>;
}

/** How keys and values are written; bytes where nothing is said. */
export interface Serdes<K, V> {
  key?: Serde<K>;
  value?: Serde<V>;
}

export type TypedRecord<K, V> = Omit<IncomingRecord, "key" | "value"> & { key: K; value: V };

export interface TypedProducer<K, V> {
  /** `topic` may be left out if the producer was made for one. */
  send(
    record: Omit<RecordToSend, "key" | "value" | "topic"> & { topic?: string; key?: K; value: V },
  ): Promise<RecordPlace>;
}
