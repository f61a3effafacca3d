import { readOptions } from "./options";

test("the default is everything", () => {
  expect(readOptions([])).toMatchObject({
    scale: "full",
    kinds: ["one", "ports", "self", "kafka", "one-tls", "cores-tls", "kafka-tls", "bare", "proxy"],
    brokers: [1, 3],
    workloads: undefined,
  });
});

test("a selection", () => {
  expect(
    readOptions(["--quick", "--systems", "one,kafka", "--workloads", "produce", "--brokers", "3", "--rounds", "7"]),
  ).toMatchObject({
    scale: "quick",
    kinds: ["one", "kafka"],
    workloads: ["produce"],
    brokers: [3],
    rounds: 7,
  });
});

test("errors name the wrong argument", () => {
  expect(() => readOptions(["--systems", "redpanda"])).toThrow(
    /--systems: "redpanda" is not one of one, ports, self, kafka/,
  );
  expect(() => readOptions(["--rounds", "0"])).toThrow(/--rounds/);
  expect(() => readOptions(["--brokers", "2"])).toThrow(/--brokers/);
});
