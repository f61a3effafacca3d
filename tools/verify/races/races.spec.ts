import { runningFamilyOf } from "./disturbances";
import { failuresOf } from "./failures";

it("pauses only the run's own processes, and none that a test has stopped", () => {
  const table = ["  1   0 Ss", " 10   1 S", " 11  10 Sl", " 12  11 R+", " 13  11 Tl", " 14  13 S", " 20  10 R"].join(
    "\n",
  );
  expect(runningFamilyOf(11, table)).toEqual([11, 12, 14]);
  expect(runningFamilyOf(99, table)).toEqual([]);
});

it("reports each failed test, and a file that fails outside its tests", () => {
  const passed = { fullName: "works", status: "passed", failureMessages: [] };
  const failed = { fullName: "races", status: "failed", failureMessages: ["Error: late\n  at line"] };
  const testResults = [
    { name: "/root/a.ts", status: "passed", message: "", assertionResults: [passed] },
    { name: "/root/b.ts", status: "failed", message: "summary", assertionResults: [passed, failed] },
    { name: "/root/c.ts", status: "failed", message: "afterAll failed", assertionResults: [passed] },
  ];
  expect(failuresOf({ numPassedTests: 3, testResults }, "/root")).toEqual([
    { file: "b.ts", test: "races", cause: "Error: late at line" },
    { file: "c.ts", test: "the file", cause: "afterAll failed" },
  ]);
});
