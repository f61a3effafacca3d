import { loadConfig } from "./load-config";

// The type check of the specs fails if one of the marked lines compiles.
it("compiles a lookup only with a declared key of its type", () => {
  const config = loadConfig({ overrides: new Map([["num.partitions", "3"]]) });
  expect([config.number("num.partitions"), config.text("num.partitions")]).toEqual([3, "3"]);
  // @ts-expect-error -- The key is misspelt.
  expect(() => config.number("num.partition")).toThrow("no configuration key");
  // @ts-expect-error -- The key is a list.
  expect(() => config.number("log.dirs")).toThrow("has no numeric value");
  // @ts-expect-error -- The key is a number.
  expect(config.boolean("num.partitions")).toBe(false);
  // @ts-expect-error -- The key is misspelt.
  expect(config.isSet("num.partition")).toBe(false);
  // @ts-expect-error -- The key belongs to nodes, and not to topics.
  expect(config.topicDefaults().get("log.retention.ms")).toBeUndefined();
});
