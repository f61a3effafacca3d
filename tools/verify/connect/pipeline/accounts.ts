// The table that passes through the pipeline, the changes to it, and the form in which its copies are compared.
import assert from "node:assert/strict";
import type { PostgresServer } from "../../../support/connect/postgres-server";

/** A row as a change event holds it. Every update adds 1 to `version`, and no ID is used twice. */
export interface Account {
  readonly id: number;
  readonly version: number;
  readonly owner: string;
  readonly note: string | null;
  /** Decimal text or a number. */
  readonly balance: string | number;
  readonly active: boolean | number;
  /** ISO 8601 text. */
  readonly changed_at: string;
}

/** The text of each row, by ID. */
export type Rows = ReadonlyMap<number, string>;

/** The row that is inserted after all other changes. */
export const LAST_ID = 0;

export function accountsTable(rows: number): string {
  return `
    CREATE TABLE accounts (
      id serial PRIMARY KEY,
      version int NOT NULL DEFAULT 0,
      owner text NOT NULL DEFAULT 'Dvořák "' || left(md5(random()::text), 8) || E'" \\\\ 🌊',
      note text,
      balance numeric(12, 2) NOT NULL DEFAULT random() * 2e6 - 1e6,
      active boolean NOT NULL DEFAULT random() < 0.5,
      changed_at timestamptz(3) NOT NULL DEFAULT clock_timestamp());
    INSERT INTO accounts (note) SELECT CASE WHEN n % 3 = 0 THEN E'row\\t' || n END FROM generate_series(1, ${rows}) n`;
}

export function updateWhere(condition: string): string {
  return `
    UPDATE accounts SET version = version + 1, balance = balance + 0.01, active = NOT active,
      note = CASE WHEN note IS NULL THEN E'line\\nbreak' END, changed_at = clock_timestamp()
    WHERE ${condition};`;
}

/** One transaction that updates, deletes, renumbers and inserts rows all over the table. */
export function liveChanges(round: number, rows: number): string {
  const among = (count: number, salt: number): string => {
    const ids = Array.from({ length: count }, (_, i) => 1 + (((round * count + i) * 104_729 + salt) % rows));
    return `id IN (${ids.join()})`;
  };
  return `
    ${updateWhere(among(40, 0))}
    ${updateWhere("id IN (1, 2, 3)")}
    DELETE FROM accounts WHERE id > 3 AND ${among(4, 7_919)};
    UPDATE accounts SET id = DEFAULT WHERE id > 3 AND ${among(2, 15_485)};
    INSERT INTO accounts (note) SELECT 'round ${round}' FROM generate_series(1, 5)`;
}

export function textOf({ version, owner, note, balance, active, changed_at }: Account): string {
  return JSON.stringify([version, owner, note, Number(balance), Boolean(active), Date.parse(changed_at)]);
}

export function rowsOf(accounts: Iterable<Account>): Map<number, string> {
  const rows = new Map<number, string>();
  for (const account of accounts) rows.set(account.id, textOf(account));
  return rows;
}

export async function sourceRows(postgres: PostgresServer): Promise<Rows> {
  const columns = "id, version, owner, note, balance, active, to_json(changed_at) AS changed_at";
  return rowsOf(await postgres.query<Account>(`SELECT ${columns} FROM accounts`));
}

/** Returns a line for the report. @throws with the first differences */
export function assertSameRows({ source, copy }: { readonly source: Rows; readonly copy: Rows }): string {
  const different = [
    ...[...source.keys()].filter((id) => source.get(id) !== copy.get(id)),
    ...[...copy.keys()].filter((id) => !source.has(id)),
  ];
  const lines = different.slice(0, 10).map((id) => `${id}: ${source.get(id)} in PostgreSQL, but ${copy.get(id)}`);
  assert.ok(different.length === 0, `${different.length} rows differ:\n${lines.join("\n")}`);
  return `${copy.size} rows`;
}
