// The keys or values of a source as rows. In a format with a registry, each record names the schema that it was written with.
import { BoundedMap } from "@moldau/base";
import { indexOfField, rowCodec, rowSchema, schemaOfColumns } from "@moldau/row-formats";
import { type Field, formatTraits, type Row, type RowCodec, ValueError } from "@moldau/rows";
import {
  type Codec,
  CodecError,
  type CompiledSchema,
  compileSchema,
  readFrame,
  type SchemaId,
  schemaHeaderName,
  type SchemaSource,
  writeSchemaId,
} from "@moldau/schema-codecs";
import { type DataFormat, type Source, SqlError } from "@moldau/sql";
import type { Serde, SerdeContext } from "@moldau/topology";
import { type RegistryPort, subjectOf } from "./ports";

export type Role = "key" | "value";
export type RowSerde = Serde<Row | null>;

/** For each serde. Producers choose the ids, so their number is not bounded otherwise. */
const READERS_MAX = 32;

export function formatOfRole(source: Source, role: Role): DataFormat {
  return role === "key" ? source.keyFormat : source.valueFormat;
}

export function requireRegistry(registry: RegistryPort | undefined, { name }: DataFormat): RegistryPort {
  if (registry) return registry;
  throw new SqlError(`The ${name} format needs a schema registry, but none is configured.`);
}

/** The codec of the message that a format names, or of the only type of another schema. */
export function codecOf(schema: SchemaSource, { fullName }: Pick<DataFormat, "fullName">): Codec {
  const compiled = compileSchema(schema);
  return compiled.codec(compiled.hasMessages ? fullName : undefined);
}

/** `columns` may be a part of the source's columns, if its format matches them by name. */
export function rowSerde(
  source: Source,
  role: Role,
  columns: readonly Field[],
  registry: RegistryPort | undefined,
): RowSerde {
  const format = formatOfRole(source, role);
  if (columns.length === 0) return { serialize: () => null, deserialize: () => (role === "key" ? null : []) };
  if (formatTraits[format.name].schemaType !== undefined) {
    return new RegistrySerde(format, columns, subjectOf(source.topic, role), requireRegistry(registry, format));
  }
  const { read, write } = rowCodec(format, columns);
  // Queries never change bytes in place, so Streams need not copy them.
  return {
    serialize: write as RowSerde["serialize"],
    deserialize: read as RowSerde["deserialize"],
    sharesBytes: false,
  };
}

interface Reader {
  readonly schema: SchemaSource;
  readonly compiled: CompiledSchema;
  /** One for each Protobuf message. */
  readonly codecs: Map<Codec, RowCodec>;
}

class RegistrySerde implements RowSerde {
  readonly sharesBytes = false;
  private readonly readers = new BoundedMap<number | string, Reader>(READERS_MAX);
  private writer: { readonly prefix: Uint8Array; readonly codec: RowCodec } | undefined;

  constructor(
    private readonly format: DataFormat,
    private readonly columns: readonly Field[],
    private readonly subject: string,
    private readonly registry: RegistryPort,
  ) {}

  async prepare({ use }: { use: string }): Promise<RowSerde> {
    if (use !== "source") await this.loadWriter();
    return this;
  }

  serialize(row: Row | null, context: SerdeContext): Uint8Array | null | Promise<Uint8Array | null> {
    if (!this.writer) return this.loadWriter().then(() => this.serialize(row, context));
    // The header of an input record would take precedence over the prefix.
    const { headers, isKey } = context;
    if (headers?.length) headers.splice(0, Infinity, ...headers.filter(({ name }) => name !== schemaHeaderName(isKey)));
    const payload = this.writer.codec.write(row!);
    return payload === null
      ? null
      : Buffer.concat([this.writer.prefix, typeof payload === "string" ? Buffer.from(payload) : payload]);
  }

  deserialize(bytes: Uint8Array | null, context: SerdeContext): Row | null | Promise<Row | null> {
    const { schemaId, open } = asValueError(() => readFrame(bytes!, context));
    const read = ({ schema, compiled, codecs }: Reader) =>
      asValueError(() => {
        const { codec, payload } = open(compiled);
        if (!codecs.has(codec)) codecs.set(codec, rowCodec(this.format, this.columns, rowSchema(schema, codec)));
        return codecs.get(codec)!.read(payload);
      });
    const reader = this.readers.get(schemaId.guid ?? schemaId.id);
    return reader ? read(reader) : this.loadReader(schemaId).then(read);
  }

  private async loadReader(schemaId: SchemaId): Promise<Reader> {
    const id = schemaId.guid ?? schemaId.id;
    const schema = await this.registry.schema(schemaId, this.subject);
    if (!schema) throw new ValueError(`the registry has no schema ${id}`);
    const { schemaType = "AVRO" } = schema;
    if (schemaType !== formatTraits[this.format.name].schemaType) {
      throw new ValueError(`schema ${id} is of type ${schemaType}, but the format is ${this.format.name}`);
    }
    // Records that were decoded ahead have waited for the same schema.
    const reader = this.readers.get(id) ?? {
      schema,
      compiled: asValueError(() => compileSchema(schema)),
      codecs: new Map(),
    };
    this.readers.set(id, reader);
    return reader;
  }

  private async loadWriter(): Promise<void> {
    const { format, columns, subject, registry } = this;
    const generated = format.schemaId === undefined ? schemaOfColumns(format, columns) : undefined;
    const id = format.schemaId ?? (await registry.register(subject, generated!));
    const schema = generated ?? (await registry.schema({ id }, subject));
    if (!schema) throw new SqlError(`The registry no longer has schema ${id} of subject ${subject}.`);
    const codec = codecOf(schema, format);
    this.writer = { prefix: writeSchemaId({ id }, codec), codec: rowCodec(format, columns, rowSchema(schema, codec)) };
  }
}

/** Whether a schema of this type has a place for every column, so that writing with it loses nothing. */
export function hasAllColumns(fields: readonly Field[], columns: readonly Field[]): boolean {
  return columns.every(({ name, type }) => {
    const field = fields[indexOfField(fields, name)];
    return field !== undefined && holds(field.type, type);
  });
}

function holds(outer: Field["type"], inner: Field["type"]): boolean {
  if (outer.kind === "STRUCT" && inner.kind === "STRUCT") return hasAllColumns(outer.fields, inner.fields);
  if (outer.kind === "ARRAY" && inner.kind === "ARRAY") return holds(outer.element, inner.element);
  if (outer.kind === "MAP" && inner.kind === "MAP") return holds(outer.value, inner.value);
  return outer.kind === inner.kind || (outer.kind === "BIGINT" && inner.kind === "INTEGER");
}

function asValueError<T>(work: () => T): T {
  try {
    return work();
  } catch (error) {
    throw error instanceof CodecError ? new ValueError(error.message, { cause: error }) : error;
  }
}
