import assert from "node:assert/strict";
import { SeededRandom } from "@moldau/base";
import { ConfigError, Decimal, type Schema, Schemas, type SinkRecord, testSink, type Value } from "@moldau/connect";
import { debeziumSink, jdbcSink } from "@moldau/connectors-jdbc";
import type { Checks } from "../../../support/suites";
import { keySchema, recordOf, rowsOf, type Subject } from "./subject";

const upserts = {
  "insert.mode": "upsert",
  "pk.mode": "record_key",
  "delete.enabled": true,
  "auto.create": true,
  "auto.evolve": true,
};
const open = (db: Subject, config = {}) =>
  testSink(jdbcSink, { config: { ...db.config, ...upserts, ...config }, tolerateErrors: true });

/** Writes records that must not be rejected. */
async function warningsOf(db: Subject, config: object, records: readonly Partial<SinkRecord>[]): Promise<string[]> {
  const warnings: string[] = [];
  const onLog = (level: string, line: string) => void (level === "warn" && warnings.push(line));
  const sink = await testSink(jdbcSink, { config: { ...db.config, ...upserts, ...config }, onLog });
  await sink.put(records).finally(() => sink.close());
  return warnings;
}

const text = Schemas.string({ optional: true });
const debezium = (type: "int32" | "int64" | "string" | "bytes", name: string, parameters = {}): Schema => ({
  type,
  name: `io.debezium.${name}`,
  parameters,
});

export const sinkChecks: Checks<Subject> = {
  async "the sink keeps every type exactly"(db) {
    const variable = Schemas.struct(
      { scale: Schemas.int32(), value: Schemas.bytes() },
      { name: "io.debezium.data.VariableScaleDecimal" },
    );
    const fields: Record<string, [Schema, Value, postgres: string, mysql?: string]> = {
      big: [Schemas.int64(), 2n ** 63n - 1n, "9223372036854775807"],
      dbl: [Schemas.float64(), 0.1 + 0.2, "0.30000000000000004"],
      num: [Schemas.decimal(4), Decimal.parse("-123456789012345678901.0050"), "-123456789012345678901.0050"],
      vary: [variable, { scale: 1, value: Uint8Array.of(0xfb) }, "-0.5", `-0.5${"0".repeat(29)}`],
      flag: [Schemas.boolean(), true, "t", "1"],
      txt: [text, "ž😀'\\\"?$1\n", "ž😀'\\\"?$1\n"],
      bin: [Schemas.bytes(), Buffer.from("a'\\"), "\\x61275c", "a'\\"],
      day: [Schemas.date(), -1, "1969-12-31"],
      at: [debezium("int64", "time.MicroTimestamp"), -1, "1969-12-31 23:59:59.999999"],
      tod: [debezium("int64", "time.MicroTime"), 3_600_000_001, "01:00:00.000001"],
      zoned: [
        debezium("string", "time.ZonedTimestamp"),
        "2040-01-01T02:00:00.000001+02:00",
        "2040-01-01 00:00:00.000001+00",
        "2040-01-01 00:00:00.000001",
      ],
      list: [Schemas.array(text), ['a"b,\\'], '{"a\\"b,\\\\"}', '["a\\"b,\\\\"]'],
    };
    const sink = await open(db);
    await sink.put([
      recordOf(
        "types",
        1,
        Object.fromEntries(Object.entries(fields).map(([name, [schema, value]]) => [name, [schema, value]])),
      ),
    ]);
    await sink.close();
    assert.deepEqual(sink.rejected, []);
    for (const [name, [, , postgres, mysql = postgres]] of Object.entries(fields)) {
      const sql = `${db.isPostgres ? "SET TimeZone = UTC; " : ""}SELECT concat(${name}) AS x FROM types`;
      assert.deepEqual(await rowsOf(db, sql), [db.isPostgres ? postgres : mysql], name);
    }
  },

  async "random upserts and deletes give the table of a model"(db) {
    const random = new SeededRandom(7);
    const model = new Map<bigint, string>();
    const records = Array.from({ length: 2000 }, (_, n) => {
      // Neighbouring keys of this size are equal as doubles.
      const id = 2n ** 62n + BigInt(random.below(50));
      if (random.chance(0.2)) return (model.delete(id), recordOf("model", id));
      model.set(id, `v${n}`);
      return recordOf("model", id, { v: [text, `v${n}`] });
    });
    const sink = await open(db, { "batch.size": 300 });
    await sink.put(records);
    await sink.close();
    const expected = [...model].map(([id, value]) => `${id}|${value}`).sort();
    assert.deepEqual(await rowsOf(db, "SELECT concat(id) AS k, v FROM model ORDER BY id"), expected);
  },

  async "names and keys are data, and new fields add columns"(db) {
    const name = "a\"`'; DROP TABLE names; -- ?";
    const sink = await open(db, { "pk.fields": "k" });
    const keys = ["a", "A", "a "];
    await sink.put([
      ...keys.map((key) => ({ topic: "names", key, value: { n: 1 } })),
      { topic: "names", key: "b", value: { n: 1.5, [name]: name } },
    ]);
    await sink.close();
    const rows = await db.query("SELECT * FROM names");
    assert.deepEqual(
      rows.map((row) => [row.k, Number(row.n), row[name]]).sort(),
      [...keys.map((key) => [key, 1, null]), ["b", 1.5, name]].sort(),
    );
  },

  async "only the bad records of a batch are rejected"(db) {
    await db.query("CREATE TABLE strict (id bigint PRIMARY KEY, n int NOT NULL, s varchar(3), d decimal(5, 2))");
    const values = [
      { n: 1 },
      { n: 2 ** 40 },
      { n: null },
      { n: 1.5 },
      { n: 1, s: "long" },
      { n: "x" },
      { n: 1, d: Decimal.parse("1.005") },
      { n: 1, new: 1 },
      "text",
      { n: 2 },
    ];
    const sink = await open(db, { "auto.evolve": false });
    await sink.put(values.map((value, id) => ({ topic: "strict", key: { id }, value })));
    await sink.close();
    assert.deepEqual(
      sink.rejected.map(({ record }) => record.offset),
      [1, 2, 3, 4, 5, 6, 7, 8],
    );
    assert.deepEqual(await rowsOf(db, "SELECT id, n FROM strict ORDER BY id"), ["0|1", "9|2"]);
  },

  async "a column that would change a value is widened, or else named"(db) {
    const cases: Record<string, [column: string, Schema, Value, stored: RegExp]> = {
      zip: ["int", text, "01234", /^01234$/],
      big: ["smallint", Schemas.int64(), 2 ** 40, /^1099511627776$/],
      price: ["decimal(4, 1)", Schemas.decimal(2), Decimal.parse("12.55"), /^12.55$/],
      ratio: ["float4", Schemas.float64(), 0.1 + 0.2, /^0.30000000000000004$/],
      due: ["date", debezium("int64", "time.Timestamp"), 60_000, /^1970-01-01 00:01:00/],
      tod: ["time(0)", debezium("int64", "time.MicroTime"), 1, /^00:00:00.000001$/],
      name: ["varchar(2)", text, "ab ", /^ab $/],
    };
    await db.query(
      `CREATE TABLE narrow (id int PRIMARY KEY, ${Object.entries(cases)
        .map(([name, [type]]) => `${name} ${type}`)
        .join()})`,
    );
    const records = Object.entries(cases).map(([name, [, schema, value]]) =>
      recordOf("narrow", 1, { [name]: [schema, value] }),
    );
    for (const evolves of [false, true]) {
      const sink = await open(db, { "auto.evolve": evolves });
      await sink.put(records).finally(() => sink.close());
      assert.deepEqual(
        sink.rejected.map(({ error }) => error.message.split(" ")[2]),
        evolves ? [] : Object.keys(cases),
      );
    }
    for (const [name, [, , , stored]] of Object.entries(cases))
      assert.match((await rowsOf(db, `SELECT concat(${name}) AS x FROM narrow`))[0]!, stored);
  },

  async "digits of times are rounded only with rounding.enabled, with one warning"(db) {
    await db.query("CREATE TABLE fine (id int PRIMARY KEY, tod time(6), coarse time(0))");
    const nanos = debezium("int64", "time.NanoTime");
    const records = [
      recordOf("fine", 1, { coarse: [nanos, 1_001_000_000] }),
      recordOf("fine", 2, { tod: [text, "00:00:01.000002003"] }),
      recordOf("fine", 3, { tod: [nanos, 1_000_002_003] }),
    ];
    const strict = await open(db, { "auto.evolve": false });
    await strict.put(records).finally(() => strict.close());
    assert.equal(strict.rejected.length, records.length);
    assert.match(strict.rejected[0]!.error.message, /set rounding\.enabled/);
    const warnings = await warningsOf(db, { "rounding.enabled": true }, records);
    assert.deepEqual(
      warnings.map((line) => /fine\.\w+|widened/.exec(line)?.[0]),
      ["fine.coarse", "fine.tod"],
    );
    assert.deepEqual(
      await rowsOf(
        db,
        "SELECT concat(coalesce(concat(tod), ''), coalesce(concat(coarse), '')) AS x FROM fine ORDER BY id",
      ),
      ["00:00:01", "00:00:01.000002", "00:00:01.000002"],
    );
  },

  async "a decimal with more digits than any type holds is rounded only with rounding.enabled"(db) {
    const value = `1.${"1".repeat(40)}`;
    const records = [1, 2].map((id) => recordOf("finest", id, { n: [Schemas.decimal(40), Decimal.parse(value)] }));
    const strict = await open(db);
    await strict.put(records).finally(() => strict.close());
    assert.equal(strict.rejected.length, db.isPostgres ? 0 : 2);
    const warnings = await warningsOf(db, { "rounding.enabled": true }, records);
    const stored = await rowsOf(db, "SELECT concat(n) AS x FROM finest");
    const expected = stored[0] === value ? [value] : [value.slice(0, 32), "rounds values of finest.n"];
    assert.deepEqual(
      [...new Set(stored), ...warnings.map((line) => /rounds values of [\w.]+/.exec(line)?.[0])],
      expected,
    );
    assert.equal(stored.length, 2);
  },

  async "a sink with coercion.enabled changes no column, and another one reports the change"(db) {
    await db.query("CREATE TABLE deadlines (id int PRIMARY KEY, due date)");
    const records = [recordOf("deadlines", 1, { due: [debezium("int64", "time.Timestamp"), 60_000] })];
    const stored = async () => (await rowsOf(db, "SELECT concat(due) AS x FROM deadlines"))[0]!;
    assert.match(
      (await warningsOf(db, { "coercion.enabled": true }, records)).join(),
      /converts or rejects values of deadlines\.due/,
    );
    assert.equal(await stored(), "1970-01-01");
    assert.match(
      (await warningsOf(db, {}, records)).join(),
      /widened the date column due of deadlines.*set coercion\.enabled/,
    );
    assert.match(await stored(), /^1970-01-01 00:01:00/);
  },

  async "change events need no transform, and keep unchanged TOAST values"(db) {
    const config = {
      ...db.config,
      "insert.mode": "upsert",
      "primary.key.mode": "record_key",
      "schema.evolution": "basic",
      "delete.enabled": true,
      "truncate.enabled": true,
    };
    const event = (op: string, id: number, after: Value) => ({
      topic: "shop.public.Docs",
      key: { id },
      keySchema,
      value: { op, after, source: { connector: "postgresql" } },
    });
    const sink = await testSink(debeziumSink, { config });
    await sink.put([event("c", 9, { id: 9, title: "old", body: "old" }), event("t", 0, null)]);
    await sink.put([1, 2].map((id) => event("r", id, { id, title: "a", body: "large" })));
    await sink.put([event("u", 1, { id: 1, title: "b", body: "__debezium_unavailable_value" }), event("d", 2, null)]);
    await sink.close();
    assert.deepEqual(await rowsOf(db, "SELECT * FROM shop_public_Docs"), ["1|b|large"]);
  },

  async "the copy checks its foreign keys by default, and the sink names the alternative"(db) {
    await db.query("CREATE TABLE staff (id int PRIMARY KEY, boss int, FOREIGN KEY (boss) REFERENCES staff (id))");
    const lines: string[] = [];
    const config = { ...db.config, "insert.mode": "upsert", "pk.mode": "record_key" };
    const sink = await testSink(debeziumSink, { config, tolerateErrors: true, onLog: (_, line) => lines.push(line) });
    const value = { op: "c", after: { id: 1, boss: 2 }, source: { connector: "postgresql" } };
    await sink.put([{ topic: "staff", key: { id: 1 }, keySchema, value }]).finally(() => sink.close());
    assert.deepEqual(await rowsOf(db, "SELECT id FROM staff"), []);
    assert.match(sink.rejected[0]!.error.message, /constraint\.handling\.mode/);
    assert.match(lines.join(), /of staff can reject.*constraint\.handling\.mode/);
  },

  async "validation names a wrong password and a closed port"(db) {
    await assert.rejects(open(db, { "connection.password": "wrong" }), { name: "ConfigError", key: "connection.user" });
    const url = db.config["connection.url"]!.replace(/:\d+/, ":1");
    await assert.rejects(open(db, { "connection.url": url }), { name: "ConfigError", message: /ECONNREFUSED/ });
  },

  async "the worker can forbid an address"(db) {
    const address = (): never => {
      throw new ConfigError("not allowed");
    };
    for (const host of ["127.0.0.1", "localhost"]) {
      const config = { ...db.config, "connection.url": db.config["connection.url"]!.replace(/\/\/[^:]+/, `//${host}`) };
      await assert.rejects(testSink(jdbcSink, { config, access: { address, path: address } }), {
        message: "not allowed",
      });
    }
  },

  async "an outage is retried, and rejects nothing"(db) {
    const sink = await open(db);
    const put = (id: number) => sink.put([recordOf("outage", id, { v: [text, "x"] })]);
    await put(1);
    await db.kill();
    await assert.rejects(put(2), { name: "RetriableError" });
    await assert.rejects(put(2), { name: "RetriableError" });
    await db.restart();
    await put(2);
    await sink.close();
    assert.deepEqual([await rowsOf(db, "SELECT id FROM outage ORDER BY id"), sink.rejected], [["1", "2"], []]);
  },
};
