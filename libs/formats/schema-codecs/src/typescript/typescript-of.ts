import { parseAvro } from "../avro/avro-codec";
import type { SchemaSource } from "../codec";
import { blaming } from "../codec-error";
import { ProtobufSchema } from "../protobuf/protobuf-codec";
import { declareAvro } from "./avro-types";
import { Declarations } from "./declarations";
import { declareJson } from "./json-types";
import { declareProtobuf } from "./protobuf-types";

/** TypeScript's types for the schema's values in the form `value`, without imports. A schema without a name becomes `Value`. */
export function typeScriptOf(source: SchemaSource): string {
  return blaming("schema", () => {
    const declarations = new Declarations();
    if (source.schemaType === "JSON") declareJson(source, declarations);
    else if (source.schemaType === "PROTOBUF") declareProtobuf(new ProtobufSchema(source).file, declarations);
    else declareAvro(parseAvro(source), declarations);
    return declarations.text();
  });
}
