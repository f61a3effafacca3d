import { createHash } from "node:crypto";
import { isReservedOnWindows } from "@moldau/disk";
import { ObjectStoreError } from "./object-store-error";

/** S3's limit. */
const KEY_BYTES_MAX = 1024;
/** File systems allow 255 bytes, and a temporary file adds a suffix. */
const NAME_BYTES_MAX = 200;
const READABLE_LENGTH_MAX = 100;

/** Rejects the keys that a URL or a path would turn into another key. */
export function checkKey(key: string): void {
  const hasBadPart = key.split("/").some((part) => part === "" || part === "." || part === "..");
  if (!hasBadPart && !/[\p{Cc}\p{Cs}\\]/u.test(key) && Buffer.byteLength(key) <= KEY_BYTES_MAX) return;
  throw new ObjectStoreError(
    "settings",
    `${JSON.stringify(key)} is not a valid key: it can have up to ${KEY_BYTES_MAX} bytes, no backslash or control character, and no part that is empty, "." or ".."`,
  );
}

/** A prefix is valid if it is the beginning of a valid key. */
export function checkPrefix(prefix: string): void {
  checkKey(`${prefix}x`);
}

/** Whether Linux, macOS and Windows can all store this file name, and keep it apart from every other portable name. */
export function isPortable(name: string): boolean {
  return (
    // The detour through upper case also folds letters with several lower-case forms, such as sigma.
    name === name.toUpperCase().toLowerCase().normalize("NFC") && isStorable(name)
  );
}

/** Whether Linux, macOS and Windows can all store this file name. */
export function isStorable(name: string): boolean {
  return !isReservedOnWindows(name) && !/[. ]$/.test(name) && Buffer.byteLength(name) <= NAME_BYTES_MAX;
}

/**
 * Turns any text into a part of a key that is portable, also with a suffix such as `-12.log`. Short lower-case names stay as they
 * are. Other names become lower case and get a hash of the original, so `Orders` and `orders` remain distinct.
 */
export function portableName(text: string): string {
  const readable = text
    .toLowerCase()
    .replace(/[^a-z0-9._-]/g, "_")
    .slice(0, READABLE_LENGTH_MAX);
  const looksHashed = /-[0-9a-f]{16}$/.test(text);
  if (text !== "" && readable === text && isPortable(text) && !looksHashed) return text;
  const hash = createHash("sha256").update(text, "utf16le").digest("hex").slice(0, 16);
  return `${isReservedOnWindows(readable) ? "_" : ""}${readable}-${hash}`;
}
