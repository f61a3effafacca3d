import { bytesOfKey, toBytes, toStoreKey } from "../bytes/text";
import type { StoreKey } from "../ports";
import {
  type AnySerde,
  type BuiltInSerde,
  bytesNow,
  deserializeNow,
  type PrepareContext,
  type SerdeContext,
  serializeNow,
  withoutHeaders,
} from "./serde";

/** A topic of a topology. The name of an internal topic lacks the application id until the topology is planned. */
export interface TopicRef {
  readonly name: string;
  readonly isInternal: boolean;
}

/** One use of a serde, declared when the topology is built so that it can be prepared before any task exists. */
export interface Format {
  readonly serde: AnySerde;
  readonly topic: TopicRef;
  readonly isKey: boolean;
  readonly use: PrepareContext["use"];
}

export interface Formats {
  readonly key: Format;
  readonly value: Format;
}

export function formatsOf(serdes: { key: AnySerde; value: AnySerde }, topic: TopicRef, use: Format["use"]): Formats {
  return {
    key: { serde: serdes.key, topic, isKey: true, use },
    value: { serde: serdes.value, topic, isKey: false, use },
  };
}

/** A format in a planned topology. Its methods are synchronous, and map null to null. */
export class Codec {
  /** Whether the serde ignores headers. Such a serde is never replaced. */
  readonly ignoresHeaders: boolean;

  constructor(
    /** Replaced by the prepared serde. */
    public serde: BuiltInSerde<unknown>,
    readonly context: SerdeContext,
  ) {
    this.ignoresHeaders = withoutHeaders.has(serde);
  }

  bytes(value: unknown): Uint8Array | null {
    return bytesNow(this.serde, value, this.context);
  }

  /** Works like `bytes`, for a caller that copies the result before the next call of any serde. Text stays a string. */
  data(value: unknown): Uint8Array | string | null {
    return serializeNow(this.serde, value, this.context);
  }

  /** Bytes that share no memory with a fetch response or a pool, so that they can be kept. */
  copyOfBytes(value: unknown): Uint8Array | null {
    const data = serializeNow(this.serde, value, this.context);
    if (data === null) return null;
    return typeof data === "string" ? toBytes(data) : new Uint8Array(data);
  }

  storeKey(key: unknown): StoreKey {
    const data = serializeNow(this.serde, key, this.context);
    if (data === null) throw new TypeError("the key of a store must not be null");
    return toStoreKey(data);
  }

  decode(bytes: Uint8Array | null): unknown {
    return deserializeNow(this.serde, bytes, this.context);
  }

  load(bytes: Uint8Array | null): PromiseLike<unknown> | undefined {
    return bytes === null ? undefined : this.serde.load?.(bytes, this.context);
  }

  decodeKey(key: StoreKey): unknown {
    return this.decode(bytesOfKey(key));
  }

  isExact(value: unknown): boolean {
    return this.serde.isExact?.(value) === true;
  }
}
