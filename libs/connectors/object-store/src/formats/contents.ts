// What is stored of a record: its value, and optionally its key and its headers, each in a file of its own.
import {
  ConfigError,
  formatJson,
  type Header,
  type Log,
  type Schema,
  Schemas,
  type SinkRecord,
  type Value,
} from "@moldau/connect";
import { conversionsBy, unconvertedWarner } from "@moldau/connectors-kit";
import { type FormatName, simpleName, type SinkConfig } from "../config";
import { unannotatedRule } from "./column-types";
import type { FolderTypes } from "./folder-types";
import type { Format } from "./format";
import { byteArrayFormat, convertsLines, jsonFormat, stringFormat } from "./line-formats";
import type { Compatibility } from "./projection";

export interface Content {
  readonly format: Format;
  /** The end of the file's name. */
  readonly suffix: string;
  readonly compatibility: Compatibility;
  schemaOf(record: SinkRecord): Schema | undefined;
  valueOf(record: SinkRecord): Value;
}

export interface Contents {
  /** Does the I/O that `contentsOf` depends on. */
  prepare(this: void, records: readonly SinkRecord[]): Promise<void> | void;
  /** The files that a record goes to, in the order in which they are written. */
  contentsOf(this: void, record: SinkRecord): readonly Content[];
}

const FOLDER_REMEDY =
  "The earlier files of this topic have none either. Set another topics.dir for typed columns, or logical.types=keep to accept it.";
const RAW_REMEDY =
  "Set raw.encodings.enabled=false and another topics.dir for typed columns, or logical.types=keep to accept it.";

const HEADERS = Schemas.array(
  Schemas.struct({ key: Schemas.string(), value: Schemas.string({ optional: true }) }, { name: "Header" }),
);

/** @throws ConfigError */
export async function loadContents(config: SinkConfig, folders: FolderTypes, log: Log): Promise<Contents> {
  if (config["behavior.on.null.values"] === "write" && !config["store.kafka.keys"]) {
    throw new ConfigError("behavior.on.null.values=write needs store.kafka.keys=true.", { key: "store.kafka.keys" });
  }
  const content = async (className: string, infix: string) => {
    const format = await loadFormat(simpleName(className) as FormatName, config);
    return { format, suffix: infix + format.extension, compatibility: "NONE" } as const;
  };
  const sidecars: Content[] = [];
  if (config["store.kafka.keys"]) {
    const keys = await content(config["keys.format.class"], ".keys");
    sidecars.push({ ...keys, schemaOf: (record) => record.keySchema, valueOf: (record) => record.key });
  }
  if (config["store.kafka.headers"]) {
    const headers = await content(config["headers.format.class"], ".headers");
    sidecars.push({ ...headers, schemaOf: () => HEADERS, valueOf: (record) => record.headers?.map(entryOf) ?? [] });
  }
  const values: Content = {
    ...(await content(config["format.class"], "")),
    compatibility: config["schema.compatibility"],
    schemaOf: (record) => record.valueSchema,
    valueOf: (record) => record.value,
  };
  const allContents = [...sidecars, values].map((each) => withTypes(each, { config, folders, log }));
  // A tombstone has no value, so only its key and its headers are stored.
  const ofTombstone = allContents.slice(0, -1);
  const dependsOnFolder =
    config["logical.types"] === undefined && allContents.some(({ format }) => format.hasOneSchema);
  return {
    prepare: (records) => (dependsOnFolder ? folders.prepare(records) : undefined),
    contentsOf: (record) => (record.value === null ? ofTombstone : allContents),
  };
}

/**
 * Adds the conversion of logical types. Without `logical.types`, a format with a schema has it only where `folders` says that the
 * topic's files have converted types.
 */
function withTypes(
  content: Content,
  { config, folders, log }: { config: SinkConfig; folders: FolderTypes; log: Log },
): Content {
  const { typeRule, hasOneSchema } = content.format;
  const mode = config["logical.types"];
  const [converted, kept] = [conversionsBy(typeRule), conversionsBy(unannotatedRule)];
  const warn = unconvertedWarner(log, config["raw.encodings.enabled"] ? RAW_REMEDY : FOLDER_REMEDY);
  const conversionOf = (record: SinkRecord) => {
    const schema = content.schemaOf(record);
    if (schema === undefined) return undefined;
    if (!hasOneSchema) return convertsLines(config) ? converted(schema) : kept(schema);
    if (mode === "convert" || folders.converts(record)) return converted(schema);
    if (mode === undefined) warn(record.originalTopic, converted(schema).fields);
    return kept(schema);
  };
  return {
    ...content,
    schemaOf: (record) => conversionOf(record)?.schema,
    valueOf: (record) => conversionOf(record)?.convert(content.valueOf(record)) ?? content.valueOf(record),
  };
}

async function loadFormat(name: FormatName, config: SinkConfig): Promise<Format> {
  switch (name) {
    case "JsonFormat":
      return jsonFormat(config);
    case "StringFormat":
      return stringFormat(config);
    case "ByteArrayFormat":
      return byteArrayFormat(config);
    case "AvroFormat":
      return (await import("./avro-format.js")).avroFormat(config);
    case "ParquetFormat":
      return (await import("./parquet-format.js")).parquetFormat(config);
  }
}

/** Headers of one record have different types, so all values are text. Bytes are in Base64. */
function entryOf({ key, value, schema }: Header): Value {
  if (value === null || typeof value === "string") return { key, value };
  return { key, value: ArrayBuffer.isView(value) ? Buffer.from(value).toString("base64") : formatJson(value, schema) };
}
