// A record as an action of the bulk API. Source: Elasticsearch's reference, "Bulk API".
import { ConfigError, DataError, fieldOf, formatJson, isDecimal, isLiteral, isMap, isStruct } from "@moldau/connect";
import type { Log, Schema, SinkRecord, Struct, Value } from "@moldau/connect";
import { isSuperseded, lacksField, Placeholder } from "@moldau/connectors-kit";
import type { SearchConfig } from "./config";
import { documentOf, type Fit } from "./documents";
import type { Mapping } from "./field-types";
import { type Target, targetsOf } from "./targets";

export interface Operation {
  readonly record: SinkRecord;
  readonly action: "index" | "create" | "update" | "delete";
  readonly target: Target;
  readonly id: string;
  /** The index and the ID. Operations on one document must stay in order. */
  readonly document: string;
  /** Whether the ID is the record's topic, partition and offset instead of its key. */
  readonly hasOwnId: boolean;
  /** The action and its source, each with a newline. */
  readonly lines: string;
  /** The fields that the index's mapping lacks, and the values that it cannot hold exactly. */
  readonly fit: Fit;
  /** Whether the missing fields come from a schema. */
  readonly hasSchema: boolean;
}

const ID_BYTES_MAX = 512;
/** Another task can update the same document, if records of several partitions have its key. */
const UPDATE_RETRIES = 5;

/** Returns undefined if the record is ignored. `version` is used instead of its offset. @throws DataError */
export type OperationOf = (record: SinkRecord, version?: number) => Operation | undefined;

/**
 * Checks the settings, and returns the function that converts a record to its bulk operation.
 * @throws ConfigError
 */
export function operationsOf(
  config: SearchConfig,
  log?: Log,
  mappingOf?: (target: Target) => Mapping | undefined,
): OperationOf {
  const targetOf = targetsOf(config);
  const isUpsert = config["write.method"] === "UPSERT";
  const versionHeader = config["external.version.header"];
  if (isUpsert && versionHeader) {
    const message = "An update cannot have an external version. Use write.method=INSERT.";
    throw new ConfigError(message, { key: "external.version.header" });
  }
  const compactsMaps = config["compact.map.entries"];
  const placeholder = new Placeholder(config["unavailable.value.placeholder"]);
  let hasWarned = false;
  const isUnavailable = (record: SinkRecord, name: string, value: Value): boolean => {
    if (lacksField(record, name)) return true;
    if (!placeholder.matches(value) || isLiteral(record, name)) return false;
    if (!hasWarned)
      log?.warn(
        `Some values of ${name} in ${record.topic} are not written, because they equal unavailable.value.placeholder. If they are real values, choose another placeholder.`,
      );
    hasWarned = true;
    return true;
  };

  return (record, offsetVersion = record.offset) => {
    const { topic, value, valueSchema } = record;
    const ignoresKey = config["key.ignore"] || config["topic.key.ignore"].includes(topic);
    if (value === null && !deletes(record, config, ignoresKey)) return undefined;

    const target = targetOf(topic);
    // Transforms can route equal offsets of two topics to one index.
    const id = ignoresKey ? `${record.originalTopic}+${record.partition}+${record.offset}` : idOf(record);
    let action: "delete" | "create" | "update" | "index";
    if (value === null) action = "delete";
    else if (target.isDataStream) action = "create";
    else action = isUpsert ? "update" : "index";
    let parameters = `"_index":${JSON.stringify(target.name)},"_id":${JSON.stringify(id)}`;
    if (action === "update") parameters += `,"retry_on_conflict":${UPDATE_RETRIES}`;
    else if (!isUpsert && !ignoresKey && action !== "create") {
      // An equal version is accepted, so a record that is repeated is not a conflict.
      const version = versionHeader ? versionOf(record, versionHeader) : offsetVersion;
      parameters += `,"version":${version},"version_type":"external_gte"`;
    }

    const ignoresSchema = config["schema.ignore"] || config["topic.schema.ignore"].includes(topic);
    const root = { value, schema: value === null ? undefined : valueSchema };
    const { document, ...fit } = documentOf(root, mappingOf?.(target), { compactsMaps, ignoresSchema });
    let lines = `{"${action}":{${parameters}}}\n`;
    if (value !== null) {
      const whole = objectOf(document);
      const object = withoutUnavailable(whole, (name, field) => isUnavailable(record, name, field));
      if (object !== whole && action === "index" && !ignoresKey && !isSuperseded(record)) {
        throw new DataError(
          "The record lacks a large value that its update did not change, and would erase it from the document. " +
            "Set write.method=UPSERT, or set the source table's REPLICA IDENTITY to FULL.",
        );
      }
      const source = formatJson(action === "create" ? withTimestamp(object, record, config) : object);
      lines += action === "update" ? `{"doc":${source},"doc_as_upsert":true}\n` : `${source}\n`;
    }
    const hasSchema = !ignoresSchema && valueSchema !== undefined;
    return {
      record,
      action,
      target,
      id,
      document: `${target.name}/${id}`,
      hasOwnId: ignoresKey,
      lines,
      fit,
      hasSchema,
    };
  };
}

/** Returns `row` itself if it has all its values. In a change event, the row is the field `after`. */
function withoutUnavailable(row: Struct, isUnavailable: (name: string, value: Value) => boolean): Struct {
  if (typeof row.op === "string" && isStruct(row.after)) {
    const after = withoutUnavailable(row.after, isUnavailable);
    return after === row.after ? row : { ...row, after };
  }
  const isAvailable = (name: string) => !isUnavailable(name, fieldOf(row, name));
  if (Object.keys(row).every(isAvailable)) return row;
  return Object.fromEntries(Object.entries(row).filter(([name]) => isAvailable(name)));
}

function deletes({ key }: SinkRecord, config: SearchConfig, ignoresKey: boolean): boolean {
  const behavior = config["behavior.on.null.values"];
  if (behavior === "FAIL") {
    throw new DataError("The record is a tombstone. Set behavior.on.null.values to DELETE or IGNORE.");
  }
  // Without a key, a tombstone names no document.
  return behavior === "DELETE" && key !== null && !ignoresKey;
}

/** A struct with one field, such as the usual key of change capture, gives that field's value. */
function idOf({ key, keySchema }: SinkRecord): string {
  const names = isStruct(key) ? fieldNamesOf(key, keySchema) : [];
  const single = names.length === 1 ? fieldOf(key as Struct, names[0]!) : key;
  if (single === null || single === "") {
    throw new DataError("The record has no key for the ID of its document. Set key.ignore=true to use its offset.");
  }
  const id = textOf(single, single === key ? keySchema : undefined);
  if (Buffer.byteLength(id) > ID_BYTES_MAX) throw new DataError(`The key has more than ${ID_BYTES_MAX} bytes.`);
  return id;
}

function fieldNamesOf(struct: Struct, schema: Schema | undefined): string[] {
  return schema?.type === "struct" ? schema.fields.map(({ name }) => name) : Object.keys(struct);
}

function textOf(value: NonNullable<Value>, schema: Schema | undefined): string {
  if (typeof value !== "object" || isDecimal(value)) return value.toString();
  return ArrayBuffer.isView(value) ? Buffer.from(value).toString("base64") : formatJson(value, schema);
}

function versionOf({ headers = [] }: SinkRecord, name: string): string {
  const value = headers.findLast(({ key }) => key === name)?.value ?? null;
  let text = "";
  if (ArrayBuffer.isView(value)) text = Buffer.from(value).toString();
  else if (value !== null) text = textOf(value, undefined);
  if (/^\d{1,19}$/.test(text) && BigInt(text) < 2n ** 63n) return BigInt(text).toString();
  throw new DataError(`The header ${name} must hold the document's version, an integer that is not negative.`);
}

function objectOf(value: Value): Struct {
  if (isStruct(value)) return value;
  if (isMap(value) && [...value.keys()].every((key) => typeof key === "string")) {
    return Object.fromEntries(value as ReadonlyMap<string, Value>);
  }
  throw new DataError("A document must be an object. Use a converter that parses the value, or HoistField.");
}

function withTimestamp(object: Struct, { timestampMs }: SinkRecord, config: SearchConfig): Struct {
  const names = [...config["data.stream.timestamp.field"], "@timestamp"];
  const timestamp = names.map((name) => fieldOf(object, name)).find((each) => each !== null) ?? timestampMs;
  if (timestamp === undefined) throw new DataError("A record for a data stream needs a timestamp.");
  return { ...object, "@timestamp": timestamp };
}

export function positionOf({ originalTopic, partition, offset }: SinkRecord): string {
  return `offset ${offset} of ${originalTopic}-${partition}`;
}
