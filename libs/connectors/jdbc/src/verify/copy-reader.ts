// Reads the sink's table for `moldau connect verify`. It takes only the names of tables and columns from the sink.
import { type ComparableRow, ConfigError, type CopyReader, errorKindOf, type SinkRecord } from "@moldau/connect";
import { connect, type ConnectionContext } from "../database/connect";
import type { Database } from "../database/database";
import { type Change, changeOf, generatedFields, sourceTableOf } from "../sink/changes";
import type { SinkSettings } from "../sink/config";
import { canonical } from "../sink/schema/column-types";
import { SchemaRecords } from "../sink/schema/schema-records";
import { TargetTable } from "../sink/target-table";
import { comparerOf } from "./comparers";
import { summedCopy } from "./summed-copy";

const BATCH_ROWS = 200;

/**
 * Opens the target table of a sample record. The reader brings both the table's rows and the source's records into the same
 * comparable form: a key, and a text for each of `fields`. A row's *locator* is an SQL condition with which a repair can
 * delete it.
 */
export async function openCopy(
  context: ConnectionContext,
  settings: SinkSettings,
  sample: SinkRecord,
  fields: readonly string[],
): Promise<CopyReader> {
  if (!settings["pk.mode"].startsWith("record_"))
    throw new ConfigError(
      "The rows of the copy cannot be matched, because the sink's pk.mode is neither record_key nor record_value.",
    );
  // The end of the job closes the connection, also after an error here.
  const database = await connect(context, { writes: true, hasIsoIntervals: true });
  return readerOf({ context, settings, database }, sample, fields);
}

/** Compares the table's columns with those of the source. Only a copy has a record of the types that they should have. */
async function schemaDifferencesOf(
  table: TargetTable,
  change: Change,
  { context, settings }: { context: ConnectionContext; settings: SinkSettings },
): Promise<Pick<CopyReader, "extraColumns" | "otherTypes">> {
  const written = new Set([...change.keys, ...change.others].map(({ name }) => table.columnOf(name)?.name));
  const extra = table.allColumns.map(({ name }) => name).filter((name) => !written.has(name));
  const source = settings["source.connector"] && table.exists ? sourceTableOf(change) : undefined;
  const records = new SchemaRecords(table.database, context.connectorName);
  // An account that may not create the table of these records has none.
  const known = await (source === undefined ? undefined : records.read(source))?.catch((error: unknown) => {
    if (errorKindOf(error) === "retriable") throw error;
    return undefined;
  });
  const dropped = table.droppedColumns(change, known).map(({ name }) => name);
  const otherTypes = (known?.columns ?? []).flatMap(({ name, type }) => {
    const column = table.columnOf(name);
    const [found, expected] = [canonical(column?.definition ?? type), canonical(type)];
    return found === expected || !written.has(column?.name) ? [] : { column: column!.name, found, expected };
  });
  return {
    extraColumns: extra.length > 0 ? { dropped, others: extra.filter((name) => !dropped.includes(name)) } : undefined,
    otherTypes: otherTypes.length > 0 ? otherTypes : undefined,
  };
}

async function readerOf(
  target: { context: ConnectionContext; settings: SinkSettings; database: Database },
  sample: SinkRecord,
  fields: readonly string[],
): Promise<CopyReader> {
  const { context, settings, database } = target;
  // The rows come from the table itself, so a value that looks like a placeholder is data.
  const placeholder = { matches: () => false };
  const first = changeOf(sample, settings, placeholder) as Change;
  const table = new TargetTable(database, first.table, settings, context.log);
  await table.describe();
  // The sink leaves out a generated column that it cannot add.
  const omitted = generatedFields(first).filter((name) => table.exists && !table.columnOf(name));
  const compared = first.others.filter(({ name }) => fields.includes(name) && !omitted.includes(name));
  const readColumns = [...first.keys, ...compared].map(({ name, schema }) => {
    const column = table.columnOf(name);
    return {
      name,
      column,
      comparer: comparerOf(schema, column ?? { kind: "string" }, { zone: table.zone, dialect: database.dialect }),
    };
  });

  const keyNames = first.keys.map(({ name }) => `${JSON.stringify(name)}:`);
  const rowOfTexts = (texts: readonly (string | null)[]): ComparableRow => ({
    key: `{${keyNames.map((name, index) => name + JSON.stringify(texts[index])).join()}}`,
    cells: texts.slice(first.keys.length),
  });
  const expectedRows = (records: readonly SinkRecord[], columnCount: number): ComparableRow[] =>
    records.flatMap((record) => {
      const change = changeOf(record, settings, placeholder);
      if (change?.table !== first.table) return [];
      const values = new Map([...change.keys, ...change.others].map(({ name, value }) => [name, value]));
      return rowOfTexts(
        readColumns
          .slice(0, columnCount)
          .map(({ name, comparer }) =>
            (values.get(name) ?? null) === null ? null : comparer.ofValue(values.get(name)!),
          ),
      );
    });

  // A checksum compares the times as they are stored.
  const summed =
    settings["db.timezone"] === "UTC" ? summedCopy(table, { keys: first.keys, others: compared }) : undefined;

  return {
    name: first.table,
    checksums: summed?.checksums,
    sibling: (...other) => readerOf(target, ...other),
    columns: compared.map(({ name }) => name),
    ...(await schemaDifferencesOf(table, first, target)),
    async *rows({ withLocators = false, range } = {}) {
      if (!table.exists) return;
      const list = readColumns.map(({ column, comparer }) =>
        column ? (comparer.select?.(`t.${column.quoted}`) ?? `t.${column.quoted}`) : "NULL",
      );
      const keys = withLocators ? readColumns.slice(0, first.keys.length).flatMap(({ column }) => column ?? []) : [];
      list.push(...keys.map(({ quoted }) => `t.${quoted}`));
      const from = range ? summed!.from(range) : `FROM ${table.quoted} t`;
      for await (const { rows } of database.select(`SELECT ${list.join(", ")} ${from}`, BATCH_ROWS))
        yield rows.map((cells) => {
          const row = rowOfTexts(
            readColumns.map(({ comparer }, at) => (cells[at] === null ? null : comparer.ofCell(cells[at]!))),
          );
          if (!withLocators) return row;
          const tests = keys.map((column, index) => {
            const cell = cells[readColumns.length + index] ?? null;
            return `${column.quoted} ${cell === null ? "IS" : "="} ${database.literal(cell, column)}`;
          });
          // Without a column of the key, no condition could tell the rows apart.
          return { ...row, locator: keys.length === first.keys.length ? `(${tests.join(" AND ")})` : "1 = 0" };
        });
    },
    async rowsOf(records) {
      // The sink creates tables and columns with their first row.
      const missing = records.length > 0 && readColumns.find(({ column }) => !column);
      if (!missing) return expectedRows(records, readColumns.length);
      throw new ConfigError(
        `The copy ${first.table} ${table.exists ? `has no column ${missing.name}` : "does not exist"}. An incremental snapshot fills it.`,
      );
    },
    keysOf: async (records) => expectedRows(records, first.keys.length).map(({ key }) => key),
    async create(example) {
      const created = new TargetTable(database, first.table, settings, context.log);
      if (!table.exists) await created.adapt(changeOf(example, settings, placeholder) as Change);
    },
    close: () => database.close(),
  };
}
