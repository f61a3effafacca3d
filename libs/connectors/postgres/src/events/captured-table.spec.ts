import { testDefinition, testScope, testTypes } from "../testing/test-scope";
import { CapturedTable } from "./captured-table";

const types = testTypes({
  23: { name: "int4" },
  1266: { name: "timetz" },
  1270: { name: "_timetz", elementOid: 1266 },
});

function warningsFor(mode: string, ...times: string[]): string[] {
  const scope = testScope({ "timetz.handling.mode": mode });
  const current = testDefinition({ name: "id" }, { name: "at", typeOid: times[0]!.startsWith("{") ? 1270 : 1266 });
  const version = { oid: 1, namespace: "public", name: "t", columns: current.columns, key: current.key, current };
  const table = new CapturedTable(scope, version, types);
  for (const time of times) table.row(["1", time]);
  return scope.warnings;
}

it("warns once when a timetz loses its offset", () => {
  expect(warningsFor("utc", "12:00:00+01", "13:00:00-02")).toEqual([expect.stringMatching(/at of public\.t .*offset/)]);
  expect(warningsFor("utc", "12:00:00+00")).toEqual([]);
  expect(warningsFor("offset", "12:00:00+01")).toEqual([]);
});

it("warns when an element of an array loses its offset", () => {
  expect(warningsFor("utc", "{12:00:00+00,NULL,13:00:00-02}")).toEqual([expect.stringContaining("at of public.t")]);
  expect(warningsFor("utc", "{12:00:00+00,NULL}")).toEqual([]);
});
