import * as codecs from "@moldau/schema-codecs";

/**
 * `JSON.parse`, but an integer beyond 2^53 becomes a `bigint`, and a fraction with more than 17 digits an `ExactNumber`.
 * @throws SyntaxError
 */
export function parseJson(text: string): unknown {
  return codecs.withConversions(true, () => codecs.parseJson(text));
}

/**
 * Works like `parseJson`, but every fraction that a double would change becomes an `ExactNumber`.
 * @throws SyntaxError, also for an object with a duplicate key
 */
export function parseExactJson(text: string): unknown {
  return codecs.parseJson(text);
}

/**
 * `JSON.stringify`, but a `bigint`, an `ExactNumber` and -0 are printed exactly, and a `Map` as an object.
 * @throws Error for a value whose content would be lost, such as a `Set`
 */
export function printJson(value: unknown, indent = 0): string {
  return codecs.withConversions(true, () => codecs.printJson(value, indent));
}
