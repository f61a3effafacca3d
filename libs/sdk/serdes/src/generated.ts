import { descriptorSchemaOf, type GeneratedMessage } from "@moldau/schema-codecs";
import type { Schema } from "./api";

/**
 * Returns the options `schema` and `message` for a message from `protoc-gen-es`: `schemaSerde(registry,
 * generatedSchema(OrderSchema))`. As with Confluent's serializers, each import is registered under a subject that is
 * named after its path.
 */
export function generatedSchema(message: GeneratedMessage): { schema: Schema; message: string } {
  const schemas = new Map<GeneratedMessage["file"], Schema>();
  const schemaOf = (file: GeneratedMessage["file"]): Schema => {
    if (!schemas.has(file)) {
      const { schema, imports } = descriptorSchemaOf(file);
      const references = imports.map(({ name, file: imported }) => ({
        name,
        subject: name,
        version: -1,
        schema: schemaOf(imported),
      }));
      schemas.set(file, { schemaType: "PROTOBUF", schema, references });
    }
    return schemas.get(file)!;
  };
  return { schema: schemaOf(message.file), message: message.typeName };
}
