import { KafkaError } from "@moldau/base";
import { KafkaClientError } from "@moldau/client";

/** A problem with the options, topics or state of an application. The message names the remedy. */
export class StreamsRuntimeError extends Error {
  override readonly name = "StreamsRuntimeError";

  constructor(
    readonly code:
      | "INVALID_OPTION"
      | "ILLEGAL_STATE"
      | "MISSING_TOPIC"
      | "NOT_COPARTITIONED"
      | "STATE_MISMATCH"
      | "NO_OFFSET"
      | "NOT_WRITTEN"
      | "BLOCKED"
      | "UNKNOWN_STORE"
      | "STORE_UNAVAILABLE",
    message: string,
    options?: ErrorOptions,
  ) {
    super(message, options);
  }
}

/** Requests a rollback and a restart of a task that has learned something with which its next start will succeed. */
export class RestartNeeded extends Error {}

/** The error or the first of its causes that has this type. */
export function findCause<E>(error: unknown, type: new (...args: never[]) => E): E | undefined {
  if (error instanceof type) return error;
  return error instanceof Error ? findCause(error.cause, type) : undefined;
}

/** Errors that end a transaction or a membership, after which a new producer or a new generation can continue. */
const transientCodes: readonly number[] = [
  KafkaError.ILLEGAL_GENERATION,
  KafkaError.INVALID_PRODUCER_EPOCH,
  KafkaError.INVALID_PRODUCER_ID_MAPPING,
  KafkaError.INVALID_TXN_STATE,
  KafkaError.OUT_OF_ORDER_SEQUENCE_NUMBER,
  KafkaError.PRODUCER_FENCED,
  KafkaError.REBALANCE_IN_PROGRESS,
  KafkaError.STALE_MEMBER_EPOCH,
  KafkaError.TRANSACTION_ABORTABLE,
  KafkaError.UNKNOWN_MEMBER_ID,
  KafkaError.UNKNOWN_PRODUCER_ID,
  KafkaError.UNKNOWN_SERVER_ERROR,
];

/** Whether the runtime can continue after this error without a change by the user. */
export function isTransient(error: unknown): error is KafkaClientError {
  return error instanceof KafkaClientError && (error.retriable || transientCodes.includes(error.code));
}

export function asError(error: unknown): Error {
  return error instanceof Error ? error : new Error(String(error), { cause: error });
}
