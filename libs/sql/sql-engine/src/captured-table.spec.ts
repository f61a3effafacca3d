import { toBytes } from "@moldau/topology";
import { KSQL, Workbench } from "./testing/workbench";

const ID = { field: "id", type: "int32" };
const PRICE = {
  field: "price",
  type: "bytes",
  name: "org.apache.kafka.connect.data.Decimal",
  parameters: { scale: "2", "connect.decimal.precision": "8" },
};
const MADE = { field: "made", type: "int64", name: "io.debezium.time.MicroTimestamp" };
const ROW = { price: "BOI=", id: 1, made: 1_740_787_200_000_000 };
const TABLE = "TABLE t WITH (kafka_topic='t', change_format='debezium');";

const envelope = (fields: object[], payload: object) => ({ schema: { type: "struct", fields }, payload });
const event = (op: string, after: object | null, fields: object[] = [PRICE, ID, MADE]) =>
  envelope(
    [
      { field: "op", type: "string" },
      { field: "after", type: "struct", fields },
    ],
    { op, after },
  );

class Bench extends Workbench {
  async send(value: object, { key = envelope([ID], { id: 1 }) as unknown, topic = "t", timestampMs = 0 } = {}) {
    const { topics } = this.ports;
    await topics.create(topic, {});
    const record = {
      topic,
      key: key === null ? null : toBytes(JSON.stringify(key)),
      value: toBytes(JSON.stringify(value)),
      timestampMs,
      headers: [],
    };
    topics.samples.set(topic, [...(await topics.sample(topic)), record]);
    await this.produce(record);
    return this;
  }

  async texts(name: string): Promise<string[]> {
    return (await this.rowsOf(name)).map(String);
  }
}

it("has the columns, the types and the key of the database's table, with its updates and deletes", async () => {
  const bench = await new Bench().send(event("r", ROW));
  await bench.run(`CREATE ${TABLE} CREATE TABLE copy AS SELECT * FROM t;`);
  expect(bench.catalog.sources.get("T")!.columns).toEqual([
    { name: "PRICE", type: { kind: "DECIMAL", precision: 8, scale: 2 }, role: "value" },
    { name: "ID", type: { kind: "INTEGER" }, role: "key" },
    { name: "MADE", type: { kind: "TIMESTAMP(6)", isLocal: true }, role: "value" },
  ]);
  expect(bench.warnings).toEqual([]);
  await bench.send(event("u", { ...ROW, price: 7.25 }));
  expect(String(bench.lookUp("COPY", [1]))).toBe("1,7.25,1740787200000000");
  await bench.send(event("d", null));
  expect([bench.lookUp("COPY", [1]), bench.log]).toEqual([undefined, []]);
  await expect(bench.send(event("t", null), { key: null })).rejects.toThrow("truncated");
});

it.each(["JSON", "JSON_SR", "AVRO", "PROTOBUF", "DELIMITED"])(
  "keeps microseconds in keys and values in %s",
  async (format) => {
    const bench = await new Bench().send(event("r", ROW));
    await bench.run(`CREATE ${TABLE} CREATE TABLE copy WITH (format='${format}') AS
    SELECT made, COUNT(*), made + INTERVAL '1000 years', made::TIME(6) FROM t GROUP BY made;`);
    await bench.send(event("u", { ...ROW, made: -1 }));
    expect([await bench.texts("COPY"), bench.log]).toEqual([["-1,1,31556995199999999,86399999999"], []]);
  },
);

it("widens a declared column that would drop microseconds, or warns in ksqlDB's dialect", async () => {
  const declaration = `CREATE OR REPLACE ${TABLE.replace("WITH", "(made TIMESTAMP) WITH")}`;
  const bench = await (await new Bench().send(event("r", ROW))).run(declaration);
  expect([bench.catalog.sources.get("T")!.columns.at(-1)!.type.kind, bench.warnings]).toEqual(["TIMESTAMP(6)", []]);
  bench.properties = KSQL;
  await bench.run(declaration);
  expect(bench.warnings).toEqual([expect.stringContaining("MADE drop digits")]);
});

it("orders an enum as the database does", async () => {
  const fields = [
    ID,
    { field: "level", type: "string", name: "io.debezium.data.Enum", parameters: { allowed: "low,medium,high" } },
  ];
  const bench = await new Bench().send(event("r", { id: 1, level: "low" }, fields));
  await bench.run(
    `CREATE ${TABLE} CREATE VIEW v AS SELECT MAX(level), MAX(level::TEXT) AS text, COUNT(*) FROM t WHERE level > 'low';`,
  );
  for (const [id, level] of ["low", "medium", "high"].entries())
    await bench.send(event("c", { id, level }, fields), { key: envelope([ID], { id }) });
  expect((await bench.texts("V")).at(-1)).toContain("high,medium,2");
});

it.each([
  ["a capture as microseconds", "shop-commits", "1,2626198500000"],
  ["another connector as text", "other", "1,P0Y1M0DT-1H0M-1.5S"],
])("reads the intervals of %s", async (_, otherTopic, expected) => {
  const fields = [ID, { field: "term", type: "string", name: "io.debezium.time.Interval" }];
  const bench = new Bench();
  await bench.ports.topics.create(otherTopic, {});
  await bench.send(event("r", { id: 1, term: "P0Y1M0DT-1H0M-1.5S" }, fields), { topic: "shop.public.t" });
  await bench.run(`CREATE ${TABLE.replace("'t'", "'shop.public.t'")}`);
  expect(await bench.texts("T")).toEqual([expected]);
});

it("follows a new column, wherever the database has put it", async () => {
  const bench = await new Bench().send(event("r", ROW));
  await bench.run(`CREATE ${TABLE} CREATE TABLE copy AS SELECT * FROM t;`);
  const wider = event("u", { ...ROW, note: "new" }, [{ field: "note", type: "string" }, PRICE, ID, MADE]);
  await bench.send(wider);
  await bench.run(`CREATE OR REPLACE ${TABLE} CREATE OR REPLACE TABLE copy AS SELECT * FROM t;`);
  await bench.send(wider);
  expect(bench.lookUp("COPY", [1])!.at(-1)).toBe("new");
});

it("follows a new field of a struct", async () => {
  const declare = (fields: string) => `
    CREATE OR REPLACE TABLE t (id INT PRIMARY KEY, s STRUCT<${fields}>) WITH (kafka_topic='t', partitions=1, format='JSON');
    CREATE OR REPLACE TABLE flat AS SELECT id, s->* FROM t;`;
  const bench = await new Bench().run(
    `${declare("a INT")} INSERT INTO t VALUES (1, STRUCT(a := 5)); ${declare("a INT, b INT")}`,
  );
  expect([bench.lookUp("FLAT", [1]), bench.warnings]).toEqual([[1, 5, null], [expect.stringContaining("S->B")]]);
  await expect(bench.run(declare("b INT"))).rejects.toThrow("cannot be replaced");
});

it("reads events without schemas into declared columns, and does not guess the unit of a time", async () => {
  const bench = await new Bench().send({ op: "c", after: ROW }, { key: { id: 1 } });
  const declare = (more: string) =>
    `CREATE OR REPLACE TABLE t (price DECIMAL(8, 2), made TIMESTAMP) WITH (kafka_topic='t', change_format='debezium'${more});`;
  await bench.run(declare("") + declare(", time_unit='microseconds'"));
  expect(bench.warnings).toEqual([expect.stringContaining("set TIME_UNIT")]);
  expect(await bench.texts("T")).toEqual(["1,12.50,1740787200000000"]);
});

it("rejects a topic without keys or without change events", async () => {
  await expect((await new Bench().send(event("r", ROW), { key: null })).run(`CREATE ${TABLE}`)).rejects.toThrow(
    "have no key",
  );
  await expect((await new Bench().send(ROW)).run(`CREATE ${TABLE}`)).rejects.toThrow("not a change event");
});

describe("a statement without CHANGE_FORMAT", () => {
  const STREAM = "CREATE STREAM t (id INT, made TIMESTAMP) WITH (kafka_topic='t', value_format='JSON');";

  it.each([
    [event("c", ROW), [expect.stringContaining("schema and payload")]],
    [ROW, [expect.stringContaining("MADE seems to be in microseconds")]],
    [{ made: ROW.made / 1000 }, []],
  ])("warns only if it misreads the records (%#)", async (value, warnings) => {
    expect((await (await new Bench().send(value)).run(STREAM)).warnings).toEqual(warnings);
  });

  it("compares inferred ISO 8601 strings as times", async () => {
    const times = [
      "2025-03-01T12:30:00.123456789+01:00",
      "2025-03-01T11:30-01:00[Atlantic/Azores]",
      "2025-03-01T09:00:00.000Z",
    ];
    const bench = await new Bench().send({ made: times[0] }, { key: null });
    await bench.run("CREATE STREAM early AS SELECT made FROM t WHERE made < '2025-03-01 12:00:00';");
    for (const made of times) await bench.send({ made }, { key: null });
    expect(await bench.texts("EARLY")).toEqual([times[0], times[2]]);
  });

  it("finds one time in its different texts with IN and with the join of a view", async () => {
    const times = ["2025-03-01T10:00:00.000Z", "2025-03-01T11:00+01:00", "2025-03-01T10:00:00.0000001Z"];
    const bench = await new Bench().send({ made: times[0] }, { key: null });
    await bench.run(
      "CREATE VIEW v AS SELECT COUNT(*) FROM t a JOIN t b ON a.made = b.made WHERE a.made IN ('2025-03-01 10:00:00');",
    );
    for (const made of times) await bench.send({ made }, { key: null });
    expect((await bench.rowsOf("V")).at(-1)).toContain(4);
  });

  it("warns of a table that is newer than its stream, and of windows that expire", async () => {
    const bench = new Bench();
    bench.properties = { "auto.offset.reset": "earliest" };
    for (const timestampMs of [0, 1e9]) await bench.send({ id: 1 }, { timestampMs });
    await bench.send({ n: 1 }, { topic: "u", key: 1, timestampMs: 5000 });
    await bench.run(`${STREAM} CREATE TABLE u (k INT PRIMARY KEY, n INT) WITH (kafka_topic='u', format='JSON');
      CREATE STREAM j AS SELECT id, n FROM t JOIN u ON id = k;
      CREATE TABLE w AS SELECT id, COUNT(*) FROM t WINDOW TUMBLING (SIZE 1 DAY) GROUP BY id;`);
    expect(bench.warnings).toEqual([expect.stringContaining("U are newer"), expect.stringContaining("RETENTION")]);
  });

  it.each([
    [{ "retention.ms": "-1", "remote.storage.enable": "true", "local.retention.ms": "5" }, true],
    [{ "retention.ms": "1000" }, false],
  ])("gives a derived topic at least the retention of %j", async (configs, isInherited) => {
    const bench = new Bench();
    await bench.ports.topics.create("t", {}, configs);
    await bench.run(`${STREAM} CREATE STREAM copy AS SELECT * FROM t;`);
    expect(bench.ports.topics.settings.get("COPY")).toEqual({
      "cleanup.policy": "delete",
      ...(isInherited && configs),
    });
  });
});

it("recognizes real, and char(n) by its source type or its padding", async () => {
  const text = (field: string, name?: string) => ({
    field,
    type: "string",
    parameters: name && { "__debezium.source.column.type": name, "__debezium.source.column.length": "3" },
  });
  const fields = [ID, { field: "r", type: "float" }, text("c", "BPCHAR"), text("v", "VARCHAR"), text("p"), text("s")];
  const row = { id: 1, r: 0.1, c: "a  ", v: "a  ", p: "a  ", s: "a  " };
  const bench = await new Bench().send(event("r", row, fields));
  await bench.send(event("u", { ...row, s: "a" }, fields));
  await bench.run(`CREATE ${TABLE} CREATE VIEW w AS SELECT id, r, c || v || p || s AS x FROM t;`);
  await bench.send(event("u", row, fields));
  const { value } = bench.records.findLast(({ topic }) => topic === "W")!;
  expect(Buffer.from(toBytes(value!)).toString()).toBe('{"R":0.1,"X":"aa  aa  "}');
  expect(bench.warnings).toEqual([expect.stringContaining("P is read as CHAR(3)")]);
});

it.each([1, 3])("empties a view with %i partitions at a truncate event", async (partitions) => {
  const bench = await new Bench().send(event("r", ROW));
  await bench.run(`CREATE ${TABLE} CREATE VIEW v WITH (partitions=${partitions}) AS SELECT COUNT(*) FROM t;`);
  const send = (id: number) => bench.send(event("c", { ...ROW, id }), { key: envelope([ID], { id }) });
  for (const id of [1, 2, 3]) await send(id);
  await bench.send(event("t", null), { key: null });
  await send(2);
  expect([(await bench.texts("V")).slice(-3), bench.log]).toEqual([["3,", "0,", "1,"], []]);
});

it("warns of a column that older records lack, unless a capture writes its default", async () => {
  const bench = await new Bench().send(event("r", ROW));
  await bench.send(event("c", { ...ROW, late: 1 }, [PRICE, ID, MADE, { field: "late", type: "int32" }]));
  bench.ports.topics.samples.set("shop.t", await bench.ports.topics.sample("t"));
  await bench.ports.topics.create("shop.t", {});
  const warningsOf = async (name: string) => {
    await bench.run(`CREATE TABLE ${name} WITH (kafka_topic='shop.t', change_format='debezium');`);
    return bench.warnings.splice(0);
  };
  expect(await warningsOf("a")).toEqual([expect.stringMatching(/lack LATE.*moldau capture adopt/)]);
  await bench.ports.topics.create("shop-commits", {});
  expect(await warningsOf("b")).toEqual([]);
});

it.each([
  ["with", (row: object, fields: object[]) => event("u", row, fields)],
  ["without", (row: object) => ({ op: "u", after: row })],
])("tells a column that a view uses and a record %s a schema lacks from NULL", async (_, eventOf) => {
  const [cat, other] = ["cat", "other"].map((field) => ({ field, type: "string" })) as [object, object];
  const bench = await new Bench().send(event("r", { id: 1, other: "x", cat: "a" }, [ID, other, cat]));
  await bench.run(`CREATE ${TABLE} CREATE VIEW v AS SELECT cat, COUNT(*) FROM t GROUP BY cat;
    CREATE VIEW w AS SELECT COUNT(*) FROM t;`);
  const statesAfter = async (row: object, fields: object[]) => {
    await bench.send(eventOf({ id: 1, ...row }, [ID, ...fields]));
    return bench.columnStates.splice(0).map(({ table, column, state }) => `${table}.${column} ${state}`);
  };
  expect(await statesAfter({}, [])).toEqual(["T.CAT unseen"]);
  expect(await statesAfter({ cat: null }, [cat])).toEqual(["T.CAT present"]);
  expect(await statesAfter({ other: "a" }, [other])).toEqual(["T.CAT removed"]);
  expect(await statesAfter({ cat: "a" }, [cat])).toEqual(["T.CAT present"]);
  expect([await statesAfter({ cat: "b" }, [cat]), bench.log]).toEqual([[], []]);
});

describe("a view of columns whose values differ from PostgreSQL's", () => {
  const fields = [
    ID,
    { field: "term", type: "int64", name: "io.debezium.time.MicroDuration" },
    { field: "ip", type: "string", parameters: { "__debezium.source.column.type": "INET" } },
    { field: "opens", type: "string", name: "io.debezium.time.ZonedTime" },
    { field: "placed", type: "string", name: "io.debezium.time.ZonedTimestamp" },
  ];
  const row = { id: 1, term: 3_600_000_000, ip: "10.0.0.1", opens: "10:00:00Z", placed: "2025-03-01T10:00:00Z" };
  async function resultOf(select: string): Promise<string | undefined> {
    const bench = await new Bench().send(event("r", row, fields));
    await bench.run(`CREATE ${TABLE} CREATE VIEW v AS ${select};`);
    await bench.send(event("u", row, fields));
    return (await bench.texts("V")).at(-1);
  }

  it.each([
    "SELECT placed + term FROM t",
    "SELECT id FROM t WHERE term > INTERVAL '3 days'",
    "SELECT id FROM t WHERE term > '3 days'",
  ])("rejects %s", (select) => expect(resultOf(select)).rejects.toThrow("::INTERVAL"));

  it.each([
    ["SELECT SUM(term) FROM t", "::INTERVAL"],
    ["SELECT term * 2 FROM t", "::INTERVAL"],
    ["SELECT term::TEXT FROM t", "::INTERVAL"],
    ["SELECT id FROM t WHERE ip > '9.0.0.1'", "no order"],
    ["SELECT MAX(opens) FROM t", "can only be selected"],
    ["SELECT id FROM t WHERE opens = '10:00+00'", "can only be selected"],
    ["SELECT ip || '' FROM t", "Cast it to TEXT"],
    ["SELECT id FROM t WHERE ip = '::0:1'", "cast the column to TEXT"],
    ["SELECT id FROM t ORDER BY ip LIMIT 1", "no order"],
  ])("rejects %s, and names the remedy", (select, remedy) => expect(resultOf(select)).rejects.toThrow(remedy));

  it.each([
    ["SELECT EXTRACT(EPOCH FROM SUM(term::INTERVAL)) FROM t WHERE term::INTERVAL < INTERVAL '3 days'", "3600.000000"],
    ["SELECT MAX(term)::BIGINT / 1000 FROM t WHERE term > 5", "3600000"],
    ["SELECT ip, COUNT(*) FROM t WHERE ip = '10.0.0.1' AND '10.0.0.1' IN (SELECT ip FROM t) GROUP BY ip", "10.0.0.1,1"],
    ["SELECT ip::TEXT, opens::TEXT FROM t WHERE ip = '10.0.0.1/32'", "10.0.0.1/32,10:00:00+00"],
    ["SELECT ip, term FROM t ORDER BY ip::TEXT LIMIT 1", "10.0.0.1,3600000000"],
    ["SELECT MAX(placed)::TEXT FROM t", "2025-03-01 10:00:00+00"],
    ["SELECT (placed + INTERVAL '1 day')::TEXT FROM t", "2025-03-02 10:00:00+00"],
  ])("computes %s", async (select, expected) => expect(await resultOf(select)).toContain(expected));
});

it.each([
  ["inferred", "", ""],
  ["declared", "(id INT PRIMARY KEY, cat STRING)", "(id INT PRIMARY KEY, cat STRING, category STRING)"],
])(
  "follows the new name of a column that is %s, when the table and the view are replaced",
  async (_, before, after) => {
    const rowWith = (field: string) => event("u", { id: 1, [field]: "tea" }, [ID, { field, type: "string" }]);
    const declare = (columns: string, column: string) => `CREATE OR REPLACE ${TABLE.replace("WITH", `${columns} WITH`)}
    CREATE OR REPLACE VIEW v AS SELECT ${column} AS cat, COUNT(*) AS n FROM t GROUP BY ${column};`;
    const bench = await new Bench().send(rowWith("cat"));
    await bench.run(declare(before, "cat"));
    await bench.send(rowWith("category"));
    await bench.run(declare(after, "category"));
    bench.columnStates.length = 0;
    await bench.send(rowWith("category"));
    expect([(await bench.texts("V")).at(-1), bench.columnStates]).toEqual([
      "tea,1",
      [{ table: "T", column: "CATEGORY", state: "present" }],
    ]);
  },
);

it("skips the records from before a capture's new primary key, and names a key that is newer than the table", async () => {
  const [bench, topic, CODE] = [new Bench(), "shop.t", { field: "code", type: "string" }];
  const send = (key: typeof ID, row: Record<string, unknown>, timestampMs: number) =>
    bench.send(event("c", row, [ID, CODE]), {
      topic,
      timestampMs,
      key: envelope([key], { [key.field]: row[key.field] }),
    });
  await bench.ports.topics.create("shop-commits", {});
  await send(ID, { id: 1, code: "a" }, 1);
  await send(CODE, { id: 1, code: "a" }, 2);
  await bench.run(`CREATE TABLE t WITH (kafka_topic='shop.t', change_format='debezium');
    CREATE VIEW v AS SELECT COUNT(*) FROM t;`);
  await send(ID, { id: 1, code: "a" }, 1);
  await send(CODE, { id: 1, code: "a" }, 2);
  expect([(await bench.texts("V")).at(-1), bench.log, bench.warnings]).toEqual(["1,", [], []]);
  await send(ID, { id: 2, code: "b" }, 3);
  expect(bench.log).toMatchObject([{ hasNewKey: true, message: expect.stringContaining("lacks the column CODE") }]);
});

it.each(["with", "without"])("reports a capture's key %s a schema that has gained a column", async (form) => {
  const [bench, topic, CODE] = [new Bench(), "shop.t", { field: "code", type: "string" }];
  await bench.ports.topics.create("shop-commits", {});
  await bench.send(event("c", { id: 1, code: "a" }, [ID, CODE]), { topic, timestampMs: 1 });
  await bench.run(`CREATE TABLE t WITH (kafka_topic='shop.t', change_format='debezium');
    CREATE VIEW v AS SELECT COUNT(*) FROM t;`);
  const row = { id: 1, code: "b" };
  const key = form === "with" ? envelope([ID, CODE], row) : row;
  await bench.send(event("c", row, [ID, CODE]), { topic, timestampMs: 2, key });
  expect(bench.log).toMatchObject([{ hasNewKey: true, message: expect.stringContaining("additional column CODE") }]);
});
