export { runQueryCase } from "./query-case";
export { runTestFiles } from "./run-test-files";
export { readTestFile } from "./test-file";
