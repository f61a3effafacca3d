import { mayImport } from "./layers.mjs";

it.each([
  ["libs/services/console", "C", "libs/admin/inspect", "C"],
  ["libs/connect/connect-tasks", "C", "libs/connectors/http", "C"],
  ["libs/drivers/disk", "L3", "libs/cores/raft", "L2"],
  ["libs/testing/testkit", "T", "libs/roles/broker", "L4"],
  ["libs/streams/state-store", "L3", "libs/drivers/workloads", "L3"],
  ["libs/sql/sql", "L2", "libs/cores/metadata", "L2"],
])("%s (%s) may import %s (%s), but not the reverse", (path, layer, lowerPath, lowerLayer) => {
  const upper = { path, layer };
  const lower = { path: lowerPath, layer: lowerLayer };
  expect([mayImport(upper, lower), mayImport(lower, upper)]).toEqual([true, false]);
});
