import { containsType, type DataType, type Field, formatType, type Row, Types } from "./types";

export type FormatName = "JSON" | "JSON_SR" | "AVRO" | "PROTOBUF" | "PROTOBUF_NOSR" | "DELIMITED" | "KAFKA" | "NONE";

/** How the key or the value of a record represents its columns. */
export interface RowFormat {
  readonly name: FormatName;
  /** The only column is written as a bare value, not as the field of an object. */
  readonly unwrapped?: boolean | undefined;
  /** Whether a JSON number with a fraction is an error in an integer column. Otherwise, as in ksqlDB, it is truncated. */
  readonly rejectsFractions?: boolean | undefined;
  /** Whether a time with microseconds is an error in a column of milliseconds. Otherwise, as in ksqlDB, it is truncated. */
  readonly rejectsMicros?: boolean | undefined;
  /** The one character that separates the fields of DELIMITED; a comma by default. */
  readonly delimiter?: string | undefined;
  /** The name of the Avro record or of the Protobuf message. */
  readonly fullName?: string | undefined;
  /** How a generated Protobuf schema represents a null scalar. Absent: as the type's zero value. */
  readonly nullable?: "optional" | "wrapper" | undefined;
}

/**
 * Reads and writes the rows of one format. Both methods throw `ValueError`. A payload excludes the schema id that precedes
 * it in formats with a registry.
 */
export interface RowCodec {
  /** Returns null if the payload represents a null. */
  read(payload: Uint8Array): Row | null;
  write(row: Row): Uint8Array | string | null;
}

export interface FormatTraits {
  /** The type of the schemas whose ids the records carry. */
  readonly schemaType?: "AVRO" | "JSON" | "PROTOBUF";
  readonly canWrap: boolean;
  readonly canUnwrap: boolean;
}

export const formatTraits: Readonly<Record<FormatName, FormatTraits>> = {
  JSON: { canWrap: true, canUnwrap: true },
  JSON_SR: { schemaType: "JSON", canWrap: true, canUnwrap: true },
  AVRO: { schemaType: "AVRO", canWrap: true, canUnwrap: true },
  PROTOBUF: { schemaType: "PROTOBUF", canWrap: true, canUnwrap: false },
  PROTOBUF_NOSR: { canWrap: true, canUnwrap: false },
  DELIMITED: { canWrap: false, canUnwrap: true },
  KAFKA: { canWrap: false, canUnwrap: true },
  NONE: { canWrap: false, canUnwrap: false },
};

/** A format cannot represent some columns, or a schema cannot be mapped to columns. It concerns the statement, not one record. */
export class FormatError extends Error {
  override name = "FormatError";
}

/** The type of a whole payload. */
export function payloadType(format: RowFormat, columns: readonly Field[]): DataType {
  return format.unwrapped && columns.length === 1 ? columns[0]!.type : Types.struct(columns);
}

const kafkaKinds = new Set(["INTEGER", "BIGINT", "DOUBLE", "STRING", "BYTES", "TIMESTAMP", "TIMESTAMP(6)"]);

/** @throws FormatError */
export function checkColumns({ name }: RowFormat, columns: readonly Field[]): void {
  if (name === "NONE" && columns.length > 0) {
    throw new FormatError("The NONE format has no columns. Remove the columns, or choose another format.");
  }
  if (name === "KAFKA" && columns.length > 1) {
    throw new FormatError("The KAFKA format holds only one column. Choose another format, such as JSON.");
  }
  for (const column of columns) {
    const problem = problemOf(name, column.type);
    if (problem === undefined) continue;
    throw new FormatError(`The ${name} format ${problem}, and column ${column.name} is ${formatType(column.type)}.`);
  }
}

function problemOf(format: FormatName, type: DataType): string | undefined {
  const isNested = type.kind === "ARRAY" || type.kind === "MAP" || type.kind === "STRUCT";
  if (format === "KAFKA" ? !kafkaKinds.has(type.kind) : format === "DELIMITED" && isNested) {
    return `does not support type ${type.kind}`;
  }
  if (containsType(type, (each) => each.kind === "MAP" && each.key.kind !== "STRING")) {
    return "only supports MAP types with STRING keys";
  }
  return undefined;
}
