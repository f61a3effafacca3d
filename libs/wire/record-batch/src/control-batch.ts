import { isControl, type BatchHeader } from "./batch-header";
import { buildBatch } from "./build-batch";
import { CorruptBatchError } from "./corrupt-batch-error";
import { readInt16, readInt32, readInt64, writeInt16, writeInt32, writeInt64 } from "./integers";
import { cursorOf } from "./read-records";

/**
 * The type in a control record's key. 0 and 1 are Kafka's transaction markers (KIP-98). The others are Moldau's, and Kafka's
 * readers skip them. A coordinator writes a claim when it takes over a shard, and replays the log up to it. A seal ends the
 * records of a mirror's source.
 */
export const ControlType = { abort: 0, commit: 1, claim: 100, seal: 101 } as const;

export type ControlMarker =
  | { kind: "commit" | "abort"; producerId: number; producerEpoch: number; coordinatorEpoch: number }
  | { kind: "claim"; ownerId: number; ownerEpoch: number }
  /** The partition forgets all producers except those with ids from `firstKeptId` up to, but excluding, `endKeptId`. */
  | { kind: "seal"; sealId: number; firstKeptId: number; endKeptId: number };

export type TransactionMarker = Extract<ControlMarker, { kind: "commit" | "abort" }>;

export function isTransactionMarker(marker: ControlMarker | undefined): marker is TransactionMarker {
  return marker?.kind === "commit" || marker?.kind === "abort";
}

/** The size of each type's value, with its version. */
const VALUE_BYTES: ReadonlyMap<number, number> = new Map([
  [ControlType.abort, 6],
  [ControlType.commit, 6],
  [ControlType.claim, 10],
  [ControlType.seal, 22],
]);

export interface ControlBatchDraft {
  marker: ControlMarker;
  /** Milliseconds. */
  timestamp: number;
  baseOffset?: number;
  partitionLeaderEpoch?: number;
}

/** A batch with one control record. Transaction markers are transactional batches with the producer's id; the others have no producer. */
export function buildControlBatch({
  marker,
  timestamp,
  baseOffset,
  partitionLeaderEpoch,
}: ControlBatchDraft): Uint8Array {
  // The key and the value each begin with a version of two bytes, which is 0.
  const key = new Uint8Array(4);
  writeInt16(key, 2, ControlType[marker.kind]);
  const value = new Uint8Array(VALUE_BYTES.get(ControlType[marker.kind])!);
  if (marker.kind === "claim") {
    writeInt32(value, 2, marker.ownerId);
    writeInt32(value, 6, marker.ownerEpoch);
  } else if (marker.kind === "seal") {
    writeInt32(value, 2, marker.sealId);
    writeInt64(value, 6, marker.firstKeptId);
    writeInt64(value, 14, marker.endKeptId);
  } else {
    writeInt32(value, 2, marker.coordinatorEpoch);
  }
  const ofProducer = isTransactionMarker(marker)
    ? { transactional: true, producerId: marker.producerId, producerEpoch: marker.producerEpoch }
    : {};
  return buildBatch({
    records: [{ key, value, timestamp }],
    control: true,
    baseOffset,
    partitionLeaderEpoch,
    ...ofProducer,
  });
}

/**
 * Reads the control batch at `position`; undefined for a type that is not in ControlType. Throws CorruptBatchError for other
 * batches, and for malformed ones. Control batches are never compressed.
 */
export function readControlMarker(bytes: Uint8Array, position: number, header: BatchHeader): ControlMarker | undefined {
  if (!isControl(header.attributes)) throw new CorruptBatchError("not a control batch");
  const cursor = cursorOf(bytes, position, {}, header);
  if (!cursor.next()) return undefined;
  const key = cursor.key();
  const value = cursor.value();
  if (!key || key.length < 4) throw new CorruptBatchError("a control record without a type");
  const type = readInt16(key, 2);
  const minimum = VALUE_BYTES.get(type);
  if (minimum === undefined) return undefined;
  if (!value || value.length < minimum)
    throw new CorruptBatchError(`a control record of type ${type} without its value`);
  if (type === ControlType.claim)
    return { kind: "claim", ownerId: readInt32(value, 2), ownerEpoch: readInt32(value, 6) };
  if (type === ControlType.seal) {
    const sealId = readInt32(value, 2);
    return { kind: "seal", sealId, firstKeptId: readInt64(value, 6), endKeptId: readInt64(value, 14) };
  }
  return {
    kind: type === ControlType.commit ? "commit" : "abort",
    producerId: header.producerId,
    producerEpoch: header.producerEpoch,
    coordinatorEpoch: readInt32(value, 2),
  };
}
