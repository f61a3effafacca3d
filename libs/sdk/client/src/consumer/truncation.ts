import { KafkaError } from "@moldau/base";
import type { LogTruncation } from "../api";
import { KafkaClientError } from "../client-error";
import { partitionName } from "../topic-partition";

/** The error for an `onTruncated` callback that stops the reading. As in Java's client, it is a kind of OFFSET_OUT_OF_RANGE. */
export class LogTruncationError extends KafkaClientError {
  constructor(readonly truncation: LogTruncation) {
    super(describeTruncation(truncation), KafkaError.OFFSET_OUT_OF_RANGE);
  }
}

export function describeTruncation(truncation: LogTruncation): string {
  const { offset, divergingOffset } = truncation;
  return (
    `the log of ${partitionName(truncation)} was truncated, as after a power failure or an unclean leader election, ` +
    `and has lost the records that were read at offsets ${divergingOffset} to ${offset - 1}`
  );
}
