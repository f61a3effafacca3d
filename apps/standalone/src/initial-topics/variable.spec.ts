import { initialTopics } from "./variable";

test("entries may omit their numbers, and a wrong one is reported", () => {
  const warn = jest.fn();
  expect(initialTopics({ KAFKA_CREATE_TOPICS: '"a:3:2:compact, b, c:x:1,"' }, warn)).toEqual([
    { name: "a", partitions: 3, replicationFactor: 2, configs: { "cleanup.policy": "compact" } },
    { name: "b", partitions: -1, replicationFactor: -1, configs: {} },
  ]);
  expect(warn.mock.calls).toEqual([[expect.stringContaining('"c:x:1" is skipped')]]);
});

test("further fields are ignored, and options after the policy take effect", () => {
  const env = { KAFKA_CREATE_TOPICS: "a:3:1:delete:1000000,b:1:1:compact --config=retention.ms=5,c: 2:1::x" };
  expect(initialTopics(env, jest.fn())).toEqual([
    { name: "a", partitions: 3, replicationFactor: 1, configs: { "cleanup.policy": "delete" } },
    { name: "b", partitions: 1, replicationFactor: 1, configs: { "cleanup.policy": "compact", "retention.ms": "5" } },
    { name: "c", partitions: 2, replicationFactor: 1, configs: {} },
  ]);
});

test("another separator allows two policies", () => {
  const env = { KAFKA_CREATE_TOPICS: "a:1:1:compact,delete\nb:1:1\n", KAFKA_CREATE_TOPICS_SEPARATOR: "$'\\n'" };
  expect(initialTopics(env, jest.fn()).map(({ configs }) => configs)).toEqual([
    { "cleanup.policy": "compact,delete" },
    {},
  ]);
});
