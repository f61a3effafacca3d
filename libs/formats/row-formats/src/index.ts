export {
  checkColumns,
  FormatError,
  type FormatName,
  type FormatTraits,
  formatTraits,
  payloadType,
  type RowCodec,
  type RowFormat,
} from "@moldau/rows";
export { DEFAULT_NAMESPACE as AVRO_NAMESPACE } from "./avro/avro-schema";
export { columnReader, cutsTimes, logicalInput, sqlTypeOf } from "./connect/connect-columns";
export { ConnectDecoder, type ConnectRow } from "./connect/connect-decoder";
export { conversion, indexOfField } from "./conversion";
export { typeOfSamples } from "./json/infer-type";
export { jsonReader, parsedJsonReader, parseExactly } from "./json/read-json";
export { jsonWriter } from "./json/write-json";
export { charLengthOf, logicalTypeIn, type Meaning, meaningOf, textMeaningOf } from "./meanings";
export type { Misfit, MisfitListener, RenamedField } from "./misfit";
export type { NumberedField } from "./protobuf/protobuf-schema";
export { rowCodec } from "./row-codec";
export { resolvedRowSchema, type RowSchema, rowSchema, schemaOfColumns } from "./row-schema";
