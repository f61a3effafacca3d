// A schema's GUID is the MD5 of its content, and so the same in every registry. Source: Schema.updateHash.
import { md5Into } from "@moldau/base";
import { type Rule, rulesIn } from "./data-contracts";
import type { SchemaContent } from "./schema";
import { sortedEntries } from "./json";

// Pure functions of every JavaScript runtime; cores compile without the types that declare them.
declare const TextEncoder: new () => { encodeInto(text: string, into: Uint8Array): { written: number } };
declare const atob: (base64: string) => string;

/** This byte marks an optional part that exists, or a flag that is true. */
const PRESENT = "\x01";
const encoder = new TextEncoder();
const scratch = new Uint8Array(16 * 1024);

/** Hashes the same bytes as Confluent's registry: strings as UTF-8 and numbers as big-endian int32, without separators. */
export function guidOf({ schema, references, metadata, ruleSet }: SchemaContent): string {
  const parts = [schema, ...references.flatMap(({ name, subject, version }) => [name, subject, version])];
  if (metadata !== undefined) {
    const { tags, properties, sensitive } = metadata;
    parts.push([PRESENT, sortedEntries(tags), sortedEntries(properties), sensitive].flat(3).join(""));
  }
  if (ruleSet !== undefined) parts.push(PRESENT, rulesIn(ruleSet).map(textOf).join(""), ruleSet.enableAt ?? "");

  const bytesMax = parts.reduce<number>((sum, part) => sum + (typeof part === "number" ? 4 : 3 * part.length), 0);
  const bytes = bytesMax <= scratch.length ? scratch : new Uint8Array(bytesMax);
  let length = 0;
  for (const part of parts) {
    if (typeof part === "string") length += encoder.encodeInto(part, bytes.subarray(length)).written;
    else for (const shift of [24, 16, 8, 0]) bytes[length++] = part >> shift;
  }
  const digest = new Int32Array(4);
  md5Into(digest, bytes, 0, length);
  // The digest consists of four little-endian words.
  return uuidOf((i) => (digest[i >> 2]! >> (8 * (i & 3))) & 0xff);
}

/** Converts the base64 `md5` field of a stored record to a GUID. Returns undefined if it is absent or malformed. */
export function guidOfMd5(base64: string | undefined): string | undefined {
  if (base64 === undefined || !/^[A-Za-z\d+/]{22}==$/.test(base64)) return undefined;
  const bytes = atob(base64);
  return uuidOf((i) => bytes.charCodeAt(i));
}

/** Normalizes a GUID, which clients may write in capitals or without hyphens. */
export function canonicalGuid(guid: string): string {
  return guid.toLowerCase().replace(/^(\w{8})(\w{4})(\w{4})(\w{4})(\w{12})$/, "$1-$2-$3-$4-$5");
}

function uuidOf(byteAt: (index: number) => number): string {
  let hex = "";
  for (let i = 0; i < 16; i++) hex += byteAt(i).toString(16).padStart(2, "0");
  return canonicalGuid(hex);
}

function textOf({ name, doc, kind, mode, type, tags, params, expr, onSuccess, onFailure, disabled }: Rule): string {
  const fields = [name, doc, kind, mode, type, tags, sortedEntries(params), expr, onSuccess, onFailure];
  return fields.flat(2).join("") + (disabled ? PRESENT : "");
}
