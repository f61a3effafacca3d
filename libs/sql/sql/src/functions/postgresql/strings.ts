// PostgreSQL's string functions. Lengths and positions count code points, unlike in ksqlDB's functions. `stringFunctions`
// exist in both dialects, and `standardStrings` apply only in the standard dialect. A `strict` variant returns NULL if an
// argument is NULL, and a `bound` variant is created for the argument types of each call.

import { Types, type Value, ValueError } from "@moldau/rows";
import { converterOf } from "../../values/convert";
import { simpleLowerCase, simpleUpperCase } from "../../values/letter-case";
import { checkLength, joinBounded } from "../../values/limits";
import { standardConverterOf } from "../../values/standard-casts";
import { bound, scalarsOf, strict, type VariantsByName } from "../definition";
import { joinPresent, split } from "../scalar/strings";

const scalar = scalarsOf("STRING");

/** Most strings have no surrogates, and need no array. */
function charactersOf(text: string): string | string[] {
  return /[\ud800-\udfff]/.test(text) ? Array.from(text) : text;
}

function slice(text: string, start: number, end?: number): string {
  const part = charactersOf(text).slice(start, end);
  return typeof part === "string" ? part : part.join("");
}

function substr(text: string, position: number, length = Infinity): string {
  if (length < 0) throw new ValueError("the length cannot be negative");
  return slice(text, Math.max(0, position - 1), Math.max(0, position - 1 + length));
}

function overlay(text: string, replacement: string, start: number, length = charactersOf(replacement).length): string {
  if (start < 1) throw new ValueError("the position must be at least 1");
  return joinBounded([slice(text, 0, start - 1), replacement, substr(text, start + length)], "");
}

function position(text: string, search: string): number {
  const index = text.indexOf(search);
  return index < 0 ? 0 : charactersOf(text.slice(0, index)).length + 1;
}

function splitPart(text: string, delimiter: string, n: number): string {
  if (n === 0) throw new ValueError("the position cannot be 0");
  return (delimiter === "" ? [text] : split(text, delimiter)).at(n > 0 ? n - 1 : n) ?? "";
}

function trimming(name: string, side: "the start" | "the end" | "both ends") {
  const trim = (text: string, removed = " ") => {
    const [characters, set] = [charactersOf(text), new Set(removed)];
    let [start, end] = [0, characters.length];
    while (side !== "the end" && start < end && set.has(characters[start]!)) start++;
    while (side !== "the start" && start < end && set.has(characters[end - 1]!)) end--;
    return slice(text, start, end);
  };
  const description = `Removes the given characters, by default spaces, from ${side}.`;
  return scalar(name, description, strict("text STRING, [characters STRING]", "STRING", trim));
}

export const stringFunctions = [
  ...["LENGTH", "CHAR_LENGTH"].map((name) =>
    scalar(
      name,
      "The number of characters of a string, or the number of bytes.",
      strict("text STRING", "INT", (text: string) => charactersOf(text).length),
      strict("bytes BYTES", "INT", (bytes: Uint8Array) => bytes.length),
    ),
  ),
  scalar(
    "SUBSTR",
    "The part that starts at a position, counted from 1.",
    strict("text STRING, position INT, [length INT]", "STRING", substr),
  ),
  scalar(
    "LEFT",
    "The first n characters, or all but the last -n.",
    strict("text STRING, n INT", "STRING", (text: string, n: number) => slice(text, 0, n)),
  ),
  scalar(
    "RIGHT",
    "The last n characters, or all but the first -n.",
    strict("text STRING, n INT", "STRING", (text: string, n: number) => (n === 0 ? "" : slice(text, -n))),
  ),
  scalar(
    "STRPOS",
    "The position of the first occurrence of a string, from 1, or 0.",
    strict("text STRING, search STRING", "INT", position),
  ),
  scalar(
    "POSITION",
    "As STRPOS, written `POSITION(search IN text)`.",
    strict("search STRING, text STRING", "INT", (search: string, text: string) => position(text, search)),
  ),
  scalar(
    "OVERLAY",
    "Replaces a part, by default as long as its replacement. It is written `OVERLAY(text PLACING replacement FROM position [FOR length])`.",
    strict("text STRING, replacement STRING, position INT, [length INT]", "STRING", overlay),
  ),
  scalar(
    "SPLIT_PART",
    "The nth part between delimiters, counted from 1, or from the end if n is negative.",
    strict("text STRING, delimiter STRING, n INT", "STRING", splitPart),
  ),
  scalar(
    "STARTS_WITH",
    "Whether a string starts with a prefix.",
    strict("text STRING, prefix STRING", "BOOLEAN", (text: string, prefix: string) => text.startsWith(prefix)),
  ),
  scalar(
    "REVERSE",
    "The characters in reverse order.",
    strict("text STRING", "STRING", (text: string) => Array.from(text).reverse().join("")),
  ),
  scalar(
    "TEXTCAT",
    "Concatenates two values as text, or returns NULL if one is NULL. In a pull query, `a || b` calls it.",
    strict("first STRING, second STRING", "STRING", (a: string, b: string) => joinBounded([a, b], "")),
    strict("first BYTES, second BYTES", "BYTES", (a: Uint8Array, b: Uint8Array) => {
      checkLength(a.length + b.length);
      const bytes = new Uint8Array(a.length + b.length);
      bytes.set(a);
      bytes.set(b, a.length);
      return bytes;
    }),
    bound("first ANY, second ANY", "STRING", ({ types, environment }) => {
      if (environment.isStrict && !environment.hasLenientTypes && types.some(({ kind }) => kind === "ARRAY"))
        throw new ValueError("|| does not accept arrays here; use ARRAY_CONCAT, or cast them to TEXT");
      const [first, second] = types.map((type) =>
        environment.isStrict ? standardConverterOf(type, Types.STRING, environment) : converterOf(type, Types.STRING),
      );
      if (!first || !second) throw new ValueError("BYTES can only be concatenated with BYTES");
      return (a: Value, b: Value) => joinBounded([first(a) as string, second(b) as string], "");
    }),
  ),
  trimming("LTRIM", "the start"),
  trimming("RTRIM", "the end"),
  trimming("BTRIM", "both ends"),
];

function padding(side: "start" | "end") {
  return strict(
    "text STRING, length INT, [padding STRING]",
    "STRING",
    (text: string, length: number, fill: string = " ") => {
      checkLength(length);
      const missing = length - charactersOf(text).length;
      if (missing <= 0 || fill === "") return slice(text, 0, Math.max(0, length));
      const added = slice(fill.repeat(Math.ceil(missing / charactersOf(fill).length)), 0, missing);
      return side === "start" ? added + text : text + added;
    },
  );
}

/** `join` receives the arguments as text. Unlike a cast, these functions print a boolean as one letter, and keep padding. */
function concatenation(parameters: string, join: (texts: (string | null)[]) => Value) {
  const variant = bound(parameters, "STRING", ({ types, environment }) => {
    const printers = types.map((type) =>
      standardConverterOf(type.kind === "STRING" ? Types.STRING : type, Types.STRING, environment),
    );
    if (printers.includes(undefined)) throw new ValueError("BYTES can only be concatenated with ||");
    const print = (value: Value, index: number) => {
      if (typeof value === "boolean") return value ? "t" : "f";
      return printers[index]!(value) as string | null;
    };
    return (...values: Value[]) => join(values.map(print));
  });
  return { ...variant, acceptsNull: true };
}

export const standardStrings: VariantsByName = {
  TRIM: trimming("TRIM", "both ends").variants,
  LPAD: [padding("start")],
  RPAD: [padding("end")],
  CONCAT: [concatenation("first ANY, others ANY...", (texts) => joinPresent(texts, ""))],
  CONCAT_WS: [
    concatenation("separator STRING, first ANY, others ANY...", ([separator, ...texts]) =>
      separator === null ? null : joinPresent(texts, separator!),
    ),
  ],
  LOWER: [strict("text STRING", "STRING", simpleLowerCase)],
  UPPER: [strict("text STRING", "STRING", simpleUpperCase)],
  INITCAP: [
    strict("text STRING", "STRING", (text: string) =>
      text.replace(
        /([\p{L}\p{N}])([\p{L}\p{N}]*)/gu,
        (_, first: string, rest: string) => simpleUpperCase(first) + simpleLowerCase(rest),
      ),
    ),
  ],
  REPLACE: [
    strict(
      "text STRING, search STRING, replacement STRING",
      "STRING",
      (text: string, search: string, replacement: string) =>
        search === "" ? text : joinBounded(text.split(search), replacement),
    ),
  ],
  STRING_TO_ARRAY: [
    strict("text STRING, delimiter STRING", "ARRAY<STRING>", (text: string, delimiter: string) => {
      if (text === "") return [];
      return delimiter === "" ? [text] : split(text, delimiter);
    }),
  ],
};
