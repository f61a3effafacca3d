import { KafkaError } from "@moldau/base";
import { batchSizeAt, HEADER_BYTES } from "@moldau/record-batch";
import type { Environment } from "../environment";
import type { Segment } from "../segment/segment";
import { isMissing, StorageError } from "../storage-error";

/**
 * Reads a segment in chunks of whole batches, `chunkBytes` at a time; a single batch may be larger. A chunk is valid until the visitor's
 * promise settles. A visitor that returns false ends the read. Throws a StorageError CORRUPT_MESSAGE for an invalid batch.
 */
export async function readChunks(
  environment: Environment,
  segment: Segment,
  range: { from: number; to: number; chunkBytes: number },
  visit: (chunk: Uint8Array, filePosition: number) => Promise<boolean>,
): Promise<void> {
  const { buffers, files, disk } = environment;
  if (range.from >= range.to) return;
  const file = await Promise.resolve(files.acquire(segment.logPath)).catch((error: unknown) => {
    throw isMissing(error) ? corruptAt(segment, range.from) : error;
  });
  let buffer = buffers.take(Math.max(HEADER_BYTES, Math.min(range.chunkBytes, range.to - range.from)));
  try {
    for (let position = range.from; position < range.to;) {
      const left = range.to - position;
      const wanted = Math.min(buffer.length, left);
      const length = await disk.read(file.descriptor, buffer.subarray(0, wanted), position);
      const wholeBytes = wholeBatches(buffer, length);
      if (wholeBytes === 0) {
        // Either the next batch is larger than the buffer, which then grows, or the file is damaged.
        const sizeBytes = length < HEADER_BYTES ? undefined : batchSizeAt(buffer, 0);
        if (sizeBytes === undefined || sizeBytes > left || length < wanted) throw corruptAt(segment, position);
        buffers.give(buffer);
        buffer = buffers.take(sizeBytes);
        continue;
      }
      if (!(await visit(buffer.subarray(0, wholeBytes), position))) return;
      position += wholeBytes;
    }
  } finally {
    buffers.give(buffer);
    files.release(file);
  }
}

/** Returns the size in bytes of the complete batches at the start of the buffer. */
function wholeBatches(bytes: Uint8Array, length: number): number {
  let at = 0;
  while (length - at >= HEADER_BYTES) {
    const sizeBytes = batchSizeAt(bytes, at);
    if (sizeBytes === undefined || at + sizeBytes > length) break;
    at += sizeBytes;
  }
  return at;
}

/** The error for an invalid batch. The log is not compacted then: a rewritten batch would get a valid CRC. Kafka does not check it. */
export function corruptAt(segment: Segment, position: number, cause?: unknown): StorageError {
  const why = cause instanceof Error ? `: ${cause.message}` : "";
  const message = `${segment.logPath} has no valid batch at byte ${position}${why}`;
  return new StorageError(KafkaError.CORRUPT_MESSAGE, segment.logPath, message, cause);
}
