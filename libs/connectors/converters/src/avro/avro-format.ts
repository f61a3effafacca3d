import { parseSchema } from "@moldau/avro";
import { parseJson, type Value } from "@moldau/connect";
import { printJson, type SchemaSource } from "@moldau/schema-codecs";
import { RecursiveSchema, requireSchema } from "../checks";
import type { Format } from "../registry/format";
import { AvroBindings } from "./from-avro-schema";
import type { AvroOptions } from "./names";
import { avroDecoder } from "./read-avro";
import { avroSchemaText } from "./to-avro-schema";
import { avroEncoder } from "./write-avro";

export function avroFormat(options: AvroOptions): Format {
  const converterName = "AvroConverter";
  return {
    schemaType: "AVRO",
    converterName,
    schemaText: (schema) => avroSchemaText(requireSchema(schema, converterName), options),
    encoder(schema, { source }, prefix) {
      const avro = parse(source);
      if (avro.type !== "bytes") return avroEncoder(avro, schema!, options, prefix);
      // Confluent's serializers write the value of the schema "bytes" without its length.
      const encode = avroEncoder(avro, schema!, options);
      return (value) => {
        const bytes = encode(value);
        return Buffer.concat([prefix, bytes.subarray(bytes.findIndex((byte) => byte < 0x80) + 1)]);
      };
    },
    decoder({ source, codec }) {
      try {
        const avro = parse(source);
        const bindings = new AvroBindings(options);
        const { schema, read } = bindings.of(avro);
        const decode = avroDecoder(avro, bindings);
        return (payload) => ({ schema, value: decode?.(payload) ?? read(codec.decode(payload, "avro-json") as Value) });
      } catch (error) {
        if (!(error instanceof RecursiveSchema)) throw error;
        return (payload) => ({ schema: undefined, value: parseJson(printJson(codec.decode(payload, "json"))) });
      }
    },
  };
}

function parse({ schema, references = [] }: SchemaSource) {
  return parseSchema(schema, { references: references.map((each) => each.schema) });
}
