// Columns from registered schemas, and schemas for columns.
import { rowSchema, schemaOfColumns } from "@moldau/row-formats";
import { type DataType, type Field, FormatError, formatTraits, Types } from "@moldau/rows";
import { CodecError, type SchemaSource } from "@moldau/schema-codecs";
import { SchemaRegistryError } from "@moldau/serdes";
import {
  type Column,
  columnsOf,
  type DataFormat,
  describeColumns,
  type Source,
  type Span,
  SqlError,
} from "@moldau/sql";
import { type RegisteredSchema, type RegistryPort, subjectOf } from "./ports";
import { codecOf, formatOfRole, hasAllColumns, requireRegistry, type Role } from "./row-serde";

/** The keys or the values of a topic, and the position in the statement at which errors about their schema are reported. */
export interface SchemaUse {
  readonly topic: string;
  readonly role: Role;
  readonly format: DataFormat;
  readonly registry: RegistryPort | undefined;
  readonly at: Span;
}

export function hasSchemas({ name }: DataFormat): boolean {
  return formatTraits[name].schemaType !== undefined;
}

/** The schema that the format names by its id, or else the subject's latest one. */
export async function registeredSchema({
  topic,
  role,
  format,
  registry,
  at,
}: SchemaUse): Promise<RegisteredSchema | undefined> {
  const port = requireRegistry(registry, format);
  const subject = subjectOf(topic, role);
  const { schemaId: id } = format;
  if (id === undefined) return port.latest(subject);
  const schema = await port.schema({ id }, subject);
  if (!schema) throw new SqlError(`The registry has no schema with the id ${id}.`, at);
  return { ...schema, id };
}

function isOfFormat({ schemaType = "AVRO" }: SchemaSource, { name }: DataFormat): boolean {
  return schemaType === formatTraits[name].schemaType;
}

function inStatement<T>(at: Span, work: () => T): T {
  try {
    return work();
  } catch (error) {
    throw error instanceof FormatError || error instanceof CodecError ? new SqlError(error.message, at) : error;
  }
}

/** The columns of a schema, with its own names. A bare key is ROWKEY, and a bare value is ROWVAL. */
export function columnsOfSchema(schema: SchemaSource, use: SchemaUse, isBare: boolean): Column[] {
  const { topic, role, format, at } = use;
  if (!isOfFormat(schema, format)) {
    throw new SqlError(
      `The ${role} schema of topic ${topic} is of type ${schema.schemaType ?? "AVRO"}, not ${format.name}.`,
      at,
    );
  }
  const { type } = inStatement(at, () => rowSchema(schema, codecOf(schema, format)));
  if (isBare) return [{ name: role === "key" ? "ROWKEY" : "ROWVAL", type, role }];
  if (type.kind === "STRUCT") return type.fields.map((field) => ({ ...field, role }));
  throw new SqlError(`The ${role} schema of topic ${topic} is not a record. Set WRAP_SINGLE_VALUE to false.`, at);
}

/** Names in upper case, so that they need no quotes. Names that differ only in case stay as they are. */
export function inUpperCase<F extends Field>(fields: readonly F[]): F[] {
  const counts = new Map<string, number>();
  for (const { name } of fields) counts.set(name.toUpperCase(), (counts.get(name.toUpperCase()) ?? 0) + 1);
  return fields.map((field) => ({
    ...field,
    name: counts.get(field.name.toUpperCase()) === 1 ? field.name.toUpperCase() : field.name,
    type: typeInUpperCase(field.type),
  }));
}

export function typeInUpperCase(type: DataType): DataType {
  if (type.kind === "STRUCT") return Types.struct(inUpperCase(type.fields));
  if (type.kind === "ARRAY") return Types.array(typeInUpperCase(type.element));
  return type.kind === "MAP" ? Types.map(type.key, typeInUpperCase(type.value)) : type;
}

function fits(schema: SchemaSource, use: SchemaUse, columns: readonly Column[]): boolean {
  const isBare = use.format.unwrapped === true;
  const fields = columnsOfSchema(schema, use, isBare);
  return hasAllColumns(isBare ? [{ ...fields[0]!, name: columns[0]!.name }] : fields, columns);
}

/** Registers schemas, and returns the source with their ids. */
export type Registration = (source: Source) => Promise<Source>;

/**
 * Chooses the schemas that a source is written with. Nothing is registered until the returned function is called. A query's
 * sink gets the schema of its columns. A declared source never changes an existing subject, which belongs to the topic's
 * producers.
 */
export async function planSchemas(
  source: Source,
  registry: RegistryPort | undefined,
  isSink: boolean,
  at: Span,
): Promise<Registration> {
  // Returns a function that registers the schema of the keys or values if necessary, and resolves with its id.
  const plan = async (role: Role): Promise<() => Promise<number | undefined>> => {
    const [format, columns] = [formatOfRole(source, role), columnsOf(source, role)];
    const use = { topic: source.topic, role, format, registry, at };
    if (columns.length === 0 || source.changeFormat) return async () => undefined;
    const generate = () => inStatement(at, () => schemaOfColumns(format, columns));
    if (!hasSchemas(format)) {
      // The call only checks that the format can hold the columns.
      generate();
      return async () => undefined;
    }
    const existing = await registeredSchema(use);
    if (format.schemaId !== undefined) {
      if (fits(existing!, use, columns)) return async () => format.schemaId;
      const fields = describeColumns(columnsOfSchema(existing!, use, format.unwrapped === true));
      throw new SqlError(
        `Schema ${format.schemaId} has (${fields}), which does not hold (${describeColumns(columns)}).`,
        at,
      );
    }
    if (existing && !isSink) return async () => (canWriteWith(existing, use, columns) ? existing.id : undefined);
    const schema = generate()!;
    return async () => (source.readOnly ? undefined : register(use, schema));
  };
  const [key, value] = [await plan("key"), await plan("value")];
  return async (created) => ({
    ...created,
    keyFormat: { ...created.keyFormat, schemaId: await key() },
    valueFormat: { ...created.valueFormat, schemaId: await value() },
  });
}

function canWriteWith(schema: SchemaSource, use: SchemaUse, columns: readonly Column[]): boolean {
  try {
    return fits(schema, use, columns);
  } catch (error) {
    if (error instanceof SqlError) return false;
    throw error;
  }
}

async function register({ topic, role, format, registry, at }: SchemaUse, schema: SchemaSource): Promise<number> {
  const subject = subjectOf(topic, role);
  try {
    return await requireRegistry(registry, format).register(subject, schema);
  } catch (error) {
    if (!(error instanceof SchemaRegistryError) || ![409, 422].includes(error.status)) throw error;
    throw new SqlError(`The registry rejects the schema of these columns for subject ${subject}: ${error.message}`, at);
  }
}
