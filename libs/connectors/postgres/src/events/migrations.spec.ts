import { testDefinition, testScope, testTypes } from "../testing/test-scope";
import { CapturedTable } from "./captured-table";
import { noteUncaptured, noteVersion } from "./migrations";

const dropped = { name: "", isDropped: true };
const kept = { name: "b", isDropped: false };

test.each([
  ["dropped and added again", ["id", "b"], [dropped, kept], 1],
  ["altered after another one was dropped", ["id", "a", "b"], [dropped, kept], 0],
  ["altered before a short-lived one", ["id", "b"], [kept, dropped], 0],
])("a column of a backlog that was %s", (_, names, altered, count) => {
  const scope = testScope();
  const current = testDefinition({ name: "id" }, { name: "b" });
  const { columns } = testDefinition(...names.map((name) => ({ name })));
  const version = { oid: 1, namespace: "public", name: "t", key: ["id"], columns, current };
  noteVersion(scope, new CapturedTable(scope, version, testTypes({ 23: { name: "int4" } })), { altered });
  expect([scope.capture.states.suspicionOf("public.t")?.cause ?? []].flat()).toEqual(
    Array(count).fill(expect.stringContaining("b of public.t may have been replaced")),
  );
});

test.each([
  ["is repeated after a crash", 10, 0],
  ["is new", 30, 1],
])("a change under a name that the filters leave out, which %s", (_, commitLsn, warnings) => {
  const scope = testScope();
  const current = testDefinition({ name: "id" });
  const version = { oid: 1, namespace: "public", name: "t", key: ["id"], columns: current.columns, current };
  noteVersion(scope, new CapturedTable(scope, version, testTypes({ 23: { name: "int4" } })), { commitLsn: 20 });
  noteUncaptured(scope, { oid: 1, namespace: "public", name: "ghost" }, commitLsn);
  expect(scope.warnings).toEqual(Array(warnings).fill(expect.stringContaining("public.t was renamed to public.ghost")));
});
