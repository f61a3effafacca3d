import { parseScript } from "./parse-script";

it("describes each statement, with the values of its variables", async () => {
  const script =
    "SET 'a' = '1'; DEFINE s = 'b'; SELECT * FROM ${s}; SELECT * FROM b EMIT CHANGES; PRINT b; UNDEFINE s; UNSET 'a'";
  const { statements, error } = await parseScript(script);
  expect(error).toBeUndefined();
  expect(statements.map(({ at: _at, ksql: _ksql, ...rest }) => rest)).toEqual([
    { kind: "set", setting: { name: "a", value: "1" } },
    { kind: "define", setting: { name: "S", value: "b" } },
    { kind: "query", isPush: false },
    { kind: "query", isPush: true },
    { kind: "print", isPush: true },
    { kind: "undefine", setting: { name: "S" } },
    { kind: "unset", setting: { name: "a" } },
  ]);
  const { at, ksql } = statements[2]!;
  expect([script.slice(at.start, at.end), ksql]).toEqual(["SELECT * FROM ${s};", "SELECT * FROM b;"]);
});

it("ends at a syntax error, whose statement begins after the comments", async () => {
  const script = "DROP STREAM a;; -- SHOW STRAMS;\r\n/* SHOW STRAMS; */ SHOW\r\n STRAMS; SHOW TOPICS;";
  const start = script.indexOf("SHOW\r\n");
  expect(await parseScript(script)).toMatchObject({
    statements: [{ ksql: "DROP STREAM a;" }],
    error: { at: { start, end: start + 14 }, position: { line: 2, column: 2, excerpt: " STRAMS;\n ^^^^^^" } },
  });
});

it("limits what variables add to the response", async () => {
  const { error } = await parseScript(`DEFINE v = '${"x".repeat(50_000)}';${"SET 'a' = '${v}';".repeat(100)}`);
  expect(error?.message).toContain("the statements exceed");
});
