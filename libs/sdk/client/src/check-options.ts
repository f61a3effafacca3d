import { KafkaError, type OptionNames, unknownOptionProblem } from "@moldau/base";
import { KafkaClientError } from "./client-error";

/** Rejects an unknown option of `call`. @throws KafkaClientError */
export function checkOptions(call: string, given: unknown, names: OptionNames): void {
  const problem = typeof given === "object" && given !== null && unknownOptionProblem(given, names);
  if (problem) throw new KafkaClientError(`${call}: ${problem}`, KafkaError.INVALID_REQUEST);
}

/** The error for options that follow a call's only argument, where other libraries take them. */
export function trailingOptionsError(call: "send" | "subscribe", given: unknown): KafkaClientError | undefined {
  const [name] = typeof given === "object" && given !== null && !Array.isArray(given) ? Object.keys(given) : [];
  if (name === undefined) return undefined;
  const remedy =
    call === "send" ? "a record has its options, such as delayMs" : "a consumer gets its options when it is created";
  return new KafkaClientError(`${call}: ${name} is not an option; ${remedy}`, KafkaError.INVALID_REQUEST);
}
