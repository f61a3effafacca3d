import { childrenOf, der, type DerElement, derOid, oidOf, readDer, TAG } from "./der";

/** The attributes that RFC 2253 has names for. Java prints all others as numbers. */
const ATTRIBUTES: ReadonlyMap<string, string> = new Map([
  ["2.5.4.3", "CN"],
  ["2.5.4.6", "C"],
  ["2.5.4.7", "L"],
  ["2.5.4.8", "ST"],
  ["2.5.4.9", "STREET"],
  ["2.5.4.10", "O"],
  ["2.5.4.11", "OU"],
  ["0.9.2342.19200300.100.1.25", "DC"],
  ["0.9.2342.19200300.100.1.1", "UID"],
]);
const OIDS = new Map([...ATTRIBUTES].map(([oid, name]) => [name, oid]));

/** The types of text that Java prints as text: UTF8, Printable, T61, IA5, General, Universal and BMP strings. */
const TEXT_TAGS: ReadonlySet<number> = new Set([0x0c, 0x13, 0x14, 0x16, 0x1b, 0x1c, 0x1e]);

/**
 * The subject of a certificate (DER) as Java prints it in RFC 2253, since principals and `ssl.principal.mapping.rules` are written
 * for that form: most specific attribute first, no space after a comma, unusual attributes as number and hex.
 * Source: X500Principal.getName.
 */
export function distinguishedName(certificate: Uint8Array): string {
  return nameOf(certificateFields(certificate).subject);
}

/** A name (DER) as `distinguishedName` prints it. */
export function nameOf(name: Uint8Array): string {
  return childrenOf(readDer(name)).reverse().map(relativeName).join(",");
}

/** The parts of a certificate (DER) that Node does not give in their original form. */
export function certificateFields(certificate: Uint8Array): { issuer: Buffer; subject: Buffer; publicKey: Buffer } {
  const [toBeSigned] = childrenOf(readDer(certificate));
  const fields = childrenOf(toBeSigned!);
  // The fields are version (tag 0xa0, absent in version 1), serial number, algorithm, issuer, validity, subject and public
  // key.
  const algorithmIndex = fields[0]!.tag === 0xa0 ? 2 : 1;
  return {
    issuer: fields[algorithmIndex + 1]!.whole,
    subject: fields[algorithmIndex + 3]!.whole,
    publicKey: fields[algorithmIndex + 4]!.whole,
  };
}

function relativeName(set: DerElement): string {
  return childrenOf(set).map(attribute).join("+");
}

function attribute(pair: DerElement): string {
  const [type, value] = childrenOf(pair);
  const oid = oidOf(type!.content);
  const name = ATTRIBUTES.get(oid);
  if (name === undefined || !TEXT_TAGS.has(value!.tag)) return `${name ?? oid}=#${value!.whole.toString("hex")}`;
  return `${name}=${escaped(value!.content.toString("utf8"))}`;
}

function escaped(text: string): string {
  const inner = text.replace(/[,=+<>#;"\\]/g, "\\$&").replaceAll("\0", "\\00");
  const spaces = /^[ \r]+|[ \r]+$/g;
  return inner.replace(spaces, (found) => found.replace(/[ \r]/g, "\\$&"));
}

/** The DER of a name in RFC 2253's form, or of a common name alone. Throws a RangeError that says what is wrong with it. */
export function derName(text: string): Buffer {
  if (!text.includes("=")) return nameFrom([["CN", text]]);
  const parts = (text.match(/(?:\\.|[^\\,])+/gs) ?? []).map((part): [string, string] => {
    // Blanks around a value do not belong to it, unless they are escaped.
    const [, type, value] = /^\s*([A-Za-z0-9.]+)\s*=\s*((?:\\.|[^\\])*?)\s*$/s.exec(part) ?? [];
    if (type === undefined) throw new RangeError(`"${part}" in the name "${text}" is not of the form CN=value`);
    return [type.toUpperCase(), value!.replace(/\\(.)/gs, "$1")];
  });
  return nameFrom(parts.reverse());
}

function nameFrom(parts: readonly (readonly [type: string, value: string])[]): Buffer {
  return der(
    TAG.sequence,
    ...parts.map(([type, value]) => {
      const oid = OIDS.get(type);
      if (oid === undefined)
        throw new RangeError(`unknown attribute ${type}; known are ${[...OIDS.keys()].join(", ")}`);
      return der(TAG.set, der(TAG.sequence, derOid(oid), der(stringTagOf(type), Buffer.from(value))));
    }),
  );
}

/** Returns the ASN.1 string type of an attribute's value. */
function stringTagOf(attribute: string | undefined): number {
  if (attribute === "C") return TAG.printableString;
  return attribute === "DC" ? TAG.ia5String : TAG.utf8String;
}
