import { ConfigError, Schemas, testTransform, type Transform } from "@moldau/connect";
import { plugins } from "../index";

const open = (name: string, config: Record<string, string>) =>
  testTransform(plugins.find((each) => each.name.endsWith(`.${name}$Value`)) as Transform, config);

describe.each([
  ["MaskField", "fields", { id: 1, email: "" }],
  ["ReplaceField", "exclude", { id: 1 }],
])("%s", (name, key, hidden) => {
  const row = { id: 1, email: "ada@example.com" };

  it.each([
    ["email", { op: "c", source: {}, before: null, after: row }, "ExtractNewRecordState"],
    ["email", { customer: row }, "Flatten"],
    ["customer.email", { customer: row }, "Flatten"],
    ["emial", row, "Did you mean email?"],
    ["email,phone", row, "optional.fields"],
  ])("cannot hide %s in %j, and advises %s", (fields, value, advice) => {
    const apply = () => open(name, { [key]: fields })({ value });
    expect(apply).toThrow(ConfigError);
    expect(apply).toThrow(advice);
  });

  it("hides the fields after each remedy", () => {
    expect(open(name, { [key]: "email,phone", "optional.fields": "phone" })({ value: row })!.value).toEqual(hidden);
    const flat = open("Flatten", {})({ value: { customer: row } })!;
    expect(JSON.stringify(open(name, { [key]: "customer.email" })(flat))).not.toContain("ada");
  });

  it("passes tombstones and heartbeats", () => {
    const transform = open(name, { [key]: "email" });
    const valueSchema = Schemas.struct({ ts_ms: Schemas.int64() }, { name: "io.debezium.connector.common.Heartbeat" });
    expect(transform({ value: { ts_ms: 1 }, valueSchema })!.value).toEqual({ ts_ms: 1 });
    expect(transform({ value: null })!.value).toBeNull();
  });

  it("rejects an optional field that it does not hide", () => {
    expect(() => open(name, { [key]: "email", "optional.fields": "phone" })).toThrow("does not list");
  });
});

it.each([
  ["Flatten", {}],
  ["ReplaceField", { renames: "a:b" }],
  ["Cast", { spec: "news:string" }],
])("%s keeps null in a field with a default", (name, config) => {
  const valueSchema = Schemas.struct({ news: Schemas.boolean({ optional: true, defaultValue: true }) });
  expect(open(name, config)({ value: { news: null }, valueSchema })!.value).toEqual({ news: null });
});

it("TimestampConverter reads the unit from the schema", () => {
  const valueSchema = Schemas.int64({ parameters: { "avro.logical.type": "local-timestamp-micros" } });
  const transform = open("TimestampConverter", { "target.type": "string", format: "yyyy-MM-dd HH:mm:ss.SSS" });
  expect(transform({ value: 1_772_445_600_123_456, valueSchema })!.value).toBe("2026-03-02 10:00:00.123");
});
