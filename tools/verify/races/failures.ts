import { relative } from "node:path";
import { stripVTControlCharacters } from "node:util";

/** The part of the output of `jest --json` that is read here. */
export interface JestReport {
  readonly numPassedTests: number;
  readonly testResults: readonly {
    readonly name: string;
    readonly status: string;
    readonly message: string;
    readonly assertionResults: readonly { fullName: string; status: string; failureMessages: readonly string[] }[];
  }[];
}

export interface Failure {
  readonly file: string;
  readonly test: string;
  readonly cause: string;
}

const CAUSE_LENGTH_MAX = 200;

/** The failed tests, and the files that failed outside a test, such as in `afterAll`. */
export function failuresOf({ testResults }: JestReport, root: string): Failure[] {
  return testResults.flatMap(({ name, status, message, assertionResults }) => {
    const file = relative(root, name);
    const failed = assertionResults.filter((test) => test.status === "failed");
    if (failed.length === 0 && status === "failed") return [{ file, test: "the file", cause: oneLine(message) }];
    return failed.map((test) => ({ file, test: test.fullName, cause: oneLine(test.failureMessages.at(-1) ?? "") }));
  });
}

function oneLine(message: string): string {
  return stripVTControlCharacters(message).replace(/\s+/g, " ").trim().slice(0, CAUSE_LENGTH_MAX);
}
