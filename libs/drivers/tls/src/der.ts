/** One element of DER (X.690): its tag, its content, and the element as it stands in the file. */
export interface DerElement {
  readonly tag: number;
  readonly content: Buffer;
  readonly whole: Buffer;
}

export const TAG = {
  boolean: 0x01,
  integer: 0x02,
  bitString: 0x03,
  octetString: 0x04,
  null: 0x05,
  oid: 0x06,
  utf8String: 0x0c,
  printableString: 0x13,
  ia5String: 0x16,
  utcTime: 0x17,
  generalizedTime: 0x18,
  sequence: 0x30,
  set: 0x31,
} as const;

/**
 * The element that begins at `offset`. Its length may be indefinite (BER), as in the PKCS12 files of Bouncy Castle and NSS. Throws a RangeError
 * if it does not end within `bytes`.
 */
export function readDer(bytes: Uint8Array, offset = 0): DerElement {
  const buffer = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  const tag = buffer.readUInt8(offset);
  let position = offset + 2;
  let length = buffer.readUInt8(offset + 1);
  // A length byte below 0x80 is the length. 0x80 means that two zero bytes end the content. Above it, the low bits count the
  // bytes of the length.
  if (length === 0x80) {
    let end = position;
    while (buffer.readUInt16BE(end) !== 0) end += readDer(buffer, end).whole.length;
    return { tag, content: buffer.subarray(position, end), whole: buffer.subarray(offset, end + 2) };
  }
  if (length > 0x80) {
    const lengthBytes = length & 0x7f;
    if (lengthBytes > 4) throw new RangeError("the length of a DER element is too long");
    length = buffer.readUIntBE(position, lengthBytes);
    position += lengthBytes;
  }
  const end = position + length;
  if (end > buffer.length) throw new RangeError("a DER element is truncated");
  return { tag, content: buffer.subarray(position, end), whole: buffer.subarray(offset, end) };
}

/** The elements inside a sequence or set. */
export function childrenOf({ content }: DerElement): DerElement[] {
  const children: DerElement[] = [];
  for (let offset = 0; offset < content.length;) {
    const child = readDer(content, offset);
    children.push(child);
    offset += child.whole.length;
  }
  return children;
}

/** The bytes of an octet string, which BER may split into parts. */
export function octetsOf(element: DerElement): Buffer {
  const isConstructed = (element.tag & 0x20) !== 0;
  return isConstructed ? Buffer.concat(childrenOf(element).map(octetsOf)) : element.content;
}

/** The number in a short integer. Throws a RangeError if it has more than 6 bytes. */
export function integerOf({ content }: DerElement): number {
  return content.readUIntBE(0, content.length);
}

/** An element with this content. */
export function der(tag: number, ...content: readonly Uint8Array[]): Buffer {
  const body = Buffer.concat(content);
  if (body.length < 0x80) return Buffer.concat([Buffer.of(tag, body.length), body]);
  const length = Buffer.alloc(4);
  length.writeUInt32BE(body.length);
  const short = length.subarray(length.findIndex((byte) => byte !== 0));
  return Buffer.concat([Buffer.of(tag, 0x80 | short.length), short, body]);
}

/** An object identifier such as `2.5.4.3`. */
export function derOid(oid: string): Buffer {
  const [first, second, ...rest] = oid.split(".").map(Number);
  const bytes: number[] = [];
  // The first two numbers are combined into one. Each number is written in base 128, with the high bit set on all but its last
  // byte.
  for (const part of [first! * 40 + second!, ...rest]) {
    const digits = [part % 128];
    for (let left = Math.floor(part / 128); left > 0; left = Math.floor(left / 128))
      digits.unshift((left % 128) | 0x80);
    bytes.push(...digits);
  }
  return der(TAG.oid, Buffer.from(bytes));
}

/** The text of an object identifier's content. */
export function oidOf(content: Uint8Array): string {
  const parts: number[] = [];
  let part = 0;
  for (const byte of content) {
    part = part * 128 + (byte & 0x7f);
    if (byte & 0x80) continue;
    if (parts.length === 0) {
      const first = Math.min(2, Math.floor(part / 40));
      parts.push(first, part - first * 40);
    } else parts.push(part);
    part = 0;
  }
  return parts.join(".");
}
