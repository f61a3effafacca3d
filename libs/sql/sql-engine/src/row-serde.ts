// The keys or values of a source as rows. In a format with a registry, each record names the schema that it was written with.
import { BoundedMap } from "@moldau/base";
import {
  indexOfField,
  type Misfit,
  type MisfitListener,
  resolvedRowSchema,
  rowCodec,
  rowSchema,
  schemaOfColumns,
} from "@moldau/row-formats";
import { type Field, formatTraits, hasMicros, type Row, type RowCodec, ValueError } from "@moldau/rows";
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
import {
  abbreviate,
  columnsOf,
  type DataFormat,
  fieldsWithin,
  isSystemColumn,
  type LogEntry,
  type Source,
  SqlError,
} from "@moldau/sql";
import type { Serde, SerdeContext } from "@moldau/topology";
import { changeSerde } from "./change-serde";
import { doubtsOf } from "./doubtful-rows";
import { type RegistryPort, subjectOf } from "./ports";

export type Role = "key" | "value";
export type RowSerde = Serde<Row | null>;
export type Warn = (message: string, details?: Pick<LogEntry, "isInexact" | "column">) => void;

/** `lacksMicros` is set if the column loses more than nanoseconds. */
type OnCutTime = (field: string, lacksMicros: boolean) => void;

/** The most readers that a serde keeps. Producers choose the ids, so their number is not bounded otherwise. */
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

/** Whether a serde can skip value columns. */
export function canSkipColumns({ valueFormat: { name } }: Source): boolean {
  return name === "JSON" || formatTraits[name].schemaType !== undefined;
}

/**
 * Returns the serde for the keys or values of a source. `columns` may be a subset of the source's columns, if its format
 * matches them by name. `warn` is called while a record is read that has a field or a type that inferred columns lack, or a
 * fraction in an integer column.
 */
export function rowSerde(
  source: Source,
  role: Role,
  columns: readonly Field[],
  registry: RegistryPort | undefined,
  warn?: Warn,
): RowSerde {
  if (source.changeFormat) return changeSerde(source, role, columns, registry, warn);
  const onFraction = (path: readonly string[]) =>
    warn?.(
      `${abbreviate(path.join("->") || columns[0]!.name)} has fractions in topic ${source.topic}, which its integer type cuts. Declare it as DOUBLE or DECIMAL.`,
      { isInexact: true },
    );
  const onCutTime: OnCutTime = (field, lacksMicros) => {
    const message = `${abbreviate(field)} has digits in topic ${source.topic} that its type cuts. To keep them, declare it as a STRUCT, such as STRUCT<seconds BIGINT, nanos INT>${source.valueFormat.name === "PROTOBUF" ? ", or as TIMESTAMP(6) or TIME(6) for microseconds" : ""}.`;
    if (lacksMicros && formatOfRole(source, role).rejectsMicros) throw new ValueError(message.slice(0, -1));
    warn?.(message);
  };
  const format = { ...formatOfRole(source, role), onFraction, onCutTime };
  if (columns.length === 0) return { serialize: () => null, deserialize: () => (role === "key" ? null : []) };
  const check = warn && doubtsOf(source, role, columns, warn);
  const onMisfit = warn && source.isInferred ? misfitListener(source, role, columns, warn) : undefined;
  if (formatTraits[format.name].schemaType !== undefined) {
    return new RegistrySerde(
      format,
      columns,
      subjectOf(source.topic, role),
      requireRegistry(registry, format),
      onMisfit,
      check,
    );
  }
  const { read, write } = rowCodec(format, columns, undefined, onMisfit);
  // Queries never change bytes in place, so Streams need not copy them.
  return {
    serialize: write as RowSerde["serialize"],
    deserialize: checked(read, check) as RowSerde["deserialize"],
    sharesBytes: false,
  };
}

function checked(read: RowCodec["read"], check: ReturnType<typeof doubtsOf>): RowCodec["read"] {
  if (!check) return read;
  return (bytes) => {
    const row = read(bytes);
    if (row) check(row, bytes);
    return row;
  };
}

/**
 * Returns a listener that warns of "misfits": fields that the inferred columns lack (kind "hidden"), and values that are not
 * strings in a column that was inferred as STRING.
 */
function misfitListener(
  source: Source,
  role: Role,
  columns: readonly Field[],
  warn: (message: string) => void,
): MisfitListener {
  // A query that names its columns does not miss another one, except a field that a system column hides.
  const readsAll = columns.length === columnsOf(source, role).length;
  const isBare = formatOfRole(source, role).unwrapped === true;
  const messages = new WeakMap<Misfit, string>();
  return (misfit) => {
    const { kind, path } = misfit;
    if (kind === "hidden" && path.length === 1 && !readsAll && !isSystemColumn(path[0]!.toUpperCase())) return;
    if (!messages.has(misfit)) {
      const fullPath = [...(isBare ? [columns[0]!.name] : []), ...path];
      // A record that has failed is read again with fewer fields.
      if (kind === "hidden" && hasField(columnsOf(source, role), fullPath) && !hasField(columns, fullPath)) return;
      const name = abbreviate(fullPath.join("->"));
      const problem =
        kind === "hidden"
          ? `Field ${name} is left out, because the columns inferred for topic ${source.topic} lack it.`
          : `${name} has values that are not strings, but its inferred type is STRING, so they are compared as text.`;
      messages.set(misfit, `${problem} Declare the columns with CREATE STREAM, or use moldau query.`);
    }
    warn(messages.get(misfit)!);
  };
}

function hasField(fields: readonly Field[], [name, ...rest]: readonly string[]): boolean {
  const field = fields[indexOfField(fields, name!)];
  return field !== undefined && (rest.length === 0 || hasField(fieldsWithin(field.type), rest));
}

/** What is needed to read the records that were written with one schema. */
interface Reader {
  readonly schema: SchemaSource;
  readonly compiled: CompiledSchema;
  /** The schema whose defaults, aliases or field numbers apply. */
  readonly target: SchemaSource | undefined;
  /** One for each Protobuf message. */
  readonly codecs: Map<Codec, RowCodec>;
}

/**
 * The serde of a format with a schema registry. It loads a schema when a record first names it, and returns a promise only
 * then.
 */
class RegistrySerde implements RowSerde {
  readonly sharesBytes = false;
  private readonly readers = new BoundedMap<number | string, Reader>(READERS_MAX);
  private writer: { readonly prefix: Uint8Array; readonly codec: RowCodec } | undefined;

  constructor(
    private readonly format: DataFormat & { readonly onCutTime: OnCutTime },
    private readonly columns: readonly Field[],
    private readonly subject: string,
    private readonly registry: RegistryPort,
    private readonly onMisfit: MisfitListener | undefined,
    private readonly check: ReturnType<typeof doubtsOf>,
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
    const read = ({ schema, compiled, target, codecs }: Reader) =>
      asValueError(() => {
        const { codec, payload } = open(compiled);
        if (!codecs.has(codec)) {
          codecs.set(
            codec,
            rowCodec(
              this.format,
              this.columns,
              resolvedRowSchema(schema, codec, target, {
                ...(!this.format.unwrapped && { columns: this.columns }),
                // A default would change the identity of keys that queries have stored.
                addsDefaults: !context.isKey,
                onCutTime: this.format.onCutTime,
              }),
              this.onMisfit,
            ),
          );
        }
        return checked(codecs.get(codec)!.read, this.check)(payload);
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
    const target = schemaType !== "JSON" && id !== this.format.schemaId ? await this.loadTarget() : undefined;
    // Records that were decoded ahead have waited for the same schema.
    const reader = this.readers.get(id) ?? {
      schema,
      target,
      compiled: asValueError(() => compileSchema(schema)),
      codecs: new Map(),
    };
    this.readers.set(id, reader);
    return reader;
  }

  /** A source has no schema id if its columns are not those of a registered schema. */
  private loadTarget(): Promise<SchemaSource | undefined> {
    const { format, subject, registry } = this;
    return format.schemaId === undefined ? registry.latest(subject) : registry.schema({ id: format.schemaId }, subject);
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

/** Whether a schema with these fields has a place for every column, so that writing with it loses nothing. */
export function hasAllColumns(fields: readonly Field[], columns: readonly Field[]): boolean {
  return columns.every(({ name, type }) => {
    const field = fields[indexOfField(fields, name)];
    return field !== undefined && holds(field.type, type);
  });
}

/** Whether every value of the type `inner` can be stored in the type `outer`. */
function holds(outer: Field["type"], inner: Field["type"]): boolean {
  if (outer.kind === "STRUCT" && inner.kind === "STRUCT") return hasAllColumns(outer.fields, inner.fields);
  if (outer.kind === "ARRAY" && inner.kind === "ARRAY") return holds(outer.element, inner.element);
  if (outer.kind === "MAP" && inner.kind === "MAP") return holds(outer.value, inner.value);
  if (outer.kind === inner.kind) return true;
  return outer.kind === "BIGINT" && (inner.kind === "INTEGER" || hasMicros(inner));
}

function asValueError<T>(work: () => T): T {
  try {
    return work();
  } catch (error) {
    throw error instanceof CodecError ? new ValueError(error.message, { cause: error }) : error;
  }
}
