/** Manifests, pages and indexes are documents: one line of ASCII JSON, and a second line with its CRC-32C. */
import { crc32c } from "@moldau/record-batch";
import type { Manifest, RemoteSegment } from "./manifest";
import type { ProgressReport } from "./progress";
import type { SegmentIndex } from "./segment-index";

/** A reader rejects documents of a later format. Fields may be added without raising it. */
export const FORMAT_VERSION = 1;

/** `defect` completes a sentence that begins with the object's key. A document that `isNewer` is not damaged. */
export type Decoded<T> =
  | { readonly ok: true; readonly value: T }
  | { readonly ok: false; readonly defect: string; readonly isNewer?: boolean };

const NEWLINE = 0x0a;
/** Stays below the limit on the number of a function's arguments. */
const DECODED_AT_ONCE = 8192;

export const encodeManifest = (manifest: Manifest): Uint8Array => encode("manifest", manifest);
export const decodeManifest = (bytes: Uint8Array): Decoded<Manifest> => decode("manifest", bytes);

export const encodePage = (page: Page): Uint8Array => encode("page", page);
export const decodePage = (bytes: Uint8Array): Decoded<Page> => decode("page", bytes);

export const encodeIndex = (index: SegmentIndex): Uint8Array => encode("index", index);
export const decodeIndex = (bytes: Uint8Array): Decoded<SegmentIndex> => decode("index", bytes);

export const encodeProgress = (report: ProgressReport): Uint8Array => encode("progress", report);
export const decodeProgress = (bytes: Uint8Array): Decoded<ProgressReport> => decode("progress", bytes);

/** Older entries of a manifest. A page never changes. */
export interface Page {
  readonly name: string;
  readonly segments: readonly RemoteSegment[];
}

function encode(kind: string, value: object): Uint8Array {
  const json = JSON.stringify({ format: FORMAT_VERSION, kind, ...value }).replace(
    /[^ -~]/g,
    (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, "0")}`,
  );
  const body = bytesOf(json);
  const trailer = bytesOf(`\n${crc32c(body)}\n`);
  const bytes = new Uint8Array(body.length + trailer.length);
  bytes.set(body);
  bytes.set(trailer, body.length);
  return bytes;
}

function decode<T>(expectedKind: string, bytes: Uint8Array): Decoded<T> {
  const end = bytes.indexOf(NEWLINE);
  if (end < 1 || textOf(bytes.subarray(end)) !== `\n${crc32c(bytes, 0, end)}\n`) {
    return { ok: false, defect: "is corrupt: its checksum does not match" };
  }
  const { format, kind, ...value } = JSON.parse(textOf(bytes.subarray(0, end))) as { format: number; kind: string };
  if (format !== FORMAT_VERSION) {
    return { ok: false, isNewer: true, defect: `has format version ${format}, which needs a newer release of Moldau` };
  }
  if (kind !== expectedKind) return { ok: false, defect: `is of the kind ${kind}, not ${expectedKind}` };
  return { ok: true, value: value as T };
}

function bytesOf(ascii: string): Uint8Array {
  const bytes = new Uint8Array(ascii.length);
  for (let i = 0; i < ascii.length; i++) bytes[i] = ascii.charCodeAt(i);
  return bytes;
}

function textOf(ascii: Uint8Array): string {
  let text = "";
  for (let at = 0; at < ascii.length; at += DECODED_AT_ONCE) {
    text += Reflect.apply(String.fromCharCode, undefined, ascii.subarray(at, at + DECODED_AT_ONCE)) as string;
  }
  return text;
}
