// Tables that change all the time, and a copy of them that accepts only an exact sequence of events.
import assert from "node:assert/strict";
import { setTimeout as delay } from "node:timers/promises";
import type { MysqlServer } from "../../../support/connect/mysql-server";
import type { Change } from "./local-task";
import { createDatabase, run } from "./scenario";

/** The column `k` makes each row unique. It is the whole primary key, a part of it, or not indexed. */
const keys = {
  by_number: "PRIMARY KEY (k)",
  by_text: "PRIMARY KEY (name, k)",
  by_time: "PRIMARY KEY (made, tag, price, k)",
  by_kind: "PRIMARY KEY (kind, flag, weight, k)",
  keyless: "INDEX (k)",
};
const TABLES = Object.keys(keys);

export function seededRandom(seed: number): (below: number) => number {
  return (below) => (seed = (seed * 48_271) % 2_147_483_647) % below;
}

/** The names differ in case and accents, so their collation sorts them differently from their bytes. */
const rowOf = (k: number): string => `(${k}, '${"aBcDÉfgH"[k % 8]}${k % 50}', 0)`;

export class Workload {
  private nextKey: number;
  private isStopped = false;
  private running: Promise<void> | undefined;

  constructor(
    private readonly server: MysqlServer,
    readonly database: string,
    private readonly rowsPerTable: number,
  ) {
    this.nextKey = 2 * rowsPerTable;
  }

  async create(): Promise<void> {
    const columns = `k INT NOT NULL, name VARCHAR(20) NOT NULL, version INT NOT NULL,
      made DATETIME(3) NOT NULL DEFAULT '2020-01-01', tag VARBINARY(4) NOT NULL DEFAULT '', price DECIMAL(6,2) NOT NULL DEFAULT 0,
      kind ENUM('z', 'a', 'm') NOT NULL DEFAULT 'a', flag BIT(9) NOT NULL DEFAULT 0, weight FLOAT NOT NULL DEFAULT 0`;
    const rows = Array.from({ length: this.rowsPerTable }, (_, index) => rowOf(2 * index));
    const statements = Object.entries(keys).flatMap(([table, key]) => [
      `CREATE TABLE ${table} (${columns}, ${key})`,
      `INSERT INTO ${table} (k, name, version) VALUES ${(table === "keyless" ? rows.slice(0, 600) : rows).join(",")}`,
    ]);
    await createDatabase(this.server, this.database, [
      ...statements,
      "UPDATE by_time SET made = made + INTERVAL k % 7 * 1000 MICROSECOND, tag = UNHEX(HEX(k % 5 * 60)), price = k % 11 - 5.5",
      "UPDATE by_kind SET kind = 1 + k % 3, flag = k % 7 * 50, weight = (k % 11 - 5) / 10",
      "CREATE TABLE the_end (k INT PRIMARY KEY)",
    ]);
  }

  /** One transaction with inserts, updates, changes of keys, and deletes. Some have a thousand changes. */
  async change(random: (below: number) => number): Promise<void> {
    const statements = Array.from({ length: 6 }, () => {
      const table = `${this.database}.${TABLES[random(TABLES.length)]}`;
      const from = random(2 * this.rowsPerTable);
      const range = (width: number): string => `WHERE k BETWEEN ${from} AND ${from + width}`;
      return [
        `INSERT INTO ${table} (k, name, version) VALUES ${rowOf(this.nextKey++)}`,
        `UPDATE ${table} SET version = version + 1 ${range(random(12) === 0 ? 2000 : 30)}`,
        `UPDATE ${table} SET k = ${this.nextKey++ * (random(2) ? 1 : -1)}, name = 'moved', price = 9 ${range(9)} ORDER BY k LIMIT 1`,
        `DELETE FROM ${table} ${range(4)}`,
      ][random(4)]!;
    });
    await run(this.server, ["BEGIN", ...statements, "COMMIT"]);
  }

  /** Changes the tables until `stop`, and continues after the server was down. */
  start(seed: number, pauseMs: number): void {
    const random = seededRandom(seed);
    this.running = (async () => {
      while (!this.isStopped) {
        await this.change(random).catch((error: { fatal?: boolean }) => assert.ok(error.fatal, error as Error));
        await delay(pauseMs);
      }
    })();
  }

  async stop(): Promise<void> {
    this.isStopped = true;
    await this.running;
  }

  /** Writes the row after which a `Replica` is complete. */
  async end(): Promise<void> {
    await this.stop();
    await this.server.query(`INSERT INTO ${this.database}.the_end VALUES (1)`);
  }

  /** Compares the replica with the tables, row by row. Returns the number of rows. */
  async check(replica: Replica): Promise<number> {
    const expected = new Map<string, string>();
    for (const table of TABLES) {
      const rows = await this.server.query(`SELECT k, name, version FROM ${this.database}.${table}`);
      for (const row of rows) expected.set(...entryOf(table, row));
    }
    const differing = [...expected.keys(), ...replica.rows.keys()].filter(
      (key) => expected.get(key) !== replica.rows.get(key),
    );
    assert.deepEqual(differing.slice(0, 10), [], `${differing.length} rows differ`);
    return expected.size;
  }
}

function entryOf(table: unknown, { k, name, version }: Record<string, unknown>): [string, string] {
  return [`${table}/${k}`, `${name}/${version}`];
}

export class Replica {
  readonly rows = new Map<string, string>();
  isComplete = false;
  events = 0;

  /** If `isStrict`, a repeated or a missing event throws: each event must start from the state that the replica has. */
  constructor(private readonly isStrict = true) {}

  apply({ op, before, after, source }: Change): void {
    this.events++;
    if (source.table === "the_end") return void (this.isComplete = true);
    if (before) {
      const [key, value] = entryOf(source.table, before);
      if (this.isStrict)
        assert.equal(this.rows.get(key), value, `The event ${op} of ${key} starts from another state.`);
      this.rows.delete(key);
    }
    if (after) {
      const [key, value] = entryOf(source.table, after);
      if (this.isStrict) assert.ok(!this.rows.has(key), `The event ${op} repeats the row ${key}.`);
      this.rows.set(key, value);
    }
  }
}
