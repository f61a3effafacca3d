import { createHash, randomBytes } from "node:crypto";
import type { RecordError } from "@moldau/contracts";
import { DEDUPLICATION_KEY, JOB_DEDUPLICATION_HEADER, JOB_ID_HEADER, readJobDelayMs } from "@moldau/extensions";
import type { BatchHeader, RecordCursor } from "@moldau/record-batch";
import type { IdDigest } from "@moldau/share-partition";
import { visitRecords } from "../share/read-page";

const ID_HEADER_BYTES = Buffer.from(JOB_ID_HEADER);
/** A small compressed batch can have millions of records. */
export const BATCH_IDS_MAX = 100_000;

/** A random salt for the digests. It keeps a producer from choosing ids that crowd into one part of the table. */
let salt: Buffer | undefined;

/** A record that is deduplicated. */
export interface RecordId extends IdDigest {
  /** The digest, as a key for maps. */
  readonly text: string;
  /** The position of the record in its batch. */
  readonly index: number;
  readonly offsetDelta: number;
  readonly timestampMs: number;
  readonly periodMs: number;
}

export interface BatchIds {
  /** The list has at most one id more than `BATCH_IDS_MAX`. */
  readonly ids: RecordId[];
  /** The records whose period is malformed, or longer than the topic's. `ids` has them with the topic's period. */
  readonly recordErrors: RecordError[];
}

export async function idsOf(
  batch: { header: BatchHeader; bytes: Uint8Array },
  topicPeriodMs: number,
): Promise<BatchIds> {
  const found: BatchIds = { ids: [], recordErrors: [] };
  const visit = (record: RecordCursor): void => {
    if (found.ids.length > BATCH_IDS_MAX) return;
    const headers = record.headers();
    const id = headers.findLast(({ key }) => key === JOB_ID_HEADER)?.value;
    if (!id) return;
    const period = headers.findLast(({ key }) => key === JOB_DEDUPLICATION_HEADER);
    const givenMs = period === undefined ? topicPeriodMs : (readJobDelayMs(period.value) ?? Infinity);
    if (givenMs === 0) return;
    const { index, offset, timestamp: timestampMs } = record;
    if (givenMs > topicPeriodMs) {
      const message = `its deduplication period must be from 0 to the topic's ${DEDUPLICATION_KEY}, ${topicPeriodMs}`;
      found.recordErrors.push({ batchIndex: index, message });
    }
    const text = createHash("sha256")
      .update((salt ??= randomBytes(16)))
      .update(id)
      .digest("binary");
    found.ids.push({
      high: wordAt(text, 0),
      middle: wordAt(text, 4),
      low: wordAt(text, 8),
      text,
      index,
      offsetDelta: offset - batch.header.baseOffset,
      timestampMs,
      periodMs: Math.min(givenMs, topicPeriodMs),
    });
  };
  await visitRecords(batch, visit, ({ buffer, byteOffset, length }) =>
    Buffer.from(buffer, byteOffset, length).includes(ID_HEADER_BYTES),
  );
  return found;
}

function wordAt(bytes: string, at: number): number {
  const lower = (bytes.charCodeAt(at + 1) << 16) | (bytes.charCodeAt(at + 2) << 8) | bytes.charCodeAt(at + 3);
  return bytes.charCodeAt(at) * 2 ** 24 + lower;
}
