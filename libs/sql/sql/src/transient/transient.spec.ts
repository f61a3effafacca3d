import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { type Row, Types } from "@moldau/rows";
import * as fc from "fast-check";
import type { Source } from "../catalog";
import { FunctionRegistry } from "../functions";
import { parseStatement, type Query } from "../syntax";
import { environment } from "../testing/environment";
import { planAccess } from "./access";
import { pullContext } from "./pull-context";
import { planScan } from "./scan-plan";
import { RowSorter, sortInSteps } from "./sorting";

const context = pullContext({ functions: new FunctionRegistry(), environment });
const source: Source = {
  name: "S",
  kind: "STREAM",
  topic: "s",
  partitions: 1,
  replicas: 1,
  columns: [
    { name: "K", type: Types.INTEGER, role: "key" },
    { name: "V", type: Types.STRING, role: "value" },
  ],
  keyFormat: { name: "KAFKA" },
  valueFormat: { name: "JSON" },
  readOnly: false,
  statement: "",
};
const queryOf = (sql: string) => parseStatement(sql) as Query;
const accessOf = (where: string) => planAccess(queryOf(`SELECT * FROM s WHERE ${where}`), source, context);

function complete<T>(steps: Generator<void, T>): T {
  for (let step = steps.next(); ; step = steps.next()) if (step.done) return step.value;
}

function meter() {
  const memory = {
    bytes: 0,
    peak: 0,
    charge: (bytes: number): void => void (memory.peak = Math.max(memory.peak, (memory.bytes += bytes))),
  };
  return memory;
}

describe("planAccess", () => {
  const UUID = "a0eebc99-9c0b-4ef8-bb6d-6bb9bd380a11";
  it.each([
    ["uuid", UUID, [[UUID]]],
    ["uuid", UUID.toUpperCase(), undefined],
    ["citext", "ada", undefined],
    ["json", "1.0", undefined],
  ] as const)("looks up a key of the type %s by %s only if no other spelling can be stored", (meaning, text, keys) => {
    const keyed: Source = { ...source, columns: [{ name: "K", type: { kind: "STRING", meaning }, role: "key" }] };
    const access = planAccess(queryOf(`SELECT * FROM s WHERE k = '${text}'`), keyed, context);
    expect([access.keys, access.keyRange?.from]).toEqual([keys, keys?.[0][0]]);
  });

  it.each([
    ["k = 1 AND v = 'a'", [[1]]],
    ["2 = k OR k IN (2, 1 + 2)", [[2], [3]]],
    ["k = 1 OR v = 'a'", undefined],
    ["k NOT IN (1)", undefined],
    ["k = 1.5", undefined],
    ["k = LEN(v)", undefined],
  ])("finds the keys of %s", (where, keys) => {
    expect(accessOf(where).keys).toEqual(keys);
  });

  it("finds the bounds of times, partitions and offsets", () => {
    const where = "ROWTIME >= '1970-01-01T00:00:01' AND ROWPARTITION IN (1, 3) AND ROWOFFSET BETWEEN 5 AND 9";
    expect(accessOf(where)).toMatchObject({
      time: { from: 1000 },
      partition: { from: 1, to: 3 },
      offset: { from: 5, to: 9 },
    });
  });

  it("never excludes a row that WHERE accepts", async () => {
    const column = fc.constantFrom("k", "ROWOFFSET");
    const number = fc.constantFrom("0", "1", "2", "3", "1.5", "2.0", "2e0", "4294967297");
    const operator = fc.constantFrom("=", "<", "<=", ">", ">=", "!=");
    const { condition } = fc.letrec<{ condition: string }>((tie) => ({
      condition: fc.oneof(
        { maxDepth: 3 },
        fc.tuple(column, operator, number).map((parts) => parts.join(" ")),
        fc.tuple(number, operator, column).map((parts) => parts.join(" ")),
        fc.tuple(column, number, number).map(([name, low, high]) => `${name} BETWEEN ${low} AND ${high}`),
        fc
          .tuple(tie("condition"), fc.constantFrom("AND", "OR", "AND NOT"), tie("condition"))
          .map(([left, word, right]) => `(${left}) ${word} (${right})`),
      ),
    }));
    const rows = [0, 1, 2, 3].flatMap((key) => [0, 1, 2, 3].map((offset) => [key, "a", 0, 0, offset] as const));
    const check = (where: string): void => {
      const { matches } = planScan(queryOf(`SELECT * FROM s WHERE ${where}`), source, context);
      const { keys, offset } = accessOf(where);
      const isRead = ([key, , , , at]: (typeof rows)[number]) =>
        (keys?.some(([each]) => each === key) ?? true) && at >= (offset.from ?? 0) && at <= (offset.to ?? Infinity);
      expect(rows.filter((row) => matches(row) && !isRead(row))).toEqual([]);
    };
    await fc.assert(fc.property(condition, check), { seed: 1, numRuns: 300 });
  });
});

describe("groups", () => {
  const resultOf = (sql: string, rows: readonly Row[]) => {
    const groups = planScan(queryOf(sql), source, context).startGroups!(meter());
    for (const row of rows) groups.add([...row, 0, 0, 0]);
    return [...groups.results()].filter(Boolean);
  };
  const rows = ["a", null, "a", "b", null].map((value, index) => [index, value]);

  it("treats NULL as a group, and applies HAVING", () => {
    expect(resultOf("SELECT s.v, SUM(k) FROM s GROUP BY v HAVING COUNT(*) > 1", rows)).toEqual([
      ["a", 2],
      [null, 5],
    ]);
  });

  it.each(["1", "name"])("groups by %s, and filters by an alias", (key) => {
    const sql = `SELECT UCASE(v) name, COUNT(*) n FROM s GROUP BY ${key} HAVING n > 1 AND name IS NOT NULL`;
    expect(resultOf(sql, rows)).toEqual([["A", 2]]);
  });

  it("prefers a column to an alias, and reads the position of an aggregate as a constant", () => {
    expect(resultOf("SELECT COUNT(*) v FROM s GROUP BY v HAVING v = 'b'", rows)).toEqual([[1]]);
    expect(resultOf("SELECT COUNT(*) FROM s GROUP BY 1", rows)).toEqual([[5]]);
  });

  it("sums beyond the type of the values", () => {
    const large = [2_000_000_000, "99.5"];
    const [sums] = resultOf("SELECT SUM(k), SUM(CAST(v AS DECIMAL(3, 1))) FROM s", [large, large]);
    expect(sums!.map(String)).toEqual(["4000000000", "199.0"]);
  });

  it("returns one row for no input, unless there is GROUP BY", () => {
    expect(resultOf("SELECT COUNT(*) FROM s", [])).toEqual([[0]]);
    expect(resultOf("SELECT COUNT(*) FROM s GROUP BY v", [])).toEqual([]);
  });

  it("sorts by names, positions and aggregates that are not selected", () => {
    const query = queryOf("SELECT v, COUNT(*) AS n FROM s GROUP BY v ORDER BY n DESC, 1, MAX(k)");
    expect(planScan(query, source, context).sortKeys.map(({ index }) => index)).toEqual([1, 0, 2]);
  });

  it.each([
    ["TUMBLING (SIZE 10 MILLISECONDS)", "0-10:2 20-30:1 10-20:1"],
    ["HOPPING (SIZE 20 MILLISECONDS, ADVANCE BY 10 MILLISECONDS)", "0-20:3 10-30:2 20-40:1"],
    ["SESSION (5 MILLISECONDS)", "1-11:3 25-25:1"],
  ])("counts rows in any order in the window %s", (window, expected) => {
    const query = queryOf(
      `SELECT WINDOWSTART, WINDOWEND, COUNT(*), COUNT(DISTINCT k), COUNT_DISTINCT(k), ARRAY_LENGTH(COLLECT_LIST(k)), HISTOGRAM('a')['a'] FROM s WINDOW ${window} GROUP BY v`,
    );
    const groups = planScan(query, source, context).startGroups!(meter());
    for (const timeMs of [1, 25, 11, 6]) groups.add([timeMs, null, timeMs, 0, 0]);
    const results = [...groups.results()].map((row) => row as number[]);
    expect(
      results.map(([startMs, endMs, ...counts]) => `${startMs}-${endMs}:${[...new Set(counts)].join()}`).join(" "),
    ).toBe(expected);
  });

  it("counts and collects exactly, and warns when COUNT_DISTINCT becomes an estimate", () => {
    const many = Array.from({ length: 3000 }, (_, index) => [index, String(index).padEnd(2000)]);
    expect(resultOf("SELECT COUNT_DISTINCT(k), COUNT(DISTINCT v), ARRAY_LENGTH(COLLECT_SET(k)) FROM s", many)).toEqual([
      [3000, 3000, 3000],
    ]);
    const warn = jest.fn();
    const watched = { ...context, environment: { ...context.environment, warn } };
    const groups = planScan(queryOf("SELECT ROUND(COUNT_DISTINCT(v) / 1e3) FROM s"), source, watched).startGroups!(
      meter(),
    );
    for (const row of many) groups.add([...row, 0, 0, 0]);
    expect([...groups.results()]).toEqual([[3]]);
    expect(warn).toHaveBeenCalledWith(expect.stringContaining("estimate"));
  });

  it("rejects a column that is not grouped", () => {
    expect(() => resultOf("SELECT k, COUNT(*) FROM s GROUP BY v", [])).toThrow(/K must be in GROUP BY/);
  });
});

describe("sorting", () => {
  const rows = Array.from({ length: 5000 }, (_, index) => [(index * 7919) % 101, index] as const);

  it("is stable across its steps", () => {
    const compare = (a: (typeof rows)[number], b: typeof a) => a[0] - b[0];
    expect(complete(sortInSteps(rows, compare)).join()).toBe(rows.toSorted(compare).join());
  });

  it("does not retain the strings and buffers that its values were cut from", () => {
    setFlagsFromString("--expose-gc");
    const collectGarbage = runInNewContext("gc") as () => void;
    const heapBytes = () => (collectGarbage(), process.memoryUsage().heapUsed);
    const sorter = new RowSorter([{ index: 0, descending: false }], Infinity, meter());
    const before = heapBytes();
    for (let n = 0; n < 100; n++)
      sorter.add([String(n).padEnd(500_000).slice(0, 40), [new Uint8Array(100).subarray(0, 2)]]);
    expect(heapBytes() - before).toBeLessThan(10_000_000);
    const [[, [bytes]]] = complete(sorter.sort()) as [[string, [Uint8Array]]];
    expect(bytes.buffer.byteLength).toBe(2);
  });

  it("keeps few rows if there is a limit", () => {
    const peakOf = (limit: number) => {
      const memory = meter();
      const sorter = new RowSorter([{ index: 1, descending: true }], limit, memory);
      for (const row of rows) {
        sorter.add(row);
        if (sorter.hasExcess) complete(sorter.sort());
      }
      expect(complete(sorter.sort()).slice(0, 2)).toEqual([rows[4999], rows[4998]]);
      return memory.peak;
    };
    expect(peakOf(2)).toBeLessThan(peakOf(Infinity) / 4);
  });

  it.each([
    [{ descending: false }, [1, 2, null]],
    [{ descending: true }, [null, 2, 1]],
    [{ descending: true, nulls: "LAST" as const }, [2, 1, null]],
  ])("places NULL for %j", (key, expected) => {
    const sorter = new RowSorter([{ index: 0, ...key }], Infinity, meter());
    for (const value of [2, null, 1]) sorter.add([value]);
    expect(complete(sorter.sort()).flat()).toEqual(expected);
  });
});
