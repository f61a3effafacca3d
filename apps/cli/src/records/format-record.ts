// kcat's format strings (`-f`), compiled once and applied to each record. Bytes are printed unchanged.
import type { IncomingRecord } from "@moldau/client";
import { usageError } from "@moldau/admin-kit";
import { unescape } from "./escapes";
import type { OutputBytes } from "./output-bytes";

/** Appends the output for one record. */
export type RecordFormat = (record: IncomingRecord, out: OutputBytes) => void;

export interface FormatOptions {
  /** Printed for null keys and values; kcat's -Z uses "NULL", for empty ones as well. Null headers always print it. */
  nullText?: string;
}

/** The verbs, in the order of the help. */
export const formatVerbs: readonly (readonly [verb: string, meaning: string])[] = [
  ["%s", "value"],
  ["%S", "value length in bytes, -1 for null"],
  ["%R", "value length as a 32-bit big-endian integer"],
  ["%k", "key"],
  ["%K", "key length in bytes, -1 for null"],
  ["%T", "timestamp, milliseconds since 1970"],
  ["%h", "headers, name=value,name=value"],
  ["%t", "topic"],
  ["%p", "partition"],
  ["%o", "offset"],
  ["%%", "a percent sign"],
  ["\\n \\r \\t \\xHH \\NNN", "newline, return, tab, any byte"],
];

const lengthOf = (bytes: Uint8Array | null): number => (bytes ? bytes.length : -1);

/** Throws a usage error for an unknown verb. Source: kcat 1.7's format tokens. */
export function compileFormat(format: string, options: FormatOptions = {}): RecordFormat {
  const nullBytes = Buffer.from(options.nullText ?? "");
  const steps: RecordFormat[] = [];
  for (const token of format.match(/%.|%$|[^%]+/gsu) ?? []) {
    switch (token) {
      case "%s":
        steps.push((record, out) => out.bytes(record.value ?? nullBytes));
        break;
      case "%S":
        steps.push((record, out) => out.integer(lengthOf(record.value)));
        break;
      case "%R":
        steps.push((record, out) => {
          const length = Buffer.alloc(4);
          length.writeInt32BE(lengthOf(record.value));
          out.bytes(length);
        });
        break;
      case "%k":
        steps.push((record, out) => out.bytes(record.key ?? nullBytes));
        break;
      case "%K":
        steps.push((record, out) => out.integer(lengthOf(record.key)));
        break;
      case "%T":
        steps.push((record, out) => out.integer(record.timestampMs));
        break;
      case "%h":
        steps.push(writeHeaders);
        break;
      case "%t":
        steps.push((record, out) => out.text(record.topic));
        break;
      case "%p":
        steps.push((record, out) => out.integer(record.partition));
        break;
      case "%o":
        steps.push((record, out) => out.integer(record.offset));
        break;
      case "%%":
        steps.push(constant(Buffer.from("%")));
        break;
      case "%":
        throw usageError(`format "${format}" ends with a single %; write %% for a percent sign`);
      default:
        if (token.startsWith("%")) {
          const known = formatVerbs.map(([verb]) => verb).filter((verb) => verb.startsWith("%"));
          throw usageError(`format "${format}" has ${token}, which is not one of ${known.join(" ")}`);
        }
        steps.push(constant(unescape(token)));
    }
  }
  return (record, out) => {
    for (const step of steps) step(record, out);
  };
}

function constant(bytes: Uint8Array): RecordFormat {
  return (_record, out) => out.bytes(bytes);
}

const comma = Buffer.from(",");
const nullHeader = Buffer.from("NULL");

function writeHeaders(record: IncomingRecord, out: OutputBytes): void {
  record.headers.forEach(({ name, value }, index) => {
    if (index > 0) out.bytes(comma);
    out.text(`${name}=`);
    out.bytes(value ?? nullHeader);
  });
}
