import { KafkaError } from "@moldau/base";
import { free } from "./bytes";
import { CompressionError } from "./compression-error";
import { gunzip, gzip } from "./gzip";
import { lz4Compress, lz4Decompress } from "./lz4";
import { snappyCompress, snappyDecompress } from "./snappy";
import { zstdCompress, zstdDecompress } from "./zstd";

/** Codec ids, as in the low three bits of a batch's attributes. */
export const compressionNames = ["none", "gzip", "snappy", "lz4", "zstd"] as const;
export type CompressionName = (typeof compressionNames)[number];

/** The id of a codec by its name in `compression.type`; undefined for other names (`producer` is not a codec). */
export function compressionId(name: string): number | undefined {
  const id = (compressionNames as readonly string[]).indexOf(name);
  return id < 0 ? undefined : id;
}

/**
 * Compresses the records of a batch in the format that Kafka's clients expect. Synchronous, because the thread pool would cost
 * more than compressing most batches. `level` is in the codec's own scale: gzip 1–9, lz4 1–17 with 9 for the fast search, zstd up
 * to 22; snappy has none. Native modules are loaded on first use.
 */
export function compress(codec: number, bytes: Uint8Array, level?: number): Uint8Array {
  switch (codec) {
    case 0:
      return bytes;
    case 1:
      return gzip(bytes, level);
    case 2:
      return snappyCompress(bytes);
    case 3:
      return lz4Compress(bytes, level);
    case 4:
      return zstdCompress(bytes, level);
    default:
      throw unknownCodec(codec);
  }
}

/**
 * Decompresses records. Never returns more than `maxBytes`, and never allocates much more than the result needs, so that a small
 * malicious batch cannot make the process large. Throws CompressionError.
 */
export function decompress(codec: number, bytes: Uint8Array, maxBytes: number): Uint8Array {
  switch (codec) {
    case 0:
      if (bytes.length > maxBytes) throw CompressionError.tooLarge("none", maxBytes);
      return bytes;
    case 1:
      return gunzip(bytes, maxBytes);
    case 2:
      return snappyDecompress(bytes, maxBytes);
    case 3:
      return lz4Decompress(bytes, maxBytes);
    case 4:
      return zstdDecompress(bytes, maxBytes);
    default:
      throw unknownCodec(codec);
  }
}

/**
 * Runs `read` with a `decompress` whose results are freed when `read` ends, which is much cheaper than collecting them. What
 * `read` returns must not be a view of them.
 */
export function withDecompressor<T>(read: (decompressor: typeof decompress) => T): T {
  const outputs: Uint8Array[] = [];
  try {
    return read((codec, bytes, maxBytes) => {
      const output = decompress(codec, bytes, maxBytes);
      if (output !== bytes) outputs.push(output);
      return output;
    });
  } finally {
    for (const output of outputs) free(output);
  }
}

function unknownCodec(codec: number): CompressionError {
  return new CompressionError(`compression codec ${codec} is unknown`, KafkaError.UNSUPPORTED_COMPRESSION_TYPE);
}
