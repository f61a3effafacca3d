// JDBC sinks that write difficult values to columns which the user has created.
import { createAdmin, createProducer } from "@moldau/client";
import { Client } from "pg";
import { createSink } from "./connect";
import { installation, type Observations, until } from "./user";

/** Each has its own column and its own record. */
const VALUES: Record<string, [type: string, value: unknown]> = {
  plain: ["timestamptz", "2026-03-02T10:00:00.123456Z"],
  nanos: ["timestamptz", "2026-03-02T10:00:00.123456789Z"],
  micros: ["timestamptz(3)", "2026-03-02T10:00:00.123456Z"],
  viewed: ["timestamptz(3)", "2026-03-02T10:00:00.123456Z"],
  day: ["date", "2026-03-02T11:00:00Z"],
  zoned: ["timestamp", "2026-03-02T10:00:00+01:00"],
  clock: ["time", "2026-03-02 10:00:00"],
  ratio: ["real", 0.1 + 0.2],
  price: ["numeric(6, 2)", 12.345],
  amount: ["numeric(6, 2)", "12.345"],
  zip: ["int", "01234"],
  big: ["smallint", 100_000],
  flag: ["boolean", "yes"],
  padded: ["varchar(2)", "ab "],
};

/** By the end of the name of a sink, its topic and its table: whether it has `auto.evolve`. */
const SINKS = { fixed: false, evolving: true };

export async function createJdbcSinks(): Promise<void> {
  const { bootstrap, database } = installation;
  if (database === undefined) return;
  const admin = createAdmin({ bootstrap });
  for (const [suffix, evolves] of Object.entries(SINKS)) {
    const name = `stored_${suffix}`;
    await admin.createTopic({ name, partitions: 1 });
    await createSink(name, {
      "connector.class": "io.confluent.connect.jdbc.JdbcSinkConnector",
      "connection.url": `jdbc:postgresql://${database.host}:${database.port}/${database.database}`,
      "connection.user": database.user,
      "connection.password": database.password,
      topics: name,
      "value.converter": "JsonConverter",
      "value.converter.schemas.enable": "false",
      "insert.mode": "upsert",
      "pk.mode": "record_value",
      "pk.fields": "id",
      "auto.evolve": String(evolves),
      "errors.tolerance": "all",
    });
  }
  await admin.close();
}

/** Creates the sinks' tables again, sends each value, and returns the type and the content of its column. */
export async function observeJdbcSinks(): Promise<Observations> {
  const { bootstrap, database } = installation;
  if (database === undefined) return {};
  const [client, producer] = [new Client(database), createProducer({ bootstrap })];
  await client.connect();
  const seen: Observations = {};
  const values = Object.entries(VALUES);
  for (const suffix of Object.keys(SINKS)) {
    const table = `stored_${suffix}`;
    // Whether a table has rows decides about rounding, which must not depend on the size of a batch.
    await client.query(`
      DROP TABLE IF EXISTS ${table} CASCADE;
      CREATE TABLE ${table} (id text PRIMARY KEY, ${values.map(([name, [type]]) => `${name} ${type}`).join()});
      CREATE VIEW ${table}_report AS SELECT viewed FROM ${table};
      INSERT INTO ${table} VALUES ('first')`);
    for (const row of [...values.map(([id, [, value]]) => ({ id, [id]: value })), { id: "last" }])
      await producer.send({ topic: table, value: JSON.stringify(row) });
    const rowOf = async (id: string, columns: string) =>
      (await client.query<object>(`SELECT ${columns} FROM ${table} WHERE id = '${id}'`)).rows[0];
    await until(`${table} has the last record`, async () => (await rowOf("last", "id")) !== undefined);
    for (const [name] of values)
      seen[`a JDBC sink (${suffix}) writes ${name}`] =
        (await rowOf(name, `pg_typeof(${name})::text AS type, ${name}::text AS value`)) ?? "rejected";
  }
  await Promise.all([client.end(), producer.close()]);
  return seen;
}
