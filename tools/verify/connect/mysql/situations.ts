// Schema changes, unusual transactions, and positions that are lost.
import assert from "node:assert/strict";
import type { SourceRecord, StoredOffset } from "@moldau/connect";
import { eventually, until } from "../../../support/cluster";
import type { MysqlServer } from "../../../support/connect/mysql-server";
import { changeOf, type LocalOptions, takeRecords, withLocal } from "./local-task";
import { createDatabase, run } from "./scenario";

const summaryOf = (record: SourceRecord): string => {
  const { op, before, after, source } = changeOf(record);
  return `${op} ${source.table as string} ${JSON.stringify(after ?? before)}`;
};

/** Runs a task for `count` records. */
function readSome(server: MysqlServer, count: number, options: LocalOptions): Promise<[string[], StoredOffset[]]> {
  return withLocal(server, "cases", options, async (task) => [
    (await takeRecords(task, count)).map(summaryOf),
    task.commit(),
  ]);
}

async function startWith(server: MysqlServer, statements: readonly string[]): Promise<StoredOffset[]> {
  await createDatabase(server, "cases", statements);
  return (await readSome(server, 0, { config: { "snapshot.mode": "no_data" } }))[1];
}

export async function checkSchemaChanges(server: MysqlServer): Promise<string> {
  const offsets = await startWith(server, ["CREATE TABLE t (id INT PRIMARY KEY, a INT, b INT)"]);
  await run(server, [
    ...["USE cases", "INSERT INTO t VALUES (1, 10, 20)"],
    ...["ALTER TABLE t MODIFY b INT AFTER id", "INSERT INTO t VALUES (2, 20, 10)"],
    ...["ALTER TABLE t CHANGE a `x y` VARCHAR(5), DROP b, ADD e ENUM('é', 'z')", "INSERT INTO t VALUES (3, 'ř', 'é')"],
    ...["ALTER TABLE t MODIFY e ENUM('z', 'é')", "RENAME TABLE t TO `u``v`", "DELETE FROM `u``v` WHERE id = 3"],
    ...["CREATE TABLE copy AS SELECT id FROM `u``v` WHERE id = 1", "DROP TABLE `u``v`", "TRUNCATE copy"],
  ]);
  const [changes] = await readSome(server, 6, { offsets, config: { "skipped.operations": "none" } });
  assert.deepEqual(changes, [
    'c t {"id":1,"a":10,"b":20}',
    'c t {"id":2,"b":20,"a":10}',
    'c t {"id":3,"x y":"ř","e":"é"}',
    'd u`v {"id":3,"x y":"ř","e":"é"}',
    'c copy {"id":1}',
    "t copy null",
  ]);
  return "each event has the columns of its time, also for tables that no longer exist";
}

export async function checkTransactions(server: MysqlServer): Promise<string> {
  let offsets = await startWith(server, ["CREATE TABLE t (id INT PRIMARY KEY, n BIGINT UNSIGNED)"]);
  const insert = (id: number, n = "0"): string => `INSERT INTO cases.t VALUES (${id}, ${n})`;
  const expect = async (ids: number[], options: LocalOptions = {}): Promise<void> => {
    const [changes, next] = await readSome(server, ids.length, { offsets, ...options });
    assert.deepEqual(
      changes,
      ids.map((id) => `c t {"id":${id},"n":0}`),
    );
    offsets = next;
  };

  await run(server, [
    ...["XA START 'x'", insert(1), "XA END 'x'", "XA PREPARE 'x'", "XA COMMIT 'x'"],
    ...["BEGIN", insert(2), "SAVEPOINT s", insert(99), "ROLLBACK TO s", "COMMIT"],
  ]);
  await expect([1, 2]);

  const isMysql = server.flavor === "mysql";
  const hasGtids = offsets[0]!.offset.gtids !== undefined;
  if (hasGtids) {
    await run(server, [isMysql ? "SET gtid_next = 'AUTOMATIC:tag'" : "SET gtid_domain_id = 5", insert(3)]);
    await expect([3]);
    assert.match(String(offsets[0]!.offset.gtids), isMysql ? /:tag:1/ : /5-1-1/);
    // After a failover, the offset names a file of another server, and only the GTIDs are valid.
    const otherFile = { file: "other.000009", file_id: "99-1", pos: 999 };
    offsets = [{ ...offsets[0]!, offset: { ...offsets[0]!.offset, ...otherFile } }];
  }

  const warnings: string[] = [];
  await server.query("SET GLOBAL binlog_row_metadata = MINIMAL");
  await run(server, [insert(4), "SET GLOBAL binlog_row_metadata = FULL", "SET binlog_format = STATEMENT", insert(98)]);
  await run(server, [insert(5)]);
  await expect([4, 5], { warnings });
  assert.match(warnings.join("\n"), /as a statement/);

  await run(server, [
    insert(6, "18446744073709551615"),
    "SET binlog_row_image = MINIMAL",
    "DELETE FROM cases.t WHERE id = 6",
  ]);
  await run(server, [insert(7)]);
  await assert.rejects(expect([7]), /cases\.t\.n cannot be captured.*bigint\.unsigned\.handling\.mode/);
  await withLocal(server, "cases", { offsets, tolerateErrors: true }, async (task) => {
    assert.deepEqual((await takeRecords(task, 1)).map(summaryOf), ['c t {"id":7,"n":0}']);
    assert.match(String(task.rejected[0]!.value), /"key":\[6\]/);
    assert.match(task.rejected[1]!.error.message, /binlog_row_image=FULL/);
  });
  return `XA, savepoints, ${hasGtids ? "GTIDs without a valid file, " : ""}incomplete logging, rejected rows`;
}

export async function checkLostPosition(server: MysqlServer): Promise<string> {
  const offsets = await startWith(server, ["CREATE TABLE t (id INT PRIMARY KEY)"]);
  await run(server, ["INSERT INTO cases.t VALUES (1)", "FLUSH BINARY LOGS"]);
  // The server keeps a file for as long as a dump or its crash recovery needs it.
  await eventually(async () => {
    await server.query("FLUSH BINARY LOGS");
    const files = await server.query<{ Log_name: string }>("SHOW BINARY LOGS");
    await server.query("PURGE BINARY LOGS TO ?", [files.at(-1)!.Log_name]);
    assert.ok(String((await server.query("SHOW BINARY LOGS"))[0]!.Log_name) > String(offsets[0]!.offset.file));
  });
  await assert.rejects(readSome(server, 1, { offsets }), /no longer has the binlog.*when_needed/);
  const [changes] = await readSome(server, 1, { offsets, config: { "snapshot.mode": "when_needed" } });
  assert.deepEqual(changes, ['r t {"id":1}']);

  await server.query("DELETE FROM cases.t");
  assert.deepEqual((await readSome(server, 1, { config: { "snapshot.mode": "never" } }))[0], ['d t {"id":1}']);
  return "a purged position is an error, and when_needed takes a new snapshot";
}

export async function checkSnapshotOptions(server: MysqlServer): Promise<string> {
  await createDatabase(server, "cases", [
    ...["a", "b", "c"].map((name) => `CREATE TABLE ${name} (id INT PRIMARY KEY, shown TEXT, hidden TEXT)`),
    ...["a", "b", "c"].map((name) => `INSERT INTO ${name} VALUES (1, 's', 'h'), (2, 's', 'h')`),
  ]);
  const config = {
    "snapshot.mode": "initial_only",
    "snapshot.include.collection.list": "cases.[ab]",
    "snapshot.select.statement.overrides": "cases.a",
    "snapshot.select.statement.overrides.cases.a": "SELECT shown, id FROM cases.a WHERE id = 2",
    "column.exclude.list": ".*hidden",
  };
  await withLocal(server, "cases", { config }, async (task) => {
    const rows = (await takeRecords(task, 3)).map(summaryOf);
    assert.deepEqual(rows, ['r a {"id":2,"shown":"s"}', 'r b {"id":1,"shown":"s"}', 'r b {"id":2,"shown":"s"}']);
    assert.deepEqual(await task.take(1), []);
  });
  return "initial_only, a list of tables, an overridden statement, an excluded column";
}

export async function checkRollbacks(server: MysqlServer): Promise<string> {
  const offsets = await startWith(server, ["CREATE TABLE t (id INT PRIMARY KEY, body LONGBLOB)"]);
  const large = Array.from({ length: 10 }, (_, id) => `INSERT INTO t VALUES (${10 + id}, repeat('x', 1 << 20))`);
  await run(server, [
    ...[
      "USE cases",
      "BEGIN",
      "INSERT INTO t VALUES (1, NULL)",
      "SAVEPOINT s",
      ...large,
      "CREATE TEMPORARY TABLE scratch (i INT)",
      "ROLLBACK TO s",
      "COMMIT",
    ],
    ...["XA START 'y'", "INSERT INTO t VALUES (2, NULL)", "XA END 'y'", "XA COMMIT 'y' ONE PHASE"],
    ...["XA START 'z'", "INSERT INTO t VALUES (9, NULL)", "XA END 'z'", "XA PREPARE 'z'"],
  ]);
  await run(server, ["INSERT INTO cases.t VALUES (3, NULL)"]);
  const warnings: string[] = [];
  const decided = until("the task waits", () => warnings.join().includes("prepared XA")).then(() =>
    server.query("XA ROLLBACK 'z'"),
  );
  const [[changes]] = await Promise.all([readSome(server, 3, { offsets, warnings }), decided]);
  assert.deepEqual(
    changes,
    [1, 2, 3].map((id) => `c t {"id":${id},"body":null}`),
  );
  return "a large rollback to a savepoint, and a prepared transaction";
}

export async function checkMinimalMetadata(server: MysqlServer): Promise<string> {
  await server.query("SET GLOBAL binlog_row_metadata = MINIMAL");
  try {
    const hidden = server.flavor === "mysql" ? "KEY ((id + 1))" : "UNIQUE (body)";
    const offsets = await startWith(server, [
      `CREATE TABLE t (id INT PRIMARY KEY, a INT, body TEXT, ${hidden})`,
      "CREATE TABLE child (id INT, FOREIGN KEY (id) REFERENCES t (id) ON DELETE CASCADE)",
    ]);
    await run(server, [
      "USE cases",
      "INSERT INTO t VALUES (1, 5, 'x')",
      "ALTER TABLE t DROP a, ADD b INT",
      "INSERT INTO t VALUES (2, 'y', 6)",
      "ALTER TABLE t CHANGE b c INT",
    ]);
    const warnings: string[] = [];
    const config = { "database.include.list": "cases,unlogged" };
    await createDatabase(server, "unlogged", ["CREATE TABLE t (id INT)"]);
    assert.deepEqual((await readSome(server, 2, { offsets, warnings, config }))[0], [
      'c t {"id":1,"a":5,"body":"x"}',
      'c t {"id":2,"body":"y","b":6}',
    ]);
    assert.match(warnings.join("\n"), /binlog-ignore-db.*: unlogged\./);
    await assert.rejects(
      readSome(server, 2, { offsets: offsets.slice(0, 1) }),
      /columns that cases\.t had .* are unknown/,
    );
  } finally {
    await server.query("SET GLOBAL binlog_row_metadata = FULL");
  }
  return "hidden columns, changes that are not logged, and an offset without its history";
}

export async function checkNullableZeroDates(server: MysqlServer): Promise<string> {
  const offsets = await startWith(server, ["CREATE TABLE t (id INT PRIMARY KEY, born DATE)"]);
  await run(server, [
    "USE cases",
    "INSERT IGNORE INTO t VALUES (1, '0000-00-00'), (2, '0000-00-00'), (3, '1985-00-00')",
  ]);
  const warnings: string[] = [];
  await assert.rejects(readSome(server, 3, { offsets }), /cases\.t\.born .* month or the day is zero/);
  const [changes] = await readSome(server, 3, {
    offsets,
    warnings,
    config: { "zero.date.handling.mode": "substitute" },
  });
  assert.deepEqual(
    changes,
    [1, 2, 3].map((id) => `c t {"id":${id},"born":null}`),
  );
  assert.deepEqual(warnings, []);
  return "a zero date is null, and a partial date is rejected unless it may be replaced";
}

export async function checkRepeatedRows(server: MysqlServer): Promise<string> {
  await createDatabase(server, "cases", [
    "CREATE TABLE keyed (id INT PRIMARY KEY) ENGINE = MyISAM",
    "CREATE TABLE keyless (id INT) ENGINE = MyISAM",
    "CREATE TABLE quiet (id INT) ENGINE = MyISAM",
  ]);
  const warnings: string[] = [];
  const records = await withLocal(server, "cases", { warnings }, async (task) => {
    // The first checkpoint follows the opening of the read view.
    await takeRecords(task, 0);
    await run(server, ["USE cases", "INSERT INTO keyed VALUES (1)", "INSERT INTO keyless VALUES (1)"]);
    return takeRecords(task, 4);
  });
  assert.deepEqual(
    records.map(summaryOf),
    ["r keyed", "r keyless", "c keyed", "c keyless"].map((change) => `${change} {"id":1}`),
  );
  assert.match(warnings.filter((each) => each.includes("incident")).join("\n"), /^cases\.keyless has no key.*$/);
  return "an incident only for the table that has changed and has no key";
}

export async function checkVersionedTable(server: MysqlServer): Promise<string> {
  const offsets = await startWith(server, [
    `CREATE TABLE t (id INT PRIMARY KEY, a INT, since TIMESTAMP(6) AS ROW START, till TIMESTAMP(6) AS ROW END,
       PERIOD FOR SYSTEM_TIME (since, till)) WITH SYSTEM VERSIONING`,
  ]);
  await run(server, ["USE cases", "INSERT INTO t (id) VALUES (1)", "UPDATE t SET a = 1"]);
  const warnings: string[] = [];
  await readSome(server, 3, { offsets, warnings });
  assert.match(warnings.join("\n"), /cases\.t is system-versioned.*incident/);
  return "its history in the topic is an incident";
}
