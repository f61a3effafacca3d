import { isRetriable } from "@moldau/base";
import { KafkaClientError, KafkaError, kafkaErrorName } from "@moldau/client";
import {
  KafkaJSConnectionError,
  KafkaJSNumberOfRetriesExceeded,
  KafkaJSProtocolError,
  KafkaJSRequestTimeoutError,
  KafkaJSSASLAuthenticationError,
} from "./api";
import type { RetryPolicy } from "./retry-policy";

/** Kafka has renamed these errors, and kafkajs has not. */
const FORMER_NAMES: Readonly<Record<number, string>> = {
  [KafkaError.UNKNOWN_SERVER_ERROR]: "UNKNOWN",
  [KafkaError.NOT_LEADER_OR_FOLLOWER]: "NOT_LEADER_FOR_PARTITION",
  [KafkaError.COORDINATOR_LOAD_IN_PROGRESS]: "GROUP_LOAD_IN_PROGRESS",
  [KafkaError.COORDINATOR_NOT_AVAILABLE]: "GROUP_COORDINATOR_NOT_AVAILABLE",
  [KafkaError.NOT_COORDINATOR]: "NOT_COORDINATOR_FOR_GROUP",
};

/** Programs commonly recognize these errors by Kafka's standard text. The specific text is then in the error's `cause`. */
const STANDARD_MESSAGES: Readonly<Record<number, string>> = {
  [KafkaError.UNKNOWN_TOPIC_OR_PARTITION]: "This server does not host this topic-partition",
  [KafkaError.INVALID_TOPIC_EXCEPTION]: "The request attempted to perform an operation on an invalid topic",
  [KafkaError.TOPIC_AUTHORIZATION_FAILED]: "Not authorized to access topics: [Topic authorization failed]",
  [KafkaError.INVALID_PARTITIONS]: "Number of partitions is invalid",
  [KafkaError.INVALID_REPLICA_ASSIGNMENT]: "Replica assignment is invalid",
};

export function protocolError(reason: { message: string; code: number }): KafkaJSProtocolError {
  const { message, code: given } = reason;
  // The request versions of kafkajs predate PRODUCER_FENCED (KIP-588).
  const code = given === KafkaError.PRODUCER_FENCED ? KafkaError.INVALID_PRODUCER_EPOCH : given;
  const type = FORMER_NAMES[code] ?? kafkaErrorName(code);
  const standard = STANDARD_MESSAGES[code];
  const error = standard === undefined ? new Error(message) : new Error(standard, { cause: reason });
  return new KafkaJSProtocolError(Object.assign(error, { code, type, retriable: isRetriable(code) }));
}

/** Returns the error that kafkajs throws in the same situation. Errors that do not come from the client are returned as they are. */
export function translateError(error: unknown, policy: RetryPolicy, mechanism = ""): Error {
  if (!(error instanceof KafkaClientError)) return asError(error);
  const exhausted = (cause: Error) => retriesExceeded(cause, policy);
  switch (error.code as number) {
    case KafkaError.NETWORK_EXCEPTION:
      return exhausted(new KafkaJSConnectionError(`Connection error: ${error.message}`));
    case KafkaError.REQUEST_TIMED_OUT:
      return exhausted(new KafkaJSRequestTimeoutError(error));
    case KafkaError.SASL_AUTHENTICATION_FAILED:
    case KafkaError.UNSUPPORTED_SASL_MECHANISM:
    case KafkaError.ILLEGAL_SASL_STATE:
      return new KafkaJSSASLAuthenticationError(`SASL ${titleOf(mechanism)} authentication failed: ${error.message}`);
    case KafkaError.UNKNOWN_TOPIC_OR_PARTITION:
      return protocolError(error);
    default:
      return error.retriable ? exhausted(protocolError(error)) : protocolError(error);
  }
}

function titleOf(mechanism: string): string {
  return mechanism.toUpperCase().replace("-SHA-", " SHA");
}

export function retriesExceeded(cause: Error, policy: RetryPolicy): Error {
  return new KafkaJSNumberOfRetriesExceeded(cause, {
    retryCount: policy.retries,
    retryTime: policy.delayMs(policy.retries),
  });
}

/** Treats any object as an error, because NestJS throws plain objects, and errors of another realm are no instances of `Error`. */
export function asError(thrown: unknown): Error {
  return typeof thrown === "object" && thrown !== null ? (thrown as Error) : new Error(String(thrown));
}
