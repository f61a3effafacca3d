export { avroDefaultOf } from "./avro/avro-codec";
export { ByteReader, ByteWriter } from "./bytes";
export type { Codec, CompiledSchema, Form, MessageIndexes, SchemaSource } from "./codec";
export { CodecError } from "./codec-error";
export { compiledBytes, compileSchema } from "./compile-schema";
export { parseJson, printJson } from "./exact-json";
export { type Example, exampleOf } from "./examples/example-of";
export {
  namesSchema,
  prefixedSchemaId,
  readFrame,
  type RecordPart,
  schemaHeaderName,
  type SchemaId,
  writeSchemaId,
} from "./framing";
export { compareNumbers, ExactNumber, isNumeric, numberIn } from "./numbers";
export { fieldParametersOf } from "./protobuf/field-parameters";
export { descriptorSchemaOf, type GeneratedMessage } from "./protobuf/generated";
export { descriptorOf } from "./protobuf/protobuf-codec";
export { subjectName, type SubjectStrategy } from "./subject-names";
export { typeScriptOf } from "./typescript/typescript-of";
