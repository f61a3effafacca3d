import { readCleanupPolicy } from "./cleanup-policy";

it.each([
  [undefined, ["deletes"]],
  [null, ["deletes"]],
  ["delete", ["deletes"]],
  ["", []],
  ["compact", ["compacts", "onlyCompacts"]],
  [" compact , compact", ["compacts", "onlyCompacts"]],
  ["delete, compact", ["compacts", "deletes"]],
])("reads the policy %j", (value, expected) => {
  const effects = Object.entries(readCleanupPolicy(value)).flatMap(([name, applies]) => (applies ? name : []));
  expect(effects).toEqual(expected);
});
