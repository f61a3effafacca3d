import { KafkaError } from "@moldau/base";
import { isClientError, type KafkaClientError } from "../client-error";

/** Whether a certificate, SASL credentials or the settings for them were rejected. A retry does not help. */
export function isAuthenticationError(error: unknown): error is KafkaClientError {
  return isClientError(
    error,
    KafkaError.SASL_AUTHENTICATION_FAILED,
    KafkaError.UNSUPPORTED_SASL_MECHANISM,
    KafkaError.ILLEGAL_SASL_STATE,
  );
}
