// Reads a few members of a JSON object from its bytes. That costs much less than parsing the whole object.
import { JsonByte, JsonScanner, startsJsonNumber } from "@moldau/base";
import { parseJson } from "@moldau/schema-codecs";

/** Returns an object with only the wanted members, or undefined if `parseJson` must decide about the bytes. */
export type MemberReader = (bytes: Buffer) => object | undefined;

const { QUOTE, COMMA, COLON, OPEN_OBJECT, CLOSE_OBJECT } = JsonByte;
const EXACT_AS_DOUBLE = /^-?[\d.]{1,15}$/;

export function memberReader(names: readonly string[]): MemberReader {
  // An assignment to `__proto__` would not create a member.
  if (names.includes("__proto__")) return () => undefined;
  const wanted = [...new Set(names)].map((name) => ({ name, quoted: Buffer.from(JSON.stringify(name)) }));
  const nameAt = (scanner: JsonScanner): string | undefined => {
    scanner.peek();
    for (const { name, quoted } of wanted) if (scanner.acceptAll(quoted)) return name;
    return undefined;
  };
  const read = (scanner: JsonScanner<Buffer>): object | undefined => {
    const members: Record<string, unknown> = {};
    if (!scanner.accept(OPEN_OBJECT)) return undefined;
    do {
      const name = nameAt(scanner);
      if (name === undefined) {
        scanner.skipString();
        // It may be a wanted name in another spelling.
        if (scanner.hasEscapes) return undefined;
      } else if (Object.hasOwn(members, name)) return undefined;
      scanner.expect(COLON);
      if (name === undefined) scanner.skipValue();
      else members[name] = valueAt(scanner);
    } while (scanner.accept(COMMA));
    scanner.expect(CLOSE_OBJECT);
    return scanner.peek() === -1 ? members : undefined;
  };
  return (bytes) => {
    try {
      return read(new JsonScanner(bytes));
    } catch {
      return undefined;
    }
  };
}

function valueAt(scanner: JsonScanner<Buffer>): unknown {
  const first = scanner.peek();
  const { bytes, at: start } = scanner;
  if (startsJsonNumber(first)) {
    const integer = scanner.number();
    if (!Number.isNaN(integer)) return integer;
    const text = bytes.toString("latin1", start, scanner.at);
    return EXACT_AS_DOUBLE.test(text) ? Number(text) : parseJson(text);
  }
  scanner.skipValue();
  if (first === QUOTE && !scanner.hasEscapes) return bytes.toString("utf8", start + 1, scanner.at - 1);
  return parseJson(bytes.toString("utf8", start, scanner.at));
}
