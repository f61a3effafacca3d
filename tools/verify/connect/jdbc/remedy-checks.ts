// Each check provokes an error, applies each of the settings that its message advises, and looks at the result.
import assert from "node:assert/strict";
import { Schemas, type SinkRecord, type StoredOffset, testSink, testSource } from "@moldau/connect";
import { debeziumSink, jdbcSource } from "@moldau/connectors-jdbc";
import { advisedSettings } from "@moldau/e2e-support";
import type { Checks } from "../../../support/suites";
import { recordOf, rowsOf, type Subject } from "./subject";

interface Case {
  readonly config?: Record<string, string>;
  readonly record: Partial<SinkRecord>;
  /** For each advised setting, the rows of the table after the record. */
  readonly results: readonly string[];
}

const TABLE =
  "DROP TABLE IF EXISTS advised; CREATE TABLE advised (id int PRIMARY KEY, tod time(0)); INSERT INTO advised VALUES (1, NULL)";
const timeRecord = (id: number, ms: number) => recordOf("advised", id, { tod: [Schemas.time(), ms] });
const source = { connector: "postgresql", table: "advised" };

const CASES: Readonly<Record<string, Case>> = {
  "a delete": { record: recordOf("advised", 1), results: ["", "1|null"] },
  "a truncation": { record: { topic: "advised", value: { op: "t", source } }, results: ["", "1|null"] },
  "an update without a row": {
    config: { "insert.mode": "update" },
    record: timeRecord(2, 1000),
    results: ["1|null 2|00:00:01"],
  },
  "a fraction of a second in a table with rows": {
    record: timeRecord(1, 1001),
    results: ["1|00:00:01.001", "1|00:00:01"],
  },
  "a new field": { record: recordOf("advised", 1, { n: [Schemas.int32(), 5] }), results: ["1|null|5"] },
};

async function write(db: Subject, config: object, record: Partial<SinkRecord>): Promise<void> {
  const keys = { ...db.config, "insert.mode": "upsert", "pk.mode": "record_key", ...config };
  const sink = await testSink(debeziumSink, { config: keys });
  await sink.put([record]).finally(() => sink.close());
}

async function messageOf(work: Promise<unknown>): Promise<string> {
  const error = await work.then(() => undefined).catch((cause: Error) => cause);
  assert.ok(error, "nothing was rejected");
  return error.message;
}

export const remedyChecks: Checks<Subject> = {
  ...Object.fromEntries(
    Object.entries(CASES).map(([name, { config, record, results }]) => [
      `the sink rejects ${name}, and each remedy works`,
      async (db: Subject) => {
        await db.query(TABLE);
        const found: string[] = [];
        for (const advised of advisedSettings(await messageOf(write(db, { ...config }, record)))) {
          await db.query(TABLE);
          await write(db, { ...config, ...advised }, record);
          const rows = await rowsOf(db, "SELECT * FROM advised ORDER BY id");
          found.push(rows.join(" ").replace(/(\.\d{3})000/, "$1"));
        }
        assert.deepEqual(found, results);
      },
    ]),
  ),

  async "the remedy for a missing table works"(db) {
    const record = recordOf("absent", 1, { n: [Schemas.int32(), 5] });
    await write(db, advisedSettings(await messageOf(write(db, {}, record)))[0]!, record);
    assert.deepEqual(await rowsOf(db, "SELECT * FROM absent"), ["1|5"]);
  },

  async "an exclusion must match a field outside the key"(db) {
    const record = recordOf("hidden", 1, { card: [Schemas.string(), "4111"], n: [Schemas.int32(), 5] });
    const excluding = (list: string) =>
      write(db, { "auto.create": true, topics: "hidden,other", "field.exclude.list": list }, record);
    assert.match(await messageOf(excluding("crad")), /no such field.*TOPIC:FIELD/);
    assert.match(await messageOf(excluding("hiden:card")), /not in topics/);
    assert.match(await messageOf(excluding("id")), /primary key/);
    await excluding("other:crad,hidden:card");
    assert.deepEqual(await rowsOf(db, "SELECT * FROM hidden"), ["1|5"]);
  },

  async "the remedy for rows that a failover has lost works"(db) {
    await db.query("CREATE TABLE lost (id int PRIMARY KEY)");
    await db.query("INSERT INTO lost VALUES (1), (9)");
    const config = { ...db.config, mode: "incrementing", "incrementing.column.name": "id", "table.whitelist": "lost" };
    const read = async (count: number, offsets: StoredOffset[]) => {
      const task = await testSource(jdbcSource, { config, offsets });
      const records = await task.take(count).finally(() => task.close());
      return { values: records.map(({ value }) => value), offsets: task.commit() };
    };
    // The state then names another server.
    const stored = JSON.stringify((await read(2, [])).offsets).replace(/(server\W+)\d/, "$1x");
    await db.query("UPDATE lost SET id = 2 WHERE id = 9");
    assert.match(await messageOf(read(1, JSON.parse(stored) as StoredOffset[])), /failed over.*the row 9/);
    const movedBack = stored.replace('"incrementing":9', '"incrementing":1');
    assert.deepEqual((await read(1, JSON.parse(movedBack) as StoredOffset[])).values, [{ id: 2 }]);
  },

  async "the remedies of the source work"(db) {
    await db.query(`CREATE TABLE far (id int, at ${db.isPostgres ? "timestamp" : "datetime(6)"})`);
    await db.query("INSERT INTO far VALUES (1, '9999-01-01 00:00:00.000001')");
    const keys = { ...db.config, mode: "incrementing", "incrementing.column.name": "id", "table.whitelist": "far" };
    const read = async (config: object) => {
      const task = await testSource(jdbcSource, { config: { ...keys, ...config } });
      return (await task.take(1).finally(() => task.close()))[0]!.value;
    };
    const [nullable] = advisedSettings(await messageOf(read({})));
    assert.deepEqual(await read(nullable!), { id: 1, at: 253_370_764_800_000_001n });
    const [asText] = advisedSettings(await messageOf(read({ ...nullable, "timestamp.granularity": "nanos_long" })));
    assert.deepEqual(await read({ ...nullable, ...asText }), { id: 1, at: "253370764800000001000" });
  },
};
