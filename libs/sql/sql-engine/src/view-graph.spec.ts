// The operators of views have the same results, including generated keys, on logged stores, in memory and on a temporary store.
import { SeededRandom } from "@moldau/base";
import type { Row } from "@moldau/rows";
import { FunctionRegistry, identityOf, materializerOf, ViewOverBudget } from "@moldau/sql";
import { LocalGraph } from "./testing/local-graph";
import { Workbench } from "./testing/workbench";

const functions = new FunctionRegistry();
const TABLES = `
  CREATE TABLE items (id INT PRIMARY KEY, maker INT, price DECIMAL(6, 2), weight DOUBLE, note STRING, tags ARRAY<STRING>)
    WITH (kafka_topic='items', partitions=1, change_format='debezium');
  CREATE TABLE makers (id INT PRIMARY KEY, city STRING, size INT) WITH (kafka_topic='makers', partitions=1, change_format='debezium');`;

class Bench extends Workbench {
  graphs = this.newGraphs();
  /** What the views of the first graph have reported. */
  readonly reports: string[] = [];

  newGraphs(options: ConstructorParameters<typeof LocalGraph>[2] = {}): LocalGraph[] {
    return (["memory", "store"] as const).map(
      (state) => new LocalGraph(state, (topic) => [this.inputsOf(topic)], options),
    );
  }

  /** The faults of a view in both graphs, which must be equal. */
  async faults(name: string): Promise<string[]> {
    await this.shared(name);
    const [inMemory, onStore] = this.graphs.map((graph) =>
      graph.faultsOf(name).map((each) => Object.values(each).join(" ")),
    );
    expect(onStore).toEqual(inMemory);
    return inMemory!;
  }

  async create(name: string, select: string): Promise<void> {
    await this.run(`CREATE VIEW ${name} AS ${select};`);
    this.addToGraphs(name);
  }

  addToGraphs(name: string): void {
    const query = materializerOf(this.catalog, name)!;
    this.graphs[0]!.add(query, {
      functions,
      log: ({ message }) => void this.reports.push(`${name}: ${message}`),
    });
    this.graphs[1]!.add(query, { functions });
  }

  send(topic: string, id: number | null, op: string, after: string | object = "null"): Promise<void> {
    const value = `{"op":"${op}","after":${typeof after === "string" ? after : JSON.stringify({ id, ...after })}}`;
    return this.produce({ topic, key: id === null ? null : `{"id":${id}}`, value, timestampMs: 0, headers: [] });
  }

  /** The rows of a view in both graphs, which must be equal. */
  async shared(name: string, nowMs?: number): Promise<string[]> {
    for (const graph of this.graphs) await graph.commit(nowMs);
    const [inMemory, onStore] = this.graphs.map((graph) => textsOf(graph.rowsOf(name)));
    expect(onStore).toEqual(inMemory);
    return inMemory!;
  }

  async logged(name: string): Promise<string[]> {
    const rows = await this.rowsOf(name);
    const latest = new Map(this.inputsOf(name).map(({ key, value }, index) => [String(key), value && rows[index]!]));
    return textsOf([...latest.values()].filter((row) => row !== null));
  }
}

const textsOf = (rows: readonly Row[]) => rows.map((row) => identityOf(row) as string).sort();
const newBench = async () => (await new Bench().run(TABLES)) as Bench;

const VIEWS = [
  "SELECT maker, COUNT(*), SUM(price), AVG(price), MIN(note), MAX(weight), COUNT(DISTINCT weight) n FROM items GROUP BY maker",
  "SELECT weight, tags, COUNT(DISTINCT price), SUM(weight) FROM items GROUP BY weight, tags",
  "SELECT city, note, price FROM items JOIN makers ON maker = makers.id WHERE size > 0",
  "SELECT m.id, COUNT(i.id), MAX(price) FROM makers m LEFT JOIN items i ON maker = m.id AND price > size GROUP BY m.id",
  "SELECT i.id AS item, m.id, city FROM items i FULL JOIN makers m ON maker = size",
  "SELECT a.id, b.id AS other, city FROM items a JOIN items b ON a.maker = b.id JOIN makers m ON b.maker = m.size",
  "SELECT id, note FROM items ORDER BY price DESC LIMIT 5",
  "SELECT * FROM (SELECT id, tags, ROW_NUMBER() OVER (PARTITION BY maker ORDER BY note NULLS FIRST, weight) n FROM items) s WHERE n < 3",
  "SELECT id, ROW_NUMBER() OVER (ORDER BY maker), SUM(price) OVER (PARTITION BY note ORDER BY maker) FROM items",
  "SELECT id, note FROM items WHERE price > (SELECT AVG(size) FROM makers)",
  "SELECT maker, STRING_AGG(note, '+'), ARRAY_AGG(DISTINCT price) AS prices FROM items GROUP BY maker",
  "SELECT tag FROM items, UNNEST(tags) tag UNION ALL SELECT city FROM makers UNION ALL VALUES ('a')",
  "SELECT id, city FROM makers m WHERE NOT EXISTS (SELECT * FROM items WHERE maker = m.id AND weight > 0)",
  "SELECT m.id, i.id AS item, note FROM makers m JOIN items i ON maker = size WHERE price > 0",
  "SELECT COUNT(*) AS n FROM V2 JOIN makers USING (city)",
  "SELECT city, maker, GROUPING(city, maker), SUM(price) FROM items JOIN makers m ON maker = m.id GROUP BY ROLLUP (city, maker)",
];

function change(bench: Bench, random: SeededRandom): Promise<void> {
  const topic = random.pick(["items", "items", "items", "makers"]);
  if (random.chance(0.01)) return bench.send(topic, null, "t");
  const id = random.below(topic === "items" ? 40 : 5);
  if (random.chance(0.2)) return bench.send(topic, id, "d");
  const small = () => random.pick([null, 0, 1, 1, 2, 3]);
  // Long texts are stored under their digests, which then decide among rows of equal rank.
  const text = () => random.pick([null, "a", "b", "\uffff", "😀", "x".repeat(130), "y".repeat(130)]);
  if (topic === "makers") return bench.send(topic, id, "u", { city: text(), size: small() });
  const row = JSON.stringify({
    id,
    maker: small(),
    price: small(),
    note: text(),
    tags: random.pick([null, [], ["a", null]]),
  });
  return bench.send(
    topic,
    id,
    "u",
    `${row.slice(0, -1)},"weight":${random.pick(["null", "0.0", "-0.0", "0.1", "-1e20"])}}`,
  );
}

it("has the results of logged stores, and frees all state", async () => {
  const [bench, random] = [await newBench(), new SeededRandom(1)];
  const names = VIEWS.map((_, index) => `V${index}`);
  for (const [index, select] of VIEWS.entries()) await bench.run(`CREATE VIEW V${index} AS ${select};`);
  // Views join the graphs one by one, so they find tables that have rows but lack columns.
  const waiting = names.toSorted(() => random.next() - 0.5);
  const added: string[] = [];
  let rows = 0;
  for (let round = 0; round < VIEWS.length + 4; round++) {
    for (let count = random.pick([1, 8, 25]); count > 0; count--) await change(bench, random);
    for (const name of waiting.splice(0, 1)) {
      bench.addToGraphs(name);
      added.push(name);
    }
    for (const name of added) {
      const shared = await bench.shared(name);
      expect([name, shared]).toEqual([name, await bench.logged(name)]);
      rows += shared.length;
    }
  }
  expect([bench.reports, bench.log, rows > 500]).toEqual([[], [], true]);
  for (const graph of bench.graphs) for (const name of names) graph.remove(name);
  expect(bench.graphs.map(({ graph, store }) => [graph.tables, graph.bytes, store?.size ?? 0])).toEqual([
    [[], 0, 0],
    [[], 0, 0],
  ]);
});

it("builds views while their tables change, and publishes the others meanwhile", async () => {
  const [bench, random] = [await newBench(), new SeededRandom(2)];
  bench.graphs = bench.newGraphs({ rowsInStep: 64 });
  for (let count = 0; count < 80; count++) await change(bench, random);
  await bench.create("EARLY", "SELECT COUNT(*) AS n FROM items");
  await bench.shared("EARLY");
  for (const [index, select] of VIEWS.entries()) await bench.create(`V${index}`, select);
  const rounds: string[][] = [];
  for (let round = 0; round < 40; round++) {
    for (let count = 0; count < 3; count++) await change(bench, random);
    for (const graph of bench.graphs) rounds.push(await graph.commit(undefined, 0));
  }
  expect([rounds[0], rounds.every((names) => names.includes("EARLY"))]).toEqual([["EARLY"], true]);
  for (const name of VIEWS.map((_, index) => `V${index}`))
    expect([name, await bench.shared(name)]).toEqual([name, await bench.logged(name)]);
});

it("yields in a costly join, and stops only that view at its budget", async () => {
  const bench = await newBench();
  // The budget is about 2,000 rows, and the join has 100 × 100 pairs.
  const [graph] = (bench.graphs = bench.newGraphs({ budgetScale: 1e-4, rowsInStep: 200 })) as [LocalGraph];
  await bench.create("KEYED", "SELECT COUNT(*) AS n FROM items i JOIN makers m ON i.id = m.id");
  await bench.create("COSTLY", "SELECT COUNT(*) AS n FROM items i JOIN makers m ON maker = size AND i.id >= m.id");
  await bench.run("DROP VIEW COSTLY;");
  for (let id = 0; id < 100; id++)
    for (const topic of ["items", "makers"]) await bench.send(topic, id, "c", { maker: 1, size: 1 });
  let pauses = 0;
  const building = async () => {
    while (!(await graph.commit(undefined, 0)).includes("COSTLY")) pauses++;
  };
  await expect(building()).rejects.toThrow(ViewOverBudget);
  // A step passes at most two rows, which have 200 pairs.
  expect(pauses).toBeGreaterThanOrEqual(10);
  graph.remove("COSTLY");
  await graph.commit();
  expect(graph.rowsOf("KEYED")).toEqual([[100, ""]]);
});

it("has a fault for as long as the latest record of a key is invalid, and none for records that were replaced", async () => {
  const bench = await newBench();
  await bench.send("makers", 1, "c", { city: "Brno", size: "large" });
  await bench.send("makers", 1, "u", { city: "Brno", size: 1 });
  await bench.create("CITIES", "SELECT id, city FROM makers");
  await bench.shared("CITIES");
  await bench.create("SIZES", "SELECT id, size FROM makers");
  const faults = async () => [await bench.faults("CITIES"), await bench.faults("SIZES")];
  expect(await faults()).toEqual([[], []]);
  for (const id of [2, 3]) await bench.send("makers", id, "c", { city: "Linz", size: "large" });
  await bench.send("makers", 2, "d");
  expect(await faults()).toEqual([[], ["invalid_row MAKERS SIZE"]]);
  await bench.send("makers", 3, "u", "{");
  expect(await faults()).toEqual([["invalid_row MAKERS"], ["invalid_row MAKERS"]]);
  await bench.send("makers", 3, "u", { city: "Linz", size: 2 });
  expect(await faults()).toEqual([[], []]);
  await bench.send("makers", 4, "u", "{");
  await bench.send("makers", null, "t");
  expect(await faults()).toEqual([[], []]);
});

it.each([
  "SELECT id, 6 / size AS n FROM makers",
  "SELECT id, city FROM makers WHERE 6 / size > 1",
  "SELECT city, SUM(6 / size) AS n FROM makers GROUP BY city",
  "SELECT city, MAX(6 / size) AS n FROM makers GROUP BY city",
  "SELECT city, ARRAY_AGG(6 / size) AS n FROM makers GROUP BY city",
  "SELECT 6 / size AS part, COUNT(*) AS n FROM makers GROUP BY 1",
  "SELECT city, 6 / MIN(size) AS n FROM makers GROUP BY city",
  "SELECT id, SUM(6 / size) OVER (PARTITION BY city) AS n FROM makers",
  "SELECT id, city FROM makers ORDER BY 6 / size LIMIT 1",
  "SELECT i.id, city FROM items i JOIN makers m ON maker = m.id AND i.id / size > 1",
  "SELECT i.id, city FROM items i JOIN makers m ON maker = m.id WHERE 6 / size > 1",
  "SELECT id, city FROM makers WHERE 6 / size > (SELECT MIN(maker) FROM items)",
])("has a fault only while an expression fails for a present row: %s", async (select) => {
  const bench = await newBench();
  await bench.send("items", 7, "c", { maker: 1 });
  for (const id of [1, 2]) await bench.send("makers", id, "c", { city: "Brno", size: id - 1 });
  await bench.create("V", select);
  const counts = [];
  for (const size of [0, 3, 0, 0, 2]) {
    await bench.send("makers", 1, "u", { city: `C${counts.length}`, size });
    counts.push((await bench.faults("V")).length);
  }
  expect(counts).toEqual([1, 0, 1, 1, 0]);
});

it("accounts for the memory of rows, and returns it when they are deleted", async () => {
  const [bench, random] = [await newBench(), new SeededRandom(3)];
  const [graph] = bench.graphs as [LocalGraph];
  for (const index of [0, 2, 4, 6, 8]) await bench.create(`V${index}`, VIEWS[index]!);
  for (let count = 0; count < 60; count++) await change(bench, random);
  await graph.commit();
  expect(graph.graph.bytes).toBeGreaterThan(10_000);
  for (const topic of ["items", "makers"]) await bench.send(topic, null, "t");
  await graph.commit();
  expect(graph.graph.bytes).toBe(0);
});

it("keeps many rows of one key in order", async () => {
  const [bench, random] = [await newBench(), new SeededRandom(4)];
  const prices = new Map<number, number>();
  await bench.run(
    "CREATE VIEW V AS SELECT city, MAX(price), COUNT(*) FROM items JOIN makers ON maker = makers.id GROUP BY city;",
  );
  bench.addToGraphs("V");
  await bench.run("DROP VIEW V;");
  for (const city of ["Brno", "Linz", "Graz"]) {
    for (let count = 0; count < 400; count++) {
      const id = random.below(500);
      prices.set(id, random.below(9999));
      await bench.send("items", id, "u", { maker: 1, price: prices.get(id) });
    }
    await bench.shared("V");
    await bench.send("makers", 1, "u", { city });
    expect(await bench.shared("V")).toEqual([`["${city}",${Math.max(...prices.values())}.00,${prices.size}]`]);
  }
});

it("does not read the rows that a side of a join has filtered out", async () => {
  const bench = await newBench();
  await bench.create("V", "SELECT m.id, i.id AS item, city FROM makers m JOIN items i ON maker = size WHERE price > 0");
  for (let id = 0; id < 100; id++) await bench.send("items", id, "c", { maker: 1, price: id === 7 ? 1 : 0 });
  await bench.shared("V");
  const get = jest.spyOn(bench.graphs[1]!.store!, "get");
  await bench.send("makers", 1, "c", { city: "Brno", size: 1 });
  expect(await bench.shared("V")).toEqual(['[1,7,"Brno"]']);
  expect(get.mock.calls.length).toBeLessThan(10);
});

it("takes the time from the commit", async () => {
  const bench = await newBench();
  await bench.create(
    "V",
    "SELECT id, city FROM makers WHERE TIMESTAMP '1970-01-01' + size * INTERVAL '1 second' > NOW()",
  );
  for (const id of [1, 2, 3]) await bench.send("makers", id, "c", { city: "a", size: id });
  const countAt = async (nowMs: number) => (await bench.shared("V", nowMs)).length;
  expect([await countAt(0), await countAt(2000), await countAt(500), await countAt(3000)]).toEqual([3, 1, 1, 0]);
});

it("loses an invalid value only in the views that use it, including later ones", async () => {
  const bench = await newBench();
  await bench.create("CITIES", "SELECT id, city FROM makers");
  await bench.create("SIZES", "SELECT i.id, size FROM items i JOIN makers m ON maker = m.id");
  await bench.send("makers", 1, "c", { city: "Brno", size: "large" });
  await bench.shared("SIZES");
  await bench.send("items", 7, "c", { maker: 1 });
  await bench.create("LATER", "SELECT id, size FROM makers");
  const all = async () => [await bench.shared("CITIES"), await bench.shared("SIZES"), await bench.shared("LATER")];
  expect(await all()).toEqual([['[1,"Brno"]'], [], []]);
  expect(bench.reports).toEqual([expect.stringMatching(/^SIZES: .*large/), expect.stringMatching(/^LATER: .*large/)]);
  await bench.send("makers", 1, "u", { city: "Brno", size: 3 });
  expect(await all()).toEqual([['[1,"Brno"]'], ["[7,3]"], ["[1,3]"]]);
});

it("keeps the earlier row if no view can read a record, but gives a later view its own table", async () => {
  const bench = await newBench();
  await bench.create("SIZES", "SELECT id, size FROM makers");
  await bench.send("makers", 1, "c", { city: "Brno", size: 3 });
  await bench.send("makers", 1, "u", { city: "Linz", size: "large" });
  expect(await bench.shared("SIZES")).toEqual(["[1,3]"]);
  await bench.create("CITIES", "SELECT id, city FROM makers");
  expect([await bench.shared("CITIES"), bench.reports.length]).toEqual([['[1,"Linz"]'], 1]);
});

it("reports a dropped column and a placeholder only to the views that use them", async () => {
  const bench = await newBench();
  await bench.create("CITIES", "SELECT id, city FROM makers");
  await bench.create("SIZES", "SELECT id, size FROM makers");
  await bench.send("makers", 1, "c", { city: "Brno", size: 3 });
  await bench.send("makers", 1, "u", { city: "__debezium_unavailable_value" });
  expect([await bench.faults("SIZES"), await bench.faults("CITIES")]).toEqual([["missing_column MAKERS SIZE"], []]);
  expect(bench.reports).toEqual([expect.stringMatching(/^CITIES: .*placeholder/)]);
});

it("stops only the view whose operator fails", async () => {
  const bench = await newBench();
  const [graph] = bench.graphs as [LocalGraph];
  await bench.create("SMALL", "SELECT id, size FROM makers");
  await bench.create("LARGE", "SELECT id, REPEAT(city, size) AS a FROM makers");
  await bench.run("DROP VIEW LARGE;");
  await graph.commit();
  jest.spyOn(String.prototype, "repeat").mockImplementationOnce(() => {
    throw new RangeError("out of memory");
  });
  await bench.send("makers", 1, "c", { city: "a", size: 2 });
  await expect(graph.commit()).rejects.toThrow("out of memory");
  jest.restoreAllMocks();
  graph.remove("LARGE");
  await bench.send("makers", 2, "c", { city: "a", size: 5 });
  await graph.commit();
  expect(graph.rowsOf("SMALL")).toEqual([
    [1, 2],
    [2, 5],
  ]);
});
