// The shortcuts for change events must give the results of the general readers.
import { parseSchema } from "@moldau/avro";
import { avroLogicalType, parseExactTimestamp, Types } from "@moldau/rows";
import { compileSchema } from "@moldau/schema-codecs";
import * as fc from "fast-check";
import { avroBinding } from "../avro/avro-binding";
import { directReader } from "../avro/direct-reader";
import { commonMicrosOf } from "./common-times";
import { ConnectDecoder } from "./connect-decoder";
import { eventMembersOf } from "./event-members";

const RUNS = { seed: 1, numRuns: 300 };

function orRejected<T>(work: () => T): T | "rejected" {
  try {
    return work();
  } catch {
    return "rejected";
  }
}

describe("an event in Avro", () => {
  const fields = {
    id: "long",
    label: ["null", "string"],
    tags: { type: "array", items: ["null", "string"] },
    weight: "float",
    size: { type: "enum", name: "Size", symbols: ["S", "L"] },
    data: "bytes",
    counts: { type: "map", values: ["int", "string"] },
  };
  const row = { type: "record", name: "Row", fields: Object.entries(fields).map(([name, type]) => ({ name, type })) };
  const source = {
    schema: JSON.stringify({
      type: "record",
      name: "Envelope",
      fields: [
        { name: "before", type: ["null", row] },
        { name: "after", type: ["null", "Row"] },
        { name: "op", type: "string" },
      ],
    }),
  };
  const [schema, codec] = [parseSchema(source.schema), compileSchema(source).codec()];
  const text = fc.oneof(fc.constantFrom("é", "Ã©", "new", ""), fc.string({ unit: "binary", maxLength: 20 }));
  const optionalText = fc.option(text.map((string) => ({ string })));
  const rows = fc.record({
    id: fc.maxSafeInteger(),
    label: optionalText,
    tags: fc.array(optionalText),
    weight: fc.integer({ min: -99, max: 99 }).map((eighths) => eighths / 8),
    size: fc.constantFrom("S", "L"),
    data: fc.constantFrom("", "\xff\x00"),
    counts: fc.constantFrom({}, { a: { int: 300 }, b: { string: "x" } }),
  });
  const events = fc
    .tuple(fc.option(rows), rows)
    .map(([before, after]) =>
      codec.encode({ before: before && { Row: before }, after: { Row: after }, op: "u" }, "avro-json"),
    );
  const columnsOf = (names: readonly string[]) =>
    names.map((name) => ({ name: name.toUpperCase(), type: Types.STRING }));

  it.each([["id", "label", "tags", "weight", "size", "data"], ["label"], ["data"]])(
    "yields %s and the rest",
    async (...names) => {
      const target = Types.struct([{ name: "after", type: Types.struct(columnsOf(names)) }]);
      const general = avroBinding(schema, target);
      const read = directReader(schema, general.type, target)!;
      await fc.assert(
        fc.property(events, fc.nat(), (payload, end) => {
          expect(read(payload)).toEqual(general.read(codec.decode(payload, "avro-json")));
          expect(() => read(payload.subarray(0, end % payload.length))).toThrow();
        }),
        { ...RUNS, numRuns: 100 },
      );
    },
  );

  it("is read with the schema of its header, even if it begins with the id of a known one", async () => {
    const other = { schema: JSON.stringify({ type: "record", name: "R", fields: [{ name: "a", type: "string" }] }) };
    const zeros = ["b", "c", "d", "e", "f", "g"].map((name) => ({ name, type: "int" }));
    const schemas = [other, { schema: JSON.stringify({ type: "record", name: "R", fields: zeros }) }];
    const decoder = new ConnectDecoder({ hasEvents: false, schemaOf: async ({ id }) => schemas[id!] });
    const bytes = Buffer.alloc(6);
    const headers = [{ name: "__value_schema_id", value: Buffer.from([0, 0, 0, 0, 1]) }];
    expect((await decoder.decode(bytes, { isKey: false })).row).toEqual([""]);
    expect((await decoder.decode(bytes, { isKey: false, headers })).row).toEqual([0, 0, 0, 0, 0, 0]);
  });
});

describe("an event in JSON", () => {
  it("has the members that a parser finds", async () => {
    const values = fc.oneof(
      fc.jsonValue({ maxDepth: 2 }),
      fc.constantFrom('"op":', "\\", "},", { op: "d", after: [] }),
    );
    await fc.assert(
      fc.property(fc.record({ before: values, after: values, source: values, op: values }), (event) => {
        const text = JSON.stringify(event);
        const { op, after } = JSON.parse(text) as typeof event;
        expect(Object.keys(eventMembersOf(Buffer.from(text))!)).toEqual(["op", "after"]);
        // Numbers with many digits are not doubles here.
        if (!/\d{8}|\de/.test(JSON.stringify([op, after])))
          expect(eventMembersOf(Buffer.from(text))).toEqual({ op, after });
      }),
      RUNS,
    );
  });

  it.each([
    '{"op":"c"}',
    '{"op":"c","after":{}} x',
    '{"op":"c","after":{}',
    '{"op":"c","after":{]}',
    '{"op":"c","after":{},"\\u006fp":"d"}',
    '{"op":"c","after":{}, "op":"d"}',
    '{"op":"c","after":{},"x":"}',
  ])("is left to the parser if it is %s", (text) => expect(eventMembersOf(Buffer.from(text))).toBeUndefined());
});

it("reads the common form of a timestamp as the exact parser does", async () => {
  const read = commonMicrosOf(avroLogicalType("timestamp-micros")!)!;
  const times = fc.date({ min: new Date("1600-01-01"), max: new Date("2300-01-01"), noInvalidDate: true });
  const ends = fc.constantFrom("Z", ".Z", ".5Z", ".000001Z", ".1234567Z", "+01:00", "");
  await fc.assert(
    fc.property(times, ends, fc.nat(40), fc.constantFrom(..."0369-:T x"), (time, end, at, character) => {
      const valid = time.toISOString().slice(0, 19) + end;
      const text = at < 20 ? valid.slice(0, at) + character + valid.slice(at + 1) : valid;
      const micros = read(text);
      if (micros !== undefined) expect(BigInt(micros) * 1000n).toBe(orRejected(() => parseExactTimestamp(text)));
    }),
    { ...RUNS, numRuns: 2000 },
  );
  expect(read("2024-01-31T23:59:01.5Z")).toBe(1_706_745_541_500_000);
});
