import { cachedBySchema, ConfigError, DataError, formatJson, isStruct, parseJson } from "@moldau/connect";
import type { Schema, Value } from "@moldau/connect";
import { bufferOf, registryHint, textOf } from "../bytes";
import { type Converter, type ConverterContext, defineConverter, NULL, type SchemaAndValue } from "../converter";
import { parseSchema, printSchema } from "./envelope-schema";
import { JsonOutput, NO_PREFIX, type Write } from "./json-output";
import { jsonReaders } from "./read-value";
import { type JsonDialect, jsonWriters, writeSchemaless } from "./write-value";

export const jsonKeys = {
  "decimal.format": {
    type: "string",
    values: ["BASE64", "NUMERIC"],
    default: "BASE64",
    documentation: "How decimal numbers are written. Both forms are read.",
  },
  "replace.null.with.default": {
    type: "boolean",
    default: false,
    documentation: "Whether null in an optional field that has a default becomes that default.",
  },
} as const;

export const jsonConverter = defineConverter({
  name: "org.apache.kafka.connect.json.JsonConverter",
  documentation: "JSON, with or without the schema in each record.",
  convertsHeaders: true,
  config: {
    "schemas.enable": {
      type: "boolean",
      default: true,
      importance: "high",
      documentation: "Whether each record is an object with `schema` and `payload`. Set it to false for plain JSON.",
    },
    "schema.content": {
      type: "string",
      documentation: "With `schemas.enable`, the schema of all records that a sink reads, which are then plain JSON.",
    },
    ...jsonKeys,
  },
  ignoredKeys: ["schemas.cache.size", "converter.type"],
  create: (config, { part }) =>
    new JsonConverter({
      part,
      hasEnvelope: config["schemas.enable"],
      schemaContent: config["schema.content"],
      decimalFormat: config["decimal.format"],
      replacesNull: config["replace.null.with.default"],
    }),
});

interface JsonOptions extends JsonDialect {
  readonly part: ConverterContext["part"];
  readonly hasEnvelope: boolean;
  readonly schemaContent?: string | undefined;
}

const START = '{"schema":';
const PAYLOAD = ',"payload":';
const CLOSING_BRACE = "}".charCodeAt(0);
const CACHED_CHARACTERS_MAX = 4 << 20;

/** Converts between values and JSON. With `schemas.enable`, each record is an *envelope*: `{"schema":…,"payload":…}`. */
export class JsonConverter implements Converter {
  private readonly out = new JsonOutput();
  private readonly readerOf;
  private readonly writingOf;
  private readonly schemaless;
  private readonly fixedSchema: Schema | undefined;
  /** The schemas, by their text. A sink's caches depend on getting the same object for the same schema. */
  private readonly schemas = new Map<string, Schema>();
  private cachedCharacters = 0;
  /** The bytes before the payload in the last envelope that was read, and their schema. */
  private last: { readonly prefix: Buffer; readonly schema: Schema } | undefined;

  constructor(private readonly options: JsonOptions) {
    const writerOf = jsonWriters(options);
    this.readerOf = jsonReaders(options);
    const writing = (write: Write, schema?: Schema) =>
      options.hasEnvelope
        ? inEnvelope(write, schema ? printSchema(schema, writerOf) : "null")
        : { prefix: NO_PREFIX, write };
    this.writingOf = cachedBySchema((schema: Schema) => writing(writerOf(schema), schema));
    this.schemaless = writing(writeSchemaless);
    try {
      if (options.hasEnvelope && options.schemaContent) this.fixedSchema = this.schemaOf(options.schemaContent);
    } catch (cause) {
      throw new ConfigError(`schema.content is invalid. ${(cause as Error).message}`, { key: "schema.content", cause });
    }
  }

  serialize(_topic: string, value: Value, schema: Schema | undefined): Uint8Array | null {
    if (schema === undefined && value === null) return null;
    const { prefix, write } = schema === undefined ? this.schemaless : this.writingOf(schema);
    return this.out.record(prefix, write, value);
  }

  deserialize(_topic: string, bytes: Uint8Array | null): SchemaAndValue {
    if (bytes === null) return NULL;
    if (!this.options.hasEnvelope) return { schema: undefined, value: parseBytes(bytes) };
    if (this.fixedSchema) return this.read(this.fixedSchema, parseBytes(bytes));
    return this.readUsualEnvelope(bufferOf(bytes)) ?? this.readEnvelope(parseBytes(bytes));
  }

  /**
   * Reads an envelope quickly, or returns undefined if it has an unusual layout. The schema is most of a record. If the
   * record is laid out as JsonConverter writes it, only the payload is parsed.
   */
  private readUsualEnvelope(bytes: Buffer): SchemaAndValue | undefined {
    if (bytes[bytes.length - 1] !== CLOSING_BRACE) return undefined;
    let payload: Value;
    try {
      if (!this.last?.prefix.equals(bytes.subarray(0, this.last.prefix.length))) {
        const end = bytes.indexOf(`}${PAYLOAD}`) + 1;
        if (end === 0 || bytes.toString("latin1", 0, START.length) !== START) return undefined;
        const schema = this.schemaOf(textOf(bytes, START.length, end));
        this.last = { prefix: Buffer.from(bytes.subarray(0, end + PAYLOAD.length)), schema };
      }
      payload = parseJson(textOf(bytes, this.last.prefix.length, bytes.length - 1));
    } catch {
      // The other way of reading decides whether the record is invalid.
      return undefined;
    }
    return this.read(this.last.schema, payload);
  }

  private readEnvelope(json: Value): SchemaAndValue {
    if (!isStruct(json) || Object.keys(json).sort().join() !== "payload,schema") {
      throw new DataError(
        `The JSON is not an object with exactly the fields "schema" and "payload". For plain JSON, set ${this.options.part}.converter.schemas.enable=false.`,
      );
    }
    if (json.schema === null) return { schema: undefined, value: json.payload! };
    return this.read(this.schemaOf(formatJson(json.schema)), json.payload!);
  }

  private read(schema: Schema, payload: Value): SchemaAndValue {
    return { schema, value: this.readerOf(schema)(payload) };
  }

  private schemaOf(text: string): Schema {
    let schema = this.schemas.get(text);
    if (schema !== undefined) return schema;
    schema = parseSchema(parseJson(text), this.readerOf);
    if (this.cachedCharacters > CACHED_CHARACTERS_MAX) {
      this.schemas.clear();
      this.cachedCharacters = 0;
    }
    this.cachedCharacters += text.length;
    this.schemas.set(text, schema);
    return schema;
  }
}

function inEnvelope(write: Write, schemaText: string): { prefix: Uint8Array; write: Write } {
  return {
    prefix: new TextEncoder().encode(START + schemaText + PAYLOAD),
    write(out, value) {
      write(out, value);
      out.text("}");
    },
  };
}

/** @throws DataError */
export function parseBytes(bytes: Uint8Array): Value {
  const hint = registryHint(bytes);
  if (hint !== "") throw new DataError(`The bytes are not JSON.${hint}`);
  const text = textOf(bytes);
  return parseJson(text.startsWith("\uFEFF") ? text.slice(1) : text);
}
