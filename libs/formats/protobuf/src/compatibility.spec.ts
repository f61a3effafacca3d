import { incompatibilities, parseSchema } from "./index";

const found = (...files: Parameters<typeof incompatibilities>) =>
  incompatibilities(...files)
    .map(({ kind, path }) => `${kind} ${path}`)
    .join(", ");

function file(body: string) {
  const head = /features/.test(body) ? 'edition = "2023";' : /required|group/.test(body) ? "" : 'syntax = "proto3";';
  return parseSchema(`${head} message M { ${body} } message N {} enum E { Z = 0; }`, { isNew: true }).file;
}

it.each([
  ["int32 a = 1; bool b = 2;", "E renamed = 1; N c = 3;", ""],
  ["optional string a = 1;", "repeated bytes a = 1;", ""],
  ["map<string, N> a = 1;", "", ""],
  ["bool a = 1;", "oneof o { bool a = 1; bool b = 2; }", ""],
  ["oneof o { bool a = 1; bool b = 2; }", "", ""],
  ["int32 a = 1;", "sint32 a = 1;", "FIELD_SCALAR_KIND_CHANGED #/M/1"],
  ["map<string, N> a = 1;", "map<int32, N> a = 1;", "FIELD_SCALAR_KIND_CHANGED #/M/1"],
  ["bytes a = 1;", "N a = 1;", "FIELD_KIND_CHANGED #/M/1"],
  ["N a = 1;", "N a = 1 [features.message_encoding = DELIMITED];", "FIELD_KIND_CHANGED #/M/1"],
  ["N a = 1;", "N a = 1; message N {}", "FIELD_NAMED_TYPE_CHANGED #/M/1"],
  ["optional bool a = 1;", "repeated bool a = 1;", "FIELD_NUMERIC_LABEL_CHANGED #/M/1"],
  ["repeated int32 a = 1;", "int32 a = 1;", "FIELD_NO_LONGER_REPEATED #/M/1"],
  ["repeated string a = 1;", "optional string a = 1;", "FIELD_NO_LONGER_REPEATED #/M/1"],
  ["repeated N a = 1;", "N a = 1;", "FIELD_NO_LONGER_REPEATED #/M/1"],
  ["message Inner {}", "", "MESSAGE_REMOVED #/M/Inner"],
  ["required bool a = 1;", "", "REQUIRED_FIELD_REMOVED #/M/1"],
  ["", "bool a = 1 [features.field_presence = LEGACY_REQUIRED];", "REQUIRED_FIELD_ADDED #/M/1"],
  ["optional group G = 1 {}", "optional group G = 1 { required bool a = 2; }", "REQUIRED_FIELD_ADDED #/M/G/2"],
  ["oneof o { bool a = 1; bool b = 2; }", "oneof o { bool a = 1; }", "ONEOF_FIELD_REMOVED #/M/o/2"],
  ["bool a = 1; bool b = 2;", "oneof o { bool a = 1; bool b = 2; }", "MULTIPLE_FIELDS_MOVED_TO_ONEOF #/M/o"],
  ["oneof o { bool a = 1; } bool b = 2;", "oneof o { bool a = 1; bool b = 2; }", "FIELD_MOVED_TO_EXISTING_ONEOF #/M/o"],
])("from { %s } to { %s }: %s", (before, after, expected) => {
  expect(found(file(after), file(before))).toBe(expected);
});

it("imported messages are compared too, also those that contain themselves", () => {
  const using = (type: string) =>
    parseSchema('import "tree.proto"; message M { optional wood.Tree tree = 1; }', {
      references: [
        {
          name: "tree.proto",
          schema: `package wood; message Tree { repeated Tree parts = 1; optional ${type} age = 2; }`,
        },
      ],
    }).file;
  expect(found(using("int64"), using("int32"))).toBe("");
  expect(found(using("string"), using("int32"))).toBe(
    "FIELD_SCALAR_KIND_CHANGED #/Tree/2, FIELD_NAMED_TYPE_CHANGED #/M/1",
  );
});
