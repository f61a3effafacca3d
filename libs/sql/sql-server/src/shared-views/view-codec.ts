// Converts between the rows of a view and the records of its topic, whose bytes are held as Latin-1 ("binary") strings.
// Decoding must be synchronous, so `learn` loads the schema of each record in advance. One sample record is kept for each
// schema, with which the codec of a replacing query loads the same schemas.
import { formatTraits, type Row, type Value } from "@moldau/rows";
import { type Column, columnsOf, type Source } from "@moldau/sql";
import { formatOfRole, type RegistryPort, type Role, rowSerde } from "@moldau/sql-engine";
import { binaryOf, bytesOf, type StoredRow, type ViewRecord } from "./published-rows";

/** The magic byte and the id of a schema. */
const FRAME_BYTES = 5;

/** The codec of the keys, or of the values. */
class RoleCodec {
  /** A record for each schema that has occurred. Undefined if the format has no schemas. */
  readonly samples: Map<string, string> | undefined;
  private readonly serde: ReturnType<typeof rowSerde>;
  private readonly context: { readonly topic: string; readonly isKey: boolean };

  constructor(sink: Source, role: Role, columns: readonly Column[], registry: RegistryPort | undefined) {
    this.serde = rowSerde(sink, role, columns, registry);
    this.context = { topic: sink.topic, isKey: role === "key" };
    this.samples = formatTraits[formatOfRole(sink, role).name].schemaType === undefined ? undefined : new Map();
  }

  async prepare(former: RoleCodec | undefined, use: "sink" | "source"): Promise<void> {
    await this.serde.prepare?.({ ...this.context, use });
    for (const sample of former?.samples?.values() ?? []) await this.learn(sample);
  }

  learn(binary: string | null): Promise<void> | undefined {
    if (binary === null || !this.samples || this.samples.has(binary.slice(0, FRAME_BYTES))) return undefined;
    return Promise.resolve(this.serde.deserialize(bytesOf(binary), this.context)).then(
      () => void this.samples!.set(binary.slice(0, FRAME_BYTES), binary),
    );
  }

  encode(row: Row): string {
    try {
      return binaryOf(this.serde.serialize(row, this.context) as Uint8Array | string);
    } catch (cause) {
      const problem = `A row does not fit the format of topic ${this.context.topic}: ${(cause as Error).message}`;
      throw new Error(`${problem}. Correct the row, or create the view with another format.`, { cause });
    }
  }

  decode(binary: string): Row {
    return this.serde.deserialize(bytesOf(binary), this.context) as Row;
  }
}

export class ViewCodec {
  readonly keys: RoleCodec;
  readonly values: RoleCodec;
  /** For each column, whether it is decoded from the key or the value, or not at all. */
  private readonly roles: readonly (Column["role"] | undefined)[];

  private constructor(
    private readonly sink: Source,
    private readonly registry: RegistryPort | undefined,
    values = columnsOf(sink, "value"),
  ) {
    this.keys = new RoleCodec(sink, "key", columnsOf(sink, "key"), registry);
    this.values = new RoleCodec(sink, "value", values, registry);
    this.roles = sink.columns.map((column) =>
      column.role === "key" || values.includes(column) ? column.role : undefined,
    );
  }

  /** Opens a codec that can read all records that `former` could. */
  static async open(sink: Source, registry: RegistryPort | undefined, former?: ViewCodec): Promise<ViewCodec> {
    const codec = new ViewCodec(sink, registry);
    await codec.keys.prepare(former?.keys, "sink");
    await codec.values.prepare(former?.values, "sink");
    return codec;
  }

  /** Returns a reader of the records so far, which skips the value columns that are not at these positions. */
  async readerOf(positions: readonly number[]): Promise<Pick<ViewCodec, "rowOf">> {
    const values = this.sink.columns.filter(({ role }, position) => role === "value" && positions.includes(position));
    const codec = new ViewCodec(this.sink, this.registry, values);
    await codec.keys.prepare(this.keys, "source");
    await codec.values.prepare(this.values, "source");
    return codec;
  }

  /** Returns a promise if the record has a new schema. */
  learn({ key, value }: ViewRecord): Promise<unknown> | undefined {
    const [ofKey, ofValue] = [this.keys.learn(key), this.values.learn(value)];
    return (ofKey ?? ofValue) && Promise.all([ofKey, ofValue]);
  }

  /** Returns the values in the order of `rowFieldsOf`. A stored row has no position in its topic. */
  rowOf(stored: StoredRow): Row {
    const [key, value] = [this.keys.decode(stored.key), this.values.decode(stored.value)];
    let [inKey, inValue] = [0, 0];
    const { roles } = this;
    // ROWTIME, ROWPARTITION and ROWOFFSET follow the columns.
    const row = new Array<Value>(roles.length + 3);
    for (let index = 0; index < row.length; index++) {
      const role = index < roles.length ? roles[index] : undefined;
      if (role === undefined) row[index] = null;
      else row[index] = role === "key" ? key[inKey++]! : value[inValue++]!;
    }
    row[roles.length] = stored.timestampMs;
    return row;
  }
}
