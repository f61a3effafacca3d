/**
 * MySQL logs no rows for the actions of foreign keys, such as ON DELETE CASCADE. With `provide.cascade.metadata`, an event
 * that triggers such actions gets a header with the foreign keys, so that a sink can perform them itself.
 */
import { isDeepStrictEqual } from "node:util";
import type { Header, SourceItem, SourceRecord } from "@moldau/connect";
import { cascadesFrom, cascadesHeader, type ForeignKey } from "@moldau/connectors-kit";
import type { RawRow, TableDefinition } from "../columns/definition";

/** Names the foreign keys in the events of one table that set off their actions. */
export class Cascades {
  static of(definition: TableDefinition, all: readonly ForeignKey[]): Cascades | undefined {
    const keys = cascadesFrom(definition.name, all);
    return keys.length > 0 ? new Cascades(definition, keys) : undefined;
  }

  private readonly header: Header;
  private readonly referencedIndexes: readonly number[];

  private constructor({ name, columns }: TableDefinition, keys: readonly ForeignKey[]) {
    const referenced = keys.flatMap(({ parent, parentColumns }) => (parent === name ? parentColumns : []));
    this.header = cascadesHeader(keys);
    this.referencedIndexes = columns.flatMap((column, index) => (referenced.includes(column.name) ? index : []));
  }

  /**
   * Adds the header to `out[at]`, which is the change's first record if it has any. A session that checks no foreign keys
   * triggers no actions.
   */
  announce(
    out: SourceItem[],
    at: number,
    { before, after }: Record<"before" | "after", RawRow | null>,
    { areChecked }: { areChecked: boolean },
  ): void {
    const record = out[at] as SourceRecord | undefined;
    if (record === undefined || before === null) return;
    if (after && this.referencedIndexes.every((index) => isDeepStrictEqual(before[index], after[index]))) return;
    out[at] = { ...record, headers: [...(record.headers ?? []), areChecked ? this.header : cascadesHeader([])] };
  }
}
