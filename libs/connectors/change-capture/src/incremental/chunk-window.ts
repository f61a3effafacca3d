import { fieldOf, formatJson, isLiteral, literalHeader, type SourceRecord, type Struct } from "@moldau/connect";
import { announcedCascades, lacksField } from "@moldau/connectors-kit";
import type { Chunk } from "./chunks";

/**
 * Holds a chunk until the stream has reached the log position at which the chunk was read. Rows for which the stream delivers
 * an event in the meantime are dropped, because a row of the chunk must not follow a newer event.
 */
export class ChunkWindow {
  /** The table's key has changed, so events cannot be matched with rows. */
  isOutdated = false;
  /** The rows by ID. The index is built on demand, because most chunks meet no event of their table. */
  private index: Map<string, SourceRecord[]> | undefined;

  constructor(readonly chunk: Chunk) {}

  get records(): readonly SourceRecord[] {
    return this.index ? [...this.index.values()].flat() : this.chunk.records;
  }

  private get rows(): Map<string, SourceRecord[]> {
    return (this.index ??= Map.groupBy(this.chunk.records, (record) => this.idOf(record)));
  }

  /**
   * Removes and returns all rows of the chunk if the event triggers a cascade into their table. They must be written before the event, or
   * they would undo the cascade.
   */
  takeBefore(event: SourceRecord): readonly SourceRecord[] {
    if (this.isOutdated || !announcedCascades(event)?.some(({ table }) => table === this.chunk.source.table)) return [];
    const { records } = this;
    this.rows.clear();
    return records;
  }

  /**
   * Drops the row that the event supersedes. If the event lacks large values, the row takes the values that the event has
   * instead.
   */
  observe(event: SourceRecord): void {
    const { topic, keyFields } = this.chunk.events.layout;
    if (event.topic !== topic || event.value === null) return;
    if ((event.value as Struct).op === "t") return this.rows.clear();
    const key = event.keySchema?.type === "struct" ? event.keySchema.fields : [];
    this.isOutdated ||=
      key.length !== keyFields.length || key.some(({ name }, index) => name !== keyFields[index]!.name);
    const id = this.idOf(event);
    const held = this.rows.get(id);
    if (held === undefined) return;
    const fields = Object.entries(rowOf(event));
    const known = fields.filter(([name]) => !lacksField(event, name));
    if (known.length === fields.length) return void this.rows.delete(id);
    // Only the chunk has the large values that the event lacks.
    const merge = (record: SourceRecord): SourceRecord => ({
      ...record,
      // Each field keeps the header that marks it as literal (literal-fields.ts), from the record that gives its value.
      headers: fields
        .filter(([name]) => isLiteral(lacksField(event, name) ? record : event, name))
        .map(([name]) => literalHeader(name)),
      value: { ...(record.value as Struct), after: { ...rowOf(record), ...Object.fromEntries(known) } },
    });
    this.rows.set(id, held.map(merge));
  }

  private idOf(record: SourceRecord): string {
    return formatJson([
      record.key ?? null,
      ...this.chunk.events.layout.rowIdFields.map((name) => fieldOf(rowOf(record), name)),
    ]);
  }
}

function rowOf({ value }: SourceRecord): Struct {
  return ((value as Struct).after ?? (value as Struct).before) as Struct;
}
