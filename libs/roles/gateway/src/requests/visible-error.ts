import { KafkaError, type KafkaErrorCode } from "@moldau/base";
import { ApiKey } from "@moldau/protocol";
import type { Call } from "./call";

/** From this version on, Produce and Fetch give topics by id (KIP-516). All other APIs that go to leaders use names. */
const topicIdsSince = 13;
/** Clients of older Fetch versions do not know KAFKA_STORAGE_ERROR, and would give up. */
const storageErrorSince = 6;
/** Clients of older ListOffsets versions do not know OFFSET_NOT_AVAILABLE (KIP-207). */
const offsetNotAvailableSince = 5;

/** Whether this request gives topics by their ids, not by their names. */
export function givesTopicIds({ apiKey, version }: Pick<Call, "apiKey" | "version">): boolean {
  return version >= topicIdsSince && (apiKey === ApiKey.Produce || apiKey === ApiKey.Fetch);
}

/**
 * Maps a leader's error code to the one that the client gets. Leaders identify partitions by topic id, and do not know the
 * request's version. A client treats a code that its version lacks as fatal. Source: KafkaApis.maybeDownConvertStorageError, and
 * handleListOffsetRequest.
 */
export function visibleError(call: Pick<Call, "apiKey" | "version">, errorCode: number): KafkaErrorCode {
  const { apiKey, version } = call;
  switch (errorCode) {
    case KafkaError.UNKNOWN_TOPIC_ID:
      return givesTopicIds(call) ? errorCode : KafkaError.UNKNOWN_TOPIC_OR_PARTITION;
    case KafkaError.KAFKA_STORAGE_ERROR:
      return apiKey === ApiKey.Fetch && version < storageErrorSince ? KafkaError.NOT_LEADER_OR_FOLLOWER : errorCode;
    case KafkaError.OFFSET_NOT_AVAILABLE:
      return apiKey === ApiKey.ListOffsets && version < offsetNotAvailableSince
        ? KafkaError.LEADER_NOT_AVAILABLE
        : errorCode;
    default:
      return errorCode as KafkaErrorCode;
  }
}
