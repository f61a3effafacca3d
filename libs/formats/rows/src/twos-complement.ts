// The digits of a decimal as Avro, Protobuf and Connect store them: big-endian, as Java's BigInteger.toByteArray.
import { DECIMAL_DIGITS_MAX } from "./decimal";
import { ValueError } from "./value-error";

/** Up to this length, a number is exact, and faster than a bigint. */
const SMALL_BYTES = 6;

/**
 * The fewest bytes, or `size` of them. It is an array so that `Buffer.from` can take the memory from its pool.
 * @throws ValueError
 */
export function toTwosComplement(value: bigint, size?: number): number[] {
  const bytes: number[] = [];
  let large = value;
  for (; BigInt.asIntN(8 * SMALL_BYTES, large) !== large; large >>= 8n) bytes.push(Number(large & 0xffn));
  let rest = Number(large);
  for (; rest > 127 || rest < -128 || bytes.length + 1 < (size ?? 0); rest = Math.floor(rest / 256))
    bytes.push(rest & 0xff);
  bytes.push(rest & 0xff);
  if (bytes.length > (size ?? Infinity)) throw new ValueError(`${value} does not fit ${size} bytes`);
  return bytes.reverse();
}

/** @throws ValueError */
export function fromTwosComplement(bytes: Uint8Array, bytesMax = DECIMAL_DIGITS_MAX): bigint {
  const { length } = bytes;
  if (length > bytesMax) throw new ValueError(`a decimal number has ${length} bytes`);
  const unsigned =
    length <= SMALL_BYTES
      ? bytes.reduce((sum, byte) => 256 * sum + byte, 0)
      : bytes.reduce((hex, byte) => hex + byte.toString(16).padStart(2, "0"), "0x");
  return BigInt.asIntN(8 * length, BigInt(unsigned));
}
