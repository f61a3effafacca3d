// One column, as the serializers of Kafka's Java client write it.
import { type DataType, int64, type RowCodec, type Value, ValueError } from "@moldau/rows";
import { bufferOf, textOf } from "./bytes";
import { checkedInteger } from "./scalars";

export function kafkaCodec(type: DataType): RowCodec {
  return {
    read: (payload) => [read(type, payload)],
    write: ([value]) => (value === null ? null : write(type, value!)),
  };
}

function read(type: DataType, payload: Uint8Array): Value {
  if (type.kind === "STRING") return textOf(payload);
  if (type.kind === "BYTES") return Uint8Array.from(payload);
  const size = type.kind === "INTEGER" ? 4 : 8;
  if (payload.length !== size) {
    throw new ValueError(`${type.kind} has ${size} bytes in the KAFKA format, but the record has ${payload.length}`);
  }
  if (type.kind === "INTEGER") return int32At(payload, 0);
  if (type.kind === "DOUBLE") return bufferOf(payload).readDoubleBE();
  const value = int32At(payload, 0) * 2 ** 32 + (int32At(payload, 4) >>> 0);
  return Number.isSafeInteger(value) ? value : checkedInteger(type, int64(bufferOf(payload).readBigInt64BE()));
}

/** Reads an int32 without a Buffer, because wrapping a small array in one would move its bytes off the heap. */
function int32At(bytes: Uint8Array, at: number): number {
  return (bytes[at]! << 24) | (bytes[at + 1]! << 16) | (bytes[at + 2]! << 8) | bytes[at + 3]!;
}

function write({ kind }: DataType, value: Value): Uint8Array | string {
  if (kind === "STRING" || kind === "BYTES") return value as string | Uint8Array;
  const bytes = Buffer.allocUnsafe(kind === "INTEGER" ? 4 : 8);
  if (kind === "INTEGER") bytes.writeInt32BE(value as number);
  else if (kind === "DOUBLE") bytes.writeDoubleBE(value as number);
  else if (typeof value === "bigint") bytes.writeBigInt64BE(value);
  else {
    bytes.writeInt32BE(Math.floor((value as number) / 2 ** 32));
    bytes.writeUInt32BE((value as number) >>> 0, 4);
  }
  return bytes;
}
