import { copyOf, toBytes } from "../bytes/text";
import { abandon, isPromise, SchemaNotLoaded, UsageError } from "../errors";
import type { Header } from "../ports";

/** Where a key or value is written or read. */
export interface SerdeContext {
  readonly topic: string;
  readonly isKey: boolean;
  /** The record's headers, which `serialize` may change. A store has none. */
  readonly headers?: Header[];
}

/** How a topology uses a serde. */
export interface PrepareContext {
  readonly topic: string;
  readonly isKey: boolean;
  /** A store reads and writes, and cannot wait for either. */
  readonly use: "source" | "sink" | "store";
  /** The first input topic that the topology reads with this serde. */
  readonly sourceTopic?: string | undefined;
}

/**
 * Converts keys or values to and from bytes; the serdes of `moldau/client` and `moldau/serdes` fit. A topology never passes null to a
 * serde: null is written as null and read as null. Strings are written as UTF-8. Only sources and sinks wait for promises.
 */
export interface Serde<T> {
  serialize(value: T, context: SerdeContext): Uint8Array | string | null | Promise<Uint8Array | string | null>;
  deserialize(bytes: Uint8Array | null, context: SerdeContext): T | Promise<T>;
  /** Called once for each use before processing starts. The result, which should be synchronous, replaces this serde. */
  prepare?(context: PrepareContext): PromiseLike<Serde<T>>;
  /**
   * Loads what `deserialize` needs to read these bytes synchronously, such as their schema. It returns undefined if nothing is
   * missing. A store calls it before it restores a record, and again after a rejection.
   */
  load?(bytes: Uint8Array, context: SerdeContext): PromiseLike<unknown> | undefined;
  /**
   * Set this to false if `serialize` never reuses a buffer, and the results of `deserialize` share no memory with its argument.
   * Streams then omits its copies. Default: true.
   */
  readonly sharesBytes?: boolean | undefined;
}

export type AnySerde = Serde<unknown>;

/** What the library knows about its own serdes. */
export interface BuiltInSerde<T> extends Serde<T> {
  /** Whether the value is immutable and is read back as it was written, so that a cache can keep it without serializing it. */
  isExact?(value: unknown): boolean;
  /** The part of a serialized key that chooses its partition. */
  partitionKey?(key: Uint8Array): Uint8Array;
}

/** A serde around another one, which is prepared with it. */
export function wrapping<T, R>(inner: Serde<T>, wrap: (inner: Serde<T>) => BuiltInSerde<R>): Serde<R> {
  if (!inner.prepare) return wrap(inner);
  return { prepare: (context) => inner.prepare!(context).then(wrap), ...wrap(inner) };
}

function now<T>(result: T | Promise<T>, { topic, isKey }: SerdeContext): T {
  if (!isPromise(result)) return result;
  abandon(result);
  throw new UsageError(
    `the ${isKey ? "key" : "value"} serde for ${topic} returned a promise, but stores and windowed keys need a synchronous serde. ` +
      "Give it the methods prepare and load.",
  );
}

/** Serdes that do not look at headers, so that all records can share one context. A property would survive a copy with other methods. */
export const withoutHeaders: WeakSet<object> = new WeakSet();

/** Writing undefined as null would delete keys by accident. */
export function defined<T>(value: T, { isKey }: SerdeContext): T {
  if (value !== undefined) return value;
  throw new TypeError(`the ${isKey ? "key" : "value"} is undefined; use null for none`);
}

export function serializeNow<T>(serde: Serde<T>, value: T | null, context: SerdeContext): Uint8Array | string | null {
  return value === null ? null : now(serde.serialize(defined(value, context), context), context);
}

/** A result of `serde.serialize` that stays valid when the serde is called again. */
export function kept<D>(serde: AnySerde, data: D): D {
  if (serde.sharesBytes === false || !ArrayBuffer.isView(data)) return data;
  return new Uint8Array(data.buffer, data.byteOffset, data.byteLength).slice() as D;
}

export function bytesNow<T>(serde: Serde<T>, value: T | null, context: SerdeContext): Uint8Array | null {
  const data = serializeNow(serde, value, context);
  return data === null ? null : toBytes(kept(serde, data));
}

/**
 * Deserializes bytes synchronously, from a copy unless the serde shares no bytes. The application may change the result in
 * place, which must not change the stored bytes.
 */
export function deserializeNow<T>(serde: Serde<T>, bytes: Uint8Array | null, context: SerdeContext): T | null {
  if (bytes === null) return null;
  const result = serde.deserialize(serde.sharesBytes === false ? bytes : copyOf(bytes), context);
  return isPromise(result) ? rejectPromise(serde, bytes, context, result) : result;
}

function rejectPromise<T>(serde: Serde<T>, bytes: Uint8Array, context: SerdeContext, result: T | Promise<T>): T {
  const loading = serde.load?.(bytes, context);
  if (!loading) return now(result, context);
  abandon(Promise.all([result, loading]));
  throw new SchemaNotLoaded(context.topic, () => serde.load!(bytes, context));
}

/**
 * Deserializes the parts of a composite key or value, and combines them. The result is a promise only if a part is one,
 * which happens when a source meets a schema that was registered after its serde was prepared.
 */
export function deserializeParts<T, R>(
  serde: Serde<T>,
  parts: readonly (Uint8Array | null)[],
  context: SerdeContext,
  combine: (values: (T | null)[]) => R,
): R | Promise<R> {
  const values = parts.map((bytes) => {
    const value = bytes === null ? null : serde.deserialize(bytes, context);
    // Nothing waits for this part if a later one throws.
    if (isPromise(value)) abandon(value);
    return value;
  });
  return values.some(isPromise) ? Promise.all(values).then(combine) : combine(values as (T | null)[]);
}
