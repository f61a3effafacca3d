import { complete } from "./completion";
import { historyEntryOf } from "./history";

const names = {
  sources: new Map([
    ["ORDERS", ["QUANTITY", "lower case"]],
    ["USERS", ["QUOTA"]],
  ]),
  topics: ["page-views", "payments"],
  functions: ["SUBSTRING"],
  queries: ["CTAS_TOTALS_1"],
};

it.each([
  ["sel", ["select"]],
  ["SELECT * FROM OR", ["ORDERS"]],
  ["select * from pa", ["payments"]],
  ["PRINT `pa", ["`page-views`"]],
  ["SELECT QUO", ["QUOTA"]],
  ["SELECT * FROM orders WHERE QUO", []],
  ["SELECT * FROM orders\nWHERE `lo", ["`lower case`"]],
  ["SELECT subs", ["substring"]],
  ["TERMINATE C", ["CTAS_TOTALS_1"]],
])("completes %j", (text, expected) => {
  expect(complete(text, names)[0]).toEqual(expected);
});

it("recalls a statement as one line with the same meaning", () => {
  expect(historyEntryOf("SELECT 'a  b' -- why\n  FROM s;\n")).toBe("SELECT 'a  b' FROM s;");
  expect(historyEntryOf("SELECT 'a\nb' FROM s;")).toBeUndefined();
});
