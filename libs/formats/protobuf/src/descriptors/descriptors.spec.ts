// The other side of every comparison is what `buf build` makes of the files in testdata.
import { execFileSync } from "node:child_process";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import {
  clearField,
  clone,
  create,
  createFileRegistry,
  fromBinary,
  fromJson,
  toBinary,
  toJson,
} from "@bufbuild/protobuf";
import {
  type DescriptorProto,
  FieldDescriptorProtoSchema,
  type FileDescriptorProto,
  FileDescriptorProtoSchema,
  FileDescriptorSetSchema,
} from "@bufbuild/protobuf/wkt";
import { SchemaError } from "@moldau/schema-language";
import * as fc from "fast-check";
import { builtInTexts } from "../built-in/texts";
import { fileDescriptorsOf, incompatibilities, normalized, parseSchema, printFile, serialized } from "../index";
import { camelCase } from "../proto-file";

const testdata = join(__dirname, "../../testdata");
const names = readdirSync(testdata).filter((name) => name.endsWith(".proto"));
const textOf = (name: string) => readFileSync(join(testdata, name), "utf8");
const references = [{ name: "rules.proto", schema: textOf("rules.proto") }];
const read = (text: string) => parseSchema(text, { references, isNew: true });

const build = ["build", "--config", '{"version":"v2"}', "--as-file-descriptor-set", "--exclude-source-info", "-o", "-"];
const built = fromBinary(
  FileDescriptorSetSchema,
  execFileSync(process.execPath, [require.resolve("@bufbuild/buf/bin/buf"), ...build], { cwd: testdata }),
);
const registry = createFileRegistry(built);
const theirs = (name: string) =>
  clone(
    FileDescriptorProtoSchema,
    built.file.find((file) => file.name === name)!,
  );
const base64 = (file: FileDescriptorProto) => Buffer.from(toBinary(FileDescriptorProtoSchema, file)).toString("base64");
const allOf = (messages: DescriptorProto[]): DescriptorProto[] =>
  messages.flatMap((each) => [each, ...allOf(each.nestedType)]);

/** Without the file's name, and without the order of fields and nested messages. */
function comparable(file: FileDescriptorProto) {
  file.name = "";
  file.syntax ||= "proto2";
  for (const { field, nestedType } of allOf(file.messageType)) {
    field.sort((a, b) => a.number - b.number);
    nestedType.sort((a, b) => a.name.localeCompare(b.name));
  }
  return toJson(FileDescriptorProtoSchema, file, { registry });
}

/** As in generated code, which has only the JSON names that the text gives. */
function embedded(file: FileDescriptorProto): FileDescriptorProto {
  for (const field of [
    ...file.extension,
    ...allOf(file.messageType).flatMap((each) => [...each.field, ...each.extension]),
  ]) {
    if (field.jsonName === camelCase(field.name)) clearField(field, FieldDescriptorProtoSchema.field.jsonName);
  }
  return file;
}

describe.each(names)("%s", (name) => {
  it.each([
    ["its text", () => textOf(name)],
    ["its printed text", () => printFile(read(textOf(name)).file)],
    ["format=serialized", () => serialized(read(textOf(name)))],
    ["the text printed from buf's descriptor", () => printFile(read(base64(theirs(name))).file)],
  ])("has buf's descriptor, made from %s", (_, schema) => {
    expect(comparable(fileDescriptorsOf(schema(), references).at(-1)!)).toEqual(comparable(theirs(name)));
  });

  it("is the same schema as buf's descriptor, once both are normalised", () => {
    const [ours, bufs] = [read(textOf(name)).file, read(base64(embedded(theirs(name)))).file];
    const text = printFile(normalized(ours));
    expect(printFile(normalized(bufs))).toBe(text);
    expect(printFile(normalized(read(text).file))).toBe(text);
    expect([...incompatibilities(ours, bufs), ...incompatibilities(bufs, ours)]).toEqual([]);
  });
});

it("built-in files need no reference, and their descriptors can write data", () => {
  const imports = builtInTexts.map(({ path }) => `import "${path}";`).join("");
  const file = fileDescriptorsOf(`syntax = "proto3"; ${imports} import "unused.proto";
    message Bill { google.type.Money net_sum = 1; google.protobuf.Duration due = 2; }`);
  const bill = createFileRegistry(create(FileDescriptorSetSchema, { file })).getMessage("Bill")!;
  expect([...toBinary(bill, fromJson(bill, { netSum: { units: "5" }, due: "3s" }))]).toEqual([
    10, 2, 16, 5, 18, 2, 8, 3,
  ]);
});

it("the entries of maps do not shift the positions of nested messages", () => {
  const order = fileDescriptorsOf(textOf("orders.proto"), references).at(-1)!.messageType[0]!;
  expect(order.nestedType.map(({ name }) => name)).toEqual(["Item", "ItemsBySkuEntry"]);
});

it("a damaged text or descriptor is refused with a reason, or can be printed and read again", async () => {
  const damage = fc.record({ name: fc.constantFrom(...names), isText: fc.boolean(), at: fc.nat(), byte: fc.nat(127) });
  const property = fc.property(fc.noBias(damage), ({ name, isText, at, byte }) => {
    const bytes = isText ? Buffer.from(textOf(name)) : Buffer.from(base64(theirs(name)), "base64");
    bytes[at % bytes.length] = byte;
    let text: string;
    try {
      const schema = read(bytes.toString(isText ? "utf8" : "base64"));
      serialized(schema);
      text = printFile(schema.file);
    } catch (error) {
      if (error instanceof SchemaError) return;
      throw error;
    }
    expect(printFile(read(text).file)).toBe(text);
  });
  await fc.assert(property, { seed: 1, numRuns: 150 });
});
