// Finds the records that are to blame when a broker rejects a batch, so that the other records can be sent again.
import { KafkaError } from "@moldau/base";
import { readOriginalOffset } from "@moldau/extensions";
import type { ProduceResponsePartitionProduceResponse } from "@moldau/protocol";
import { Codec } from "@moldau/record-batch";
import { type Batch, countOf, givenOf, recordsOf } from "./accumulator";
import type { PendingRecord } from "./pending-record";

type Rejection = Pick<ProduceResponsePartitionProduceResponse, "errorCode" | "errorMessage" | "recordErrors">;

export interface Blame {
  /** The records that fail, with the broker's reason. */
  readonly failed: readonly (readonly [PendingRecord, string | null])[];
  /** The records that are not written because of their job ids, each with the offset of the job that has its id. */
  readonly duplicates?: ReadonlyMap<PendingRecord, number>;
  /** The batches that take the place of the rejected one. */
  readonly parts: readonly (readonly PendingRecord[])[];
}

const TOO_LARGE: readonly number[] = [KafkaError.MESSAGE_TOO_LARGE, KafkaError.RECORD_LIST_TOO_LARGE];
const RECORD_ERRORS: readonly number[] = [KafkaError.INVALID_RECORD, KafkaError.INVALID_TIMESTAMP];

/**
 * Decides which records of a rejected batch fail, and in which batches the others are sent again. A batch that is too large,
 * or whose invalid record is not named, is halved. Returns undefined if the error concerns the whole batch.
 */
export function blameRecords(batch: Batch, rejection: Rejection): Blame | undefined {
  const { errorCode, errorMessage, recordErrors } = rejection;
  if (givenOf(batch)) return undefined;
  if (TOO_LARGE.includes(errorCode)) return countOf(batch) > 1 ? halves(recordsOf(batch)) : undefined;
  // The leader compares ids only in a batch that it has not written, so this holds even after an attempt in doubt.
  if (errorCode === KafkaError.DUPLICATE_RESOURCE) return withoutDuplicates(recordsOf(batch), rejection);
  // If an earlier attempt may be in the log, the parts would be written a second time.
  if (!RECORD_ERRORS.includes(errorCode) || batch.inDoubt) return undefined;
  const records = recordsOf(batch);
  const reasons = new Map<unknown, string | null>();
  for (const { batchIndex, batchIndexErrorMessage } of recordErrors) {
    const record = records[batchIndex];
    if (record !== undefined) reasons.set(callOf(record), batchIndexErrorMessage ?? errorMessage);
  }
  if (reasons.size > 0) {
    const failed = records.filter((record) => reasons.has(callOf(record)));
    return {
      failed: failed.map((record) => [record, reasons.get(callOf(record))!]),
      parts: [records.filter((record) => !reasons.has(callOf(record)))],
    };
  }
  // A broker names the records (KIP-467), unless it has judged a compressed batch without opening it.
  if (batch.encoded?.codec === Codec.none) return undefined;
  const differ = (by: (record: PendingRecord) => unknown) => records.some((each) => by(each) !== by(records[0]!));
  const mayHaveValid = errorCode !== KafkaError.INVALID_TIMESTAMP || differ(({ draft }) => draft.timestamp);
  return mayHaveValid && differ(callOf) ? halves(records) : undefined;
}

/**
 * Handles a batch that was rejected for duplicate job ids. A duplicate of a job in the log is resolved with that job's
 * offset. A record that repeats an id of its own batch has no such offset yet, so it is sent in a second batch, after the
 * first record with that id.
 */
function withoutDuplicates(records: readonly PendingRecord[], { recordErrors }: Rejection): Blame | undefined {
  const duplicates = new Map<PendingRecord, number>();
  const repeating = new Set<PendingRecord>();
  for (const { batchIndex, batchIndexErrorMessage } of recordErrors) {
    const record = records[batchIndex];
    const offset = readOriginalOffset(batchIndexErrorMessage);
    if (record === undefined) return undefined;
    if (offset === undefined) repeating.add(record);
    else duplicates.set(record, offset);
  }
  const first = records.filter((record) => !duplicates.has(record) && !repeating.has(record));
  const isProgress = duplicates.size > 0 || (first.length > 0 && repeating.size > 0);
  return isProgress ? { failed: [], duplicates, parts: [first, [...repeating]] } : undefined;
}

/** Returns the unit that fails as a whole: the record's `SendCall` if it has one, and otherwise the record. */
function callOf(record: PendingRecord): object {
  return record.call ?? record;
}

/** Splits between two calls if there are several. */
function halves(records: readonly PendingRecord[]): Blame {
  const starts = [...records.keys()].filter((i) => i > 0 && callOf(records[i]!) !== callOf(records[i - 1]!));
  const at = starts[starts.length >> 1] ?? Math.ceil(records.length / 2);
  return { failed: [], parts: [records.slice(0, at), records.slice(at)] };
}
