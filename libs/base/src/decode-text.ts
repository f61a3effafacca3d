// Turns the bytes of files and request bodies into text. Windows programs write UTF-8 or UTF-16 with a byte order mark, which is dropped.

export interface Decoder {
  decode(bytes: Uint8Array, options?: { stream: boolean }): string;
}

/** This package compiles without the types of a runtime. */
declare const TextDecoder: new (label: string, options: { fatal: boolean }) => Decoder;

const MARKS = [
  ["utf-8", 0xef, 0xbb, 0xbf],
  ["utf-16le", 0xff, 0xfe],
  ["utf-16be", 0xfe, 0xff],
] as const;

/** The encoding that a byte order mark names. The first chunk of a stream may hold only a part of the mark. */
export function markedEncodingOf(start: Uint8Array): string | undefined {
  if (start.length === 0) return undefined;
  return MARKS.find(([, ...mark]) => mark.every((byte, at) => at >= start.length || start[at] === byte))?.[0];
}

/** The decoder for a text that begins with these bytes. It throws a TypeError instead of replacing invalid bytes. */
export function decoderOf(start: Uint8Array): Decoder {
  return new TextDecoder(markedEncodingOf(start) ?? "utf-8", { fatal: true });
}

/** @throws TypeError if the bytes are neither UTF-8 nor UTF-16 with a byte order mark */
export function decodeText(bytes: Uint8Array): string {
  return decoderOf(bytes).decode(bytes);
}

/** Like `decodeText`, but reads other bytes as Latin-1, the encoding of Java's properties files. */
export function decodeFile(bytes: Uint8Array): string {
  try {
    return decodeText(bytes);
  } catch {
    // TextDecoder's "latin1" is Windows-1252, which differs from Java's.
    return Array.from(bytes, (byte) => String.fromCharCode(byte)).join("");
  }
}
