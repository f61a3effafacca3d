import { KafkaError, kafkaErrorName } from "@moldau/base";
import { KafkaClientError } from "@moldau/client";
import { HttpError } from "@moldau/services-kit";

/** The first three digits are the HTTP status. Source: Errors of kafka-rest, KafkaExceptionMapper of rest-utils. */
export const Code = {
  REJECTED_BY_CLUSTER: 40002,
  UNAUTHENTICATED: 40101,
  UNAUTHORIZED: 40301,
  NO_TOPIC: 40401,
  NO_PARTITION: 40402,
  NO_INSTANCE: 40403,
  /** Version 3 uses one code for both. */
  NO_TOPIC_OR_PARTITION: 40403,
  NO_GROUP: 40405,
  OTHER_FORMAT: 40601,
  INSTANCE_EXISTS: 40902,
  ILLEGAL_STATE: 40903,
  KEY_SCHEMA_MISSING: 42201,
  VALUE_SCHEMA_MISSING: 42202,
  NOT_CONVERTIBLE: 42203,
  INVALID_CONSUMER_CONFIG: 42204,
  INVALID_SCHEMA: 42205,
  INVALID_PAYLOAD: 42206,
  REJECTED_BY_REGISTRY: 42207,
  INVALID_BATCH: 42208,
  TOO_MANY: 42901,
  KAFKA: 50002,
  KAFKA_RETRIABLE: 50003,
} as const;

/** Translates any failure into an error response. */
export function httpErrorOf(error: unknown, version: "v2" | "v3"): HttpError {
  if (error instanceof HttpError) return error;
  if (error instanceof KafkaClientError) return new HttpError(codeOf(error, version), error.message);
  return new HttpError(500, error instanceof Error ? error.message : String(error));
}

function codeOf({ code, retriable }: KafkaClientError, version: "v2" | "v3"): number {
  if (kafkaErrorName(code).endsWith("AUTHORIZATION_FAILED")) return Code.UNAUTHORIZED;
  switch (code) {
    case KafkaError.SASL_AUTHENTICATION_FAILED:
      return Code.UNAUTHENTICATED;
    case KafkaError.UNKNOWN_TOPIC_OR_PARTITION:
      return version === "v2" ? Code.NO_TOPIC : Code.NO_TOPIC_OR_PARTITION;
    case KafkaError.MESSAGE_TOO_LARGE:
    case KafkaError.RECORD_LIST_TOO_LARGE:
      return 413;
    case KafkaError.INVALID_RECORD:
    case KafkaError.INVALID_TIMESTAMP:
      return Code.INVALID_PAYLOAD;
    case KafkaError.REBALANCE_IN_PROGRESS:
    case KafkaError.ILLEGAL_GENERATION:
    case KafkaError.UNKNOWN_MEMBER_ID:
      return Code.ILLEGAL_STATE;
    case KafkaError.THROTTLING_QUOTA_EXCEEDED:
      return Code.TOO_MANY;
    case KafkaError.UNKNOWN_SERVER_ERROR:
      return Code.KAFKA;
    default:
      return retriable ? Code.KAFKA_RETRIABLE : Code.REJECTED_BY_CLUSTER;
  }
}

/** Throws 404 in place of undefined. */
export function found<T>(value: T | undefined, what: string, code = 404): T {
  if (value === undefined) throw new HttpError(code, `${what} not found`);
  return value;
}
