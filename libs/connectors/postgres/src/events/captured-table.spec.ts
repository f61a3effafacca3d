import { testDefinition, testScope, testTypes } from "../testing/test-scope";
import { CapturedTable } from "./captured-table";

function warningsFor(mode: string, ...times: string[]): string[] {
  const scope = testScope({ "timetz.handling.mode": mode });
  const current = testDefinition({ name: "id" }, { name: "at", typeOid: 1266 });
  const version = { oid: 1, namespace: "public", name: "t", columns: current.columns, key: current.key, current };
  const table = new CapturedTable(scope, version, testTypes({ 23: { name: "int4" }, 1266: { name: "timetz" } }));
  for (const time of times) table.row(["1", time]);
  return scope.warnings;
}

it("warns once when a timetz loses its offset", () => {
  expect(warningsFor("utc", "12:00:00+01", "13:00:00-02")).toEqual([expect.stringMatching(/at of public\.t .*offset/)]);
  expect(warningsFor("utc", "12:00:00+00")).toEqual([]);
  expect(warningsFor("offset", "12:00:00+01")).toEqual([]);
});
