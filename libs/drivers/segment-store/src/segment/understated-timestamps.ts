// Time indexes are built from the headers of batches, so they lack the records of a batch whose header understates its maximum
// timestamp (`understatesTimestamp`). Only reading a log shows whether it has such batches. A search reads samples of it, and the
// whole log if a sample has one. What it learns is kept for each block of a segment, so that the next search does not read it again.
import { KafkaError } from "@moldau/base";
import { type FoundRecord, type RecordSearch, understatesTimestamp } from "@moldau/record-batch";
import type { Environment } from "../environment";
import { scanSegment, type ScannedBatch } from "./scan";
import type { ExaminedBlock, Segment } from "./segment";

const BLOCK_BYTES = 256 * 1024;
/** The sample of the segment in which a search ends. Of each earlier segment, it is the last block. */
const NEAREST_BLOCKS = 4;
/** The timestamp of a block without understating batches. */
const NONE = -Infinity;

/** Whole batches of a segment, in bytes [from, to). */
interface Block {
  readonly segment: Segment;
  readonly from: number;
  readonly to: number;
}

export type SizeLimits = Pick<RecordSearch, "maxRecordBytes" | "maxBytes">;

/**
 * Yields, in order, the blocks with understating batches, and the largest timestamp in those batches. It ends with the block of
 * `endPosition` in the last segment.
 */
export async function* understatedBlocks(
  environment: Environment,
  segments: readonly Segment[],
  { endPosition = Infinity, ...limits }: SizeLimits & { endPosition?: number | undefined },
): AsyncGenerator<Block & ExaminedBlock> {
  const endOf = (segment: Segment) => (segment === segments.at(-1) ? endPosition : Infinity);
  async function isSampleUnderstated(): Promise<boolean> {
    let count = NEAREST_BLOCKS;
    for (const segment of segments.toReversed().filter(({ writtenBytes }) => writtenBytes > 0)) {
      for (const block of await lastBlocks(environment, segment, { endPosition: endOf(segment), count }))
        if ((await examine(environment, block, limits)) !== NONE) return true;
      count = 1;
    }
    return false;
  }
  if (!(await isSampleUnderstated())) return;
  for (const segment of segments) {
    for (const block of await lastBlocks(environment, segment, { endPosition: endOf(segment), count: Infinity })) {
      const timestamp = await examine(environment, block, limits);
      if (timestamp !== NONE) yield { ...block, timestamp };
    }
  }
}

/** Up to `count` blocks, the last of which contains `endPosition`. Blocks begin at entries of the offset index. */
async function lastBlocks(
  environment: Environment,
  segment: Segment,
  { endPosition, count }: { endPosition: number; count: number },
): Promise<Block[]> {
  const { offset: index } = await segment.indexesOf(environment);
  const size = segment.writtenBytes;
  const startOf = (number: number) =>
    number * BLOCK_BYTES >= size ? size : (index.lookupPosition(number * BLOCK_BYTES)?.position ?? 0);
  const blocks: Block[] = [];
  for (let number = Math.ceil(size / BLOCK_BYTES) - 1; number >= 0 && blocks.length < count; number--) {
    const [from, to] = [startOf(number), startOf(number + 1)];
    if (from < to && from <= endPosition) blocks.push({ segment, from, to });
  }
  return blocks.reverse();
}

async function examine(environment: Environment, { segment, from, to }: Block, limits: SizeLimits): Promise<number> {
  // A truncation replaces the map, so a scan that it has overtaken leaves nothing behind.
  const examined = (segment.examinedBlocks ??= new Map<number, ExaminedBlock>());
  const known = examined.get(from);
  if (known?.to === to) return known.timestamp;
  let timestamp = NONE;
  await scanSegment(environment, segment, { from, to }, (batch) => {
    if (!understatesTimestamp(batch.header)) return true;
    return largestIn(environment, batch, limits).then((largest) => {
      timestamp = Math.max(timestamp, largest?.timestamp ?? batch.header.baseTimestamp);
      return true;
    });
  });
  examined.set(from, { to, timestamp });
  return timestamp;
}

/** Undefined for a batch that cannot be read. Like any other such batch, it fails only the searches that end in it. */
async function largestIn(
  environment: Environment,
  { header, bytes, at }: ScannedBatch,
  limits: SizeLimits,
): Promise<FoundRecord | undefined> {
  const search = { ...limits, bytes: bytes.subarray(at, at + header.sizeBytes), timestamp: 0, startOffset: 0 };
  try {
    return await environment.batches.findInBatch({ ...search, largest: true });
  } catch (error) {
    if ((error as { code?: unknown }).code === KafkaError.CORRUPT_MESSAGE) return undefined;
    throw error;
  }
}
