import { KafkaError, type OptionNames, unknownOptionProblem } from "@moldau/base";
import { KafkaClientError } from "./client-error";

/** Rejects an unknown option of `call`. @throws KafkaClientError */
export function checkOptions(call: string, given: unknown, names: OptionNames): void {
  const problem = typeof given === "object" && given !== null && unknownOptionProblem(given, names);
  if (problem) throw new KafkaClientError(`${call}: ${problem}`, KafkaError.INVALID_REQUEST);
}
