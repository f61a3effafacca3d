import { types } from "node:util";
import type { RecordToSend } from "@moldau/client";
import { type IHeaders, KafkaJSNonRetriableError, type Message } from "../api";
import { integerOf } from "../arguments";

type Data = Uint8Array | string | null;
type Header = { name: string; value: Data };

const NO_HEADERS: readonly Header[] = [];

/** Converts a message, so that the client cannot reject it after it has accepted other messages of the same call. */
export function recordOf(topic: string, message: Message, nowMs: number): RecordToSend {
  const { key, value, headers, timestamp } = message;
  const timestampMs = timestamp ? integerOf(timestamp) : nowMs;
  if (Number.isNaN(timestampMs)) {
    throw new KafkaJSNonRetriableError(
      `The timestamp ${timestamp} of a message for "${topic}" is not a time in milliseconds`,
    );
  }
  return {
    topic,
    partition: undefined,
    key: dataOf(key),
    value: dataOf(value),
    headers: headers ? headersOf(headers) : NO_HEADERS,
    timestampMs,
  };
}

/** Converts a key, a value or a header's value. Bytes, strings and null are kept, and the rest becomes text or is rejected. */
export function dataOf(given: unknown): Data {
  if (typeof given === "string" || given instanceof Uint8Array) return given;
  if (given === undefined || given === null) return null;
  if (ArrayBuffer.isView(given)) return new Uint8Array(given.buffer, given.byteOffset, given.byteLength);
  if (types.isAnyArrayBuffer(given)) return new Uint8Array(given);
  if (isItsText(given)) return String(given);
  throw new KafkaJSNonRetriableError(`A key, value or header is ${kindOf(given)}; convert it to a string or a Buffer`);
}

/** Whether a reader gets all of the value from its text, as for a number, or an id class with its own `toString`. */
function isItsText(given: NonNullable<unknown>): boolean {
  if (typeof given !== "object") return typeof given !== "function" && typeof given !== "symbol";
  if (Array.isArray(given) || typeof given.toString !== "function") return false;
  const text = String(given);
  // The text of a `Date`, and of the classes that imitate it, has the local time without milliseconds.
  const json: unknown = "toJSON" in given && typeof given.toJSON === "function" ? given.toJSON() : text;
  return json === text && !text.includes("[object ");
}

function kindOf(given: NonNullable<unknown>): string {
  if (Array.isArray(given)) return "an array";
  if (types.isDate(given)) return "a Date";
  return typeof given === "object" ? "an object" : `a ${typeof given}`;
}

function headersOf(headers: IHeaders): Header[] {
  const list: Header[] = [];
  for (const [name, value] of types.isMap(headers) ? (headers as Map<string, unknown>) : Object.entries(headers)) {
    if (Array.isArray(value)) for (const each of value) list.push({ name, value: dataOf(each) });
    else if (value !== undefined) list.push({ name, value: dataOf(value) });
  }
  return list;
}
