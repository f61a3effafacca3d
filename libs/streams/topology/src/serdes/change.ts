import { ByteReader, ByteWriter } from "../bytes/binary";
import { type AnySerde, bytesNow, deserializeParts, type Serde, wrapping } from "./serde";

/** The value of a record between the steps of a table. `oldValue` is null unless a later step needs it. */
export interface Change {
  readonly newValue: unknown;
  readonly oldValue: unknown;
  /** False for an update of a versioned table that a later version has already replaced. */
  readonly isLatest: boolean;
}

export function change(newValue: unknown, oldValue: unknown, isLatest = true): Change {
  return { newValue, oldValue, isLatest };
}

// The last byte of a serialized change says which values it has.
const OLD = 0;
const NEW = 1;
const BOTH = 2;
/** This is added to the last byte if a byte with `isLatest` precedes it. */
const WITH_LATEST = 3;

/**
 * Returns the serde for the values of a table's repartition topic. The bytes are the new value, the old value and a byte
 * that says which of them are present. If both are, the length of the new value comes first.
 * Source: ChangedSerializer, KIP-904.
 */
export function changeSerde(value: AnySerde): Serde<Change> {
  return wrapping<unknown, Change>(value, (inner) => ({
    sharesBytes: inner.sharesBytes,
    serialize({ newValue, oldValue }, context) {
      const added = bytesNow(inner, newValue, context);
      const removed = bytesNow(inner, oldValue, context);
      const writer = new ByteWriter();
      if (added && removed) writer.varint(added.length);
      writer.raw(added).raw(removed);
      if (!added) return writer.int8(OLD).finish();
      return writer.int8(removed ? BOTH : NEW).finish();
    },
    deserialize(bytes, context) {
      const flag = bytes!.at(-1) ?? -1;
      if (flag < OLD || flag > BOTH + WITH_LATEST) throw new RangeError(`${flag} is not a format of a table's change`);
      const hasLatest = flag >= WITH_LATEST;
      const form = flag % WITH_LATEST;
      const reader = new ByteReader(bytes!.slice(0, hasLatest ? -2 : -1));
      const added = form === OLD ? null : reader.raw(form === BOTH ? reader.varint() : reader.remaining);
      const removed = form === NEW ? null : reader.raw(reader.remaining);
      const isLatest = !hasLatest || bytes!.at(-2) === 1;
      return deserializeParts(inner, [added, removed], context, ([newValue, oldValue]) =>
        change(newValue, oldValue, isLatest),
      );
    },
  }));
}
