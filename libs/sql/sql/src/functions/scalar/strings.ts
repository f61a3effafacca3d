// ksqlDB's string functions, which count UTF-16 code units as Java does. A `strict` variant (overload) returns NULL for a
// NULL argument, a `nullable` one receives NULLs, and a `bound` one is created for each call in a statement.

import { type Value, ValueError } from "@moldau/rows";
import { checkElements, checkLength, ELEMENTS_MAX, joinBounded } from "../../values/limits";
import { bound, type CallSite, type Implementation, nullable, scalarsOf, strict, type Variant } from "../definition";
import { DEPARTURES } from "../departures";

const scalar = scalarsOf("STRING");

type Text = string | null;

/** The variant and its twin for BYTES, which runs the same code on one character for each byte. */
function alsoForBytes(variant: Variant<Implementation>): Variant<Implementation>[] {
  const twin: Variant<Implementation> = {
    ...variant,
    parameters: variant.parameters.replaceAll("STRING", "BYTES"),
    returns: variant.returns.replaceAll("STRING", "BYTES"),
    bind(site) {
      const { environment } = site;
      const run = variant.bind(site) as (...args: Value[]) => Value;
      const toText = (value: Value) => (value instanceof Uint8Array ? environment.toText(value, "latin1") : value);
      const toBytes = (value: Value): Value => {
        if (Array.isArray(value)) return value.map(toBytes);
        return typeof value === "string" ? environment.toBytes(value, "latin1") : value;
      };
      return (...args: Value[]) => toBytes(run(...args.map(toText)));
    },
  };
  return [variant, twin];
}

export function joinPresent(parts: readonly Text[], separator: string): string {
  return joinBounded(
    parts.filter((part) => part !== null),
    separator,
  );
}

function substring(text: string, position: number, length = Infinity): string {
  const start = Math.max(0, position < 0 ? text.length + position : position - 1);
  return text.slice(start, start + Math.max(0, length));
}

/**
 * Warns of a start position for which ksqlDB and standard SQL disagree. A computed position is checked for each row, and reported
 * once.
 */
function bindSubstring({ constants, environment }: CallSite): Implementation {
  const hasLength = constants.length > 2;
  const differsFromStandard = (position: number) => position < 0 || (position === 0 && hasLength);
  if (typeof constants[1] === "number") {
    if (differsFromStandard(constants[1])) environment.warn?.(DEPARTURES.substringStart);
    return substring;
  }
  let isReported = false;
  return (text: string, position: number, length?: number) => {
    if (!isReported && differsFromStandard(position)) {
      isReported = true;
      environment.report?.(DEPARTURES.substringStart);
    }
    return substring(text, position, length);
  };
}

function pad(side: "padStart" | "padEnd") {
  return alsoForBytes(
    strict("text STRING, length INT, padding STRING", "STRING", (text: string, length: number, padding: string) => {
      if (length < 0 || padding === "") return null;
      checkLength(length);
      return text[side](length, padding).slice(0, length);
    }),
  );
}

export function split(text: string, delimiter: string): string[] {
  const parts = text.split(delimiter, ELEMENTS_MAX + 1);
  checkElements(parts.length);
  return parts.length === 0 ? [""] : parts;
}

function splitToMap(text: string, entryDelimiter: string, keyDelimiter: string): Value {
  if (entryDelimiter === "" || keyDelimiter === "") return null;
  const entries = split(text, entryDelimiter).map((entry) => entry.split(keyDelimiter, 2));
  return new Map(entries.filter((entry): entry is [string, string] => entry.length === 2));
}

function replace(text: string, search: string, replacement: string): string {
  // As in Java, an empty search matches around every character: REPLACE('ab', '', '-') is '-a-b-'.
  if (search === "") return joinBounded(["", ...text.split(""), ...(text ? [""] : [])], replacement);
  return joinBounded(text.split(search), replacement);
}

function instr(text: Text, search: Text, position: number | null = 1, occurrence: number | null = 1): number {
  if (text === null || search === null || !position || !occurrence || Math.abs(position) > text.length) return 0;
  const direction = Math.sign(position);
  let from = position > 0 ? position - 1 : text.length + position - search.length + 1;
  for (let count = 1; from >= 0 && from <= text.length; count++) {
    const found = position > 0 ? text.indexOf(search, from) : text.lastIndexOf(search, from);
    if (found < 0 || count === occurrence) return found + 1;
    from = found + direction;
  }
  return 0;
}

/** Java's `trim` removes control characters too, but no other white space than U+0020. */
function trim(text: string): string {
  let [start, end] = [0, text.length];
  while (start < end && text.charCodeAt(start) <= 32) start++;
  while (end > start && text.charCodeAt(end - 1) <= 32) end--;
  return text.slice(start, end);
}

const MASKS = "[upper STRING], [lower STRING], [digit STRING], [other STRING]";

function mask(text: string, upper: Text = "X", lower: Text = "x", digit: Text = "n", other: Text = "-"): string {
  if ([upper, lower, digit, other].some((each) => each !== null && each.length !== 1)) {
    throw new ValueError("a mask must be one character or NULL");
  }
  return text.replace(/(\p{Lu})|(\p{Ll})|(\p{Nd})|[^]/gu, (character, isUpper, isLower, isDigit) => {
    if (isUpper) return upper ?? character;
    if (isLower) return lower ?? character;
    return (isDigit ? digit : other) ?? character;
  });
}

/** Cuts the text `count` characters from one side, and masks the left or the right part. */
function partialMask(
  name: string,
  description: string,
  { countFrom, masked }: Record<"countFrom" | "masked", "left" | "right">,
) {
  const run = (text: Text, count: number | null, ...masks: Text[]) => {
    if (text === null || count === null) return null;
    if (count < 0) throw new ValueError("the number of characters cannot be negative");
    const cut = countFrom === "left" ? count : Math.max(0, text.length - count);
    const [left, right] = [text.slice(0, cut), text.slice(cut)];
    return masked === "left" ? mask(left, ...masks) + right : left + mask(right, ...masks);
  };
  return scalar(name, description, nullable(`text STRING, count INT, ${MASKS}`, "STRING", run));
}

function ofText(name: string, description: string, compute: (text: string) => string) {
  return scalar(name, description, strict("text STRING", "STRING", compute));
}

export const stringFunctions = [
  scalar(
    "CONCAT",
    "Concatenates the arguments that are not NULL.",
    ...alsoForBytes(nullable("first STRING, others STRING...", "STRING", (...parts: Text[]) => joinPresent(parts, ""))),
  ),
  scalar(
    "CONCAT_WS",
    "Concatenates the arguments that are not NULL, with a separator between them.",
    ...alsoForBytes(
      nullable("separator STRING, first STRING, others STRING...", "STRING", (separator: Text, ...parts: Text[]) =>
        separator === null ? null : joinPresent(parts, separator),
      ),
    ),
  ),
  scalar(
    "LEN",
    "The number of UTF-16 code units of a string, or the number of bytes.",
    ...["STRING", "BYTES"].map((type) => strict(`value ${type}`, "INT", (value: string | Uint8Array) => value.length)),
  ),
  ofText("UCASE", "Converts to upper case.", (text) => text.toUpperCase()),
  ofText("LCASE", "Converts to lower case.", (text) => text.toLowerCase()),
  ofText("INITCAP", "Converts the first letter of each word to upper case, and the others to lower case.", (text) =>
    text.toLowerCase().replace(/(?<!\S)\S/gu, (first) => first.toUpperCase()),
  ),
  ofText("TRIM", "Removes spaces and control characters from both ends.", trim),
  scalar(
    "SUBSTRING",
    "The part that starts at a position, counted from 1, or from the end if it is negative.",
    ...alsoForBytes(bound("text STRING, position INT, [length INT]", "STRING", bindSubstring)),
  ),
  scalar("LPAD", "Pads at the start, or truncates, to a length.", ...pad("padStart")),
  scalar("RPAD", "Pads at the end, or truncates, to a length.", ...pad("padEnd")),
  scalar(
    "REPEAT",
    "Repeats a string.",
    strict("text STRING, count INT", "STRING", (text: string, count: number) => {
      checkLength(text.length * count);
      return text.repeat(Math.max(0, count));
    }),
  ),
  scalar(
    "REPLACE",
    "Replaces every occurrence of a string.",
    strict("text STRING, search STRING, replacement STRING", "STRING", replace),
  ),
  scalar(
    "INSTR",
    "The position of an occurrence of a string, from 1, or 0. A negative start searches backward from the end.",
    nullable("text STRING, search STRING, [start INT], [occurrence INT]", "INT", instr),
  ),
  scalar(
    "SPLIT",
    "Splits at a delimiter. An empty delimiter splits into characters.",
    ...alsoForBytes(strict("text STRING, delimiter STRING", "ARRAY<STRING>", split)),
  ),
  scalar(
    "SPLIT_TO_MAP",
    "Splits into entries, and each entry into a key and a value.",
    strict("text STRING, entry_delimiter STRING, key_delimiter STRING", "MAP<STRING, STRING>", splitToMap),
  ),
  scalar(
    "CHR",
    "The character with a code point, given as a number or as `\\uXXXX`.",
    strict("code INT", "STRING", (code: number) => (code < 0 || code > 0x10ffff ? null : String.fromCodePoint(code))),
    strict("code STRING", "STRING", (code: string) =>
      /^(\\u[\da-fA-F]{4}){1,2}$/.test(code) ? (JSON.parse(`"${code}"`) as string) : null,
    ),
  ),
  scalar(
    "ELT",
    "The string at a position in the remaining arguments, counted from 1.",
    nullable(
      "position INT, strings STRING...",
      "STRING",
      (n: number | null, ...all: Text[]) => all[(n ?? 0) - 1] ?? null,
    ),
  ),
  scalar(
    "FIELD",
    "The position of a string in the remaining arguments, counted from 1, or 0.",
    nullable("search STRING, strings STRING...", "INT", (search: Text, ...all: Text[]) =>
      search === null ? 0 : all.indexOf(search) + 1,
    ),
  ),
  scalar(
    "MASK",
    "Replaces upper-case letters, lower-case letters, digits and other characters, by default with `X`, `x`, `n` and `-`. A mask of NULL keeps the characters.",
    nullable(`text STRING, ${MASKS}`, "STRING", (text: Text, ...masks: Text[]) => text && mask(text, ...masks)),
  ),
  partialMask("MASK_LEFT", "As MASK, for the first characters.", { countFrom: "left", masked: "left" }),
  partialMask("MASK_RIGHT", "As MASK, for the last characters.", { countFrom: "right", masked: "right" }),
  partialMask("MASK_KEEP_LEFT", "As MASK, except for the first characters.", { countFrom: "left", masked: "right" }),
  partialMask("MASK_KEEP_RIGHT", "As MASK, except for the last characters.", { countFrom: "right", masked: "left" }),
  scalar(
    "UUID",
    "A random UUID, or the UUID that 16 bytes represent.",
    bound(
      "",
      "STRING",
      ({ environment }) =>
        () =>
          environment.uuid(),
    ),
    bound(
      "bytes BYTES",
      "STRING",
      ({ environment }) =>
        (bytes: Uint8Array) =>
          bytes.length === 16
            ? environment.toText(bytes, "hex").replace(/(.{8})(.{4})(.{4})(.{4})/, "$1-$2-$3-$4-")
            : null,
    ),
  ),
];
