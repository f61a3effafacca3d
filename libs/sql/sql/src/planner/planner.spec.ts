// Queries with records are tested in sql-engine, and by the test files of sql-cli.
import { Decimal, type Row, Types } from "@moldau/rows";
import { declaredColumns, type Source } from "../catalog";
import { FunctionRegistry } from "../functions";
import { parseColumns, parseStatement, type Query, resolveType } from "../syntax";
import { environment } from "../testing/environment";
import { compileSelection, type PlanContext, planPersistent } from "./index";
import { internalSerde } from "./internal-serde";

const context: PlanContext = {
  functions: new FunctionRegistry(),
  environment,
  serdeOf: (_source, _role, columns) =>
    internalSerde(
      columns.map(({ type }) => type),
      environment,
    ),
};
const sourceOf = (kind: Source["kind"], name: string, columns: string): Source => ({
  ...{ name, kind, topic: name.toLowerCase(), partitions: 1, replicas: 1, readOnly: false, statement: "" },
  columns: declaredColumns(parseColumns(columns), kind, new Map()),
  keyFormat: { name: "KAFKA" },
  valueFormat: { name: "JSON" },
});
const orders = sourceOf("STREAM", "ORDERS", "id INT KEY, item STRING, n INT, note STRING");
const items = sourceOf("TABLE", "ITEMS", "name STRING PRIMARY KEY, price INT");

function stepsOf(select: string, ...sources: Source[]): string[] {
  const plan = planPersistent(parseStatement(select) as Query, sources, context);
  const sink = { ...orders, name: "OUT", topic: "out", kind: plan.kind, columns: plan.columns };
  return plan.into(sink, { writes: true }).steps.split("\n");
}

describe("a plan", () => {
  it("reads only the columns that it uses, and filters before it repartitions", () => {
    expect(
      stepsOf("SELECT item, price FROM orders JOIN items ON item = name WHERE n > 1 AND price > n;", orders, items),
    ).toEqual([
      "Read ORDERS from topic orders: ITEM, N",
      "Filter by ORDERS.N > 1",
      "Read ITEMS from topic items: NAME, PRICE",
      "Repartition by ORDERS.ITEM",
      "Keep the latest row of each key in store source-2",
      "INNER JOIN with a table on ORDERS.ITEM = ITEMS.NAME",
      "Filter by ITEMS.PRICE > ORDERS.N",
      "Write OUT to topic out",
    ]);
  });

  it("repartitions for GROUP BY only if the key changes", () => {
    const repartitions = (key: string) =>
      stepsOf(`SELECT ${key}, COUNT(*) FROM orders GROUP BY ${key};`, orders).filter((step) =>
        step.startsWith("Repartition"),
      );
    expect([repartitions("id"), repartitions("item")]).toEqual([[], ["Repartition by ORDERS.ITEM"]]);
  });
});

it("compiles a selection, with hidden values for ORDER BY", () => {
  const query = parseStatement(
    "SELECT id, EXPLODE(SPLIT(note, ' ')) word FROM orders WHERE n > 1 ORDER BY n DESC;",
  ) as Query;
  const { columns, sortKeys, matches, project, keyOnly } = compileSelection(query, orders, context);
  const row = [7, "tea", 2, "a b", 0, 0, 0];
  expect(columns).toEqual([
    { name: "ID", type: Types.INTEGER, isKey: true },
    { name: "WORD", type: Types.STRING, isKey: false },
  ]);
  expect(sortKeys).toMatchObject([{ index: 2, descending: true }]);
  expect([matches(row), project(row), keyOnly(row)]).toEqual([
    true,
    [
      [7, "a", 2],
      [7, "b", 2],
    ],
    [7, null, null],
  ]);
});

// Stores and changelogs hold these bytes, so they must not change.
it.each<[string, Row, string]>([
  ["a INT, b BIGINT", [0, 9007199254740991], "[0,9007199254740991]"],
  ["a INT, b BIGINT, c DATE", [-1, 2n ** 63n - 1n, null], '[-1,"9223372036854775807",null]'],
  ["a DOUBLE, b DOUBLE, c DOUBLE", [-0, NaN, 0.5], '["-0","NaN",0.5]'],
  ["a DECIMAL(4, 2), b BYTES, c STRING", [Decimal.parse("1.50"), Buffer.of(255), "é"], '["1.50","/w==","é"]'],
  [
    "a MAP<INT, ARRAY<DOUBLE>>, b STRUCT<c BOOLEAN>",
    [new Map([[1, [Infinity]]]), [true]],
    '[[[1,["Infinity"]]],[true]]',
  ],
])("stores the row (%s)", (columns, row, text) => {
  const serde = internalSerde(
    parseColumns(columns).map(({ type }) => resolveType(type)),
    environment,
  );
  const use = { topic: "t", isKey: false };
  expect(serde.serialize(row, use)).toBe(text);
  expect(serde.deserialize(Buffer.from(text), use)).toEqual(row);
});
