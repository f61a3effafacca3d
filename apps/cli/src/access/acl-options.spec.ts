import { filtersOf } from "./acl-options";

it("restricts the filters to the given hosts, and otherwise matches all hosts", () => {
  const principal = "User:alice";
  expect(filtersOf({ user: ["alice"] }, false)).toEqual([{ principal }]);
  expect(filtersOf({ user: ["alice"], host: ["10.0.0.1", "*"] }, false)).toEqual([
    { principal, host: "10.0.0.1" },
    { principal, host: "*" },
  ]);
});
