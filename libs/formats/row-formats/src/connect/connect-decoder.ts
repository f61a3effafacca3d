// The rows in the records that Kafka Connect writes, whichever converter it has used. SQL and `moldau query` share this decoder.
// A record either names a registered schema by its id, or is JSON. Such JSON may be an envelope, `{"schema":…,"payload":…}`,
// which carries its own schema.
import { BoundedMap } from "@moldau/base";
import {
  type DataType,
  excerpt,
  type Field,
  FormatError,
  isEnvelope,
  parseEnvelopeSchema,
  type Row,
  TableTruncated,
  Types,
  type Value,
  ValueError,
} from "@moldau/rows";
import {
  type Codec,
  CodecError,
  type CompiledSchema,
  compileSchema,
  namesSchema,
  prefixedSchemaId,
  printJson,
  readFrame,
  type RecordPart,
  type SchemaId,
  type SchemaSource,
} from "@moldau/schema-codecs";
import { bufferOf } from "../bytes";
import { rowSchema } from "../row-schema";
import { connectJsonReader, membersOf, parseBytes, typeOfConnectSchema } from "./connect-json";
import { eventMembersOf } from "./event-members";

export type StructType = Extract<DataType, { kind: "STRUCT" }>;

/** `row` is null for a deletion. Records with one schema have the same object as their type, in which `logicalTypeIn` applies. */
export type ConnectRow =
  | { readonly type: StructType; readonly row: Row | null }
  | { readonly type: undefined; readonly row: Readonly<Record<string, unknown>> | null };

export interface ConnectDecoderOptions {
  /** Whether a record is one of Debezium's change events, whose row is the field `after`. */
  readonly hasEvents: boolean;
  /** If set, the fields of a row that match none of these may be NULL, which is faster. */
  readonly columns?: readonly Field[] | undefined;
  schemaOf(id: SchemaId): Promise<SchemaSource | undefined>;
}

/** A registered schema, with a reader for each of its codecs. A Protobuf schema has one codec for each message. */
interface Version {
  readonly source: SchemaSource;
  readonly compiled: CompiledSchema;
  readonly readers: Map<Codec, (payload: Uint8Array) => ConnectRow>;
  /** The reader of all records, if the schema is one of Avro. */
  readAvro?: (payload: Uint8Array) => ConnectRow;
}

/** Producers choose the schemas, so their number is not bounded otherwise. */
const SCHEMAS_MAX = 32;
/** The magic byte and the schema id before a payload. */
const PREFIX_BYTES = 5;
const CLOSING_BRACE = 0x7d;
const START = '{"schema":{';
const PAYLOAD = '},"payload":';
const NO_EVENT = "it is not a change event with the fields op and after; for plain rows, use the format 'connect'";

/** Decodes the keys or the values of one topic. */
export class ConnectDecoder {
  private readonly versions = new BoundedMap<number | string, Version>(SCHEMAS_MAX);
  private readonly envelopes = new BoundedMap<string, (payload: unknown) => ConnectRow>(SCHEMAS_MAX);
  private lastEnvelope: { readonly prefix: Buffer; read(payload: unknown): ConnectRow } | undefined;
  /** The fields of a record that are read. A type other than a struct stands for all fields within it. */
  private readonly target: readonly Field[] | undefined;

  constructor(private readonly options: ConnectDecoderOptions) {
    const { hasEvents, columns } = options;
    const after = { name: "after", type: columns ? Types.struct(columns) : Types.STRING };
    this.target = hasEvents ? [{ name: "op", type: Types.STRING }, after] : columns;
  }

  /** Returns a promise only if the record names a new schema. Fails with `ValueError`, or with the error of `schemaOf`. */
  decode(bytes: Uint8Array, part: RecordPart): ConnectRow | Promise<ConnectRow> {
    const prefixed = prefixedSchemaId(bytes, part);
    const readAvro = prefixed === undefined ? undefined : this.versions.get(prefixed)?.readAvro;
    if (readAvro) return readAvro(bytes.subarray(PREFIX_BYTES));
    if (!namesSchema(bytes, part)) return this.decodeJson(bufferOf(bytes));
    const { schemaId, open } = readFrame(bytes, part);
    const id = schemaId.guid ?? schemaId.id;
    const read = (version: Version) =>
      asValueError(() => {
        const { source, compiled, readers } = version;
        const { codec, payload } = open(compiled);
        if (!readers.has(codec)) readers.set(codec, this.readerOf(source, codec).read);
        if (isAvro(source)) version.readAvro = readers.get(codec)!;
        return readers.get(codec)!(payload);
      });
    const known = this.versions.get(id);
    if (known) return read(known);
    return this.options.schemaOf(schemaId).then((source) => {
      if (!source) throw new ValueError(`the registry has no schema ${id}`);
      if (!this.versions.has(id))
        this.versions.set(id, { source, compiled: asValueError(() => compileSchema(source)), readers: new Map() });
      return read(this.versions.get(id)!);
    });
  }

  /** The type of the rows of a registered schema. @throws ValueError */
  typeOf(source: SchemaSource): StructType {
    return asValueError(() => this.readerOf(source, compileSchema(source).codec()).type);
  }

  private readerOf(source: SchemaSource, codec: Codec) {
    // The columns would also choose the types of Protobuf's fields.
    const columns = isAvro(source) ? this.target : undefined;
    const { type, read } = rowSchema(source, codec, { opensBoxes: true, columns });
    const readJson = source.schemaType === "JSON" ? this.jsonReaderOf(type) : undefined;
    return this.rowsOf(type, readJson ? (payload: Uint8Array) => readJson(this.parse(bufferOf(payload))) : read);
  }

  private jsonReaderOf(type: DataType): (json: unknown) => Value {
    return connectJsonReader(type, this.target && Types.struct(this.target));
  }

  /** Parses JSON. For a change event, the result may have only the members `op` and `after`. */
  private parse(bytes: Buffer): unknown {
    return (this.options.hasEvents ? eventMembersOf(bytes) : undefined) ?? parseBytes(bytes);
  }

  private decodeJson(bytes: Buffer): ConnectRow {
    const { lastEnvelope } = this;
    // The schema is most of a record and rarely changes, so it is not parsed again if its bytes equal the last ones.
    if (lastEnvelope?.prefix.equals(bytes.subarray(0, lastEnvelope.prefix.length)) && bytes.at(-1) === CLOSING_BRACE)
      return lastEnvelope.read(this.parse(bytes.subarray(lastEnvelope.prefix.length, -1)));
    const json = this.parse(bytes);
    if (!isEnvelope(json)) return this.withoutSchema(json);
    if (json.schema === null) return this.withoutSchema(json.payload);
    const text = printJson(json.schema);
    if (!this.envelopes.has(text)) {
      const type = typeOfConnectSchema(parseEnvelopeSchema(json.schema));
      this.envelopes.set(text, this.rowsOf(type, this.jsonReaderOf(type)).read);
    }
    this.lastEnvelope = { prefix: Buffer.from(START + text.slice(1, -1) + PAYLOAD), read: this.envelopes.get(text)! };
    return this.lastEnvelope.read(json.payload);
  }

  private withoutSchema(json: unknown): ConnectRow {
    const record = json === null ? null : membersOf(json);
    const row = record && this.options.hasEvents ? rowAfter(record.op, record.after) : record;
    return { type: undefined, row: row === null ? null : membersOf(row) };
  }

  /** Wraps a reader of whole records so that it returns rows. For change events, the row is the field `after`. */
  private rowsOf<Input>(
    whole: DataType,
    read: (input: Input) => Value,
  ): { type: StructType; read: (input: Input) => ConnectRow } {
    if (whole.kind !== "STRUCT") throw new ValueError("its schema is not a struct");
    if (!this.options.hasEvents)
      return { type: whole, read: (input) => ({ type: whole, row: read(input) as Row | null }) };
    const [op, after] = ["op", "after"].map((name) => whole.fields.findIndex((field) => field.name === name)) as [
      number,
      number,
    ];
    const type = whole.fields[after]?.type;
    if (op < 0 || type?.kind !== "STRUCT") throw new ValueError(NO_EVENT);
    return {
      type,
      read(input) {
        const event = read(input) as Row | null;
        return { type, row: event && rowAfter(event[op], event[after] as Row | null) };
      },
    };
  }
}

const isAvro = ({ schemaType = "AVRO" }: SchemaSource) => schemaType === "AVRO";

/** Returns the row after a Debezium operation: d(elete), t(runcate), r(ead in a snapshot), c(reate) or u(pdate). */
function rowAfter<T>(operation: unknown, after: T): T | null {
  if (operation === "d") return null;
  if (operation === "t")
    throw new TableTruncated(
      "the table was truncated, but its topic keeps the rows; delete the topic, and take a new snapshot",
    );
  if (typeof operation !== "string" || after === null || after === undefined) throw new ValueError(NO_EVENT);
  if (operation === "r" || operation === "c" || operation === "u") return after;
  throw new ValueError(`the operation ${excerpt(operation)} is unknown`);
}

function asValueError<T>(work: () => T): T {
  try {
    return work();
  } catch (cause) {
    throw cause instanceof CodecError || cause instanceof FormatError
      ? new ValueError(cause.message, { cause })
      : cause;
  }
}
