import { type Message, toBinary } from "@bufbuild/protobuf";
import { reflect } from "@bufbuild/protobuf/reflect";
import { parseJson } from "@moldau/connect";
import { descriptorOf, printJson } from "@moldau/schema-codecs";
import { RecursiveSchema, requireSchema } from "../checks";
import type { Format } from "../registry/format";
import { MessageReaders } from "./read-protobuf";
import { type ProtobufOptions, protobufSchemaText } from "./to-protobuf-schema";
import { messageWriter } from "./write-protobuf";

export function protobufFormat(options: ProtobufOptions): Format {
  const converterName = "ProtobufConverter";
  return {
    schemaType: "PROTOBUF",
    converterName,
    schemaText: (schema) => protobufSchemaText(requireSchema(schema, converterName), options),
    encoder(schema, { codec }, prefix) {
      const message = descriptorOf(codec)!;
      const write = messageWriter(message, schema!, options);
      return (value) => Buffer.concat([prefix, toBinary(message, write(value).message)]);
    },
    decoder({ codec }) {
      const message = descriptorOf(codec)!;
      try {
        const { schema, read } = new MessageReaders(options).of(message);
        return (payload) => ({
          schema,
          value: read(reflect(message, codec.decode(payload) as Message, false) as never),
        });
      } catch (error) {
        if (!(error instanceof RecursiveSchema)) throw error;
        return (payload) => ({ schema: undefined, value: parseJson(printJson(codec.decode(payload, "json"))) });
      }
    },
  };
}
