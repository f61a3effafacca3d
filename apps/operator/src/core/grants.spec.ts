import { objectionTo } from "./grants";

it.each([
  ["topic", "ad-clicks", true],
  ["topic", "dlq.ad-mail", true],
  ["user", "CN=ad-server", true],
  ["topic", "a", false],
  ["topic", "*", false],
  ["topic", "dlq.", false],
  ["group", "dlq.ad-mail", false],
  ["user", "admin", false],
  ["cluster", "ad", false],
  ["connector", "ad-sink", false],
  ["sql", "ad-views", false],
] as const)("the prefix ad grants the %s %s: %s", (type, name, isGranted) => {
  expect(objectionTo({ type, name }, { prefixes: ["ad"] }, ["User:admin"]) === undefined).toBe(isGranted);
});
