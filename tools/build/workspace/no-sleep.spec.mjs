import { Linter } from "eslint";
import { noSleep } from "./no-sleep.mjs";

const config = { plugins: { tests: { rules: { "no-sleep": noSleep } } }, rules: { "tests/no-sleep": "error" } };

it.each([
  ['import { setTimeout as nap } from "node:timers/promises";', ["sleep"]],
  ['import timers from "timers/promises";', ["sleep"]],
  ["await new Promise((resolve) => setTimeout(resolve, 5));", ["sleep"]],
  ["promisify(setTimeout);", ["sleep"]],
  ["while (!isDone && Date.now() < endMs) await poll();", ["deadline"]],
  ['import { setImmediate } from "node:timers/promises";', []],
  ["while (!isDone) await send(Date.now());", []],
  ["jest.setTimeout(5);", []],
])("reports in %s: %j", (code, expected) => {
  expect(new Linter().verify(code, config).map(({ messageId }) => messageId)).toEqual(expected);
});
