// Validates the keys and values of a produced batch against the schemas of the registry. It runs in a worker thread. An
// invalid record leads to a refusal of the whole batch. If the topic has a dead-letter topic, the findings also contain a
// diversion, with which the invalid records can be written there instead.
import { KafkaError } from "@moldau/base";
import { CompressionError, refusalOf, withDecompressor } from "@moldau/compression";
import { CorruptBatchError, cursorOf, isTransactional, type RecordCursor } from "@moldau/record-batch";
import { type BatchToCheck, type Findings, type Refusal, withRemark } from "../messages";
import { DeadLetters } from "./dead-letters";
import type { KnownSchemas } from "./known-schemas";
import { PartChecker } from "./part-checker";

/** A rejection names at most this many records (KIP-467); the rest of its batch is not examined. */
const RECORD_ERRORS_MAX = 100;

/** Returns undefined if all records are valid. Null keys and values always are. */
export function checkBatch(batch: BatchToCheck, schemas: KnownSchemas): Findings | undefined {
  const { buffer, byteOffset, length } = batch.bytes;
  try {
    return withDecompressor((decompress) => {
      const options = { decompress, maxBytes: batch.decompressedBytesMax };
      return checkRecords(cursorOf(Buffer.from(buffer, byteOffset, length), 0, options), batch, schemas);
    });
  } catch (error) {
    if (!(error instanceof CorruptBatchError || error instanceof CompressionError)) throw error;
    return { refusal: { recordErrors: [], ...refusalOf(error) }, missesSchema: false };
  }
}

function checkRecords(records: RecordCursor, batch: BatchToCheck, schemas: KnownSchemas): Findings | undefined {
  const checkers = batch.rules.parts.map((rule) => new PartChecker(rule, batch, schemas));
  const recordErrors = [];
  const { hasDeadLetters } = batch.rules;
  // A transaction must not commit without some of its records.
  const letters =
    hasDeadLetters && !isTransactional(records.header.attributes) ? new DeadLetters(records, batch) : undefined;
  while (records.next()) {
    const message = problemOf(records, checkers);
    if (message === undefined) continue;
    letters?.add(message);
    if (recordErrors.length < RECORD_ERRORS_MAX) recordErrors.push({ batchIndex: records.index, message });
    else if (!letters || letters.areTooLarge) break;
  }
  const [first] = recordErrors;
  if (first === undefined) return undefined;
  const message = `record ${first.batchIndex} of the batch: ${first.message}`;
  let refusal: Refusal = { error: KafkaError.INVALID_RECORD, message, recordErrors };
  if (hasDeadLetters && !letters) refusal = withRemark(refusal, "records of a transaction do not become dead letters");
  if (letters?.areTooLarge) refusal = withRemark(refusal, "the batch has too many dead letters");
  return {
    refusal,
    missesSchema: checkers.some((checker) => checker.missesSchema),
    missesSubject: checkers.some((checker) => checker.missesSubject),
    diversion: letters?.diversion(),
  };
}

/** Returns what is wrong with the record's key or value, or undefined if both are valid. */
function problemOf(record: RecordCursor, checkers: readonly PartChecker[]): string | undefined {
  const headers = record.headers().map(({ key, value }) => ({ name: key, value }));
  for (const checker of checkers) {
    const bytes = checker.rule.isKey ? record.key() : record.value();
    const problem = bytes === null ? undefined : checker.problemOf(bytes, headers);
    if (problem !== undefined) return problem;
  }
  return undefined;
}
