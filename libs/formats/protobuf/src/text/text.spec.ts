import * as fc from "fast-check";
import { normalized, parseSchema, printFile } from "../index";
import { bytesOf, escapedBytes, quoted, textOf, unescaped } from "./literals";

const read = (text: string) => parseSchema(text, { isNew: true }).file;
const proto3 = (body: string) => `syntax = "proto3";\n${body}`;

const shop = read(
  proto3(`import "confluent/meta.proto"; package shop; enum State { NEW = 0; } // a comment
  message Order {
    message Item { oneof size { int32 n = 2; } State state = 1; }
    map<string,Item> items = 0x2; reserved 'x', 9 to 9, 5;
    string id = 1 [json_name="ID", (confluent.field_meta).tags = "A", (confluent.field_meta).doc = "it's"];
  }`),
);

it("a file is printed in sections, with names as they were written", () => {
  expect(printFile(shop)).toBe(`syntax = "proto3";
package shop;

import "confluent/meta.proto";

message Order {
  reserved "x", 9 to 9, 5;

  map<string, Item> items = 2;
  string id = 1 [
    (confluent.field_meta).tags = "A",
    (confluent.field_meta).doc = "it\\'s",
    json_name = "ID"
  ];

  message Item {
    State state = 1;
${"  "}
    oneof size {
      int32 n = 2;
    }
  }
}
enum State {
  NEW = 0;
}
`);
});

it("normalising sorts, joins options and writes names in full", () => {
  expect(printFile(normalized(shop))).toContain(`message Order {
  reserved 5;
  reserved 9;
  reserved "x";

  string id = 1 [
    (confluent.field_meta) = {
      doc: "it\\'s",
      tags: "A"
    },
    json_name = "ID"
  ];
  map<string, .shop.Order.Item> items = 2;
`);
});

it("neither the order of statements nor the layout changes the normalised text", async () => {
  const statements = [
    "int32 a = 1 ;",
    "M b = 2 ;",
    "oneof c { bool d = 3 ; }",
    "oneof e { bool f = 4 ; }",
    "reserved 7 ;",
    "reserved 8 to 9 ;",
    "option deprecated = true ;",
    "enum E { Z = 0 ; }",
  ];
  const text = (body: string[], space: string) =>
    printFile(normalized(read(proto3(`message M { ${body.join(" ")} }`).replaceAll(" ", space))));
  const shuffled = fc.shuffledSubarray(statements, { minLength: statements.length });
  const spaces = fc.constantFrom("\r\n", "\t", "/* } */", '// "\n');
  await fc.assert(
    fc.property(shuffled, spaces, (body, space) => text(body, space) === text(statements, " ")),
    { seed: 1 },
  );
});

it("any bytes survive as a string", async () => {
  const property = fc.property(fc.uint8Array(), (bytes) => {
    for (const literal of [quoted(textOf(bytes)).slice(1, -1), escapedBytes(textOf(bytes))]) {
      expect([...bytesOf(unescaped(literal))]).toEqual([...bytes]);
    }
  });
  await fc.assert(property, { seed: 1, examples: [[Uint8Array.of(0xef, 0xbb, 0xbf, 0x41)]] });
});

it.each([
  [proto3("message M {\n  int32 a = 1\n}"), 'line 4, column 1: expected ";", found "}"'],
  [proto3("message M {"), 'line 2, column 12: expected "}", found the end'],
  [proto3("/* open"), "line 2, column 1: this comment has no end"],
  [proto3('import "a;\n'), "line 2, column 8: this string does not end on its line"],
  [proto3("message M { Item a = 1; }"), "line 2, column 13: nothing defines Item; define it here"],
  [proto3('import "item.proto"; message M { Item a = 1; }'), "references has no entry for item.proto"],
  [proto3("message M { bool a = 1; oneof o { bool b = 1; } }"), "column 35: the fields a and b both have the number 1"],
  [proto3("message M { bool a = 0; }"), "numbers go from 1 to 536870911"],
  [proto3("message M {} message M {}"), "column 22: M is defined twice"],
  [proto3("message M { required bool a = 1; }"), "proto3 has no required fields"],
  [proto3("message M { map<float, bool> a = 1; }"), "expected an integer type, bool or string as the key"],
  ["message M { bool a = 1; }", "line 1, column 13: field a: proto2 needs optional, required or repeated"],
  ['edition = "2023"; message M { optional bool a = 1; }', "features.field_presence instead of optional"],
  ['syntax = "proto4";', "line 1, column 10: the syntax has to be proto2 or proto3"],
  ["Order", "neither the text of a .proto file nor a FileDescriptorProto in base64"],
])("%j is refused", (text, message) => {
  expect(() => read(text)).toThrow(message);
});

it("what another registry has stored stays readable", () => {
  const text = proto3("package my-shop;\n\nmessage M {\n  Unknown a = 1;\n  bool b = 1;\n}\n");
  expect(printFile(parseSchema(text).file)).toBe(text);
});
