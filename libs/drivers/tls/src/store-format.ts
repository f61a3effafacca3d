/** How a file keeps keys and certificates. */
export type StoreFormat = "PEM" | "PKCS12" | "JKS";

/**
 * The format of a key or trust store, by its content: the configured type is often wrong, since Kafka's default word is JKS and
 * keytool has written PKCS12 since Java 9. Undefined if it is none of them.
 */
export function storeFormatOf(bytes: Uint8Array): StoreFormat | undefined {
  const buffer = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
  // JCEKS differs from JKS only in how it protects keys.
  if (buffer.length >= 4 && [0xfeedfeed, 0xcececece].includes(buffer.readUInt32BE(0))) return "JKS";
  // The tag of a sequence is also the digit 0, with which text may begin. Text does not continue with a length in the long form.
  if (buffer[0] === 0x30 && buffer[1]! >= 0x80 && buffer[1]! <= 0x84) return "PKCS12";
  if (/-BEGIN/.test(pemText(buffer))) return "PEM";
  return buffer[0] === 0x30 ? "PKCS12" : undefined;
}

/** The text of a PEM file. Only ASCII matters in it, so dropping zero bytes also decodes the UTF-16 that PowerShell writes. */
export function pemText(bytes: Buffer): string {
  return bytes.toString("latin1").replaceAll("\0", "");
}
