import { SeededRandom } from "@moldau/base";
import { type StoredOffset, type Struct, type StructSchema, testSource } from "@moldau/connect";
import { datagen } from "./datagen";
import { compilePattern } from "./pattern";
import { QUICKSTARTS } from "./quickstarts";

const open = (config: Record<string, string | number>, offsets?: StoredOffset[]) =>
  testSource(datagen, { config: { "kafka.topic": "t", "max.interval": 0, iterations: 20, ...config }, offsets });

it.each(Object.keys(QUICKSTARTS))("continues %s exactly after a restart", async (quickstart) => {
  const first = await open({ quickstart });
  await first.take(5);
  const second = await open({ quickstart }, first.commit());
  const rest = await second.take(100);
  expect(rest).toHaveLength(15);
  expect(rest).toEqual(await first.take(100));
  expect(Object.keys(rest[0]!.value!)).toEqual((rest[0]!.valueSchema as StructSchema).fields.map(({ name }) => name));
});

it("follows the annotations of a schema", async () => {
  const fields = [
    { name: "id", type: { type: "long", "arg.properties": { iteration: { start: 10, step: 5, restart: 20 } } } },
    { name: "n", type: { type: "int", "arg.properties": { range: { min: 3, max: 5 } } } },
    { name: "tags", type: { type: "array", items: { type: "enum", symbols: ["A"] }, "arg.properties": { length: 2 } } },
  ];
  const source = await open({
    "schema.string": `/* A comment */ ${JSON.stringify({ type: "record", name: "r", fields })}`,
    "schema.keyfield": "id",
    "random.seed": 1,
  });
  const records = await source.take(20);
  expect(records.slice(0, 3).map(({ key }) => key)).toEqual([10, 15, 10]);
  expect(new Set(records.map(({ value }) => (value as Struct).n))).toEqual(new Set([3, 4]));
  expect((records[0]!.value as Struct).tags).toEqual(["A", "A"]);
});

it.each(["User_[1-9]{0,2}", "(ab|c(d|e))+\\.\\d{3}", "^[a-c_\\-\\w]*x?$"])(
  "generates strings that match %s",
  (pattern) => {
    const [generate, random] = [compilePattern(pattern), new SeededRandom(1)];
    for (let i = 0; i < 100; i++) expect(generate(() => random.next())).toMatch(new RegExp(`^(?:${pattern})$`));
  },
);

it.each([
  [{}, "Set one of"],
  [{ "schema.string": "{" }, "not valid JSON"],
  [{ "schema.string": '{"type":"string","arg.properties":{"regex":"[^a]"}}' }, "does not support [^a]"],
  [{ quickstart: "users", "schema.keyfield": "none" }, "no field none"],
])("rejects %j", async (config, message) => {
  await expect(open(config)).rejects.toThrow(message);
});
