import { KafkaError } from "@moldau/base";
import { KafkaClientError } from "../client-error";

/** The value of the first of these settings that is there; undefined if none is. */
export type Read = (...names: string[]) => string | undefined;

export function unusable(what: string, instead: string): KafkaClientError {
  return new KafkaClientError(`${what}: ${instead}`, KafkaError.INVALID_CONFIG);
}
