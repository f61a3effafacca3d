// Extends the rows of an Avro writer's schema with the fields that only a reader's schema has: those with a default, and those
// that an alias renames. Unlike an Avro reader, this rejects nothing. The later conversion to columns promotes types, and a
// field that no query uses must not make a record fail. Source: Avro's specification, "Schema Resolution" and "Aliases".
import type { AvroSchema, Field as AvroField, RecordSchema } from "@moldau/avro";
import { type DataType, type Row, Types, type Value } from "@moldau/rows";
import { avroDefaultOf } from "@moldau/schema-codecs";
import type { RenamedField } from "../misfit";
import { avroBinding } from "./avro-binding";

/** The extended type, and the function that extends a value to it. */
export interface Resolution {
  readonly type: DataType;
  resolve(value: NonNullable<Value>): Value;
}

/**
 * Returns the resolution for values of `type`, the column type of the writer's schema. Returns undefined if no field is
 * added at any depth.
 */
export function resolutionOf(
  type: DataType,
  schemas: { writer: AvroSchema; reader: AvroSchema },
): Resolution | undefined {
  const [writers, readers] = [branchesOf(schemas.writer), branchesOf(schemas.reader)];
  const inside = (inner: DataType, writer: AvroSchema) => {
    const candidates = readers.filter((each) => each.type === writer.type);
    const isOnlyChoice = writers.length === 1 && candidates.length === 1;
    const reader = isOnlyChoice ? candidates[0] : candidates.find((each) => hasSameName(each, writer));
    return reader && resolveBranch(inner, writer, reader);
  };
  if (writers.length === 1) return inside(type, writers[0]!);
  // A union of several types is a struct with one field for each branch.
  if (type.kind !== "STRUCT") return undefined;
  return resolveStruct(
    type.fields,
    type.fields.map((field, index) => inside(field.type, writers[index]!)),
    [],
  );
}

function branchesOf(schema: AvroSchema): readonly AvroSchema[] {
  return schema.type === "union" ? schema.branches.filter(({ type }) => type !== "null") : [schema];
}

function hasSameName(reader: AvroSchema, writer: AvroSchema): boolean {
  if (!("name" in reader && "name" in writer)) return true;
  return [reader, ...reader.aliases].some(({ name }) => name === writer.name);
}

function resolveBranch(type: DataType, writer: AvroSchema, reader: AvroSchema): Resolution | undefined {
  if (type.kind === "STRUCT" && "fields" in writer && "fields" in reader)
    return resolveRecord(type.fields, writer, reader);
  if (type.kind === "ARRAY" && writer.type === "array" && reader.type === "array") {
    const element = resolutionOf(type.element, { writer: writer.items, reader: reader.items });
    return (
      element && {
        type: Types.array(element.type),
        resolve: (list) => (list as Row).map((each) => apply(element, each)),
      }
    );
  }
  const [written, read] = [mapValuesOf(writer), mapValuesOf(reader)];
  if (type.kind !== "MAP" || !written || !read) return undefined;
  const entry = resolutionOf(type.value, { writer: written, reader: read });
  return (
    entry && {
      type: Types.map(type.key, entry.type),
      resolve: (map) =>
        new Map(Array.from(map as ReadonlyMap<Value, Value>, ([key, value]) => [key, apply(entry, value)])),
    }
  );
}

/** Returns the schema of a map's values. The map may be Avro's own, or Kafka Connect's list of entries. */
function mapValuesOf(schema: AvroSchema): AvroSchema | undefined {
  if (schema.type === "map") return schema.values;
  return schema.type === "array" && schema.items.type === "record" ? schema.items.fields[1]?.schema : undefined;
}

interface AddedField {
  readonly field: RenamedField;
  valueOf(row: Row): Value;
}

function resolveRecord(
  fields: readonly RenamedField[],
  writer: RecordSchema,
  reader: RecordSchema,
): Resolution | undefined {
  const nested = (index: number, { schema }: AvroField) =>
    resolutionOf(fields[index]!.type, { writer: writer.fields[index]!.schema, reader: schema });
  const own = [...fields];
  const resolutions = fields.map((): Resolution | undefined => undefined);
  const added: AddedField[] = [];
  for (const wanted of reader.fields) {
    const { name } = wanted;
    const same = writer.fields.findIndex((each) => each.name === name);
    // The writer's aliases count too, because a running query keeps its schema when producers rename a field.
    const renamed = writer.fields.findIndex(
      (each) => wanted.aliases.includes(each.name) || each.aliases.includes(name),
    );
    if (same >= 0) resolutions[same] = nested(same, wanted);
    else if (renamed >= 0) {
      const inner = nested(renamed, wanted);
      own[renamed] = { ...own[renamed]!, isRenamed: true };
      added.push({
        field: { name, type: inner?.type ?? fields[renamed]!.type },
        valueOf: (row) => apply(inner, row[renamed]!),
      });
    } else if (wanted.default !== undefined && wanted.default !== null) {
      const { type, read } = avroBinding(wanted.schema);
      const value = read(avroDefaultOf(wanted));
      added.push({ field: { name, type }, valueOf: () => value });
    }
  }
  return resolveStruct(own, resolutions, added);
}

function resolveStruct(
  fields: readonly RenamedField[],
  resolutions: readonly (Resolution | undefined)[],
  added: readonly AddedField[],
): Resolution | undefined {
  if (added.length === 0 && !resolutions.some(Boolean)) return undefined;
  return {
    type: Types.struct([
      ...fields.map((field, index) => ({ ...field, type: resolutions[index]?.type ?? field.type })),
      ...added.map(({ field }) => field),
    ]),
    resolve(value) {
      const row = (value as Row).map((each, index) => apply(resolutions[index], each));
      for (const field of added) row.push(field.valueOf(value as Row));
      return row;
    },
  };
}

export function apply(resolution: Resolution | undefined, value: Value): Value {
  return resolution && value !== null ? resolution.resolve(value) : value;
}
