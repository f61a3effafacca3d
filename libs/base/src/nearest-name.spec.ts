import { nearestName } from "./nearest-name";

it.each([
  ["ESLECT", "SELECT"],
  ["XXSELECT", "SELECT"],
  ["ESLETC", "SELECT"],
  ["DELET", "DELETE"],
  ["XXXECT", undefined],
])("suggests for %s: %s", (wanted, expected) => {
  expect(nearestName(wanted, ["SELECT", "DELETE"])).toBe(expected);
});
