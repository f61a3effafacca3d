import assert from "node:assert/strict";
import { setTimeout as delay } from "node:timers/promises";
import { Decimal, type StoredOffset, type Struct, type StructSchema, testSource } from "@moldau/connect";
import { jdbcSource } from "@moldau/connectors-jdbc";
import type { Checks } from "../../../support/suites";
import type { Subject } from "./subject";

const open = (db: Subject, config: Record<string, string | number>, offsets?: StoredOffset[]) =>
  testSource(jdbcSource, {
    config: { ...db.config, "poll.interval.ms": 20, ...config },
    offsets,
    tolerateErrors: true,
  });
const idsOf = (records: { value: unknown }[]) => records.map(({ value }) => (value as Struct).id);
const timestampType = (db: Subject): string => (db.isPostgres ? "timestamp" : "datetime(6)");

export const sourceChecks: Checks<Subject> = {
  async "validation warns of a missing table"(db) {
    const lines: string[] = [];
    const config = { ...db.config, mode: "bulk", "table.whitelist": "misspelled" };
    await testSource(jdbcSource, { config, onLog: (_, line) => lines.push(line) });
    assert.match(lines.join(), /Some tables do not exist/);
  },

  async "a row that appears before the offset is read, with the rest of its range"(db) {
    await db.query(`CREATE TABLE late (id int PRIMARY KEY, t ${timestampType(db)} NOT NULL)`);
    await db.query("INSERT INTO late VALUES (1, '2024-01-01'), (3, '2024-01-03'), (4, '2024-01-03')");
    const [id, time] = [{ "incrementing.column.name": "id" }, { "timestamp.column.name": "t" }];
    const modes = { incrementing: id, timestamp: time, "timestamp+incrementing": { ...id, ...time } };
    for (const [mode, columns] of Object.entries(modes)) {
      const lines: string[] = [];
      const config = { ...db.config, ...columns, mode, "poll.interval.ms": 10, "table.whitelist": "late" };
      const source = await testSource(jdbcSource, { config, onLog: (_, line) => lines.push(line) });
      await source.take(3);
      await db.query("INSERT INTO late VALUES (2, '2024-01-02')");
      assert.deepEqual(idsOf(await source.take(4).finally(() => source.close())).sort(), [1, 2, 3, 4]);
      assert.match(lines.join(), /1 of the rows of \w+\.late .* appeared after later ones/);
      await db.query("DELETE FROM late WHERE id = 2");
    }
  },

  async "rows wait for an open transaction with an earlier row, and arrive once and in order"(db) {
    const modes = {
      incrementing: { "table.whitelist": "slow" },
      timestamp: { "table.whitelist": "slow" },
      "timestamp+incrementing": { query: "SELECT * FROM slow", "topic.prefix": "slow" },
    };
    for (const [mode, origin] of Object.entries(modes)) {
      await db.query(
        `DROP TABLE IF EXISTS slow; CREATE TABLE slow (id int PRIMARY KEY, t ${timestampType(db)} NOT NULL)`,
      );
      const insert = (id: number) => `INSERT INTO slow VALUES (${id}, '2024-01-0${id}')`;
      const source = await open(db, {
        mode,
        ...origin,
        "incrementing.column.name": "id",
        "timestamp.column.name": "t",
      });
      await using slow = await db.session();
      await slow.query("BEGIN");
      // In PostgreSQL, now() is the start of the transaction, however late it writes.
      const writesLate = db.isPostgres && mode === "timestamp";
      if (!writesLate) await slow.query(insert(1));
      await db.query(insert(2));
      const reading = source.take(3);
      await delay(400);
      if (writesLate) await slow.query(insert(1));
      await slow.query("COMMIT");
      await db.query(insert(3));
      assert.deepEqual(idsOf(await reading.finally(() => source.close())), [1, 2, 3], mode);
    }
  },

  async "ids that concurrent writers commit in any order all arrive once"(db) {
    await db.query(`CREATE TABLE busy (id ${db.isPostgres ? "serial" : "int AUTO_INCREMENT"} PRIMARY KEY, n int)`);
    const source = await open(db, { mode: "incrementing", "table.whitelist": "busy", "poll.interval.ms": 1 });
    const reading = source.take(200);
    const write = async (writer: number) => {
      await using session = await db.session();
      for (let n = 0; n < 50; n++) {
        for (const sql of ["BEGIN", `INSERT INTO busy (n) VALUES (${n})`]) await session.query(sql);
        await delay((n * (writer + 3)) % 17);
        await session.query("COMMIT");
      }
    };
    await Promise.all([0, 1, 2, 3].map(write));
    const ids = Array.from({ length: 200 }, (_, i) => i + 1);
    assert.deepEqual(idsOf(await reading.finally(() => source.close())), ids);
  },

  async "a column that is added during a poll is in the rows that have it"(db) {
    await db.query("CREATE TABLE growing (id int PRIMARY KEY)");
    const config = { mode: "incrementing", "incrementing.column.name": "id", "table.whitelist": "growing" };
    const source = await open(db, { ...config, "poll.interval.ms": 1 });
    const ids = Array.from({ length: 50 }, (_, id) => id);
    const reading = source.take(ids.length);
    for (const id of ids) {
      await db.query(`ALTER TABLE growing ADD c${id} int`);
      await db.query(`INSERT INTO growing (id, c${id}) VALUES (${id}, ${id})`);
    }
    const values = (await reading).map(({ value }, id) => (value as Struct)[`c${id}`]);
    await source.close();
    assert.deepEqual(values, ids);
  },

  async "the source maps types, and follows new rows and columns"(db) {
    const [float, text, bytes] = db.isPostgres ? ["real", "text", "bytea"] : ["float", "text charset utf8mb4", "blob"];
    await db.query(
      `CREATE TABLE items (id bigint PRIMARY KEY, f ${float}, n decimal(30, 2), s ${text}, b ${bytes}, d date, t ${timestampType(db)})`,
    );
    await db.query(
      "INSERT INTO items VALUES (9007199254740993, 1234567.5, 1234567890123456789012.50, 'ž😀', 'ab', '1969-12-31', '2024-07-01 12:00:00.5')",
    );
    const source = await open(db, {
      mode: "incrementing",
      "incrementing.column.name": "id",
      "table.whitelist": "items",
      "topic.prefix": "db-",
      "db.timezone": "Europe/Prague",
    });
    const [first] = await source.take(1);
    const n = Decimal.parse("1234567890123456789012.50");
    assert.deepEqual(first!.value, {
      id: 9007199254740993n,
      f: 1234567.5,
      n,
      s: "ž😀",
      b: Buffer.from("ab"),
      d: -1,
      t: Date.UTC(2024, 6, 1, 10, 0, 0, 500) * 1000,
    });
    const types = (first!.valueSchema as StructSchema).fields.map(
      ({ schema }) => `${schema.type}${schema.optional ? "?" : ""}`,
    );
    assert.deepEqual(
      [first!.topic, ...types],
      ["db-items", "int64", "float32?", "bytes?", "string?", "bytes?", "int32?", "int64?"],
    );

    const next = source.take(1);
    await db.query("ALTER TABLE items ADD extra int");
    await db.query("INSERT INTO items (id, extra) VALUES (9007199254740994, 5)");
    assert.equal(((await next)[0]!.value as Struct).extra, 5);
    await source.close();
  },

  async "a timestamp that is not a date is a bad record, and the current day is not read yet"(db) {
    await db.query("CREATE TABLE days (id int PRIMARY KEY, day date NOT NULL)");
    const [insert, never] = db.isPostgres ? ["INSERT", "-infinity"] : ["INSERT IGNORE", "0000-00-00"];
    const today = new Date(Date.now() + 60_000).toISOString().slice(0, 10);
    await db.query(`${insert} INTO days VALUES (1, '${never}'), (2, '2024-01-01'), (3, '${today}')`);
    const source = await open(db, { mode: "timestamp", "timestamp.column.name": "day", "table.whitelist": "days" });
    assert.deepEqual([idsOf(await source.take(1)), source.rejected.length], [[2], 1]);
    await db.query("INSERT INTO days VALUES (4, '2024-01-02')");
    assert.deepEqual(idsOf(await source.take(1)), [4]);
    await source.close();
  },

  async "a restart after any row skips nothing, although rows share timestamps"(db) {
    await db.query(`CREATE TABLE events (id int PRIMARY KEY, at ${timestampType(db)} NOT NULL)`);
    const ids = [1, 2, 3, 4, 5, 6];
    await db.query(
      `INSERT INTO events VALUES ${ids.map((id) => `(${id}, '2024-01-01 00:00:00.00000${Math.ceil(id / 2)}')`).join()}`,
    );
    for (const mode of ["timestamp+incrementing", "timestamp"]) {
      const config = {
        mode,
        query: "SELECT * FROM events WHERE id > 0;",
        "topic.prefix": "e",
        "incrementing.column.name": "id",
        "timestamp.column.name": "at",
        "batch.max.rows": 3,
      };
      for (const count of [1, 2, 3, 4, 5]) {
        const first = await open(db, config);
        await first.take(count);
        const second = await open(db, config, first.commit());
        await first.close();
        // With timestamps alone, the offset is that of the last complete group.
        const rest = ids.slice(mode === "timestamp" ? count - (count % 2) : count);
        assert.deepEqual(idsOf(await second.take(rest.length)).sort(), rest, `${mode} after ${count}`);
        await second.close();
      }
    }
  },

  async "a row that has no exact value is rejected alone"(db) {
    await db.query("CREATE TABLE odd (id int PRIMARY KEY, d date)");
    await db.query(
      `INSERT ${db.isPostgres ? "" : "IGNORE"} INTO odd VALUES (1, NULL), (2, '${db.isPostgres ? "infinity" : "0000-00-00"}'), (3, NULL)`,
    );
    const source = await open(db, { mode: "bulk", "table.whitelist": "odd" });
    assert.deepEqual(idsOf(await source.take(4)), [1, 3, 1, 3]);
    await source.close();
    assert.match(source.rejected[0]!.error.message, /column d cannot be read/);
  },

  async "validation names a misspelled column"(db) {
    await db.query("CREATE TABLE typo (number int NOT NULL)");
    const config = { mode: "incrementing", "incrementing.column.name": "numbr", "table.whitelist": "typo" };
    await assert.rejects(open(db, config), { key: "incrementing.column.name", message: /Did you mean number/ });
  },
};
