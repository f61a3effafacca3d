import { differences, Rejection, Unordered } from "./differences";

const table = (...rows: string[]) => ({ status: 0, orders: { columns: ["id", "total"], rows: new Unordered(rows) } });
const released = table("a", "b", "b");

it("accepts the same rows in another order", () => {
  expect(differences({ released, current: table("b", "a", "b") })).toEqual([]);
});

it.each([
  ["a missing row", table("b", "b"), ".orders.rows: has [] instead of [a]"],
  ["a row that occurs less often", table("a", "b"), ".orders.rows: has [] instead of [b]"],
  ["an invented row", table("a", "b", "b", "c"), ".orders.rows: has [c] instead of []"],
  ["an altered row", table("A", "b", "b"), ".orders.rows: has [A] instead of [a]"],
  ["a repeated row", table("a", "a", "b", "b"), ".orders.rows: has [a] instead of []"],
  ["another exit status", { ...released, status: 1 }, ".status: 1 instead of 0"],
  ["a further table", { ...released, extra: 1 }, ".extra: 1 instead of nothing"],
  ["a missing status", { orders: released.orders }, ".status: nothing instead of 0"],
  ["an error", new Rejection("not\nauthorized"), "fails: not authorized"],
])("rejects %s", (_, current, line) => {
  expect(differences({ released, current })).toEqual([line]);
});

it("rejects another order of an array, and another type with the same text", () => {
  expect(differences({ released: [1, 2], current: [2, 1] })).toHaveLength(2);
  expect(differences({ released: [1], current: { 0: 1 } })).toHaveLength(1);
  expect(differences({ released: 1, current: "1" })).toHaveLength(1);
  expect(differences({ released: undefined, current: null })).toHaveLength(1);
});

it("lets the candidate accept what the release rejects", () => {
  expect(differences({ released: new Rejection("unknown function"), current: released })).toEqual([]);
});
