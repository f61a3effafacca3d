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
  const text = String(given);
  if (!text.includes("[object ")) return text;
  throw new KafkaJSNonRetriableError("A key, value or header is an object; convert it to a string or a Buffer");
}

function headersOf(headers: IHeaders): Header[] {
  const list: Header[] = [];
  for (const name of Object.keys(headers)) {
    const value = headers[name];
    if (Array.isArray(value)) for (const each of value) list.push({ name, value: dataOf(each) });
    else if (value !== undefined) list.push({ name, value: dataOf(value) });
  }
  return list;
}
