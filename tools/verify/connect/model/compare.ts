// Compares change events and the copy made from them with their table.
import assert from "node:assert/strict";
import { formatJson, type SourceRecord, type Struct, type TableReader, type TopicComparison } from "@moldau/connect";
import { TopicRows } from "@moldau/connectors-kit";
import type { Row, Table } from "./schema";

/** What warnings have named. */
export interface Excuses {
  /** New columns that no record has. */
  readonly lacking: readonly string[];
  /** The table was truncated without an event. Its current rows must still be right. */
  readonly keepsOldRows: boolean;
}

/** Both lists are in the order of their ids. */
export function compareCopy(
  { name, id }: Pick<Table, "name" | "id">,
  { rows, copied: all, lacking, keepsOldRows }: Excuses & Record<"rows" | "copied", readonly Row[]>,
): void {
  const copied = keepsOldRows
    ? all.filter((each) => rows.some((row) => row[id] === each[id] && row["k"] === each["k"]))
    : all;
  const idsOf = (list: readonly Row[]): string => list.map((row) => row[id]).join();
  assert.ok(idsOf(copied) === idsOf(rows), `${name} has the rows ${idsOf(rows)}, and its copy ${idsOf(copied)}`);
  const brief = (value: unknown) => String(value).slice(0, 60);
  for (const [index, row] of rows.entries()) {
    for (const [column, value] of Object.entries(row)) {
      const other = copied[index]![column];
      assert.ok(
        value === other || lacking.includes(column),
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
    if (op === "r") continue;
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

/** The worker's part in a connector's check of a table. It is a subject of the test, which the sink's copy judges. */
export async function compareTopic(table: TableReader, all: readonly SourceRecord[]): Promise<TopicComparison> {
  const example = table.example!;
  const rows = new TopicRows({ original: example, received: example });
  const records = all.filter(({ topic }) => topic === example.topic);
  const followed = new Map(records.map((record) => [record, rows.follow(record)]));
  const written = new Map(compacted(records).map((record) => [formatJson(record.key), followed.get(record)]));
  let stale = 0;
  for await (const batch of table.records()) {
    for (const record of batch) {
      const cells = written.get(formatJson(record.key))?.map((cell, index) => rows.settle(cell, index));
      if (formatJson(cells) !== formatJson(rows.cellsOf(record))) stale++;
      written.delete(formatJson(record.key));
    }
  }
  return { stale, surplus: written.size };
}
