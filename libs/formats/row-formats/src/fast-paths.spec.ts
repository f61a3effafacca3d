// The fast paths must give the results of the general readers and writers.
import { parseSchema } from "@moldau/avro";
import { Decimal, type Field, type Row, Types } from "@moldau/rows";
import { compileSchema } from "@moldau/schema-codecs";
import * as fc from "fast-check";
import { avroBinding } from "./avro/avro-binding";
import { directReader } from "./avro/direct-reader";
import { directWriter } from "./avro/direct-writer";
import { textOf } from "./bytes";
import { jsonReader, jsonWriter, rowCodec, schemaOfColumns } from "./index";
import { jsonScanner } from "./json/scan-json";

const RUNS = { seed: 1, numRuns: 500 };
const fieldsOf = (types: Record<string, Field["type"]>) =>
  Object.entries(types).map(([name, type]) => ({ name, type }));
const scalars = fieldsOf({
  ...{ B: Types.BOOLEAN, I: Types.INTEGER, L: Types.BIGINT, D: Types.DOUBLE },
  ...{ S: Types.STRING, N: Types.decimal(20, 2), T: Types.TIMESTAMP },
});
const fields = [...scalars, { name: "O", type: Types.struct(scalars) }];
const text = fc.string({ unit: "binary", maxLength: 8 });
const optional = <T>(values: fc.Arbitrary<T>) => fc.option(values);
const scalarRows = fc.tuple(
  optional(fc.boolean()),
  optional(fc.integer()),
  optional(fc.oneof(fc.maxSafeInteger(), fc.bigInt(2n ** 53n, 2n ** 63n - 1n))),
  optional(fc.double()),
  optional(text),
  optional(fc.bigInt(-(10n ** 19n), 10n ** 19n).map((digits) => new Decimal(digits, 2))),
  optional(fc.maxSafeInteger()),
);
const rows = fc.tuple(scalarRows, optional(scalarRows)).map(([row, inner]): Row => [...row, inner]);

/** The bytes with one of them replaced. */
const damaged = (bytes: Uint8Array, at: number, byte: number) =>
  Buffer.from(bytes).fill(byte, at % bytes.length, (at % bytes.length) + 1);

describe("the JSON scanner", () => {
  const type = Types.struct(fields);
  const [read, write] = [jsonReader(type), jsonWriter(type)];

  it("reads what was written, and any part of it", async () => {
    const [scan, scanPart] = [jsonScanner(fields), jsonScanner([fields[4]!])];
    await fc.assert(
      fc.property(rows, (row) => {
        const payload = Buffer.from(write(row));
        expect(scan(payload)).toEqual(row);
        expect(scanPart(payload)).toEqual([row[4]]);
      }),
      RUNS,
    );
  });

  it("accepts a damaged record only with the general reader's result", async () => {
    const scan = jsonScanner(fields.slice(1, 5));
    const readPart = jsonReader(Types.struct(fields.slice(1, 5)));
    const bytes = fc.constantFrom(...Buffer.from('"\\{}[],:-+.01 \nlx'), 0, 0xff);
    await fc.assert(
      fc.property(rows, fc.nat(), bytes, (row, at, byte) => {
        const payload = damaged(Buffer.from(write(row)), at, byte);
        const scanned = scan(payload);
        // The exact parser, like Java's BigDecimal, has no negative zero.
        const unsigned = (values: unknown) => (values as Row).map((value) => (value === 0 ? 0 : value));
        if (scanned) expect(unsigned(scanned)).toEqual(unsigned(readPart(textOf(payload))));
      }),
      { ...RUNS, numRuns: 2000 },
    );
  });

  it("reads decimals and microseconds, also damaged ones, as the general reader does", async () => {
    const exact = fieldsOf({ N: Types.decimal(20, 2), M: Types.MICRO_TIMESTAMP });
    const [scan, readExact, writeExact] = [
      jsonScanner(exact),
      jsonReader(Types.struct(exact)),
      jsonWriter(Types.struct(exact)),
    ];
    await fc.assert(
      fc.property(
        fc.integer(),
        fc.maxSafeInteger(),
        fc.nat(),
        fc.constantFrom(...Buffer.from("0239.-eZ")),
        (digits, micros, at, byte) => {
          const row = [new Decimal(BigInt(digits), 2), micros];
          expect(scan(Buffer.from(writeExact(row)))).toEqual(row);
          const payload = damaged(Buffer.from(writeExact(row)), at, byte);
          const scanned = scan(payload);
          if (scanned) expect(scanned).toEqual(readExact(textOf(payload)));
        },
      ),
      RUNS,
    );
  });

  it.each([
    ' { "i" : 1 , "x" : [ { "y" : [ ] } , true ] , "s" : "a\\u00e9\\n" } ',
    '{"I":"7","L":1.9,"D":-5E-1,"S":{"a":1.50},"N":1e2,"B":"TRUE"}',
    '{"\\u0049":3,"L":9007199254740993,"O":{"l":-1}}',
    "{}",
  ])("reads %s", (json) => expect(jsonScanner(fields)(Buffer.from(json))).toEqual(read(json)));

  it.each([
    '{"i":1,"I":2}',
    '{"I":01}',
    '{"x":1e}',
    '{"I":1,}',
    '{"I":2147483648}',
    '{"x":"\\x"}',
    "{} {}",
    "null",
    '{"x":tru}',
  ])("leaves %s to the general reader", (json) => expect(jsonScanner(fields)(Buffer.from(json))).toBeUndefined());
});

describe("the direct Avro codec", () => {
  const source = schemaOfColumns({ name: "AVRO" }, fields)!;
  const schema = parseSchema(source.schema);
  const [codec, general] = [compileSchema(source).codec(), avroBinding(schema)];
  const direct = { read: directReader(schema, general.type)!, write: directWriter(schema, general.type)! };

  it("agrees with the general codec, also on damaged records", async () => {
    await fc.assert(
      fc.property(rows, fc.nat(), fc.nat(255), (row, at, byte) => {
        const payload = Buffer.from(direct.write(row));
        expect(payload).toEqual(Buffer.from(codec.encode(general.write(row), "avro-json")));
        expect(direct.read(payload)).toEqual(row);
        const other = damaged(payload, at, byte);
        const [fast, slow] = [direct.read, (bytes: Buffer) => general.read(codec.decode(bytes, "avro-json"))].map(
          (read) => {
            try {
              return read(other);
            } catch {
              return "rejected";
            }
          },
        );
        expect(fast).toEqual(slow);
      }),
      RUNS,
    );
  });
});

it("writes a BIGINT in the KAFKA format as Java does", async () => {
  const { write } = rowCodec({ name: "KAFKA" }, fieldsOf({ L: Types.BIGINT }));
  await fc.assert(
    fc.property(fc.maxSafeInteger(), (value) => (write([value]) as Buffer).readBigInt64BE() === BigInt(value)),
    RUNS,
  );
});
