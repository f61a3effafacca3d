import { decode, isOptional, type StaticDecode, type TSchema, type Violation } from "@moldau/validation";
import { HttpError } from "./http-error";

/**
 * Validates and decodes a parsed body. As in Confluent's services, a wrong type throws 400, and a missing body or a
 * violated constraint throws 422.
 */
export function validateBody<T extends TSchema>(schema: T, body: unknown): StaticDecode<T> {
  if (body !== undefined) return validated(schema, body, ({ keyword }) => (keyword === "type" ? 400 : 422));
  if (isOptional(schema)) return undefined as StaticDecode<T>;
  throw new HttpError(422, "the request needs a JSON body");
}

/** Validates and decodes query parameters, path parameters or a body. Every violation throws 400. */
export function validateInput<T extends TSchema>(schema: T, input: unknown): StaticDecode<T> {
  return validated(schema, input instanceof URLSearchParams ? Object.fromEntries(input) : input, () => 400);
}

function validated<T extends TSchema>(
  schema: T,
  value: unknown,
  statusOf: (violation: Violation) => number,
): StaticDecode<T> {
  const result = decode(schema, value);
  if (result.violation === undefined) return result.value;
  const { code = statusOf(result.violation), path, message } = result.violation;
  throw new HttpError(code, `${path.join("/") || "the request"} ${message}`);
}
