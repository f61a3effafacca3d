/**
 * PostgreSQL does not log a large (TOAST) value that an update did not change. The change event then has a placeholder in that
 * field, as in Debezium, and a header that names the field. This module writes and recognizes both.
 */
import { createHash } from "node:crypto";
import { type ConnectRecord, type Header, isMap, isStruct, type Schema, Schemas, type Value } from "@moldau/connect";

const FIELD_HEADER = "__moldau.unavailable";
const SUPERSEDED_HEADER = "__moldau.superseded";
const TEXT = Schemas.string();
const FLAG = Schemas.boolean();

export const placeholderKey = {
  "unavailable.value.placeholder": {
    type: "string",
    default: "__debezium_unavailable_value",
    importance: "low",
    documentation: "The source's text for a TOAST value that an update did not change. Such a field is not written.",
    check: (text: string) =>
      /^$|^hex:(?!([\da-f]{2})+$)/i.test(text)
        ? "The value must be text, or hex: and pairs of hexadecimal digits."
        : undefined,
  },
} as const;

/** Headers name the fields, because some types have no placeholder. */
export function unavailableHeaders(fields: readonly string[], isSuperseded: boolean): Header[] {
  // The colon keeps a header converter from reading a name as a number.
  const headers: Header[] = fields.map((name) => ({ key: FIELD_HEADER, value: `field:${name}`, schema: TEXT }));
  return isSuperseded ? [...headers, { key: SUPERSEDED_HEADER, value: true, schema: FLAG }] : headers;
}

/** Whether the headers say that the record lacks the field's value. */
export function lacksField({ headers }: ConnectRecord, name: string): boolean {
  return headers?.some(({ key, value }) => key === FIELD_HEADER && value === `field:${name}`) ?? false;
}

export function lacksAnyField({ headers }: ConnectRecord): boolean {
  return headers?.some(({ key }) => key === FIELD_HEADER) ?? false;
}

/**
 * Whether an event's values could not be read again because the row no longer has this key. An event that deletes the key
 * follows.
 */
export function isSuperseded({ headers }: ConnectRecord): boolean {
  return headers?.some(({ key }) => key === SUPERSEDED_HEADER) ?? false;
}

/** The forms of `unavailable.value.placeholder` in each type (Debezium's UnchangedToastedPlaceholder). */
export class Placeholder {
  private readonly bytes: Buffer;
  private readonly text: string;
  private readonly numbers: readonly number[];
  private readonly uuid: string;
  /** The forms as text, including the bytes in JSON without a schema, and an hstore in JSON. */
  private readonly texts: readonly string[];
  private readonly fragments: readonly string[];

  constructor(setting: string) {
    this.bytes = setting.startsWith("hex:") ? Buffer.from(setting.slice("hex:".length), "hex") : Buffer.from(setting);
    this.text = this.bytes.toString();
    this.numbers = [...Int8Array.from(this.bytes)];
    this.uuid = nameUuid(this.bytes);
    this.texts = [this.text, this.bytes.toString("base64"), JSON.stringify({ [this.text]: this.text })];
    this.fragments = [JSON.stringify(this.text).slice(1, -1), this.texts[1]!, this.numbers.join(), this.uuid];
  }

  /** Returns the placeholder's form for a field with this schema, or null if the schema cannot hold one. */
  in(schema: Schema): Value {
    if (schema.type === "string") return this.text;
    if (schema.type === "bytes") return schema.name === undefined ? this.bytes : null;
    if (schema.type === "map") return new Map([[this.text, this.text]]);
    if (schema.type !== "array") return null;
    const { items } = schema;
    if (items.name === "io.debezium.data.Uuid") return [this.uuid];
    if (items.type === "int32" || items.type === "int64") return this.numbers;
    const item = this.in(items);
    return item === null ? null : [item];
  }

  /** Whether JSON text may contain a placeholder, in any of its forms. */
  occursIn(json: string): boolean {
    return this.fragments.some((fragment) => json.includes(fragment));
  }

  matches(value: Value): boolean {
    if (typeof value === "string") return this.texts.includes(value);
    if (typeof value !== "object" || value === null) return false;
    if (ArrayBuffer.isView(value)) return this.bytes.equals(value);
    if (isMap(value)) return value.get(this.text) === this.text;
    if (isStruct(value)) return value[this.text] === this.text;
    if (!Array.isArray(value)) return false;
    if (value.length === 1) return value[0] === this.uuid || this.matches(value[0] as Value);
    return value.length === this.numbers.length && this.numbers.every((number, index) => value[index] === number);
  }
}

/** A UUID of version 3, as Java's `UUID.nameUUIDFromBytes`. */
function nameUuid(name: Buffer): string {
  const bytes = createHash("md5").update(name).digest();
  bytes[6] = (bytes[6]! & 0x0f) | 0x30;
  bytes[8] = (bytes[8]! & 0x3f) | 0x80;
  return bytes.toString("hex").replace(/^(.{8})(.{4})(.{4})(.{4})/, "$1-$2-$3-$4-");
}
