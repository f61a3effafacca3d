// Which statements of the application a publication makes fail. The server itself decides what the connector must report.
import assert from "node:assert/strict";
import type { PostgresServer } from "../../../support/connect/postgres-server";
import { RunningTask } from "./running-task";
import { type Check, prepare } from "./setup";

const PARTITIONED = "PARTITION BY LIST (id); CREATE TABLE $_part PARTITION OF $ DEFAULT";
const FULL = "ALTER TABLE $ REPLICA IDENTITY FULL";

/** What follows CREATE TABLE, by the first version that accepts it. `$` is the table's name. */
const TABLES: Record<string, readonly [version: number, definition: string]> = {
  plain: [14, "(id int PRIMARY KEY)"],
  keyless: [14, "(id int)"],
  postponed: [14, "(id int PRIMARY KEY DEFERRABLE)"],
  unidentified: [14, "(id int PRIMARY KEY); ALTER TABLE $ REPLICA IDENTITY NOTHING"],
  divided: [14, `(id int PRIMARY KEY) ${PARTITIONED}`],
  full_root: [14, `(id int UNIQUE) ${PARTITIONED}; ${FULL}`],
  full_leaf: [14, `(id int UNIQUE) ${PARTITIONED}; ALTER TABLE $_part REPLICA IDENTITY FULL`],
  full_stored: [14, `(id int PRIMARY KEY, g int GENERATED ALWAYS AS (id) STORED); ${FULL}`],
  stored_key: [14, "(id int, g int GENERATED ALWAYS AS (id) STORED PRIMARY KEY)"],
  included: [14, "(id int, g int GENERATED ALWAYS AS (id) STORED, PRIMARY KEY (id) INCLUDE (g))"],
  plain_virtual: [18, "(id int PRIMARY KEY, g int GENERATED ALWAYS AS (id) VIRTUAL)"],
  full_virtual: [18, `(id int PRIMARY KEY, g int GENERATED ALWAYS AS (id) VIRTUAL); ${FULL}`],
};

async function prepareTables(server: PostgresServer) {
  const version = parseInt((await server.query<{ server_version: string }>("SHOW server_version"))[0]!.server_version);
  const names = Object.keys(TABLES).filter((name) => TABLES[name]![0] <= version);
  const statements = names.map((name) =>
    `CREATE TABLE $ ${TABLES[name]![1]}; INSERT INTO $ VALUES (1)`.replaceAll("$", name),
  );
  const { config, database, sql } = await prepare(server, statements.join("; "));
  /** The tables whose updates fail while a task runs, and those that its warnings name. */
  const outcome = async (own: Record<string, string>) => {
    const task = await RunningTask.start({ config: { ...config, "publish.via.partition.root": "true", ...own } });
    await task.stop();
    const failing: string[] = [];
    for (const name of names) await sql(`UPDATE ${name} SET id = id`).catch(() => failing.push(name));
    const warnings = task.log.filter((line) => line.includes("rejects UPDATE")).join();
    const named = names.filter((name) => new RegExp(`public\\.${name}(_part)?\\b`).test(warnings));
    return { failing, named, log: task.log.join("\n") };
  };
  return { version, database, sql, outcome };
}

export const rejectionChecks: Record<string, Check> = {
  async "a filtered publication that skips tables without a key makes no update fail"(server) {
    const { outcome } = await prepareTables(server);
    const { failing, named, log } = await outcome({
      "publication.autocreate.mode": "filtered",
      "skip.tables.without.key": "true",
    });
    assert.deepEqual({ failing, named }, { failing: [], named: [] });
    assert.match(log, /public\.postponed is not captured.*deferrable/);
    assert.match(log, /public\.full_root is not captured.*public\.full_root_part has no primary key/);
  },

  async "by default, a connector makes no update fail"(server) {
    const { failing, named, log } = await (await prepareTables(server)).outcome({});
    assert.deepEqual({ failing, named }, { failing: [], named: [] });
    assert.match(log, /public\.keyless is not captured/);
  },

  async "exactly the tables whose updates fail are reported"(server) {
    for (const publication of [
      undefined,
      "FOR ALL TABLES",
      "FOR TABLE plain (id), full_stored (id, g), included (g), stored_key (g)",
    ]) {
      const { version, database, sql, outcome } = await prepareTables(server);
      // Older servers allow no generated column in a list.
      if (publication?.includes("(") && version < 18) continue;
      if (publication) await sql(`CREATE PUBLICATION ${database} ${publication}`);
      const { failing, named } = await outcome({ "publication.autocreate.mode": "all_tables" });
      assert.notDeepEqual(failing, []);
      assert.deepEqual(named, failing);
    }
  },
};
