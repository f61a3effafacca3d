// JSON as PostgreSQL handles it. Values stay text, so numbers keep their digits, and a part of a `json` value keeps its spelling.
import { Decimal, excerpt, ValueError } from "@moldau/rows";

const TOKEN = /"[^"\\]*(?:\\.[^"\\]*)*"|[[\]{},:]/g;
/** The limit of nesting, which is needed because each level parses its text again. */
const DEPTH_MAX = 100;

export type JsonKind = "object" | "array" | "string" | "number" | "boolean" | "null";

const KINDS: Readonly<Record<string, JsonKind>> = {
  "{": "object",
  "[": "array",
  '"': "string",
  t: "boolean",
  f: "boolean",
  n: "null",
};

/** Returns the text without the space around it, as the other functions expect it. @throws ValueError */
export function checkedJson(text: string): string {
  try {
    JSON.parse(text);
  } catch {
    throw new ValueError(`${excerpt(text)} is not valid JSON`);
  }
  return text.trim();
}

export function jsonKindOf(json: string): JsonKind {
  return KINDS[json[0]!] ?? "number";
}

/** The elements of an array, or the keys and values of an object in turn. */
export function jsonPartsOf(json: string): string[] {
  const parts: string[] = [];
  let [depth, start] = [0, 1];
  for (const { 0: token, index } of json.matchAll(TOKEN)) {
    const isOpening = token === "[" || token === "{";
    const isClosing = token === "]" || token === "}";
    const isSeparator = token === "," || token === ":";
    // A part ends at a separator or at the closing bracket of the outermost level.
    if (depth === 1 && (isSeparator || isClosing)) {
      parts.push(json.slice(start, index).trim());
      start = index + 1;
    }
    if (isOpening) depth++;
    else if (isClosing) depth--;
  }
  return parts[0] === "" ? [] : parts;
}

/** The last of equal keys counts. */
export function jsonMembersOf(json: string): Map<string, string> {
  const parts = jsonPartsOf(json);
  const members = new Map<string, string>();
  for (let index = 0; index < parts.length; index += 2)
    members.set(JSON.parse(parts[index]!) as string, parts[index + 1]!);
  return members;
}

export function checkJsonDepth(depth: number): void {
  if (depth > DEPTH_MAX) throw new ValueError(`the JSON value has more than ${DEPTH_MAX} levels`);
}

/** The text of a `jsonb`. Without `keepsZeros`, equal values have the same text. @throws ValueError */
export function jsonbText(json: string, keepsZeros = true, depth = 0): string {
  checkJsonDepth(depth);
  const inner = (part: string) => jsonbText(part, keepsZeros, depth + 1);
  switch (jsonKindOf(json)) {
    case "object": {
      // Shorter keys come first, and keys of one length are ordered by their bytes.
      const members = [...jsonMembersOf(json)].map(([key, value]) => ({ key, value, bytes: bytesOf(key) }));
      members.sort((a, b) => a.bytes.length - b.bytes.length || (a.bytes < b.bytes ? -1 : 1));
      return `{${members.map(({ key, value }) => `${JSON.stringify(key)}: ${inner(value)}`).join(", ")}}`;
    }
    case "array":
      return `[${jsonPartsOf(json).map(inner).join(", ")}]`;
    case "string":
      return JSON.stringify(JSON.parse(json));
    case "number": {
      const number = Decimal.parse(json);
      const text = number.withScale(Math.max(0, number.scale)).toString();
      return keepsZeros || !text.includes(".") ? text : text.replace(/\.?0+$/, "");
    }
    default:
      return json;
  }
}

/** One character for each byte of UTF-8. */
function bytesOf(text: string): string {
  const escaped = encodeURIComponent(text.replace(/\p{Cs}/gu, "\ufffd"));
  return escaped.replace(/%(..)/g, (_all, hex: string) => String.fromCharCode(parseInt(hex, 16)));
}
