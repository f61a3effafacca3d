import { asBuffer, free } from "./bytes";
import { CompressionError } from "./compression-error";
import { loadNativeCodec } from "./native-codec";

/**
 * Snappy in Kafka's variants. The Java client (xerial's snappy-java) writes a stream: an 8-byte magic, two int32 versions, then
 * blocks of an int32 length and raw snappy. librdkafka and kafkajs write one raw snappy block. Brokers and clients read both.
 * This writes the Java stream, since its 32 KB blocks are what the oldest readers expect.
 */
interface Snappy {
  compressSync(bytes: Uint8Array): Uint8Array;
  uncompressSync(bytes: Buffer, options: { asBuffer: true }): Uint8Array;
}

let loaded: Snappy | undefined;
function snappy(): Snappy {
  return (loaded ??= loadNativeCodec<Snappy>("snappy"));
}

const MAGIC = Uint8Array.of(0x82, 0x53, 0x4e, 0x41, 0x50, 0x50, 0x59, 0x00);
/** The first four bytes of the magic as an int32. It cannot be a block length, since it is negative. */
const MAGIC_WORD = 0x82534e41 | 0;
const STREAM_HEADER_BYTES = 16;
const BLOCK_BYTES = 32 * 1024;
/** A copy element of three bytes produces at most 64 bytes, so no input grows by more than this factor. */
const RATIO_MAX = 22;

export function snappyCompress(bytes: Uint8Array): Uint8Array {
  const header = Buffer.alloc(STREAM_HEADER_BYTES);
  header.set(MAGIC);
  header.writeInt32BE(1, 8);
  header.writeInt32BE(1, 12);
  const chunks: Uint8Array[] = [header];
  for (let at = 0; at < bytes.length; at += BLOCK_BYTES) {
    const block = snappy().compressSync(bytes.subarray(at, at + BLOCK_BYTES));
    const length = Buffer.allocUnsafe(4);
    length.writeInt32BE(block.length);
    chunks.push(length, block);
  }
  return Buffer.concat(chunks);
}

/** One raw block, as Avro and Parquet files have them. */
export function snappyCompressBlock(bytes: Uint8Array): Uint8Array {
  return snappy().compressSync(bytes);
}

export function snappyDecompress(bytes: Uint8Array, maxBytes: number): Uint8Array {
  const input = asBuffer(bytes);
  if (!startsWithMagic(input)) return block(input, maxBytes, maxBytes);
  const chunks: Uint8Array[] = [];
  let total = 0;
  let at = STREAM_HEADER_BYTES;
  if (input.length < at) throw new CompressionError("snappy: the stream ends inside its header");
  while (at < input.length) {
    if (input.length - at < 4) throw new CompressionError("snappy: the stream ends inside a block length");
    const length = input.readInt32BE(at);
    if (length === MAGIC_WORD) {
      // Several streams may follow each other.
      at += STREAM_HEADER_BYTES;
      continue;
    }
    at += 4;
    if (length < 0 || length > input.length - at) {
      throw new CompressionError(`snappy: a block of ${length} bytes, ${input.length - at} are left`);
    }
    const chunk = block(input.subarray(at, at + length), maxBytes - total, maxBytes);
    total += chunk.length;
    chunks.push(chunk);
    at += length;
  }
  if (chunks.length === 1) return chunks[0]!;
  const whole = Buffer.concat(chunks, total);
  for (const chunk of chunks) free(chunk);
  return whole;
}

function startsWithMagic(input: Buffer): boolean {
  return input.length >= MAGIC.length && input.compare(MAGIC, 0, MAGIC.length, 0, MAGIC.length) === 0;
}

/** Decompresses one raw block into at most `room` bytes. `maxBytes` is the limit that the error names. */
function block(input: Buffer, room: number, maxBytes: number): Uint8Array {
  // The native module allocates the size that the block claims before it reads on, so the claim is checked first.
  const claimed = claimedLength(input);
  if (claimed > room) throw CompressionError.tooLarge("snappy", maxBytes);
  if (claimed > input.length * RATIO_MAX + 64) {
    throw new CompressionError(`snappy: ${input.length} bytes claim to hold ${claimed}`);
  }
  const native = snappy();
  try {
    return native.uncompressSync(input, { asBuffer: true });
  } catch (error) {
    throw CompressionError.corrupt("snappy", error);
  }
}

/** Reads the decompressed size, a varint at the start of a block. */
function claimedLength(input: Buffer): number {
  let value = 0;
  for (let i = 0, scale = 1; i < 5 && i < input.length; i++, scale *= 128) {
    value += (input[i]! & 0x7f) * scale;
    if (input[i]! < 0x80) return value;
  }
  throw new CompressionError("snappy: no length at the start of a block");
}
