/** A setting of a properties file. */
export interface PropertiesEntry {
  key: string;
  value: string;
  line: number;
}

/**
 * Parses a Java properties file: `key=value`, `key: value` or `key value` lines, comments, escapes, and lines that continue after a `\\`.
 * Source: java.util.Properties.load. In addition, a byte order mark counts as white space.
 */
export function parseProperties(text: string): PropertiesEntry[] {
  const entries: PropertiesEntry[] = [];
  const lines = text.split(/\r\n|\r|\n/);
  for (let i = 0; i < lines.length; i++) {
    const line = i + 1;
    let logical = lines[i]!.trimStart();
    if (logical === "" || logical === "\\" || logical.startsWith("#") || logical.startsWith("!")) continue;
    while (/(?:^|[^\\])(?:\\\\)*\\$/.test(logical)) logical = logical.slice(0, -1) + (lines[++i]?.trimStart() ?? "");
    const [, key, value] = /^((?:\\.|[^\\=:\s])*)(?:\s*[=:][ \t\f]*|\s*)(.*)$/s.exec(logical)!;
    entries.push({ key: unescape(key!), value: unescape(value!), line });
  }
  return entries;
}

/**
 * The text of a properties file with these settings. `parseProperties` and Java read the same values from it. It is ASCII, because Java reads
 * such files as Latin-1.
 */
export function formatProperties(settings: Iterable<readonly [key: string, value: string]>): string {
  const line = ([key, value]: readonly [string, string]): string =>
    `${escape(key).replace(/[=: #!]/g, "\\$&")}=${escape(value).replace(/^ /, "\\ ")}\n`;
  return [...settings].map(line).join("");
}

function escape(text: string): string {
  return text
    .replaceAll("\\", "\\\\")
    .replaceAll("\n", "\\n")
    .replace(/[^ -~]/g, (char) => `\\u${char.charCodeAt(0).toString(16).padStart(4, "0")}`);
}

const escapes: Readonly<Record<string, string>> = { t: "\t", n: "\n", r: "\r", f: "\f" };

function unescape(text: string): string {
  return text.replace(/\\(?:u([0-9a-fA-F]{4})|(.))/gs, (_all, code: string | undefined, char: string | undefined) =>
    code === undefined ? (escapes[char!] ?? char!) : String.fromCharCode(parseInt(code, 16)),
  );
}
