import { initialTopics } from "./variable";

test("entries may omit their numbers, and a wrong one is reported", () => {
  const warn = jest.fn();
  expect(initialTopics({ KAFKA_CREATE_TOPICS: '"a:3:2:compact, b, c:x:1,"' }, warn)).toEqual([
    { name: "a", partitions: 3, replicationFactor: 2, configs: { "cleanup.policy": "compact" } },
    { name: "b", partitions: -1, replicationFactor: -1, configs: {} },
  ]);
  expect(warn.mock.calls).toEqual([[expect.stringContaining('"c:x:1" is skipped')]]);
});

test("another separator allows two policies", () => {
  const env = { KAFKA_CREATE_TOPICS: "a:1:1:compact,delete\nb:1:1\n", KAFKA_CREATE_TOPICS_SEPARATOR: "$'\\n'" };
  expect(initialTopics(env, jest.fn()).map(({ configs }) => configs)).toEqual([
    { "cleanup.policy": "compact,delete" },
    {},
  ]);
});
