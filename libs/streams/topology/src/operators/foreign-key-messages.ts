// The records of the two internal topics of a foreign-key join. The first byte is a version, whose highest bit is set if the record
// has no hash. Source: SubscriptionWrapperSerde, SubscriptionResponseWrapperSerde.
import { ByteReader, ByteWriter } from "../bytes/binary";
import type { Header } from "../ports";
import type { Serde } from "../serdes/serde";

/** What the right side does with a subscription. */
export const Instruction = { delete: 0, deleteAndRespond: 1, respondAlways: 2, respondIfPresent: 3 } as const;

export interface Subscription {
  /** The hash of the left value; null if it was deleted. */
  readonly hash: Uint8Array | null;
  readonly instruction: number;
  readonly primaryKey: Uint8Array;
  /** Where the response goes; absent in version 0. */
  readonly partition: number | undefined;
}

export interface Response {
  readonly hash: Uint8Array | null;
  readonly foreignValue: Uint8Array | null;
  /** This field is not serialized. */
  readonly partition?: number | undefined;
}

const FOREIGN_KEY_HEADER = "__foreignKey";

/** The headers of a response. Java's format of the value has no place for the foreign key. */
export function withForeignKey(headers: readonly Header[], foreignKey: Uint8Array | null): Header[] {
  return [...headers, { name: FOREIGN_KEY_HEADER, value: foreignKey }];
}

/** Returns undefined for a response without the header, which Java writes, and which a topic can still hold from an earlier release. */
export function foreignKeyIn(headers: readonly Header[]): Uint8Array | null | undefined {
  return headers.findLast(({ name }) => name === FOREIGN_KEY_HEADER)?.value;
}

export function withoutForeignKey(headers: readonly Header[]): Header[] {
  return headers.filter(({ name }) => name !== FOREIGN_KEY_HEADER);
}

const NO_HASH = 0x80;
const HASH_LENGTH = 16;

function readVersion(reader: ByteReader, versionMax: number): { version: number; hasHash: boolean } {
  const first = reader.int8();
  const version = first & ~NO_HASH;
  if (version > versionMax) throw new RangeError(`version ${version} of a foreign-key join's record is not supported`);
  return { version, hasHash: first < NO_HASH };
}

export const subscriptionSerde: Serde<Subscription> = {
  serialize({ hash, instruction, primaryKey, partition }) {
    const writer = new ByteWriter().int8((partition === undefined ? 0 : 1) | (hash ? 0 : NO_HASH));
    writer.int8(instruction).raw(hash).raw(primaryKey);
    return (partition === undefined ? writer : writer.int32(partition)).finish();
  },
  deserialize(bytes) {
    const reader = new ByteReader(bytes!);
    const { version, hasHash } = readVersion(reader, 1);
    const partitionBytes = version === 0 ? 0 : 4;
    return {
      instruction: reader.int8(),
      hash: hasHash ? reader.raw(HASH_LENGTH) : null,
      primaryKey: reader.raw(reader.remaining - partitionBytes),
      partition: version === 0 ? undefined : reader.int32(),
    };
  },
};

export const responseSerde: Serde<Response> = {
  serialize: ({ hash, foreignValue }) =>
    new ByteWriter()
      .int8(hash ? 0 : NO_HASH)
      .raw(hash)
      .raw(foreignValue)
      .finish(),
  deserialize(bytes) {
    const reader = new ByteReader(bytes!);
    const hash = readVersion(reader, 0).hasHash ? reader.raw(HASH_LENGTH) : null;
    // The format cannot tell an empty value from null.
    return { hash, foreignValue: reader.remaining > 0 ? reader.raw(reader.remaining) : null };
  },
};
