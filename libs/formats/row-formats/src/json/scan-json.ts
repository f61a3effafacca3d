// Reads the columns of a JSON object straight from its bytes. Unlike JSON.parse, it builds no object and no value that the query does
// not use. It gives up on anything invalid or ambiguous, so that read-json.ts alone decides about errors and duplicate names.
import { isUtf8 } from "node:buffer";
import { JsonByte, JsonScanner, SCAN_GIVEN_UP, startsJsonNumber } from "@moldau/base";
import { type DataType, type Field, type Row, type Value, ValueError } from "@moldau/rows";
import { bufferOf } from "../bytes";
import { microsOfText } from "../connect/common-times";
import type { Misfit } from "../misfit";
import { parseScalar } from "../scalars";
import { hiddenField, type JsonOptions, jsonReader, optionsOfField } from "./read-json";

const { QUOTE, COMMA, COLON, OPEN_OBJECT, CLOSE_OBJECT } = JsonByte;
const REMEMBERED_NAMES_MAX = 256;
const REMEMBERED_NAME_BYTES_MAX = 128;

type Scanner = JsonScanner<Buffer>;
type Scan = (scanner: Scanner) => Value;

/**
 * Returns a fast reader of JSON rows. The result is undefined for a payload that `jsonReader` must read, and otherwise equal
 * to that reader's.
 */
export function jsonScanner(
  fields: readonly Field[],
  options: JsonOptions = {},
): (payload: Uint8Array) => Row | undefined {
  const scan = structScan(fields, options);
  return (payload) => {
    const scanner = new JsonScanner(bufferOf(payload));
    if (scanner.peek() !== OPEN_OBJECT) return undefined;
    try {
      const row = scan(scanner);
      return scanner.peek() === -1 && (!scanner.hasNonAscii || isUtf8(payload)) ? row : undefined;
    } catch (error) {
      if (error === SCAN_GIVEN_UP || error instanceof ValueError) return undefined;
      throw error;
    }
  };
}

/**
 * Returns the scan for one value. Short integers, decimals, strings, common timestamps, structs and null are read directly. Any other value is skipped,
 * and its text is passed to the general reader.
 */
function scanOf(type: DataType, options: JsonOptions): Scan {
  const { kind } = type;
  const struct = kind === "STRUCT" ? structScan(type.fields, options) : undefined;
  const isNumber = kind === "INTEGER" || kind === "BIGINT" || kind === "TIMESTAMP" || kind === "DOUBLE";
  let read: ((text: string) => Value) | undefined;
  return (scanner) => {
    const byte = scanner.peek();
    const start = scanner.at;
    if (isNumber && startsJsonNumber(byte)) {
      const value = scanner.number();
      if (kind === "INTEGER" ? (value | 0) === value : !Number.isNaN(value)) return value;
    } else if (kind === "DECIMAL" && startsJsonNumber(byte)) {
      scanner.number();
      return parseScalar(type, scanner.bytes.toString("latin1", start, scanner.at));
    } else if (byte === QUOTE && kind === "TIMESTAMP(6)") {
      const micros = microsOfText(stringAt(scanner));
      if (micros !== undefined) return micros;
    } else if (byte === QUOTE && kind === "STRING") return stringAt(scanner);
    else if (byte === OPEN_OBJECT && struct) return struct(scanner);
    else if (scanner.acceptNull()) return null;
    else scanner.skipValue();
    return (read ??= jsonReader(type, options))(scanner.bytes.toString("utf8", start, scanner.at));
  };
}

function structScan(fields: readonly Field[], options: JsonOptions): (scanner: Scanner) => Row {
  const scans = fields.map(({ name, type }) => scanOf(type, optionsOfField(options, name)));
  const indexes = new Map(fields.map(({ name }, index) => [name, index]));
  // The records of a topic nearly always have the same names in the same order. A name is remembered with its quotes and its colon, and
  // with the white space around them, so that one comparison passes all of that.
  const remembered: (
    | { readonly name: Uint8Array; readonly index: number; readonly misfit: Misfit | undefined }
    | undefined
  )[] = [];
  const indexOfName = (scanner: Scanner, position: number): number => {
    const last = remembered[position];
    if (last && scanner.acceptAll(last.name)) {
      if (last.misfit) options.onMisfit?.(last.misfit);
      return last.index;
    }
    const start = scanner.at;
    scanner.peek();
    const name = stringAt(scanner);
    scanner.expect(COLON);
    const index = indexes.get(name) ?? indexes.get(name.toUpperCase()) ?? -1;
    const misfit = index < 0 && options.onMisfit ? hiddenField(options, name) : undefined;
    if (misfit) options.onMisfit?.(misfit);
    if (position < REMEMBERED_NAMES_MAX && scanner.at - start <= REMEMBERED_NAME_BYTES_MAX && !scanner.hasNonAscii) {
      remembered[position] = { name: new Uint8Array(scanner.bytes.subarray(start, scanner.at)), index, misfit };
    }
    return index;
  };
  return (scanner) => {
    const row = new Array<Value>(scans.length);
    scanner.expect(OPEN_OBJECT);
    if (!scanner.accept(CLOSE_OBJECT)) {
      let position = 0;
      do {
        const index = indexOfName(scanner, position++);
        if (index < 0) scanner.skipValue();
        else if (row[index] === undefined) row[index] = scans[index]!(scanner);
        else throw SCAN_GIVEN_UP;
      } while (scanner.accept(COMMA));
      scanner.expect(CLOSE_OBJECT);
    }
    for (let index = 0; index < row.length; index++) row[index] ??= null;
    return row;
  };
}

function stringAt(scanner: Scanner): string {
  const start = scanner.at;
  scanner.skipString();
  const { bytes, at } = scanner;
  return scanner.hasEscapes
    ? (JSON.parse(bytes.toString("utf8", start, at)) as string)
    : bytes.toString("utf8", start + 1, at - 1);
}
