import type { IncomingRecord } from "@moldau/client";
import { type RecordRow, searchPattern } from "@moldau/console-api";
import { deadLetterOrigin } from "@moldau/inspect";
import type { RegistryClient } from "@moldau/serdes";
import { HttpError } from "@moldau/services-kit";
import { compileFilter } from "./filter";
import { parseFilter } from "./filter-syntax";
import {
  bufferOf,
  type Decoded,
  type DecodedRecord,
  Decoder,
  isBinary,
  searchedText,
  show,
  withoutConnectSchema,
} from "./formats";

const TEXT_LENGTH_MAX = 1_000;
/** The maximum number of characters of a key or value in a row. */
const ROW_LENGTH_MAX = 300;

/** Converts a record if it matches. It returns no promise for a record that neither matches nor has a schema. */
export type Matcher<Row> = (record: IncomingRecord) => Promise<Row | undefined> | undefined;

/** @throws HttpError for an invalid filter */
export function matcherOf<Row>(
  registry: RegistryClient | undefined,
  criteria: { text?: string | null; filter?: string | null },
  convert: (record: IncomingRecord, decoded: DecodedRecord) => Row,
): Matcher<Row> {
  const [text, conditions] = [criteria.text ?? "", criteria.filter?.trim() ?? ""];
  if (Math.max(text.length, conditions.length) > TEXT_LENGTH_MAX)
    throw new HttpError(400, `a searched text or a filter can have at most ${TEXT_LENGTH_MAX} characters`);
  const passes = conditions === "" ? undefined : compileFilter(parseFilter(conditions));
  const [isIn, isInHex] = [textFinderOf(text), hexFinderOf(text)];
  const [keys, values] = [new Decoder(registry, "key"), new Decoder(registry, "value")];
  const match = (record: IncomingRecord, decoded: DecodedRecord): Row | undefined => {
    const hasText =
      text === "" ||
      isIn(searchedText(record.key, decoded.key)) ||
      isIn(searchedText(record.value, decoded.value)) ||
      isInHex(record.key, decoded.key) ||
      isInHex(record.value, decoded.value) ||
      record.headers.some(({ name, value }) => isIn(`${name}=${searchedText(value)}`) || isInHex(value));
    return hasText && (passes?.(record, decoded) ?? true) ? convert(record, decoded) : undefined;
  };
  const matchDecoded = async (record: IncomingRecord, key?: Promise<Decoded>, value?: Promise<Decoded>) =>
    match(record, { key: key && (await key), value: value && (await value) });
  return (record) => {
    const [key, value] = [keys.decode(record), values.decode(record)];
    if (key !== undefined || value !== undefined) return matchDecoded(record, key, value);
    const row = match(record, {});
    return row === undefined ? undefined : Promise.resolve(row);
  };
}

export function rowOf(
  { partition, offset, timestampMs, key, value, headers }: IncomingRecord,
  decoded: DecodedRecord,
): RecordRow {
  return {
    partition,
    offset,
    timestampMs,
    key: show(withoutConnectSchema(key), { lengthMax: ROW_LENGTH_MAX, decoded: decoded.key }),
    value: show(withoutConnectSchema(value), { lengthMax: ROW_LENGTH_MAX, decoded: decoded.value }),
    isDeadLetter: deadLetterOrigin({ headers }) !== undefined,
  };
}

/**
 * Returns a test for the text. It also decodes the escapes that JSON libraries write, such as Python's \u for characters beyond
 * ASCII, and PHP's \/.
 */
function textFinderOf(text: string): (searched: string) => boolean {
  const pattern = searchPattern(text);
  const unescaped = (searched: string) =>
    searched.replace(/\\(?:u[\da-fA-F]{4}|["\\/])/g, (escape) =>
      escape[1] === "u" ? String.fromCharCode(parseInt(escape.slice(2), 16)) : escape[1]!,
    );
  return (searched) => pattern.test(searched) || (searched.includes("\\") && pattern.test(unescaped(searched)));
}

/** Returns a test for a text such as `ff fe` in data that is shown as hexadecimal. */
function hexFinderOf(text: string): (data: Uint8Array | null, decoded?: Decoded) => boolean {
  if (!/^ *[\da-f]{2}( +[\da-f]{2})* *$/i.test(text)) return () => false;
  const wanted = Buffer.from(text.replaceAll(" ", ""), "hex");
  return (data, decoded) => {
    if (data === null || (decoded !== undefined && "text" in decoded)) return false;
    const buffer = bufferOf(data);
    return buffer.includes(wanted) && isBinary(buffer);
  };
}
