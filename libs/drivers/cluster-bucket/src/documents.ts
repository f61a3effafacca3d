// The JSON documents below `cluster/`. docs/reference/bucket-format.md describes them.
import { BucketError } from "@moldau/restore";

const FORMAT_VERSION = 1;

type FieldTypes<T> = { [K in keyof T]?: "string" | "number" };

export function encodeDocument(content: object): Buffer {
  return Buffer.from(`${JSON.stringify({ version: FORMAT_VERSION, ...content }, undefined, 2)}\n`);
}

/** `name` identifies the object in messages. @throws BucketError if it is damaged, or has a later format */
export function decodeDocument<T extends object>(name: string, bytes: Buffer, required: FieldTypes<T>): T {
  let parsed: Record<string, unknown> | null;
  try {
    parsed = JSON.parse(bytes.toString()) as Record<string, unknown> | null;
  } catch {
    throw damaged(name, "it is not JSON");
  }
  const { version, ...content } = parsed ?? {};
  if (typeof version !== "number") throw damaged(name, "it has no version");
  if (version > FORMAT_VERSION) {
    throw new BucketError(`${name} has format version ${version}; use the release that wrote it, or a later one`);
  }
  const missing = Object.entries(required).find(([field, type]) => typeof content[field] !== type);
  if (missing) throw damaged(name, `it has no ${missing[0]}`);
  return content as T;
}

export class DamagedDocument extends BucketError {}

export function damaged(name: string, why: string): BucketError {
  return new DamagedDocument(`${name} is damaged: ${why}; put the object back, or see moldau bucket repair --help`);
}
