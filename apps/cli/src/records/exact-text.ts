import { isUtf8 } from "node:buffer";

/** Bytes as text from which a script can restore them. */
export function exactText(bytes: Uint8Array | null): { text: string | null; encoding: "utf8" | "hex" } {
  const encoding = bytes === null || (isUtf8(bytes) && !bytes.includes(0)) ? "utf8" : "hex";
  return { text: bytes && Buffer.from(bytes).toString(encoding), encoding };
}
