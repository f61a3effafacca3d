import { Decimal, type Field, formatType, type Row, Types, ValueError } from "@moldau/rows";
import { compileSchema, type SchemaSource } from "@moldau/schema-codecs";
import { Type } from "avsc";
import {
  FormatError,
  type FormatName,
  parseExactly,
  rowCodec,
  rowSchema,
  schemaOfColumns,
  typeOfSamples,
} from "./index";

const columnsOf = (types: Record<string, Field["type"]>) =>
  Object.entries(types).map(([name, type]) => ({ name, type }));
const bytes = (data: Uint8Array | string | null) => Buffer.from(data!);
const bound = (source: SchemaSource) => rowSchema(source, compileSchema(source).codec());

const scalars = columnsOf({
  ...{ A: Types.BOOLEAN, B: Types.INTEGER, C: Types.BIGINT, D: Types.DOUBLE, E: Types.STRING },
  ...{ F: Types.BYTES, G: Types.DATE, H: Types.TIME, I: Types.TIMESTAMP, J: Types.decimal(30, 4) },
});
const scalarRow: Row = [
  true,
  -7,
  -(2n ** 63n),
  1e21,
  'a,"ü"\n',
  Buffer.of(0, 255),
  -1,
  86_399_999,
  -1,
  Decimal.parse("-12345678901234567890.1200"),
];
const columns = [
  ...scalars,
  ...columnsOf({ L: Types.array(Types.decimal(3, 1)), M: Types.map(Types.STRING, Types.struct(scalars)) }),
];
const row: Row = [...scalarRow, [Decimal.parse("1.5")], new Map([["__proto__", scalarRow]])];
const plain = (value: unknown): unknown =>
  value instanceof Uint8Array
    ? [...value]
    : value instanceof Map || Array.isArray(value)
      ? [...value].map(plain)
      : value;

describe("every type", () => {
  it.each<FormatName>(["JSON", "JSON_SR", "AVRO", "PROTOBUF", "DELIMITED"])("is kept exactly in %s", (name) => {
    const [declared, written] = name === "DELIMITED" ? [scalars, scalarRow] : [columns, row];
    const codec = rowCodec({ name, nullable: "optional" }, declared);
    expect(plain(codec.read(bytes(codec.write(written))))).toEqual(plain(written));
    const nulls = scalars.map(() => null);
    const scalarCodec = rowCodec({ name, nullable: "wrapper" }, scalars);
    expect(scalarCodec.read(bytes(scalarCodec.write(nulls)))).toEqual(nulls);
  });

  it.each<FormatName>(["JSON_SR", "AVRO", "PROTOBUF"])("is inferred from the schema that %s registers", (name) => {
    const schema = bound(schemaOfColumns({ name }, columns)!);
    expect(formatType(schema.type)).toBe(formatType(Types.struct(columns)));
    expect(plain(schema.read(schema.write(row)))).toEqual(plain(row));
  });
});

describe("JSON", () => {
  const read = (type: Field["type"], json: string) =>
    rowCodec({ name: "JSON" }, [{ name: "V", type }]).read(bytes(json))![0];

  it("keeps digits that a double would lose", () => {
    expect(read(Types.BIGINT, '{"v":9007199254740993}')).toBe(9007199254740993n);
    expect(read(Types.STRING, '{"v":{"2":[1.10],"1":9007199254740993}}')).toBe('{"2":[1.10],"1":9007199254740993}');
  });

  it("prefers the exact name, also when records differ in their keys", () => {
    const codec = rowCodec({ name: "JSON" }, columnsOf({ A: Types.INTEGER, b: Types.INTEGER }));
    const rows = ['{"a":1,"A":2,"b":3}', '{"B":4,"a":5}', "{}", "null"].map((json) => codec.read(bytes(json)));
    expect(rows).toEqual([[2, 3], [5, null], [null, null], null]);
  });

  it.each([
    [Types.INTEGER, '{"v":2147483648}', "V: 2147483648 does not fit INTEGER"],
    [Types.decimal(3, 1), '{"v":1.25}', "does not fit DECIMAL(3, 1)"],
    [Types.BOOLEAN, '{"v":[]}', "V: a JSON array cannot be read as BOOLEAN"],
    [Types.STRING, '{"v":', "not JSON"],
    [Types.STRING, `{"v":${"[".repeat(5000)}${"]".repeat(5000)}}`, "more than 200"],
  ])("rejects bad value %#", (type, json, message) => {
    expect(() => read(type, json)).toThrow(message);
    expect(() => read(type, json)).toThrow(ValueError);
  });

  it("infers a type that reads all samples", () => {
    const samples = ['{"id":1,"price":2,"tags":[],"x":1}', '{"id":2,"price":2.5,"tags":[true],"x":"a","y":null}'];
    expect(formatType(typeOfSamples(samples.map(parseExactly)))).toBe(
      "STRUCT<id BIGINT, price DOUBLE, tags ARRAY<BOOLEAN>, x STRING, y STRING>",
    );
  });
});

describe("schemas of others", () => {
  const node = {
    type: "record" as const,
    name: "Node",
    fields: [
      { name: "id", type: "int" },
      { name: "either", type: ["int", "string"] },
      { name: "next", type: ["null", "Node"] },
      { name: "unit", type: "string", default: "kg" },
    ],
  };
  const schema = bound({ schema: JSON.stringify(node) });
  const avsc = Type.forSchema(node);

  it("reads Avro into declared columns", () => {
    const codec = rowCodec(
      { name: "AVRO" },
      columnsOf({ NEXT: Types.STRING, ID: Types.BIGINT, OTHER: Types.STRING }),
      schema,
    );
    const payload = avsc.toBuffer({ id: 1, either: "a", next: { id: 2, either: 3, next: null } });
    expect(codec.read(payload)).toEqual(['{"id":2,"either":{"int":3},"next":null,"unit":"kg"}', 1, null]);
  });

  it("writes Avro with the schema's names and defaults, and rejects a missing value", () => {
    const either = Types.struct(columnsOf({ STRING: Types.STRING }));
    const codec = rowCodec({ name: "AVRO" }, columnsOf({ ID: Types.BIGINT, EITHER: either }), schema);
    expect(bytes(codec.write([1, ["a"]]))).toEqual(avsc.toBuffer({ id: 1, either: "a", next: null, unit: "kg" }));
    expect(() => codec.write([null, ["a"]])).toThrow(ValueError);
    expect(() => codec.write([2 ** 40, ["a"]])).toThrow("does not fit INTEGER");
  });

  it("rejects a schema that expands without bound", () => {
    const messages = Array.from({ length: 30 }, (_, i) => `message M${i} { M${i + 1} a = 1; M${i + 1} b = 2; }`);
    const source = { schemaType: "PROTOBUF", schema: `syntax = "proto3"; ${messages.join(" ")} message M30 {}` };
    expect(() => bound(source)).toThrow(FormatError);
  });
});

describe("KAFKA and DELIMITED", () => {
  it("write the bytes of Java's serializers", () => {
    const hex = (type: Field["type"], value: number) =>
      bytes(rowCodec({ name: "KAFKA" }, [{ name: "K", type }]).write([value])).toString("hex");
    expect([hex(Types.INTEGER, -2), hex(Types.BIGINT, 258), hex(Types.DOUBLE, 1)]).toEqual([
      "fffffffe",
      "0000000000000102",
      "3ff0000000000000",
    ]);
  });

  it("read a line as a spreadsheet writes it, and reject a wrong number of fields", () => {
    const codec = rowCodec(
      { name: "DELIMITED", delimiter: ";" },
      columnsOf({ A: Types.STRING, B: Types.DATE, C: Types.INTEGER }),
    );
    expect(codec.read(bytes('\uFEFF"a;""b""";1970-01-03;\r\n'))).toEqual(['a;"b"', 2, null]);
    expect(() => codec.read(bytes("a;1"))).toThrow("has 2 fields, but 3 columns");
  });

  it("reject columns that they cannot represent", () => {
    expect(() => rowCodec({ name: "DELIMITED" }, columns)).toThrow("does not support type ARRAY, and column L is");
    expect(() => rowCodec({ name: "KAFKA" }, scalars)).toThrow("only one column");
  });
});
