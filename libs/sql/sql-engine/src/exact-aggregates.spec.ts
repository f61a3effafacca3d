import { KSQL, shop, Workbench } from "./testing/workbench";

/** Returns a function that writes one row of a table, and returns the aggregates of all rows as text. */
async function totalsOf(type: string, aggregates: string, properties = {}) {
  const bench = await Object.assign(new Workbench(), { properties }).run(`
    CREATE TABLE t (id INT PRIMARY KEY, g INT, x ${type}) WITH (kafka_topic='t', partitions=1, format='JSON');
    CREATE TABLE totals AS SELECT g, ${aggregates} FROM t GROUP BY g;`);
  const set = async (id: number, x: string) => {
    await bench.run(`INSERT INTO t VALUES (${id}, 1, ${x});`);
    return bench.lookUp("TOTALS", [1])!.slice(1).map(String);
  };
  return { bench, set };
}

it.each([
  ["DECIMAL(3, 1)", "99.0", "null"],
  ["INT", "2147483647", "-2"],
  ["BIGINT", "9223372036854775807", "-2"],
])(
  "reports a SUM that overflows %s in ksqlDB's dialect, and is right again when it fits",
  async (type, large, overflowed) => {
    const { bench, set } = await totalsOf(type, "SUM(x), COUNT(*)", KSQL);
    await set(1, large);
    expect(bench.log).toEqual([]);
    expect(await set(2, large)).toEqual([overflowed, "2"]);
    expect(bench.log[0]).toMatchObject({ isInexact: true });
    expect(await set(1, "0")).toEqual([large, "2"]);
  },
);

it.each(["1e20", "1e300", "5e-324", "CAST('NaN' AS DOUBLE)", "CAST('-Infinity' AS DOUBLE)"])(
  "keeps no trace of a former %s",
  async (former) => {
    const { set } = await totalsOf("DOUBLE", "SUM(x), AVG(x), VAR_POP(x), CORRELATION(x, id)");
    await set(1, former);
    await set(2, "1.5");
    expect(await set(1, "0.5")).toEqual(["2", "1", "0.25", "1"]);
  },
);

it("subtracts a distinct value with its last row", async () => {
  const { set } = await totalsOf("INT", "COUNT(DISTINCT x), SUM(DISTINCT x), MAX(DISTINCT x)");
  await set(1, "5");
  expect(await set(2, "5")).toEqual(["1", "5", "5"]);
  expect(await set(1, "3")).toEqual(["2", "8", "5"]);
  expect(await set(2, "NULL")).toEqual(["1", "3", "3"]);
});

const VISITORS = "CREATE TABLE v AS SELECT item, COUNT(DISTINCT n) AS c FROM orders GROUP BY item;";

it("writes no record that grows with the distinct values of a group", async () => {
  const bench = await shop(VISITORS);
  for (let id = 0; id < 60; id++) await bench.run(`INSERT INTO orders VALUES (${id}, 'a', ${id % 50});`);
  expect(bench.lookUp("V", ["a"])).toEqual(["a", 50]);
  expect(Math.max(...bench.records.map(({ value }) => value?.length ?? 0))).toBeLessThan(30);
});

it("counts a value once in each window", async () => {
  const bench = await shop(VISITORS.replace("GROUP", "WINDOW HOPPING (SIZE 2 SECONDS, ADVANCE BY 1 SECOND) GROUP"));
  for (const values of ["1000, 7", "2000, 7", "2000, 8"])
    await bench.run(`INSERT INTO orders (item, ROWTIME, n) VALUES ('a', ${values});`);
  expect((await bench.rowsOf("V")).map(([, count]) => count)).toEqual([1, 1, 1, 1, 2, 2]);
});

describe("distinct values in sessions", () => {
  const SESSIONS = `CREATE TABLE v AS SELECT item, COUNT(DISTINCT n), SUM(DISTINCT n) FILTER (WHERE n > 2), COUNT(*) FROM orders
    WINDOW SESSION (3 MILLISECONDS, GRACE PERIOD 100 MILLISECONDS) GROUP BY item;`;
  const insert = (bench: Workbench, timeMs: number, n: number) =>
    bench.run(`INSERT INTO orders (item, ROWTIME, n) VALUES ('a', ${timeMs}, ${n});`);

  it("are counted once when records join sessions, in states that do not grow", async () => {
    const bench = await shop(SESSIONS);
    const rows = new Map<number, number>();
    for (let index = 0; index < 89; index++) {
      const timeMs = 60 + ((index * 34) % 89);
      rows.set(timeMs, index % 23);
      await insert(bench, timeMs, index % 23);
      const session = new Set([timeMs]);
      for (const member of session)
        for (const other of rows.keys()) if (Math.abs(other - member) <= 3) session.add(other);
      const values = [...new Set([...session].map((each) => rows.get(each)!))];
      const sum = values.filter((n) => n > 2).reduce((a, b) => a + b, 0);
      expect((await bench.rowsOf("V")).findLast(([, count]) => count !== null)).toEqual([
        "a",
        values.length,
        sum || null,
        session.size,
      ]);
    }
    const stored = bench.records.filter(({ topic }) => topic.endsWith("changelog"));
    expect(Math.max(...stored.map(({ value }) => value?.length ?? 0))).toBeLessThan(50);
    expect(bench.log).toEqual([]);
  });

  it("stay while their session goes on, and expire after it", async () => {
    const bench = await shop(SESSIONS);
    for (let timeMs = 0; timeMs <= 330; timeMs += 3) await insert(bench, timeMs, timeMs % 330);
    expect((await bench.rowsOf("V")).at(-1)![1]).toBe(110);
    await insert(bench, 1000, 1);
    const records = bench.records.filter(({ topic }) => topic.includes("distinct"));
    const entries = new Map(records.map(({ key, value }) => [String(key), value]));
    expect([...entries.values()].filter((value) => value !== null)).toHaveLength(3);
  });
});
