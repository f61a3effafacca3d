// The Protobuf schema of a Connect schema, with the types that Confluent's ProtobufConverter uses.
import {
  DataError,
  formatJson,
  LogicalNames,
  type Schema,
  Schemas,
  type StructSchema,
  type Value,
} from "@moldau/connect";
import type { TimeDigits } from "@moldau/rows";
import { isValidName, PRECISION, scrubbed } from "../avro/names";
import { scaleOf } from "../checks";
import { annotationsOf, boxOf } from "./exact-schemas";

export interface ProtobufOptions {
  readonly nullables: "optional" | "wrapper" | "plain";
  readonly flattensUnions: boolean;
  readonly scrubsNames: boolean;
  readonly replacesNull: boolean;
  readonly isExact: boolean;
  /** The fractional digits of a second that are read from times. The default is 3. */
  readonly timeDigits?: TimeDigits;
  /** Whether a time with more than three digits is cut instead of rejected. */
  readonly cutsTimes?: boolean;
}

export const DEFAULT_NAME = "ConnectDefault";

/** The scalar type for each Connect type, and Google's wrapper message that makes it nullable. */
const SCALARS = {
  int8: ["int32", "Int32Value"],
  int16: ["int32", "Int32Value"],
  int32: ["int32", "Int32Value"],
  int64: ["int64", "Int64Value"],
  float32: ["float", "FloatValue"],
  float64: ["double", "DoubleValue"],
  boolean: ["bool", "BoolValue"],
  string: ["string", "StringValue"],
  bytes: ["bytes", "BytesValue"],
} as const;

const LOGICAL_TYPES = new Map<string | undefined, readonly [type: string, file: string]>([
  [LogicalNames.decimal, ["confluent.type.Decimal", "confluent/type/decimal.proto"]],
  [LogicalNames.date, ["google.type.Date", "google/type/date.proto"]],
  [LogicalNames.time, ["google.type.TimeOfDay", "google/type/timeofday.proto"]],
  [LogicalNames.timestamp, ["google.protobuf.Timestamp", "google/protobuf/timestamp.proto"]],
]);

/**
 * Returns the text of a .proto file for a struct. Fields are numbered by their position, so a schema stays compatible only if
 * fields are added at its end.
 * @throws DataError
 */
export function protobufSchemaText(root: Schema, options: ProtobufOptions): string {
  if (root.type !== "struct") {
    throw new DataError(
      `Protobuf needs a struct, but the type is ${root.type}. Add HoistField, or use another converter.`,
    );
  }
  const imports = new Set<string>();
  let unnamed = 0;

  function nameOf(name: string): string {
    if (options.scrubsNames || isValidName(name)) return scrubbed(name);
    throw new DataError(
      `${name} is not a valid name in Protobuf. Rename it, or set the converter's scrub.invalid.names to true.`,
    );
  }

  const simpleNameOf = ({ name }: Schema): string =>
    name ? nameOf(name.split(".").at(-1)!) : `${DEFAULT_NAME}${++unnamed}`;

  function message(name: string, { fields }: StructSchema): string[] {
    const nested: string[] = [];
    const declared = new Map<string, string>();
    // A message and a field share one namespace.
    const taken = new Set(fields.map((field) => nameOf(field.name)));

    /** Declares a nested message for the struct, once, and returns its unique name. */
    function declare(schema: StructSchema, suffix = ""): string {
      const identity = formatJson([schema.name ?? null, schema.fields as unknown as Value]);
      if (!declared.has(identity)) {
        const stem = simpleNameOf(schema);
        let unique = stem + suffix;
        for (let count = 2; taken.has(unique); count++) unique = `${stem}${count}${suffix}`;
        taken.add(unique);
        declared.set(identity, unique);
        nested.push("", ...message(unique, schema));
      }
      return declared.get(identity)!;
    }

    function typeOf(schema: Schema, isElement: boolean): string {
      const box = options.isExact && boxOf(schema, isElement);
      if (box) return declare(box);
      const logical = LOGICAL_TYPES.get(schema.name);
      if (logical) {
        const [type, file] = logical;
        imports.add(file);
        return type;
      }
      if (schema.type === "struct") return declare(schema);
      if (schema.type === "array" || schema.type === "map") {
        if (isElement) throw new DataError(`Protobuf has no ${schema.type} directly inside an array.`);
        if (schema.type === "array") return `repeated ${typeOf(schema.items, true)}`;
        return `repeated ${declare(Schemas.struct({ key: schema.keys, value: schema.values }), "Entry")}`;
      }
      const [scalar, wrapper] = SCALARS[schema.type];
      if (!schema.optional || isElement || options.nullables === "plain") return scalar;
      if (options.nullables === "optional") return `optional ${scalar}`;
      imports.add("google/protobuf/wrappers.proto");
      return `google.protobuf.${wrapper}`;
    }

    const lines = fields.map(
      ({ name, schema }, index) => `${typeOf(schema, false)} ${nameOf(name)} = ${index + 1}${metaOf(schema)};`,
    );
    return [`message ${name} {`, ...[...lines, ...nested].map((line) => line && `  ${line}`), "}"];
  }

  /** The option that carries what Protobuf's types lack. */
  function metaOf(schema: Schema, field = schema): string {
    if (schema.type === "array" && !(options.isExact && boxOf(schema.items, true))) return metaOf(schema.items, schema);
    const precision = schema.parameters?.[PRECISION];
    const parameters = Object.entries({
      ...((schema.type === "int8" || schema.type === "int16") && { "connect.type": schema.type }),
      ...(schema.name === LogicalNames.decimal && {
        ...(precision && { precision: Number(precision) }),
        scale: scaleOf(schema),
      }),
      ...(options.isExact && annotationsOf(field)),
    });
    if (parameters.length === 0) return "";
    imports.add("confluent/meta.proto");
    const list = parameters.map(([key, value]) => `{key: "${key}", value: ${JSON.stringify(String(value))}}`);
    return ` [(confluent.field_meta) = {params: [${list.join(", ")}]}]`;
  }

  const body = message(simpleNameOf(root), root);
  const packageName = root.name?.split(".").slice(0, -1).map(nameOf).join(".");
  const header = ['syntax = "proto3";', ...(packageName ? [`package ${packageName};`] : [])];
  const sections = [header, [...imports].sort().map((file) => `import "${file}";`), body];
  return `${sections.flatMap((lines) => (lines.length > 0 ? lines.join("\n") : [])).join("\n\n")}\n`;
}
