export { compareJson, Difference } from "./compare";
export { runQueryCase } from "./query-case";
export { checkRecords, encodeRecord, type TestRecord } from "./records";
export { type RunOptions, runTestFiles } from "./run-test-files";
export { readTestFile, type TestCase } from "./test-file";
