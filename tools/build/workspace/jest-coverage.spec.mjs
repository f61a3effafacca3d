import { execFileSync } from "node:child_process";

// V8 has one set of counters for each process, so the collector runs in its own.
const PROGRAM = `
  const { withWorkerCoverage } = require("./jest-coverage.cjs");
  const Runtime = withWorkerCoverage(class {
    static shouldInstrument = (file) => file.endsWith("jest-coverage-merger.cjs");
    _getFullTransformationOptions() {}
  });
  async function runSpec(calls) {
    const runtime = new Runtime({}, {}, {}, { transform: () => "code" });
    await runtime.collectV8Coverage();
    const shared = new (require("./jest-coverage-merger.cjs"))();
    for (let i = 0; i < calls; i++) shared.onTestResult({}, {});
    await runtime.stopCollectingV8Coverage();
    return runtime.getAllV8CoverageInfoCopy().map(({ codeTransformResult, result }) => ({
      codeTransformResult,
      calls: result.functions.find(({ functionName }) => functionName === "onTestResult").ranges[0].count,
    }));
  }
  (async () => console.log(JSON.stringify([await runSpec(2), await runSpec(3)])))();
`;

it("counts each spec's calls of a module that stays loaded, and sends its code once", () => {
  const output = execFileSync(process.execPath, ["-e", PROGRAM], { cwd: __dirname, encoding: "utf8" });
  expect(JSON.parse(output)).toEqual([[{ codeTransformResult: "code", calls: 2 }], [{ calls: 3 }]]);
});
