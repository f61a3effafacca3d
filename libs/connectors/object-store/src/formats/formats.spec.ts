// pyarrow, DuckDB and fastavro read every type and codec back in tools/verify/connect/s3.
import { Readable } from "node:stream";
import { gunzipSync } from "node:zlib";
import { streams } from "avsc";
import * as fc from "fast-check";
import { Decimal, type Schema, Schemas, type Value } from "@moldau/connect";
import { MemoryStore, recordAt, type Settings, startTask } from "../testing/memory-store";
import { ByteBuffer } from "./byte-buffer";
import { parquetOf } from "./parquet-schema";

async function fileOf(settings: Settings, values: Value[], valueSchema?: Schema) {
  const store = new MemoryStore();
  const { write, rejected } = await startTask(store, settings);
  await write(
    values.map((value, offset) => recordAt(offset, { value, valueSchema })),
    true,
  );
  const [key = "", bytes = Buffer.alloc(0)] = [...store.files][0] ?? [];
  return { extension: key.replace(/^[^.]*/, ""), bytes, rejected: rejected.map(({ message }) => message) };
}

it("a byte buffer returns what was appended", async () => {
  await fc.assert(
    fc.property(fc.array(fc.uint8Array({ maxLength: 700, size: "max" })), (chunks) => {
      const buffer = new ByteBuffer();
      for (const chunk of chunks) buffer.append(chunk);
      return buffer.take().equals(Buffer.concat(chunks));
    }),
    { seed: 1, numRuns: 30 },
  );
});

it("compresses JSON lines, with all digits", async () => {
  const schema = Schemas.struct({ id: Schemas.int64(), price: Schemas.decimal(2) });
  const settings = { "s3.compression.type": "gzip", "json.decimal.format": "NUMERIC" };
  const { extension, bytes } = await fileOf(settings, [{ id: 2n ** 62n, price: Decimal.parse("1.50") }], schema);
  expect([extension, gunzipSync(bytes).toString()]).toEqual([".json.gz", '{"id":4611686018427387904,"price":1.50}\n']);
});

it("separates byte arrays", async () => {
  const settings = { "format.class": "ByteArrayFormat", "format.bytearray.separator": "\\u001e\\n" };
  const { bytes, rejected } = await fileOf(settings, [Uint8Array.of(255), { a: 1 }, "b"]);
  expect([bytes.toString("hex"), rejected]).toEqual(["ff1e0a621e0a", [expect.stringContaining("ByteArrayConverter")]]);
});

it.each(["null", "deflate"])("avsc reads an Avro file of several blocks with the codec %s", async (codec) => {
  const values = Array.from({ length: 200 }, (_, id) => ({ id, text: "é".repeat(500) }));
  const schema = Schemas.struct({ id: Schemas.int32(), text: Schemas.string() });
  const { bytes } = await fileOf({ "format.class": "AvroFormat", "avro.codec": codec }, values, schema);
  const read: unknown[] = [];
  for await (const value of Readable.from([bytes]).pipe(new streams.BlockDecoder())) read.push({ ...value });
  expect(read).toEqual(values);
});

it.each(["AvroFormat", "ParquetFormat"])("%s names the remedy for records without a schema", async (format) => {
  expect((await fileOf({ "format.class": format }, [{ a: 1 }])).rejected).toEqual([
    expect.stringContaining("converter"),
  ]);
});

describe("Parquet", () => {
  it("writes a file around a bad record", async () => {
    const schema = Schemas.struct({ inner: Schemas.struct({ n: Schemas.int8() }) });
    const values = [1, 128, 3].map((n) => ({ inner: { n } }));
    const { extension, bytes, rejected } = await fileOf({ "format.class": "ParquetFormat" }, values, schema);
    expect([extension, `${bytes.subarray(0, 4)}${bytes.subarray(-4)}`]).toEqual([".snappy.parquet", "PAR1PAR1"]);
    expect(rejected).toEqual(["The field inner.n must be an integer of 8 bits, but is 128."]);
  });

  it("stores a decimal in the smallest type, and never truncates it", () => {
    const mappingOf = (digits: number) =>
      parquetOf(Schemas.decimal(2, { parameters: { "connect.decimal.precision": String(digits) } }));
    const storage = [9, 18, 19, 38].map((digits) => mappingOf(digits).elements[1]!);
    expect(storage.map(({ type, type_length }) => type_length ?? type)).toEqual(["INT32", "INT64", 9, 16]);
    expect(mappingOf(3).rowOf(Decimal.parse("-9.99"), { bytes: 0 })).toEqual([-999n]);
    expect(() => mappingOf(3).rowOf(Decimal.parse("10.00"), { bytes: 0 })).toThrow(/up to 3 digits/);
  });
});
