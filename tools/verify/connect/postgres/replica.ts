import assert from "node:assert/strict";
import type { PostgresServer } from "../../../support/connect/postgres-server";

type Row = Record<string, unknown>;

export interface Envelope {
  readonly op: string;
  readonly before: Row | null;
  readonly after: Row | null;
  readonly source: { readonly table: string; readonly snapshot: string | null; readonly lsn: number };
  readonly transaction: { readonly total_order: number } | null;
}

/** Three tables with different keys. Every update adds 1 to `version`. */
export function accountTables(rows: number): string {
  const table = (name: string, id: string, value: string): string => `
    CREATE TABLE ${name} (region int DEFAULT 0, id ${id}, version int DEFAULT 0, note text DEFAULT repeat('x', 100),
      PRIMARY KEY (region, id));
    INSERT INTO ${name} (region, id) SELECT n % 2, ${value} FROM generate_series(1, ${rows}) n;`;
  return [
    table("numbers", "int", "n"),
    // This collation orders the keys differently from their bytes.
    table("words", 'text COLLATE "en-x-icu"', "translate(md5(n::text), 'ace1', 'ACÉ''')"),
    table("uuids", "uuid", "md5(n::text)::uuid"),
  ].join("");
}

/** One transaction that updates, deletes, inserts and moves rows all over the tables of `accountTables`. */
export function accountChanges(round: number, share: number): string {
  const some = (salt: string): string => `hashtext(id::text || '${salt}${round}') % ${share} = 0`;
  const fresh = { numbers: `-${round} * 10 - n`, words: `md5('${round}.' || n)`, uuids: `md5('${round}.' || n)::uuid` };
  return Object.entries(fresh)
    .map(
      ([table, id]) => `
        UPDATE ${table} SET version = version + 1 WHERE ${some("update")};
        UPDATE ${table} SET region = 1 - region, version = version + 1 WHERE ${some("move")};
        DELETE FROM ${table} WHERE ${some("delete")};
        INSERT INTO ${table} (region, id) SELECT n % 2, ${id} FROM generate_series(1, 4) n;`,
    )
    .join("");
}

/** Applies the events for `accountTables`. If it is strict, it throws at the first repeated or missing event. */
export class Replica {
  readonly counts: Record<string, number> = { r: 0, c: 0, u: 0, d: 0 };
  private readonly versions = new Map<string, number>();

  constructor(private readonly isStrict: boolean) {}

  apply({ op, before, after, source }: Envelope): void {
    const row = (after ?? before)!;
    const key = `${source.table} ${String(row.region)} ${String(row.id)}`;
    const known = this.versions.get(key);
    const isExpected = op === "u" ? known === (row.version as number) - 1 : (known === undefined) === (op !== "d");
    if (this.isStrict && !isExpected) {
      assert.fail(`The event ${op} for ${key} has version ${String(row.version)}, but the replica has ${known}.`);
    }
    if (op === "d") this.versions.delete(key);
    else this.versions.set(key, row.version as number);
    this.counts[op]!++;
  }

  async assertEquals(server: PostgresServer, database: string): Promise<void> {
    const selects = ["numbers", "words", "uuids"].map(
      (name) => `SELECT concat_ws(' ', '${name}', region, id) AS key, version FROM ${name}`,
    );
    const rows = await server.query<{ key: string; version: number }>(selects.join(" UNION ALL "), database);
    for (const { key, version } of rows) assert.equal(this.versions.get(key), version, `the version of ${key}`);
    assert.equal(this.versions.size, rows.length, "the number of rows");
  }
}
