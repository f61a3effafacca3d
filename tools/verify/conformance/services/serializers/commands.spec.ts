// The commands for schemas, in this process, against a real cluster and registry.
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { create, createFileRegistry } from "@bufbuild/protobuf";
import { FileDescriptorSetSchema } from "@bufbuild/protobuf/wkt";
import * as client from "@moldau/client";
import { fileDescriptorsOf } from "@moldau/protobuf";
import { createRegistryClient, generatedSchema, readRecord, type SchemaChoice, writerFor } from "@moldau/serdes";
import { startCluster, type TestCluster } from "@moldau/testkit";
import { run } from "../../../../../apps/cli/src/run";
import { FakeCluster } from "../../../../../apps/cli/src/testing/fake-cluster";
import { fakeTerminal } from "../../../../../apps/cli/src/testing/fake-terminal";

jest.setTimeout(120_000);

const folder = join(__dirname, "schemas/shop");
const files = Object.fromEntries(readdirSync(folder).map((name) => [name, readFileSync(join(folder, name), "utf8")]));
let cluster: TestCluster;

beforeAll(async () => {
  cluster = await startCluster({ registry: true, readyMs: 100_000 });
});
afterAll(() => cluster.stop());

/** The output, and after a failure its status and notes. */
async function moldau(line: string, stdin?: string | Uint8Array): Promise<string> {
  const env = { MOLDAU_BOOTSTRAP: cluster.bootstrap.join(), MOLDAU_SCHEMA_REGISTRY: cluster.registryUrl! };
  const terminal = fakeTerminal(new FakeCluster(), { env, files, stdin });
  const status = await run(line.split(" "), { ...terminal, client: async () => client });
  return terminal.out().toString() + (status === 0 ? "" : `${status} ${terminal.err()}`);
}

function tool(line: string, properties: string[], stdin?: string | Uint8Array): Promise<string> {
  const all = [`schema.registry.url=${cluster.registryUrl}`, ...properties].map((each) => `--property ${each}`);
  return moldau(`kafka-${line} --bootstrap-server ${cluster.bootstrap.join()} ${all.join(" ")}`, stdin);
}

const order = '{"id":9007199254740993,"price":1.5,"items":["čaj"],"customer":{"name":"Ada"}}';

it.each([
  ["avsc", "shop.Customer", "avro", order],
  ["json", "urn:shop:customer", "json-schema", order],
  ["proto", "shop/customer.proto", "protobuf", order.replace(/(\d{16})(.*)}/, '"$1"$2,"counts":{}}')],
])("a .%s file with a reference is registered, and its records are JSON", async (topic, reference, twin, printed) => {
  await moldau(`topic create ${topic} --partitions 1`);
  expect(await moldau(`produce ${topic} --schema`)).toContain(`moldau schema register ${topic}-value FILE`);
  await moldau(`schema register customer-${topic} customer.${topic}`);
  const file = `${topic}-value order.${topic} --reference ${reference}=customer-${topic}`;
  expect(await moldau(`schema check ${file}`)).toBe(`${topic}-value would accept the schema\n`);
  expect(await moldau(`schema register ${file}@1`)).toMatch(/version 1, id \d+\n$/);
  expect(await moldau(`schema diff ${file}`)).toMatch(/are the same\n$/);
  expect(await moldau(`schema types ${topic}-value`)).toMatch(/customer\??: Customer;[^]*export const schema/);

  const fromWindows = Buffer.from(`\ufeff\r\n{"misspelled":1}\r\n${order}\r\n`, "utf16le");
  expect(await moldau(`produce ${topic} --schema --message Order`, fromWindows)).toMatch(
    /^1 moldau: 1 record failed, the first in line 2: the value does not fit .*misspelled/,
  );
  const refs = JSON.stringify([{ name: reference, subject: `customer-${topic}`, version: 1 }]);
  const properties = [`value.schema.file=order.${topic}`, `value.refs=${refs}`, "value.schema.full.name=shop.Order"];
  expect(await tool(`${twin}-console-producer --topic ${topic}`, properties, order)).toBe("");
  expect(await moldau(`consume ${topic} --schema -e`)).toBe(`${printed}\n${printed}\n`);
  expect(await tool(`${twin}-console-consumer --topic ${topic} --from-beginning --max-messages 1`, [])).toBe(
    `${printed}\n`,
  );
});

describe("a serializer", () => {
  /** Writes and reads in a context, which starts as empty as a new registry. */
  async function roundTrip(context: string, choice: SchemaChoice, value: object) {
    const registry = createRegistryClient({ url: cluster.registryUrl! });
    const place = { topic: "t", isKey: false, subject: `:.${context}:t-value` };
    try {
      const writer = await writerFor(registry, { ...choice, subject: place.subject }, place);
      return (await readRecord(registry, writer.encode(value), place)).value;
    } finally {
      registry.close();
    }
  }
  const value = { customer: { name: "Ada" } };

  it("registers the references of a module from schema types", async () => {
    await moldau("schema register buyer customer.proto");
    await moldau("schema register sale order.proto --reference shop/customer.proto=buyer");
    const [, text] = /export const schema = ([^]*);/.exec(await moldau("schema types sale"))!;
    const choice = { schema: JSON.parse(text!), message: "Order" };
    await expect(roundTrip("types", { ...choice, register: false }, value)).rejects.toThrow("buyer");
    expect(await roundTrip("types", choice, value)).toMatchObject(value);
    expect(await roundTrip("types", { ...choice, register: false }, value)).toMatchObject(value);
  });

  it("registers the imports of a generated message", async () => {
    const file = fileDescriptorsOf(files["order.proto"]!, [
      { name: "shop/customer.proto", schema: files["customer.proto"]! },
    ]);
    const type = createFileRegistry(create(FileDescriptorSetSchema, { file })).getMessage("shop.Order")!;
    expect(await roundTrip("generated", generatedSchema(type), create(type, value))).toMatchObject(value);
  });

  it("counts messages in the text that the registry stored", async () => {
    const schema = `syntax = "proto3"; message A { repeated TagsEntry tags = 1;
      message TagsEntry { option map_entry = true; string key = 1; string value = 2; } message B {} message C {} }`;
    const choice = { schema: { schemaType: "PROTOBUF", schema }, message: "B", normalize: true };
    expect(await roundTrip("normalized", choice, {})).toEqual({ $typeName: "A.B" });
  });
});

it("versions are shown, compared and deleted", async () => {
  files["next.avsc"] = files["customer.avsc"]!.replace('"string"', '["null","string"]');
  for (const file of ["customer.avsc", "next.avsc"]) await moldau(`schema register people ${file}`);
  expect(JSON.parse(await moldau("schema show people --version 1"))).toEqual(JSON.parse(files["customer.avsc"]!));
  const diff = await moldau("schema diff people");
  expect(diff).toContain('       "name": "name",\n-      "type": "string"\n+      "type": [\n');
  expect(diff).toMatch(/\(BACKWARD\): yes\n.*\(FORWARD\): no\n {2}\S/);
  await moldau("schema delete people --version latest");
  expect(await moldau("schema delete people --version 2 --permanent")).toBe("deleted 1 version of people\n");
  expect(JSON.parse(await moldau("schema list people --output json"))).toMatchObject([{ version: 1 }]);
});

it("Confluent's classes speak Avro's JSON, and a group stays before a record that cannot be read", async () => {
  await moldau("topic create notes --partitions 1");
  const classes = "io.confluent.kafka.formatter.AvroMessage";
  const schemas = ['key.schema="int"', 'value.schema=["null","string"]', "parse.key=true"];
  await tool(`console-producer --topic notes --line-reader ${classes}Reader`, schemas, '7\t{"string":"a"}');
  const latin1 = Buffer.from('8\t{"string":"é"}', "latin1");
  expect(await tool("avro-console-producer --topic notes", schemas, latin1)).toContain(
    "line number 1: it is not UTF-8",
  );
  await moldau("produce notes", "plain");
  expect(await moldau("consume notes --schema --key-schema -K : -e")).toMatch(
    /^7:"a"\n:plain\n1 moldau: notes-0 at offset 1: the value names no schema/,
  );
  const consume = () =>
    tool(`console-consumer --topic notes --group g --from-beginning --formatter ${classes}Formatter`, [
      "print.key=true",
      "print.schema.ids=true",
    ]);
  expect(await consume()).toMatch(
    /^7\t\d+\t{"string":"a"}\t\d+\n1 Processed a total of 1 messages\nthe value names no schema/,
  );
  expect(await consume()).toMatch(/^1 Processed a total of 0 messages/);
});
