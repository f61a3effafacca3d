import { parseConfig } from "./parse-config";

const plugin = {
  config: {
    host: { type: "string", required: true, aliases: ["server"] },
    port: { type: "int", default: 80, max: 65_535 },
    mode: { type: "string", values: ["FAST", "SAFE"] },
    tags: { type: "list", default: [] },
    secret: { type: "password", check: () => "It is too short." },
  },
  ignoredKeys: ["pool.*"],
  unsupportedKeys: { rounding: ["none"] },
} as const;

it("parses values, aliases and defaults", () => {
  expect(parseConfig(plugin, { server: " db ", mode: "safe", tags: "a, b", rounding: "NONE" })).toEqual({
    config: { host: "db", port: 80, mode: "SAFE", tags: ["a", "b"] },
    errors: [],
    warnings: [],
    unused: [],
  });
});

it("reports every problem, and no password", () => {
  const { errors, warnings, unused } = parseConfig(plugin, {
    port: "70000",
    secret: "hunter2",
    rounding: "up",
    "pool.size": "1",
    mdoe: "x",
  });
  expect(errors.map(({ key }) => key)).toEqual(["host", "port", "secret", "rounding"]);
  expect(JSON.stringify(errors)).not.toContain("hunter2");
  expect(warnings.map(({ message }) => message)).toEqual(["pool.size has no effect in Moldau."]);
  expect(unused.map(({ message }) => message)).toEqual(["mdoe is unknown and has no effect. Did you mean mode?"]);
});

it("reports an alias that contradicts its key", () => {
  expect(parseConfig(plugin, { host: "a", server: "b" })).toMatchObject({
    config: { host: "a" },
    unused: [{ message: "server has no effect, because host is set." }],
  });
});
