// Views that are written for PostgreSQL: their names of tables, and the forms that it prints.
import { materializerOf } from "@moldau/sql";
import { toBytes } from "@moldau/topology";
import { LocalGraph } from "./testing/local-graph";
import { Workbench } from "./testing/workbench";

const enumOf = (field: string, allowed: string) => ({
  field,
  type: "string",
  name: "io.debezium.data.Enum",
  parameters: { allowed },
});
const ID = { field: "id", type: "int32" };
const FIELDS = [ID, enumOf("size", "small,medium,large"), enumOf("rank", "large,small")];
const EVENT = [
  { field: "op", type: "string" },
  { field: "after", type: "struct", fields: FIELDS },
  { field: "source", type: "struct", fields: [{ field: "db", type: "string" }] },
];
const bytesOf = (fields: object[], payload: object) =>
  toBytes(JSON.stringify({ schema: { type: "struct", fields }, payload }));

/** The topic of each declared table. The capture `shop` reads the database `store`. */
const TABLES = {
  orders: "shop.public.orders",
  sales_orders: "shop.sales.orders",
  crm_orders: "crm.public.orders",
  stores: "shop.sales.stores",
  account: "shop.public.Account",
  "`public.account`": "shop.public.account",
  visits: "shop.web.visits",
  crm_visits: "crm.web.visits",
  east_stock: "shop.east.stock",
  west_stock: "shop.west.stock",
};

const bench = new Workbench();
let count = 0;

beforeAll(async () => {
  for (const topic of [...Object.values(TABLES), "shop.public.undeclared", "orders"]) {
    const source = { db: topic.startsWith("shop") ? "store" : "crm" };
    const value = bytesOf(EVENT, { op: "c", after: { id: 1, size: "medium", rank: "small" }, source });
    const record = { topic, key: bytesOf([ID], { id: 1 }), value, timestampMs: 0, headers: [] };
    await bench.ports.topics.create(topic, {});
    bench.ports.topics.samples.set(topic, [record]);
    await bench.produce(record);
  }
  for (const [name, topic] of Object.entries(TABLES))
    await bench.run(`CREATE TABLE ${name} WITH (kafka_topic='${topic}', change_format='debezium');`);
  await bench.run("CREATE VIEW reports.orders AS SELECT id FROM orders;");
});

async function viewOf(query: string) {
  await bench.run(`CREATE VIEW v${++count} AS ${query};`);
  return materializerOf(bench.catalog, `V${count}`)!;
}

async function rowsOf(query: string): Promise<string[]> {
  const view = await viewOf(query);
  const graph = new LocalGraph("memory", (topic) => [bench.inputsOf(topic)]);
  graph.add(view, bench.session);
  await graph.commit();
  const isShown = (_: unknown, index: number) => !view.sink.columns[index]!.isHidden;
  return graph
    .rowsOf(view.sink.name)
    .map((row) => row.filter(isShown).map(String).join("|"))
    .sort();
}

it.each([
  ["orders", "shop.public.orders"],
  ['"orders"', "shop.public.orders"],
  ['"shop"."public"."orders"', "shop.public.orders"],
  ["store.public.orders", "shop.public.orders"],
  ["crm.public.orders", "crm.public.orders"],
  ["sales.orders", "shop.sales.orders"],
  ["stores", "shop.sales.stores"],
  ["public.stores", "shop.sales.stores"],
  ['"Account"', "shop.public.Account"],
  ["account", "shop.public.account"],
  ['public."Account"', "shop.public.Account"],
  ['"store"."reports"."orders"', "REPORTS.ORDERS"],
  ["`shop.public.orders`", "shop.public.orders"],
])("finds %s", async (name, topic) => {
  const { sources } = await viewOf(`SELECT COUNT(*) AS n FROM ${name}`);
  expect(sources).toMatchObject([{ topic, kind: name.startsWith("`") ? "STREAM" : "TABLE" }]);
});

it.each([
  ["stock", "can be EAST_STOCK"],
  ["web.visits", "can be VISITS"],
  ["other.public.orders", "does not exist"],
  ["crm.sales.stores", "does not exist"],
  ["shop.public.undeclared", "is not declared"],
])("rejects %s", (name, reason) => expect(viewOf(`SELECT COUNT(*) AS n FROM ${name}`)).rejects.toThrow(reason));

it("never takes a name with a schema for one of WITH", async () => {
  const query = "WITH orders AS (SELECT 7 AS id) SELECT orders.id, o.id AS own FROM public.orders, orders o";
  expect(await rowsOf(query)).toEqual(["1|7"]);
});

// The expected values are those of PostgreSQL 18.
it.each([
  ["size < 'large'::public.size, rank < 'large'::rank, 'medium'::size > 'small'", "true|false|true"],
  ["AGE(DATE '2001-04-10', DATE '1957-06-13')", "43 years 9 mons 27 days"],
  ["AGE(TIMESTAMP '2024-01-31 12:00:00', TIMESTAMP '2024-03-01 00:00:00')", "-1 mons -12:00:00"],
  [
    "EXTRACT(YEAR FROM AGE(DATE '2024-02-28', DATE '2020-02-29')), AGE(DATE '2024-03-01', DATE '2024-02-01') = INTERVAL '30 days'",
    "3|true",
  ],
])("computes %s", async (items, expected) => {
  const named = items.split(/, (?=rank|'medium|AGE)/).map((item, index) => `${item} AS c${index}`);
  expect(await rowsOf(`SELECT ${named.join()} FROM orders`)).toEqual([expected]);
});

it.each([
  [
    `SELECT e ->> 'a' AS a, e.value FROM orders, jsonb_array_elements('[{"a":1}, null]') e`,
    ['1|{"a": 1}', "null|null"],
  ],
  [`SELECT f.* FROM orders, jsonb_each_text('{"b":"x","a":null,"b":"y"}') f`, ["a|null", "b|y"]],
  ["SELECT size, GROUPING(size), COUNT(*) FROM orders GROUP BY ROLLUP (size)", ["medium|0|1", "null|1|1"]],
  ["SELECT size, COUNT(*) FROM orders WHERE id < 0 GROUP BY ROLLUP (1)", ["null|0"]],
])("has the rows of %s", async (query, expected) => expect(await rowsOf(query)).toEqual(expected));

it.each(["'huge'::size", "'large'::size"])("rejects %s, whose enum is not certain", (cast) =>
  expect(viewOf(`SELECT id, ${cast} AS c FROM orders`)).rejects.toThrow("SIZE"),
);
