// Reads the sink's table for `moldau connect verify`. Records pass through a temporary table with the same column types, at full precision, so
// that the database itself gives both sides the same text.
import { type ComparableRow, ConfigError, type CopyReader, formatJson, type SinkRecord } from "@moldau/connect";
import { compactJson } from "@moldau/connectors-kit";
import { shortestFloat, zoneOf } from "@moldau/rows";
import { connect, type ConnectionContext } from "../database/connect";
import type { Cell, Column } from "../database/database";
import { type Change, changeOf, type FieldValue } from "./changes";
import type { SinkSettings } from "./config";
import { statementsOf } from "./statements";
import { TargetTable } from "./target-table";

const BATCH_ROWS = 200;

export async function openCopy(
  context: ConnectionContext,
  settings: SinkSettings,
  sample: SinkRecord,
  fields: readonly string[],
): Promise<CopyReader> {
  // The rows come from the table itself, so a value that looks like a placeholder is data.
  const placeholder = { matches: () => false };
  const first = changeOf(sample, settings, placeholder) as Change;
  if (!settings["pk.mode"].startsWith("record_"))
    throw new ConfigError(
      "The rows of the copy cannot be matched, because the sink's pk.mode is neither record_key nor record_value.",
    );
  // The end of the job closes the connection, also after an error here.
  const database = await connect(context, { writes: true });
  const table = new TargetTable(database, first.table, settings, context.log);
  await table.describe();
  const compared = first.others.filter(({ name }) => fields.includes(name));
  const all = [...first.keys, ...compared];
  const missing = all.find(({ name }) => !table.columnOf(name));
  if (missing)
    throw new ConfigError(
      `The copy ${first.table} ${table.exists ? `has no column ${missing.name}` : "does not exist"}. An incremental snapshot fills it.`,
    );
  const columns = new Map(
    all.map(({ name }) => [name, { ...table.columnOf(name)!, isGenerated: false, isAlwaysIdentity: false }]),
  );
  const list = [...columns.values()].map(({ quoted }) => `t.${quoted}`).join(", ");
  const scratch = {
    quoted: `${database.dialect === "postgresql" ? "pg_temp." : ""}moldau_verify`,
    columnOf: (field: string) => columns.get(field),
  };
  await database.execute(`CREATE TEMPORARY TABLE ${scratch.quoted} AS SELECT ${list} FROM ${table.quoted} t LIMIT 0`);
  const forms = all.map((field) => formOf(field, columns.get(field.name)!));
  // A column that rounds would round both sides alike, and hide the loss.
  for (const [index, { name }] of all.entries()) {
    const { quoted, kind } = columns.get(name)!;
    if (index < first.keys.length || (forms[index] !== "time" && forms[index] !== "double")) continue;
    const type = database.typeName({ kind: forms[index] === "double" ? "float64" : kind });
    const clause = database.dialect === "postgresql" ? `ALTER ${quoted} TYPE` : `MODIFY ${quoted}`;
    await database.execute(`ALTER TABLE ${scratch.quoted} ${clause} ${type}`);
  }

  async function* read(from: string): AsyncGenerator<ComparableRow[]> {
    for await (const { rows } of database.select(`SELECT ${list} FROM ${from} t`, BATCH_ROWS)) {
      yield rows.map((row) => {
        const texts = row.map((cell, index) => textOf(cell, forms[index]));
        return {
          key: formatJson(new Map(first.keys.map(({ name }, index) => [name, texts[index]!]))),
          cells: texts.slice(first.keys.length),
        };
      });
    }
  }
  async function throughScratch(records: readonly SinkRecord[], replaced: Partial<Change>): Promise<ComparableRow[]> {
    const changes = records.flatMap((record) => {
      const change = changeOf(record, settings, placeholder);
      return typeof change === "string" || change.table !== first.table ? [] : { ...change, ...replaced };
    });
    await database.execute(`TRUNCATE TABLE ${scratch.quoted}`);
    for (const { sql } of statementsOf(changes, {
      database,
      table: scratch,
      mode: "insert",
      zone: zoneOf(settings["db.timezone"]),
    }))
      await database.execute(sql);
    const rows: ComparableRow[] = [];
    for await (const batch of read(scratch.quoted)) rows.push(...batch);
    return rows;
  }
  return {
    name: first.table,
    columns: compared.map(({ name }) => name),
    rows: () => read(table.quoted),
    rowsOf: (records) => throughScratch(records, {}),
    // A delete has only a key, so the sample's values fill the required columns.
    keysOf: async (records) =>
      (await throughScratch(records, { kind: "write", others: compared })).map(({ key }) => key),
    close: () => database.close(),
  };
}

type Form = "json" | "time" | "double" | undefined;

function formOf({ schema }: FieldValue, { kind, nativeName }: Column): Form {
  if (schema?.name === "io.debezium.data.Json") return "json";
  if (kind === "time" || kind === "timestamp" || kind === "instant") return "time";
  return schema?.type === "float64" && (nativeName === "float4" || nativeName === "float") ? "double" : undefined;
}

/** MySQL's JSON has spaces in a snapshot, and none in the binlog. Its times have as many digits as their column. */
function textOf(cell: Cell, form: Form): string | null {
  if (typeof cell !== "string") return cell && Buffer.from(cell).toString("hex");
  if (form === "time") return cell.replace(/(?:\.|(\.\d*[1-9]))0*$/, "$1");
  // MySQL returns a float with the digits of a double.
  if (form === "double")
    return String(Math.fround(Number(cell)) === Number(cell) ? shortestFloat(Number(cell)) : Number(cell));
  return form === "json" ? compactJson(cell) : cell;
}
