// Compares change events and the copy made from them with their table.
import assert from "node:assert/strict";
import { formatJson, type SourceRecord, type Struct } from "@moldau/connect";
import type { Row, Table } from "./schema";

/** Both lists are in the order of their ids. Nothing excuses a difference. */
export function compareCopy(
  { name, id }: Pick<Table, "name" | "id">,
  { rows, copied }: Record<"rows" | "copied", readonly Row[]>,
): void {
  const idsOf = (list: readonly Row[]): string => list.map((row) => row[id]).join();
  assert.ok(idsOf(copied) === idsOf(rows), `${name} has the rows ${idsOf(rows)}, and its copy ${idsOf(copied)}`);
  const brief = (value: unknown) => String(value).slice(0, 60);
  for (const [index, row] of rows.entries()) {
    for (const [column, value] of Object.entries(row)) {
      const other = copied[index]![column];
      assert.ok(
        value === other,
        `${name}.${column} of row ${row[id]} is ${brief(value)}, and in the copy ${brief(other)}`,
      );
    }
  }
}

/** A copy hides repeated changes. A change may repeat only if one of the positions in `replays` lies between the two records. */
export function checkRepeats(records: readonly SourceRecord[], replays: readonly number[]): void {
  const positions = new Map<string, number>();
  for (const [position, { topic, key = null, value }] of records.entries()) {
    const { op = "r", source, after = null } = (value ?? {}) as Struct;
    if (op === "r" || isIncremental(records[position]!)) continue;
    const { lsn, file, pos, row } = source as Struct;
    const change = formatJson([topic, key, op, lsn ?? [file!, pos!, row!], after]);
    const earlier = positions.get(change);
    const isReplay = replays.some((start) => earlier! < start && start <= position);
    assert.ok(earlier === undefined || isReplay, `a change is repeated without a crash: ${change.slice(0, 200)}`);
    positions.set(change, position);
  }
}

export function isIncremental({ value }: SourceRecord): boolean {
  return (value as { source?: Struct } | null)?.source?.snapshot === "incremental";
}

/** The number of keys that compaction would leave. */
export function compactedKeys(records: readonly SourceRecord[]): number {
  return compacted(records).length;
}

/** The last record of each key that compaction would leave, in their order. */
export function compacted(records: readonly SourceRecord[]): SourceRecord[] {
  const latest = new Map<string, SourceRecord>();
  for (const record of records) {
    latest.delete(formatJson(record.key));
    if ((record.value as Struct | null)?.op === "t") latest.clear();
    else if (record.value !== null) latest.set(formatJson(record.key), record);
  }
  return [...latest.values()];
}
