import { isUtf8 } from "node:buffer";
import { types } from "node:util";
import type { RecordToSend } from "@moldau/client";
import { type IHeaders, KafkaJSNonRetriableError, type Message } from "../api";
import { integerOf } from "../arguments";

type Data = Uint8Array | string | null;
type Header = { name: string; value: Data };

const NO_HEADERS: readonly Header[] = [];

/** Receives the kind of a value that is stored as its text although kafkajs would reject it, and whether the text has all of it. */
export type OnText = (kind: string, isComplete: boolean) => void;

/** Converts a message, so that the client cannot reject it after it has accepted other messages of the same call. */
export function recordOf(topic: string, message: Message, nowMs: number, onText: OnText): RecordToSend {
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
    key: dataOf(key, onText),
    value: dataOf(value, onText),
    headers: headers ? headersOf(headers, onText) : NO_HEADERS,
    timestampMs,
  };
}

/** Converts a key, a value or a header's value. Bytes, strings and null are kept, and the rest becomes text or is rejected. */
export function dataOf(given: unknown, onText?: OnText): Data {
  if (typeof given === "string" || given instanceof Uint8Array) return given;
  if (given === undefined || given === null) return null;
  if (ArrayBuffer.isView(given)) return new Uint8Array(given.buffer, given.byteOffset, given.byteLength);
  if (types.isAnyArrayBuffer(given)) return new Uint8Array(given);
  const isComplete = isTextComplete(given);
  if (!isComplete && !hasOwnText(given))
    throw new KafkaJSNonRetriableError(
      `A key, value or header is ${kindOf(given)}; convert it to a string or a Buffer`,
    );
  if (!isComplete || Array.isArray(given) || types.isDate(given)) onText?.(kindOf(given), isComplete);
  return String(given);
}

/** Returns false for a plain object, whose text says nothing about its content, and for a value that cannot be converted. */
function hasOwnText(given: unknown): boolean {
  try {
    return !String(given).includes("[object ");
  } catch {
    return false;
  }
}

/** Whether a reader gets all of the value from its text, as for a number, or a class with its own `toString`. */
function isTextComplete(given: unknown): boolean {
  if (typeof given === "string") return true;
  if (given === undefined || given === null || typeof given === "function" || typeof given === "symbol") return false;
  if (Buffer.isBuffer(given)) return isUtf8(given);
  // The text has no milliseconds.
  if (types.isDate(given)) return new Date(String(given)).getTime() === given.getTime();
  if (Array.isArray(given)) {
    // Commas separate the elements, and nothing marks a nested array.
    const isSeparable = (each: unknown) => given.length === 1 || !String(each).includes(",");
    return [...given].every((each) => !Array.isArray(each) && isTextComplete(each) && isSeparable(each));
  }
  return hasOwnText(given);
}

function kindOf(given: NonNullable<unknown>): string {
  if (Array.isArray(given)) return "an array";
  if (types.isDate(given)) return "a Date";
  return typeof given === "object" ? "an object" : `a ${typeof given}`;
}

function headersOf(headers: IHeaders, onText: OnText): Header[] {
  const list: Header[] = [];
  for (const [name, value] of types.isMap(headers) ? (headers as Map<string, unknown>) : Object.entries(headers)) {
    if (Array.isArray(value)) for (const each of value) list.push({ name, value: dataOf(each, onText) });
    else if (value !== undefined) list.push({ name, value: dataOf(value, onText) });
  }
  return list;
}
