// The records of the topic _schemas. Compaction compares keys byte by byte, so the order of their fields is part of the
// format. Source: SchemaKey.java, SchemaValue.java and the classes beside them.
import { type StaticDecode } from "@moldau/validation";
import { type Association, associationJson } from "../model/association";
import { guidOf, guidOfMd5 } from "../model/guid";
import { contentFields, type RegisteredSchema } from "../model/schema";
import { type Config, type Mode, configJson, modeJson } from "../model/settings";
import { anyObject, flag, integer, object, sortedMap, text, read } from "../model/json";

/** A null value is a tombstone. */
export interface TopicRecord {
  readonly key: string;
  readonly value: string | null;
  readonly timestampMs?: number;
}

/** A result, and the records that must be written before it is returned. */
export interface Decision<Result> {
  readonly result: Result;
  readonly writes: readonly TopicRecord[];
}

/** The meaning of a record. */
export type Change = Readonly<
  | { type: "schema"; subject: string; version: number; schema: RegisteredSchema | null }
  | { type: "subject deleted"; subject: string; upTo: number }
  | { type: "cleared"; scope: string }
  | { type: "config"; scope: string; config: Config | null }
  | { type: "mode"; scope: string; mode: Mode | null }
  | { type: "context"; context: string; exists: boolean }
  | { type: "association"; key: string; association: Association | null }
  | { type: "note"; note: Note }
>;

export const TENANT = "default";
const keyJson = object({ keytype: text, subject: text, version: integer, context: text });
const schemaValueJson = object(
  { subject: text, version: integer, id: integer, md5: text, ...contentFields, deleted: flag },
  ["version", "id", "schema"],
);

/** Data for which Confluent's format has no field. It is the value of a NOOP record, which other registries skip. */
const noteJson = object({ leader: text, highestIds: sortedMap(integer) });
export type Note = StaticDecode<typeof noteJson>;

export function recordOf(key: object, value: object | null): TopicRecord {
  return { key: jacksonJson(key), value: value && jacksonJson(value) };
}

/** The record of a schema version, or a tombstone if `schema` is null. `read` puts the fields in Confluent's order. */
export function schemaRecord(
  { subject, version }: Pick<RegisteredSchema, "subject" | "version">,
  schema: RegisteredSchema | null,
): TopicRecord {
  return recordOf({ keytype: "SCHEMA", subject, version, magic: 1 }, schema && read(schemaValueJson, schema));
}

export function scopeRecord(
  keytype: "CONFIG" | "MODE" | "DELETE_SUBJECT" | "CLEAR_SUBJECT",
  scope: string,
  value: object | null,
): TopicRecord {
  const subject = scope || undefined;
  return recordOf({ keytype, subject, magic: 0 }, value && { subject, ...value });
}

export function contextRecord(context: string, exists: boolean): TopicRecord {
  const value = { tenant: TENANT, context };
  return recordOf({ keytype: "CONTEXT", ...value, magic: 0 }, exists ? value : null);
}

export function associationRecord(association: Association, exists: boolean): TopicRecord {
  const { tenant, resourceName, resourceNamespace, resourceType, associationType, subject } = association;
  return recordOf(
    { keytype: "ASSOC", tenant, resourceName, resourceNamespace, resourceType, associationType, subject, magic: 0 },
    exists ? read(associationJson, association) : null,
  );
}

export const noteRecord = (note: Note): TopicRecord => recordOf({ keytype: "NOOP", magic: 0 }, note);

/**
 * Returns undefined for a record of an unknown kind, or a damaged one: it must not keep the other schemas from being served.
 */
export function changeOf(record: TopicRecord, onDamaged?: (error: Error) => void): Change | undefined {
  try {
    return meaningOf(record);
  } catch (error) {
    onDamaged?.(error as Error);
    return undefined;
  }
}

function meaningOf({ key, value: json, timestampMs }: TopicRecord): Change | undefined {
  const { keytype, subject = "", version, context } = read(keyJson, JSON.parse(key), "key");
  // Karapace deletes with an empty value.
  const value = json ? read(anyObject, JSON.parse(json), "value") : null;
  switch (keytype) {
    case "SCHEMA": {
      const place = { subject, version: read(integer, version ?? null, "key.version") };
      return { type: "schema", schema: value && schemaOf(place, value, timestampMs), ...place };
    }
    case "DELETE_SUBJECT":
      return value ? { type: "subject deleted", subject, upTo: read(integer, value["version"], "version") } : undefined;
    case "CLEAR_SUBJECT":
      return value ? { type: "cleared", scope: subject } : undefined;
    case "CONFIG":
      return { type: "config", scope: subject, config: value && read(configJson, value) };
    case "MODE":
      return { type: "mode", scope: subject, mode: value && read(modeJson, value["mode"], "mode") };
    case "CONTEXT":
      return { type: "context", context: read(text, context, "key.context"), exists: value !== null };
    case "ASSOC":
      return {
        type: "association",
        key,
        association: value && { updateTs: timestampMs, ...read(associationJson, value) },
      };
    case "NOOP":
      return value ? { type: "note", note: read(noteJson, value) } : undefined;
    default:
      return undefined;
  }
}

function schemaOf(
  { subject, version }: Pick<RegisteredSchema, "subject" | "version">,
  value: object,
  ts: number | undefined,
): RegisteredSchema {
  const stored = read(schemaValueJson, value);
  const { id, md5, schemaType = "AVRO", references = [], metadata, ruleSet, schema, deleted = false } = stored;
  const guid = guidOfMd5(md5) ?? guidOf({ schemaType, references, metadata, ruleSet, schema });
  // Only Karapace writes the type after the text. It also sorts the schema's keys, so a lookup has to compare normalized texts.
  const fields = Object.keys(value);
  const isReordered = fields.indexOf("schemaType") > fields.indexOf("schema");
  return {
    subject,
    version,
    id,
    guid,
    md5,
    schemaType,
    references,
    metadata,
    ruleSet,
    schema,
    ts,
    isReordered,
    deleted,
  };
}

/** Jackson escapes characters beyond U+FFFF, and writes the digits of escapes as capitals. */
function jacksonJson(value: object): string {
  // The first alternative matches an escaped backslash, so that a `u` after it is not taken for an escape.
  return JSON.stringify(value).replace(/\\\\|\\u(\w{4})|[\ud800-\udfff]/g, (found, digits?: string) =>
    found === "\\\\" ? found : `\\u${(digits ?? found.charCodeAt(0).toString(16)).toUpperCase()}`,
  );
}
