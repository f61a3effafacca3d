import type { Header, IncomingRecord } from "@moldau/client";
import type { IHeaders, KafkaMessage } from "../api";

const LAST_DIGITS = Array.from({ length: 100 }, (_, number) => String(number).padStart(2, "0"));

/** `String` is slow for large numbers, and V8's cache keeps its results alive. Successive offsets and times share all but their last digits. */
class Decimals {
  private base = -Infinity;
  private prefix = "";

  of(number: number): string {
    if (number < LAST_DIGITS.length) return String(number);
    if (number < this.base || number >= this.base + LAST_DIGITS.length) {
      this.base = number - (number % LAST_DIGITS.length);
      this.prefix = String(this.base / LAST_DIGITS.length);
    }
    return this.prefix + LAST_DIGITS[number - this.base]!;
  }
}

const offsets = new Decimals();
const timestamps = new Decimals();

export function messageOf({ timestampMs, offset, key, value, headers }: IncomingRecord): KafkaMessage {
  const message = {
    magicByte: 2,
    attributes: 0,
    timestamp: timestamps.of(timestampMs),
    offset: offsets.of(offset),
    key: key as Buffer | null,
    value: value as Buffer | null,
    headers: headers.length === 0 ? {} : headersOf(headers),
    isControlRecord: false,
  };
  return message;
}

function headersOf(list: readonly Header[]): IHeaders {
  const headers: Record<string, Buffer | Buffer[]> = {};
  for (const { name, value } of list as { name: string; value: Buffer }[]) {
    if (!(name in headers)) headers[name] = value;
    // An assignment to an inherited name such as `__proto__` would not create a property.
    else if (!Object.hasOwn(headers, name)) {
      Object.defineProperty(headers, name, { value, enumerable: true, writable: true, configurable: true });
    } else {
      const earlier = headers[name]!;
      if (Array.isArray(earlier)) earlier.push(value);
      else headers[name] = [earlier, value];
    }
  }
  return headers;
}
