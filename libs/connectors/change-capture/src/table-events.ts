// Turns the changes of one table into records (RelationalChangeRecordEmitter, EventDispatcher).
import { isDeepStrictEqual } from "node:util";
import { literalHeader } from "@moldau/connect";
import type { Field, Header, Position, SourceItem, Struct, StructSchema, Value } from "@moldau/connect";
import { originHeader, type Placeholder } from "@moldau/connectors-kit";
import type { EventTime } from "./source-info";
import type { Row } from "./table";

/** A field of a key or a value, and the index of the column that it comes from. */
export interface ColumnField extends Field {
  readonly index: number;
  readonly map?: ((value: Value) => Value) | undefined;
  readonly placeholder?: Value | undefined;
}

export interface TableLayout {
  readonly topic: string;
  readonly keyFields: readonly ColumnField[];
  readonly valueFields: readonly ColumnField[];
  /** The fields of the primary key that only values have, because `message.key.columns` replaces it. */
  readonly rowIdFields: readonly string[];
  readonly keySchema: StructSchema | undefined;
  readonly envelopeSchema: StructSchema;
}

export interface EventOptions {
  readonly sourcePartition: Position;
  readonly skipped: ReadonlySet<string>;
  readonly tombstones: boolean;
  /** Whether tombstones name their table. */
  readonly namesOrigin: boolean;
  readonly skipUnchanged: boolean;
  /** The value that stands for a large column which the database has not sent. */
  readonly placeholder: Placeholder;
  onFirstRow(): void;
  onFirstEvent(): void;
  now(): EventTime;
  /** Counts an event in the current transaction, and returns its `transaction` field. */
  transaction(): Struct | null;
}

type Operation = "r" | "c" | "u" | "d" | "t";

/**
 * Each method appends the records of one change to `out`, or none if the operation is skipped. Only the last record has
 * the offset, so that a restart never continues between a delete event and its tombstone.
 */
export class TableEvents {
  private readonly keyOf: (row: Row) => Struct | null;
  private readonly structOf: (row: Row) => Struct;
  /** The fields in which a real value can equal the placeholder. */
  private readonly ambiguousFields: readonly ColumnField[];
  private hasRows = false;
  private hasEvents = false;
  private origin: Header | undefined;

  constructor(
    readonly layout: TableLayout,
    private readonly options: EventOptions,
  ) {
    this.keyOf = layout.keySchema ? compileStruct(layout.keyFields) : () => null;
    this.structOf = compileStruct(layout.valueFields);
    this.ambiguousFields = layout.valueFields.filter(({ schema }) => options.placeholder.in(schema) !== null);
  }

  get isSkipped(): boolean {
    return this.options.skipped.has("r");
  }

  /** A row of a snapshot. */
  read(out: SourceItem[], row: Row, source: Struct, offset?: Position): void {
    if (this.isSkipped) return;
    this.append(
      out,
      this.keyOf(row),
      this.envelope("r", null, this.structOf(row), source),
      offset,
      this.withLiterals(row),
    );
  }

  create(out: SourceItem[], row: Row, source: Struct, offset?: Position): void {
    if (this.options.skipped.has("c")) return;
    this.append(
      out,
      this.keyOf(row),
      this.envelope("c", null, this.structOf(row), source),
      offset,
      this.withLiterals(row),
    );
  }

  /** A change of the key becomes a delete event, a tombstone and a create event. */
  update(out: SourceItem[], before: Row | null, after: Row, source: Struct, offset?: Position): void {
    if (this.options.skipped.has("u")) return;
    const key = this.keyOf(after);
    const oldValue = before && this.structOf(before);
    const value = this.structOf(after);
    if (before && this.layout.keyFields.some(({ index }) => !isSame(before[index], after[index]))) {
      const oldKey = this.keyOf(before);
      const header = (name: string, value: Value): Header[] => [{ key: name, value, schema: this.layout.keySchema }];
      this.appendDelete(out, oldKey, oldValue, source, undefined, header("__debezium.newkey", key));
      const headers = this.withLiterals(after, header("__debezium.oldkey", oldKey));
      this.append(out, key, this.envelope("c", null, value, source), offset, headers);
    } else if (!this.options.skipUnchanged || !isDeepStrictEqual(oldValue, value)) {
      this.append(out, key, this.envelope("u", oldValue, value, source), offset, this.withLiterals(after));
    }
  }

  delete(out: SourceItem[], before: Row, source: Struct, offset?: Position): void {
    if (this.options.skipped.has("d")) return;
    this.appendDelete(out, this.keyOf(before), this.structOf(before), source, offset);
  }

  truncate(out: SourceItem[], source: Struct, offset?: Position): void {
    if (this.options.skipped.has("t")) return;
    this.append(out, null, this.envelope("t", null, null, source), offset);
  }

  /** Adds a header for each real value that a sink would take for a placeholder. */
  private withLiterals(row: Row, headers?: Header[]): Header[] | undefined {
    const { placeholder } = this.options;
    for (const { name, index, map } of this.ambiguousFields) {
      const value = row[index] ?? null;
      if (placeholder.matches(value) && (map === undefined || placeholder.matches(map(value))))
        (headers ??= []).push(literalHeader(name));
    }
    return headers;
  }

  private appendDelete(
    out: SourceItem[],
    key: Struct | null,
    before: Struct | null,
    source: Struct,
    offset: Position | undefined,
    headers?: Header[],
  ): void {
    const { tombstones } = this.options;
    this.append(out, key, this.envelope("d", before, null, source), tombstones ? undefined : offset, headers);
    if (!tombstones) return;
    const all = this.options.namesOrigin ? [...(headers ?? []), (this.origin ??= originHeader(source))] : headers;
    this.append(out, key, null, offset, all);
  }

  private envelope(op: Operation, before: Struct | null, after: Struct | null, source: Struct): Struct {
    if (!this.hasEvents) {
      this.hasEvents = true;
      this.options.onFirstEvent();
    }
    if (!this.hasRows && after !== null) {
      this.hasRows = true;
      this.options.onFirstRow();
    }
    const { ts_ms, ts_us, ts_ns } = this.options.now();
    const transaction = op === "r" ? null : this.options.transaction();
    return { before, after, source, transaction, op, ts_ms, ts_us, ts_ns };
  }

  private append(
    out: SourceItem[],
    key: Struct | null,
    value: Struct | null,
    sourceOffset: Position | undefined,
    headers?: Header[],
  ): void {
    const { topic, keySchema, envelopeSchema } = this.layout;
    out.push({
      topic,
      key,
      keySchema: key === null ? undefined : keySchema,
      value,
      valueSchema: value === null ? undefined : envelopeSchema,
      headers,
      sourcePartition: this.options.sourcePartition,
      sourceOffset,
    });
  }
}

function isSame(a: Value | undefined, b: Value | undefined): boolean {
  return a === b || isDeepStrictEqual(a, b);
}

/**
 * Generates the function that turns a row into a struct, such as `(row) => ({ "id": row[0], "name": row[1] })`. An object
 * literal is several times faster than assignments in a loop. Names enter the code only as JSON strings.
 */
function compileStruct(fields: readonly ColumnField[]): (row: Row) => Struct {
  const members = fields.map(({ name, index, map, placeholder = null }, position) => {
    const key = name === "__proto__" ? '["__proto__"]' : JSON.stringify(name);
    const value = map ? `fields[${position}].map(row[${index}])` : `row[${index}]`;
    if (placeholder === null) return `${key}: ${value}`;
    return `${key}: row[${index}] === undefined ? fields[${position}].placeholder : ${value}`;
  });
  const create = new Function("fields", `return (row) => ({ ${members.join(", ")} });`);
  return create(fields) as (row: Row) => Struct;
}
