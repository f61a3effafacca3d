import { type BatchHeader, CorruptBatchError, HEADER_BYTES, Layout, readBatchHeader } from "@moldau/record-batch";
import type { OpenFile } from "../caches/descriptor-cache";
import type { Environment } from "../environment";
import { crcMatchesInFile, scanFile } from "../segment/scan";
import { BatchSequence, type ExpectedSegment } from "./batch-sequence";
import type { DamagedPart } from "./damaged-part";

const SEARCH_BYTES = 64 * 1024;
const MAGIC = 2;

/**
 * Reads a whole segment, and returns what lies between its intact batches. `onBatch` may delay the search, or end it by throwing.
 */
export async function findDamage(
  environment: Environment,
  file: OpenFile,
  expected: ExpectedSegment,
  onBatch?: (header: BatchHeader, position: number) => Promise<void> | undefined,
): Promise<DamagedPart[]> {
  const sequence = new BatchSequence(expected);
  const to = expected.sizeBytes;
  for (let from = 0; from < to;) {
    const end = await scanFile(environment, file, { from, to, verify: true }, ({ header, filePosition }) => {
      sequence.add(header, filePosition);
      return onBatch?.(header, filePosition)?.then(() => true) ?? true;
    });
    from = await findNextBatch(environment, file, { from: end.position, to }, (header) => sequence.admits(header));
  }
  return sequence.finish();
}

/**
 * Returns the position of the first intact batch after the invalid one at byte `from`, or `to` if there is none. It searches
 * for the magic byte of a batch header, and accepts a candidate whose offsets `admits` allows and whose CRC matches.
 */
export async function findNextBatch(
  environment: Environment,
  { descriptor }: OpenFile,
  { from, to }: { from: number; to: number },
  admits: (header: BatchHeader) => boolean,
): Promise<number> {
  if (to - from <= HEADER_BYTES) return to;
  const buffer = Buffer.allocUnsafe(Math.min(to - from, SEARCH_BYTES + HEADER_BYTES));
  let invalid: BatchHeader | undefined;
  for (let start = from; start < to; start += SEARCH_BYTES) {
    const bytes = buffer.subarray(0, await environment.disk.read(descriptor, buffer, start));
    if (bytes.length < HEADER_BYTES) break;
    if (start === from) invalid = headerAt(bytes, 0);
    for (let magicAt: number = Layout.magic; (magicAt = bytes.indexOf(MAGIC, magicAt + 1)) >= 0;) {
      const position = start + magicAt - Layout.magic;
      const header = headerAt(bytes, position - start);
      if (!header || position + header.sizeBytes > to || !admits(header)) continue;
      if (!(await crcMatchesInFile(environment, descriptor, position, header))) continue;
      // A record's value may itself be a batch. A match inside the invalid batch therefore counts only if the invalid batch
      // passes its CRC when it ends there, which means that only its length field was wrong.
      if (!invalid || position >= from + invalid.sizeBytes) return position;
      if (await crcMatchesInFile(environment, descriptor, from, { crc: invalid.crc, sizeBytes: position - from }))
        return position;
    }
  }
  return to;
}

function headerAt(bytes: Uint8Array, at: number): BatchHeader | undefined {
  // The first byte of a base offset is always 0. This check saves the search most of the exceptions below.
  if (bytes[at] !== 0) return undefined;
  try {
    return readBatchHeader(bytes, at);
  } catch (error) {
    if (error instanceof CorruptBatchError) return undefined;
    throw error;
  }
}
