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
  const bytes = bufferOf(payload);
  if (type.kind === "INTEGER") return bytes.readInt32BE();
  if (type.kind === "DOUBLE") return bytes.readDoubleBE();
  const value = bytes.readInt32BE() * 2 ** 32 + bytes.readUInt32BE(4);
  return Number.isSafeInteger(value) ? value : checkedInteger(type, int64(bytes.readBigInt64BE()));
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
