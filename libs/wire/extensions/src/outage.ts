/** The pause before a serializer or deserializer is called again during an outage. */
export const OUTAGE_RETRY_MS = 1000;

/**
 * Whether a serializer or deserializer has failed because of a service that it depends on, so that the error says nothing about its
 * record. That is so if the error has `retriable: true`, or if the schema registry cannot be reached or rejects the credentials.
 */
export function isOutage(error: unknown): error is Error {
  const { name, retriable, status } = (error ?? {}) as { name?: unknown; retriable?: unknown; status?: unknown };
  // The status is 0 if the client has not received a usable response.
  const isUnavailable = status === 0 || status === 401 || status === 403;
  return retriable === true || (name === "SchemaRegistryError" && isUnavailable);
}
