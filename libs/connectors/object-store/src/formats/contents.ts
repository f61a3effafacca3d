// What is stored of a record: its value, and optionally its key and its headers, each in a file of its own.
import {
  ConfigError,
  formatJson,
  type Header,
  type Schema,
  Schemas,
  type SinkRecord,
  type Value,
} from "@moldau/connect";
import { type FormatName, simpleName, type SinkConfig } from "../config";
import type { Format } from "./format";
import { byteArrayFormat, jsonFormat, stringFormat } from "./line-formats";
import type { Compatibility } from "./projection";

export interface Content {
  readonly format: Format;
  /** The end of the file's name. */
  readonly suffix: string;
  readonly compatibility: Compatibility;
  schemaOf(record: SinkRecord): Schema | undefined;
  valueOf(record: SinkRecord): Value;
}

/** The files that a record goes to, in the order in which they are written. */
export type ContentsOf = (record: SinkRecord) => readonly Content[];

const HEADERS = Schemas.array(
  Schemas.struct({ key: Schemas.string(), value: Schemas.string({ optional: true }) }, { name: "Header" }),
);

/** @throws ConfigError */
export async function loadContents(config: SinkConfig): Promise<ContentsOf> {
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
  const all = [...sidecars, values];
  return (record) => (record.value === null ? sidecars : all);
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
