import { eventually } from "@moldau/e2e-support";
import { Fixture, SqlCaller } from "./testing/fixture";

const fixture = new Fixture({});

const ID = { field: "id", type: "int32" };
const FIELDS = [
  ID,
  { field: "took", type: "int64", name: "io.debezium.time.MicroDuration" },
  { field: "placed", type: "string", name: "io.debezium.time.ZonedTimestamp" },
  { field: "mail", type: "string", parameters: { "__debezium.source.column.type": "CITEXT" } },
];
const tableOf = (name: string) => `CREATE TABLE ${name} WITH (kafka_topic='t', change_format='debezium');`;
const envelope = (fields: object[], payload: object) => JSON.stringify({ schema: { type: "struct", fields }, payload });
const IDS = [1, 2, 3, 4, 5, 6];

beforeAll(async () => {
  await fixture.cluster.createTopics({ t: { partitions: 1 } });
  for (const id of IDS) {
    const event = [
      { field: "op", type: "string" },
      { field: "after", type: "struct", fields: FIELDS },
    ];
    const after = { id, took: 1_000_000 * id, placed: "2026-01-01T04:00:00Z", mail: "Ann@x" };
    await fixture.producer.send({
      topic: "t",
      key: envelope([ID], { id }),
      value: envelope(event, { op: "r", after }),
    });
  }
});

const topicOf = (serviceId: string) => `_moldau-sql-${serviceId}-commands`;

async function commandsOf(serviceId: string): Promise<{ key: string; value: string }[]> {
  const topic = topicOf(serviceId);
  const [end] = (await fixture.admin.listOffsets([{ topic, partition: 0 }], "latest")).values();
  const records = await fixture.cluster.waitForRecords(topic, end!);
  return records
    .map(({ key, value }) => ({ key: String(key), value: String(value) }))
    .filter(({ key }) => key.startsWith("command/"));
}

it("computes with a captured interval, in each server's part of a view, and warns", async () => {
  const [a, b] = await Promise.all(["a", "b"].map((name) => fixture.start(name, { serviceId: "plain" })));
  const callers = [a!, b!].map(({ url }) => new SqlCaller(url));
  await callers[0]!.run(`${tableOf("t")} CREATE VIEW v WITH (partitions=4) AS SELECT id, took, mail FROM t;`);
  for (const sql of callers) {
    await eventually(async () =>
      expect(await sql.rows("SELECT SUM(took) FROM v WHERE took / 2 > 500000;")).toEqual([[20e6]]),
    );
    // REPLACE makes the whole query read text, also the condition that the other server applies.
    expect(await sql.rows("SELECT REPLACE(mail, 'A', 'a') FROM v WHERE mail <> 'ann@x';")).toHaveLength(IDS.length);
    expect(await sql.rows("SELECT id FROM v WHERE mail <> 'ann@x';")).toEqual([]);
    expect(await sql.rows("SELECT SUM(took) FROM t;")).toEqual([[21e6]]);
    expect(await sql.warningOf("SELECT SUM(took) FROM t;")).toContain("reads interval columns as microseconds");
    await sql.run("EXPLAIN SELECT took + 1 FROM t;");
  }
});

it.each([
  ["only05", false, "2026-01-01 04:00:00"],
  ["also06", true, "2026-01-01 04:00:00+00"],
])("keeps the text that a table has had in the service %s", async (serviceId, hasRunLater, text) => {
  const textsOf = (url: string, table: string) =>
    new SqlCaller(url).rows(`SELECT placed::STRING FROM ${table} LIMIT 1;`);
  const donor = await fixture.start(`donor-${serviceId}`, { serviceId: `donor-${serviceId}` });
  await new SqlCaller(donor.url).run(tableOf("old"));
  await donor.close();
  const topic = topicOf(serviceId);
  await fixture.cluster.createTopics({ [topic]: { partitions: 1, configs: { "cleanup.policy": "compact" } } });
  const server = (commandVersion: number) => JSON.stringify({ version: 1, url: "", released: -1, commandVersion });
  const records = [
    { key: "server/x", value: server(3) },
    ...(await commandsOf(`donor-${serviceId}`)),
    ...(hasRunLater ? [{ key: "server/x", value: server(4) }] : []),
    { key: "server/x", value: null },
  ];
  for (const record of records) await fixture.producer.send({ topic, ...record });

  const first = await fixture.start(serviceId, { serviceId });
  await new SqlCaller(first.url).run(tableOf("later"));
  await first.close();
  const { url } = await fixture.start(serviceId, { serviceId });
  expect([await textsOf(url, "old"), await textsOf(url, "later")]).toEqual([[[text]], [["2026-01-01 04:00:00+00"]]]);
});

it("stores a view in the earlier format until the cluster is finalized", async () => {
  const setFeature = (level: number, type: "upgrade" | "safe_downgrade") =>
    fixture.admin.updateFeatures([{ name: "moldau.tenant.version", level, type }]);
  const hasFeature = async () =>
    (await fixture.admin.describeFeatures()).finalized.some(({ name }) => name === "moldau.tenant.version");
  expect(await setFeature(0, "safe_downgrade")).toMatchObject([{ error: null }]);
  await eventually(async () => expect(await hasFeature()).toBe(false));
  const sql = new SqlCaller((await fixture.start("c", { serviceId: "rollback" })).url);
  const highestFormat = async () => {
    const commands = await commandsOf("rollback");
    return Math.max(
      ...commands.map(({ value }) => (JSON.parse(value) as { command: { version: number } }).command.version),
    );
  };
  const view = "CREATE OR REPLACE VIEW total AS SELECT SUM(took) AS s FROM t;";
  await sql.run(tableOf("t") + view + view);
  await eventually(async () => expect(await sql.rows("SELECT s FROM total;")).toEqual([[21e6]]));
  expect(await highestFormat()).toBe(3);

  await setFeature(1, "upgrade");
  await eventually(async () => expect(await hasFeature()).toBe(true));
  await sql.run(view);
  expect(await highestFormat()).toBe(4);
});
