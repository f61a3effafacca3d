// Formats untrusted text, such as keys and values, for display. The results are plain strings.

/** Shows control characters and bidirectional overrides as escapes, because they could disguise a text. */
export function visible(text: string): string {
  return text.replace(
    /[\0-\x08\x0b\x0c\x0e-\x1f\x7f\u202a-\u202e\u2066-\u2069]/g,
    (char) => `\\u${char.charCodeAt(0).toString(16).padStart(4, "0")}`,
  );
}

export type Token = [text: string, kind?: "name" | "string" | "literal" | "comment"];

const INDENT_MAX = 20;

/**
 * Indents JSON without parsing it, so that numbers keep all their digits and a text that was cut can still be shown.
 */
export function jsonTokens(json: string): Token[] {
  const words = json.match(/"[^"\\]*(?:\\.[^"\\]*)*"?|\{\s*\}|\[\s*\]|[{}[\],:]|[^\s"{}[\],:]+/g) ?? [];
  let depth = 0;
  const line = (by: number) => `\n${"  ".repeat(Math.max(0, Math.min(INDENT_MAX, (depth += by))))}`;
  return words.map((word, i): Token => {
    if (word === "{" || word === "[") return [word + line(1)];
    if (word === "}" || word === "]") return [line(-1) + word];
    if (word === ",") return [word + line(0)];
    if (word === ":") return [": "];
    if (!word.startsWith('"')) return [word, "literal"];
    return [word, words[i + 1] === ":" ? "name" : "string"];
  });
}

export function spacedHex(hex: string): string {
  return hex.replace(/..(?=.)/g, "$& ");
}

/** The layout of `hexdump -C`. */
export function hexDump(hex: string): string {
  const lines = (hex.match(/.{1,32}/g) ?? []).map((digits, i) => {
    const letters = digits.replace(/../g, (pair) =>
      pair >= "20" && pair < "7f" ? String.fromCharCode(parseInt(pair, 16)) : ".",
    );
    return `${(16 * i).toString(16).padStart(6, "0")}  ${spacedHex(digits).padEnd(47)}  ${letters}`;
  });
  return lines.join("\n");
}
