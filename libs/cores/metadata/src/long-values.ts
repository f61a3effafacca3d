// JSON values of any length in the configuration of a resource. They are stored in parts, as `KEY.0`, `KEY.1` and so on.
import type { ConfigResource, MetadataImage } from "./image";
import { type MetadataRecord, record } from "./records";

/** A value has at most 32,767 bytes, and a character at most three. */
const PART_LENGTH = 10_000;

/** Replaces a value. Undefined removes it. */
export function longValueRecords(
  image: Pick<MetadataImage, "configs">,
  { type: resourceType, name: resourceName }: ConfigResource,
  key: string,
  value: unknown,
): MetadataRecord[] {
  // Escaped, so that no part ends within a surrogate pair.
  const escape = (unit: string) => `\\u${unit.charCodeAt(0).toString(16)}`;
  const text = value === undefined ? "" : JSON.stringify(value).replace(/[\ud800-\udfff]/g, escape);
  const values = image.configs(resourceType, resourceName);
  const records: MetadataRecord[] = [];
  for (let i = 0; i * PART_LENGTH < text.length || values.has(`${key}.${i}`); i++) {
    const name = `${key}.${i}`;
    const part = text.slice(i * PART_LENGTH, (i + 1) * PART_LENGTH) || null;
    if (part !== values.get(name))
      records.push(record("ConfigRecord", { resourceType, resourceName, name, value: part }));
  }
  return records;
}

export function longValue<T>(values: ReadonlyMap<string, string>, key: string): T | undefined {
  let text = "";
  for (let i = 0; values.has(`${key}.${i}`); i++) text += values.get(`${key}.${i}`);
  return text === "" ? undefined : (JSON.parse(text) as T);
}
