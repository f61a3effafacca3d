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

export function dataOf(given: unknown): Data {
  if (typeof given === "string" || given instanceof Uint8Array) return given;
  if (given === undefined || given === null) return null;
  if (ArrayBuffer.isView(given)) return new Uint8Array(given.buffer, given.byteOffset, given.byteLength);
  if (types.isAnyArrayBuffer(given)) return new Uint8Array(given);
  const kind = lossyKindOf(given);
  if (kind === undefined) return String(given);
  throw new KafkaJSNonRetriableError(`A key, value or header is ${kind}; convert it to a string or a Buffer`);
}

/** Undefined if the value's text identifies it, as for a number, or a class with its own `toString`. */
function lossyKindOf(given: NonNullable<unknown>): string | undefined {
  if (Array.isArray(given)) return "an array";
  if (types.isDate(given)) return "a Date";
  if (typeof given === "function" || typeof given === "symbol") return `a ${typeof given}`;
  return typeof given.toString !== "function" || String(given).includes("[object ") ? "an object" : undefined;
}

function headersOf(headers: IHeaders): Header[] {
  const list: Header[] = [];
  for (const [name, value] of types.isMap(headers) ? (headers as Map<string, unknown>) : Object.entries(headers)) {
    if (Array.isArray(value)) for (const each of value) list.push({ name, value: dataOf(each) });
    else if (value !== undefined) list.push({ name, value: dataOf(value) });
  }
  return list;
}
