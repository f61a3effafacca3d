import { fieldsOf } from "@moldau/base";
import type { Serde } from "@moldau/client";
import { type Codec, type Form, type MessageIndexes, schemaHeaderName } from "@moldau/schema-codecs";
import type { Schema } from "./api";
import { checkOptions } from "./check-options";
import { compile } from "./compiled";
import { InputWriters } from "./input-writers";
import { KnownSchemas } from "./known-schemas";
import { type PrepareContext, preparedSerde } from "./prepared-serde";
import { readRecord } from "./read-record";
import type { RegistryClient } from "./registry-client";
import { CHOICE_OPTIONS, type SchemaChoice, writerFor } from "./writer";

export interface SerdeOptions extends SchemaChoice {
  /** Default: `value`. */
  readonly form?: Form;
  /**
   * How a record identifies its schema: by an id before the payload (the default), or by a GUID in a header. Both forms
   * can be read.
   */
  readonly framing?: "prefix" | "header";
  /** Protobuf: how the writer counted nested messages. It is needed only if an error asks for it. */
  readonly messageIndexes?: MessageIndexes;
}

/**
 * Creates a serializer for `typedProducer` and `typed`. Each record is decoded with the schema that it references. If
 * `schema` is set, Avro and Protobuf values are then converted to that schema, whichever version wrote them. A
 * tombstone (`null`) stays `null`. The serializer also works for the topics and stores of `moldau/streams`.
 */
export function schemaSerde<T>(registry: RegistryClient, options: SerdeOptions = {}): Serde<T> {
  const names = { ...CHOICE_OPTIONS, form: 1, framing: 1, messageIndexes: 1 } satisfies Record<keyof SerdeOptions, 1>;
  checkOptions("schemaSerde", options, names);
  const { form, framing, messageIndexes, ...choice } = fieldsOf(options, Object.keys(names));
  const { schema, subject, message } = choice;
  let reader: Promise<Codec> | undefined;
  const shared = { schemas: new KnownSchemas(registry), inputWriters: new InputWriters() };
  const readerOf = async (own: Schema) => {
    try {
      return (await compile(registry, own, subject)).compiled.codec(message);
    } catch (error) {
      reader = undefined;
      throw error;
    }
  };
  const serde: Serde<T> & { prepare(context: PrepareContext): Promise<Serde<T>> } = {
    async prepare(context) {
      if (framing === "header" && context.use === "sink") return serde;
      if (framing === "header" && context.use === "store") {
        throw new TypeError(`framing "header" cannot be used for ${context.topic}, because a store keeps no headers`);
      }
      return preparedSerde(
        registry,
        { choice, form, messageIndexes, ...shared, reader: schema && (await (reader ??= readerOf(schema))) },
        context,
      );
    },
    async serialize(value, context) {
      if (value === undefined) throw new TypeError("the value is undefined; null deletes a key");
      const { headers } = context;
      // A header that was copied from a consumed record would name that record's schema.
      const name = schemaHeaderName(context.isKey);
      headers?.splice(0, headers.length, ...headers.filter((header) => header.name !== name));
      if (value === null) return null;
      const writer = await writerFor(registry, choice, context);
      if (framing !== "header") return writer.encode(value, form);
      if (headers === undefined) throw new TypeError('framing "header" needs the headers of the record');
      const { payload, header } = writer.encodeWithHeader(value, form);
      headers.push(header);
      return payload;
    },
    async deserialize(bytes, context) {
      if (bytes === null) return null as T;
      const own = schema && (await (reader ??= readerOf(schema)));
      return (await readRecord(registry, bytes, { form, subject, messageIndexes, reader: own, ...fieldsOf(context) }))
        .value as T;
    },
  };
  return serde;
}
