import { KafkaError } from "@moldau/base";
import type { AppendResult } from "./generated/moldau/v1/broker";
import type { ShareResult } from "./generated/moldau/v1/share";
import type { LocalReadResult } from "./local-read-result";

interface PartitionRef {
  topicId: string;
  partition: number;
}

/** Creates the result of an append. All fields except the partition and the error are empty or unknown (-1). */
export function newAppendResult(
  { topicId, partition }: PartitionRef,
  errorCode: number = KafkaError.NONE,
): AppendResult {
  return {
    topicId,
    partition,
    errorCode,
    errorMessage: "",
    baseOffset: -1,
    logAppendTimeMs: -1,
    logStartOffset: -1,
    recordErrors: [],
    currentLeaderId: -1,
    currentLeaderEpoch: -1,
  };
}

/** Creates the result of a read without records. All fields except the partition and the error are empty or unknown (-1). */
export function newReadResult(
  { topicId, partition }: PartitionRef,
  errorCode: number = KafkaError.NONE,
): LocalReadResult {
  return {
    topicId,
    partition,
    errorCode,
    highWatermark: -1,
    lastStableOffset: -1,
    logStartOffset: -1,
    divergingEpoch: -1,
    divergingEndOffset: -1,
    currentLeaderId: -1,
    currentLeaderEpoch: -1,
    aborted: [],
    preferredReadReplica: -1,
    records: [],
    traceparent: "",
    isAtEnd: undefined,
  };
}

/** The result of a partition without an error and without records. */
export function newShareResult(): ShareResult {
  return {
    errorCode: 0,
    errorMessage: "",
    acknowledgeErrorCode: 0,
    acknowledgeErrorMessage: "",
    records: [],
    acquired: [],
    heldRecords: 0,
  };
}
