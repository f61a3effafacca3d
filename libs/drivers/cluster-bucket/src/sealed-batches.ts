// Keeps the secrets of connectors out of the bucket. A batch that has any is uploaded without them, and a header of its first
// record has the whole original, encrypted with the cluster's secrets key. A download then yields the bytes that other replicas have.
import type { Uuid } from "@moldau/base";
import { decompress } from "@moldau/compression";
import { decrypt, encrypt } from "@moldau/config";
import { type MetadataImage, secretsKeyOf } from "@moldau/metadata";
import {
  type BatchHeader,
  batchesOf,
  buildBatch,
  checkCrc,
  isControl,
  isLogAppendTime,
  isTransactional,
  readRecords,
  type RecordView,
} from "@moldau/record-batch";
import { secretsOfRecord } from "@moldau/workloads";

const HEADER = "moldau.sealed.batch";

export interface SealingPlace {
  readonly image: Pick<MetadataImage, "configs">;
  readonly topicId: Uuid;
}

/** Converts whole batches of Connect's config topic for an upload. Without a secrets key, the secrets are only removed. */
export function sealBatches(batches: Uint8Array, { image, topicId }: SealingPlace): Uint8Array {
  const key = secretsKeyOf(image);
  return replaceBatches(batches, (batch, header, records) => {
    const removed = records.map(secretsOfRecord);
    if (removed.every((each) => each === undefined)) return batch;
    const original = key && encrypt(batch, Buffer.from(key, "base64"), contextOf(topicId, header));
    const { baseOffset, attributes } = header;
    return buildBatch({
      ...header,
      transactional: isTransactional(attributes),
      logAppendTimeMs: isLogAppendTime(attributes) ? header.maxTimestamp : undefined,
      records: records.map(({ offset, value, headers, ...record }, i) => ({
        ...record,
        offsetDelta: offset - baseOffset,
        value: removed[i] ? Buffer.from(removed[i].value) : value,
        headers: i === 0 && original ? [...headers, { key: HEADER, value: original }] : headers,
      })),
    });
  });
}

/** Reverses `sealBatches` for whole batches of any topic. A batch that another key has encrypted stays without its secrets. */
export function unsealBatches(batches: Uint8Array, { image, topicId }: SealingPlace): Uint8Array {
  const key = secretsKeyOf(image);
  // A sealed batch is not compressed, so a search finds it without decoding the others.
  if (!key || !Buffer.from(batches.buffer, batches.byteOffset, batches.length).includes(HEADER)) return batches;
  return replaceBatches(batches, (batch, header, [first]) => {
    const sealed = first?.headers.findLast((each) => each.key === HEADER)?.value;
    return (sealed && decrypt(sealed, Buffer.from(key, "base64"), contextOf(topicId, header))) ?? batch;
  });
}

/**
 * Ties a ciphertext to its place. Otherwise a user who can read the bucket could have it decrypted in a topic of their own, and
 * a batch that was compacted without its secrets could regain its removed records.
 */
function contextOf(topicId: Uuid, { baseOffset, recordCount }: BatchHeader): Buffer {
  return Buffer.from(`${topicId} ${baseOffset} ${recordCount}`);
}

/** A damaged batch stays as it is, so that it gets no new checksum, and the caller's own check finds it. */
function replaceBatches(
  batches: Uint8Array,
  replace: (batch: Uint8Array, header: BatchHeader, records: RecordView[]) => Uint8Array,
): Uint8Array {
  const parts: Uint8Array[] = [];
  let end = 0;
  for (const { header, position } of batchesOf(batches)) {
    end = position + header.sizeBytes;
    const batch = batches.subarray(position, end);
    const records = checkCrc(batch, 0, header) && !isControl(header.attributes) ? recordsIn(batch) : undefined;
    parts.push(records ? replace(batch, header, records) : batch);
  }
  return Buffer.concat([...parts, batches.subarray(end)]);
}

/** Returns undefined for a batch that no worker could have read either. */
function recordsIn(batch: Uint8Array): RecordView[] | undefined {
  try {
    return readRecords(batch, 0, decompress);
  } catch {
    return undefined;
  }
}
