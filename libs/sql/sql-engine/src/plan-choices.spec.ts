import { type Command, materializerOf, parseStatement } from "@moldau/sql";
import { prepare } from "./index";
import { KSQL, shop, type Workbench } from "./testing/workbench";

const COUNTS = "CREATE TABLE t AS SELECT id, COUNT(*) FROM orders GROUP BY id;";
const MATCHES = "CREATE STREAM t AS SELECT o.id, r.n FROM orders o JOIN returns r WITHIN 1 HOUR ON o.id = r.id;";

const planOf = ({ catalog }: Workbench) => materializerOf(catalog, "T")!.plan;

/** Applies a statement as release 2e6674d7 has stored it. */
async function withFirstPlan(statement: string): Promise<Workbench> {
  const bench = await shop();
  const command = await prepare(parseStatement(statement), { ...bench.session, properties: KSQL });
  if (command.kind !== "createQuery") throw new Error("not a query");
  await bench.apply({
    ...command,
    version: 1,
    query: { ...command.query, plan: undefined, properties: {} },
  } satisfies Command);
  return bench;
}

const order = (partition: number) => ({
  topic: "orders",
  partition,
  key: "1",
  value: "{}",
  timestampMs: 0,
  headers: [],
});

describe("a new query leaves a source in place", () => {
  const over = async (script: string, change?: (bench: Workbench) => unknown) => {
    const bench = await shop(script);
    change?.(bench);
    return planOf(await bench.run(COUNTS.replace("orders", "s")));
  };
  const COPY = "CREATE STREAM s AS SELECT * FROM orders;";
  const NONE = { version: 4, placedTopics: [] };

  it("if a query has created its topic", async () => {
    expect(await over(COPY)).toEqual({ version: 4, placedTopics: ["S"] });
  });

  it("unless that topic has got more partitions", async () => {
    expect(await over(COPY, ({ ports }) => ports.topics.shapes.set("S", { partitions: 9, replicas: 1 }))).toEqual(NONE);
  });

  it.each([
    ["the topic existed", "CREATE STREAM s WITH (kafka_topic='returns') AS SELECT id, n FROM orders;"],
    [
      "a query only inserts into it",
      "CREATE STREAM s (id INT KEY, n INT) WITH (kafka_topic='s', partitions=2, format='JSON'); INSERT INTO s SELECT * FROM returns;",
    ],
    ["its keys have a schema id", "CREATE STREAM s WITH (key_format='AVRO') AS SELECT * FROM orders;"],
  ])("unless %s", async (_, script) => expect(await over(script)).toEqual(NONE));
});

describe("a query without a plan version", () => {
  it("keeps its plan and its state when it is replaced", async () => {
    const bench = await withFirstPlan(COUNTS);
    await bench.produce(order(0));
    await bench.run(COUNTS.replace("CREATE", "CREATE OR REPLACE").replace(";", " HAVING COUNT(*) > 0;"));
    await bench.produce(order(0));
    expect([planOf(bench), bench.lookUp("T", [1]), bench.log]).toEqual([{ version: 1 }, [1, 2], []]);
    expect(bench.records.filter(({ topic }) => topic.endsWith("-repartition"))).toEqual([]);
  });

  it("reports keys that it cannot compare, unless they are in the partitions of their hashes", async () => {
    const bench = await withFirstPlan("CREATE TABLE t AS SELECT * FROM items;");
    const row = { ...order(0), topic: "items", key: `"${"k".repeat(300)}"` };
    await bench.produce({ ...row, partition: undefined });
    expect(bench.log).toEqual([]);
    for (const partition of [0, 1, 0, 1]) await bench.produce({ ...row, partition });
    expect(bench.log).toMatchObject([{ isMisplaced: true }]);
  });

  it.each([COUNTS, MATCHES])("reports the 1st and the 10th misplaced record of %s", async (statement) => {
    const bench = await withFirstPlan(statement);
    for (let count = 0; count < 30; count++) await bench.produce(order(count % 2));
    expect(bench.log).toMatchObject([
      { topic: "orders", isKept: true, message: expect.stringContaining("so far: 1)") },
      { topic: "orders", isKept: true, message: expect.stringContaining("so far: 10)") },
    ]);
  });
});
