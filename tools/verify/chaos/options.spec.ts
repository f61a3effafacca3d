import { LAST_RELEASE } from "../releases/releases";
import { faultClasses, parseOptions, UsageError } from "./options";

const parse = (...args: string[]) => parseOptions(args, 1_700_000_000_000);

it("mixes every class by default", () => {
  expect(parse("--seed", "1")).toMatchObject({
    minutes: 5,
    faults: faultClasses,
    durability: "os",
    rate: 100,
    failover: undefined,
  });
});

it("sets nothing with even seeds, on one, two, three and five brokers", () => {
  const runs = ["0", "2", "4", "6"].map((seed) => parse("--seed", seed));
  expect(runs).toMatchObject([1, 2, 3, 5].map((brokers) => ({ durability: "default", brokers })));
  expect(parse("--seed", "0", "--faults", "damage")).toMatchObject({ durability: "default", brokers: 3 });
  expect(parse("--seed", "0", "--upgrade")).toMatchObject({ durability: "os", brokers: 3 });
});

it("takes one class alone, and a seed", () => {
  expect(parse("--faults", "power-cut", "--seed", "42")).toMatchObject({ faults: ["power-cut"], seed: 42 });
});

it("upgrades from the last release by default", () => {
  expect(parse("--upgrade", "--brief")).toMatchObject({ upgradeFrom: LAST_RELEASE, brief: true });
  expect(parse("--upgrade", "--from", "HEAD~3")).toMatchObject({ upgradeFrom: "HEAD~3", brief: false });
  expect(parse()).toMatchObject({ upgradeFrom: undefined });
});

it("has transactions in an upgrade, and elsewhere on request", () => {
  const runs = [["--upgrade"], ["--txn"], ["--upgrade", "--no-txn"], ["--upgrade", "--brief"], []];
  expect(runs.map((args) => parse(...args)!.transactions)).toEqual([true, true, false, true, false]);
});

it("accepts --apache-kafka only with --streams", () => {
  expect(parse("--streams", "--apache-kafka")).toMatchObject({ streams: true, apacheKafka: true, atLeastOnce: false });
  expect(() => parse("--apache-kafka")).toThrow("--apache-kafka needs --streams");
});

it("returns undefined for --help", () => {
  expect(parse("--help")).toBeUndefined();
});

it.each([
  ["--faults", "kill,flood"],
  ["--minutes", "0"],
  ["--minutes", "soon"],
  ["--seed", "-1"],
  ["--durability", "paper"],
  ["--failover", "0"],
  ["-o", "novalue"],
  ["--unknown", "1"],
])("refuses %s %s and names the option", (option, value) => {
  expect(() => parse(option, value)).toThrow(UsageError);
  expect(() => parse(option, value)).toThrow(option);
});
