// Splits valid JSON into the texts of its parts. Keys and values never become JavaScript values in the proxy, because
// that would round integers beyond 2^53, change 1.0 to 1, and reorder fields with numeric names.

/** The texts of an array's elements, or of an object's alternating names and values. */
export function partsOf(json: string): string[] {
  const parts: string[] = [];
  let depth = 0;
  let start = 0;
  for (let i = 0; i < json.length; i++) {
    const char = json[i];
    if (char === '"') i = closingQuote(json, i);
    else if (char === "{" || char === "[") {
      if (depth++ === 0) start = i + 1;
    } else {
      const isClosing = char === "}" || char === "]";
      if (isClosing) depth--;
      const endsPart = isClosing ? depth === 0 : depth === 1 && (char === "," || char === ":");
      if (!endsPart) continue;
      const part = json.slice(start, i).trim();
      if (part !== "") parts.push(part);
      start = i + 1;
    }
  }
  return parts;
}

/** The texts of an object's fields. Of two with one name the last counts, as for `JSON.parse`. */
export function fieldsOf(json: string): Map<string, string> {
  const parts = partsOf(json);
  const fields = new Map<string, string>();
  for (let i = 0; i < parts.length; i += 2) fields.set(JSON.parse(parts[i]!) as string, parts[i + 1]!);
  return fields;
}

/** Removes the whitespace outside of strings, so that a key goes to the same partition however it was formatted. */
export function compact(json: string): string {
  let result = "";
  let start = 0;
  for (let i = 0; i < json.length; i++) {
    if (json[i] === '"') i = closingQuote(json, i);
    else if (json[i]! <= " ") {
      result += json.slice(start, i);
      start = i + 1;
    }
  }
  return result + json.slice(start);
}

function closingQuote(json: string, opening: number): number {
  for (let i = json.indexOf('"', opening + 1); i >= 0; i = json.indexOf('"', i + 1)) {
    let backslashes = 0;
    while (json[i - 1 - backslashes] === "\\") backslashes++;
    if (backslashes % 2 === 0) return i;
  }
  return json.length;
}
