import { KafkaError } from "@moldau/base";
import { isClientError, type KafkaClientError } from "../client-error";

/** Whether a certificate, a login or the settings for them were refused: that will not change by itself. */
export function isRefusal(error: unknown): error is KafkaClientError {
  return isClientError(
    error,
    KafkaError.SASL_AUTHENTICATION_FAILED,
    KafkaError.UNSUPPORTED_SASL_MECHANISM,
    KafkaError.ILLEGAL_SASL_STATE,
  );
}
