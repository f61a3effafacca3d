import { hasCode, KafkaError } from "@moldau/base";
import { KafkaClientError } from "@moldau/client";
import { HttpError } from "@moldau/services-kit";
import { NothingToShift, RedriveError } from "@moldau/inspect";
import { CodecError, SchemaRegistryError } from "@moldau/serdes";

const denials = [
  KafkaError.TOPIC_AUTHORIZATION_FAILED,
  KafkaError.GROUP_AUTHORIZATION_FAILED,
  KafkaError.CLUSTER_AUTHORIZATION_FAILED,
  KafkaError.TRANSACTIONAL_ID_AUTHORIZATION_FAILED,
];

/** Converts an expected error to its HTTP response. Returns undefined for a fault of the console itself. */
export function httpErrorOf(error: unknown): HttpError | undefined {
  if (error instanceof NothingToShift || error instanceof CodecError) return new HttpError(400, error.message);
  if (error instanceof RedriveError) return new HttpError(hasCode(error.cause, ...denials) ? 403 : 400, error.message);
  if (error instanceof SchemaRegistryError)
    return new HttpError([401, 403, 404, 409, 422].includes(error.status) ? error.status : 502, error.message);
  if (!(error instanceof KafkaClientError)) return undefined;
  if (hasCode(error, KafkaError.SASL_AUTHENTICATION_FAILED)) return new HttpError(401, error.message);
  if (hasCode(error, ...denials)) return new HttpError(403, `you are not authorized to do this: ${error.message}`);
  if (hasCode(error, KafkaError.SECURITY_DISABLED))
    return new HttpError(
      404,
      "this cluster has no ACLs: every client may do everything. Set authorizer.class.name to switch them on",
    );
  if (hasCode(error, KafkaError.UNKNOWN_TOPIC_OR_PARTITION)) return new HttpError(404, error.message);
  return new HttpError(error.retriable ? 503 : 400, error.message);
}
