// Which error codes make a request a failed one. The metrics count all codes.
import { KafkaError } from "@moldau/base";
import { apis } from "@moldau/protocol";

/** The steps of a protocol, and results that say that the requested state exists already. */
const ROUTINE: ReadonlySet<number> = new Set([
  KafkaError.MEMBER_ID_REQUIRED,
  KafkaError.REBALANCE_IN_PROGRESS,
  KafkaError.STALE_MEMBER_EPOCH,
  KafkaError.UNSTABLE_OFFSET_COMMIT,
  KafkaError.CONCURRENT_TRANSACTIONS,
  KafkaError.FETCH_SESSION_ID_NOT_FOUND,
  KafkaError.INVALID_FETCH_SESSION_EPOCH,
  KafkaError.UNKNOWN_SUBSCRIPTION_ID,
  KafkaError.REBOOTSTRAP_REQUIRED,
  KafkaError.TOPIC_ALREADY_EXISTS,
  // Duplicates of jobs are expected, and their batch comes again without them.
  KafkaError.DUPLICATE_RESOURCE,
  KafkaError.ELECTION_NOT_NEEDED,
  KafkaError.NO_REASSIGNMENT_IN_PROGRESS,
  // Another part of the response has the reason.
  KafkaError.OPERATION_NOT_ATTEMPTED,
]);

/** In the response to a question, these say that something does not exist. */
const ABSENCES: ReadonlySet<number> = new Set([
  KafkaError.UNKNOWN_TOPIC_OR_PARTITION,
  KafkaError.UNKNOWN_TOPIC_ID,
  KafkaError.LEADER_NOT_AVAILABLE,
  KafkaError.REPLICA_NOT_AVAILABLE,
  KafkaError.LISTENER_NOT_FOUND,
  KafkaError.GROUP_ID_NOT_FOUND,
  KafkaError.TRANSACTIONAL_ID_NOT_FOUND,
  KafkaError.RESOURCE_NOT_FOUND,
  KafkaError.SECURITY_DISABLED,
  KafkaError.DELEGATION_TOKEN_AUTH_DISABLED,
  KafkaError.UNSUPPORTED_VERSION,
]);

const QUESTION = /^(Metadata|OffsetFetch|List)|Describe/;

/** `routineError` is that of `Call`. */
export function isFailure(
  { apiKey, routineError }: { apiKey: number; routineError?: number },
  errorCode: number,
): boolean {
  if (errorCode === KafkaError.NONE || errorCode === routineError || ROUTINE.has(errorCode)) return false;
  return !ABSENCES.has(errorCode) || !QUESTION.test(apis.get(apiKey)?.name ?? "");
}
