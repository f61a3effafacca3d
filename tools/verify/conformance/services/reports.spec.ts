import { explain, readReport } from "./reports";

it.each([
  [
    "JUnit",
    `<testsuite><testcase classname="t.file" name="a"/><testcase classname="t.file" name="b"><error message="1 &lt; 2"/></testcase>
     <testcase classname="t.file" name="c"><skipped/></testcase></testsuite>`,
  ],
  ["go test", "=== RUN   T/b\n    s.go:3: 1 < 2\n--- FAIL: T\n  --- PASS: T/a\n  --- FAIL: T/b\n  --- SKIP: T/c\n"],
])("a report of %s is read, and a reason covers only the tests that it names", (_, report) => {
  const results = readReport(report);
  expect(results).toMatchObject([
    { outcome: "passed" },
    { outcome: "failed", detail: "1 < 2" },
    { outcome: "skipped" },
  ]);
  expect(explain(results, [{ reason: "so", tests: ["other"] }])).toEqual(results);
  expect(explain(results, [{ reason: "so", tests: ["b", "file b"] }])[1]).toMatchObject({ outcome: "explained" });
});
