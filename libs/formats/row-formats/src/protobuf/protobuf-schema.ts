// The Protobuf schema of some columns, with the names and types of Confluent's Protobuf converter for Kafka Connect.
import { type DataType, type Field, FormatError, type RowFormat } from "@moldau/rows";

/** The scalar type and the wrapper message for each column type. */
const scalars = {
  BOOLEAN: ["bool", "BoolValue"],
  INTEGER: ["int32", "Int32Value"],
  BIGINT: ["int64", "Int64Value"],
  DOUBLE: ["double", "DoubleValue"],
  STRING: ["string", "StringValue"],
  BYTES: ["bytes", "BytesValue"],
  "TIME(6)": ["int64", "Int64Value"],
  "TIMESTAMP(6)": ["int64", "Int64Value"],
} as const;

/** The message for each column type, and the file that must be imported for it. */
const messages = {
  DECIMAL: ["confluent.type.Decimal", "confluent/type/decimal.proto"],
  DATE: ["google.type.Date", "google/type/date.proto"],
  TIME: ["google.type.TimeOfDay", "google/type/timeofday.proto"],
  TIMESTAMP: ["google.protobuf.Timestamp", "google/protobuf/timestamp.proto"],
} as const;

export interface NumberedField extends Field {
  /** By default, fields are numbered by their positions. */
  readonly number?: number;
}

/**
 * Generates the text of a proto3 file with one message for the columns, such as `message ConnectDefault1 { int64 ID = 1;
 * repeated string TAGS = 2; }`. Structs and the entries of maps become nested messages with numbered names.
 * @throws FormatError
 */
export function protobufSchemaOf(columns: readonly Field[], { fullName, nullable }: RowFormat): string {
  const imports = new Set<string>();
  let unnamed = 0;
  const nextName = () => `ConnectDefault${++unnamed}`;

  function message(name: string, fields: readonly NumberedField[]): string[] {
    const nested: string[] = [];
    const declare = (nestedName: string, of: readonly Field[]) => {
      nested.push("", ...message(nestedName, of));
      return nestedName;
    };
    const typeName = (type: DataType, isElement: boolean): string => {
      switch (type.kind) {
        case "ARRAY":
        case "MAP": {
          if (isElement)
            throw new FormatError(`Protobuf has no ${type.kind} directly inside an ARRAY. Put it into a STRUCT.`);
          if (type.kind === "ARRAY") return `repeated ${typeName(type.element, true)}`;
          const entry = [
            { name: "key", type: type.key },
            { name: "value", type: type.value },
          ];
          return `repeated ${declare(`${nextName()}Entry`, entry)}`;
        }
        case "STRUCT":
          return declare(nextName(), type.fields);
        case "DECIMAL":
        case "DATE":
        case "TIME":
        case "TIMESTAMP":
          imports.add(messages[type.kind][1]);
          return messages[type.kind][0];
        default:
          if (nullable !== "wrapper") return `${nullable && !isElement ? "optional " : ""}${scalars[type.kind][0]}`;
          imports.add("google/protobuf/wrappers.proto");
          return `google.protobuf.${scalars[type.kind][1]}`;
      }
    };
    const lines = fields.map((field, index) => {
      if (!/^[A-Za-z_]\w*$/.test(field.name)) {
        throw new FormatError(
          `${field.name} is not a valid Protobuf name. Use letters, digits and underscores, and begin with a letter.`,
        );
      }
      return `${typeName(field.type, false)} ${field.name} = ${field.number ?? index + 1}${optionsOf(field.type)};`;
    });
    return [`message ${name} {`, ...[...lines, ...nested].map((line) => line && `  ${line}`), "}"];
  }

  function optionsOf(type: DataType): string {
    if (type.kind === "ARRAY") return optionsOf(type.element);
    if (type.kind !== "DECIMAL") return "";
    imports.add("confluent/meta.proto");
    const params = `{key: "precision", value: "${type.precision}"}, {key: "scale", value: "${type.scale}"}`;
    return ` [(confluent.field_meta) = {params: [${params}]}]`;
  }

  if (fullName !== undefined && !/^[A-Za-z_]\w*(?:\.[A-Za-z_]\w*)*$/.test(fullName)) {
    throw new FormatError(`${fullName} is not a valid name for a Protobuf message.`);
  }
  const path = (fullName ?? nextName()).split(".");
  const body = message(path.pop()!, columns);
  const header = ['syntax = "proto3";', ...(path.length > 0 ? [`package ${path.join(".")};`] : [])];
  const sections = [header, [...imports].sort().map((file) => `import "${file}";`), body];
  return `${sections.flatMap((lines) => (lines.length > 0 ? [lines.join("\n")] : [])).join("\n\n")}\n`;
}
