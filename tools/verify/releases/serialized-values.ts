// Writes and reads generated values with the serializers of a release and of this checkout.
import { createRequire } from "node:module";
import { inspect, isDeepStrictEqual } from "node:util";
import type * as Serdes from "@moldau/serdes";
import { startCluster } from "@moldau/testkit";
import { buildSync } from "esbuild";
import * as fc from "fast-check";
import type { Comparison } from "./comparison";

const date = fc.date({ min: new Date("1900-01-01"), max: new Date("2200-01-01"), noInvalidDate: true });
const number = fc.oneof(
  // Adding 0 removes -0, whose sign 43dd64d lost in JSON.
  fc.double().map((each) => each + 0),
  fc.integer(),
  fc.maxSafeInteger(),
  fc.nat(999).map((cents) => cents / 100 + 0.1),
  fc.constantFrom(NaN, Infinity, 0, 1, 2 ** 60),
);
const numeric = fc.oneof(number, number, fc.bigInt({ min: -(2n ** 63n), max: 2n ** 63n - 1n }));
/** The cut can split a surrogate pair. */
const text = fc.string({ unit: "binary" }).map((each) => each.slice(0, 5));
const leaf = fc.oneof(numeric, text, date, fc.uint8Array(), fc.constantFrom(undefined, null, true, new Date(NaN)));
const jsonValue = fc.oneof(leaf, fc.array(leaf), fc.record({ a: leaf, b: fc.array(leaf) }));

const avro = (type: unknown) => ({
  schema: JSON.stringify({ type: "record", name: "R", fields: [{ name: "v", type }] }),
});
const json = (v: object) => ({ schemaType: "JSON", schema: JSON.stringify({ properties: { v } }) });
const protobuf = (type: string) => ({
  schemaType: "PROTOBUF",
  schema: `syntax = "proto3"; import "google/protobuf/struct.proto"; message R { ${type} v = 1; }`,
});
const day = { type: "int", logicalType: "date" };

/** Schemas with one field, and the JavaScript values that programs put into it. */
const subjects: [Serdes.Schema[], fc.Arbitrary<unknown>][] = [
  [["int", "long", "float", "double", ["null", "float", "string"]].map(avro), numeric],
  [[avro({ type: "bytes", logicalType: "decimal", precision: 20, scale: 2 })], numeric],
  [[day, ["null", day, "boolean"], { type: "long", logicalType: "timestamp-micros" }].map(avro), date],
  [[avro("string"), protobuf("string")], fc.oneof(text, fc.integer())],
  [[avro({ type: "map", values: "float" }), protobuf("map<string, float>")], fc.dictionary(text, number)],
  [["int32", "uint32", "int64", "uint64", "float", "double"].map(protobuf), numeric],
  [[protobuf("google.protobuf.Struct")], fc.record({ a: fc.oneof(number, text), b: fc.array(number) })],
  [[json({})], jsonValue],
  [[json({ type: ["number", "null"] }), json({ type: "integer" }), json({ multipleOf: 0.01 })], numeric],
];

/** Whatever the release wrote must still be written, and each side must read the other's record as the same value. */
export async function compareSerializedValues(
  entries: { released: string; current: string },
  scratch: string,
): Promise<Comparison> {
  const modules = [entries.released, entries.current].map((entry) => load(entry, scratch));
  const cluster = await startCluster({ registry: true });
  const registries = modules.map((each) => each.createRegistryClient({ url: cluster.registryUrl! }));
  const breaks: string[] = [];
  let checked = 0;
  try {
    const all = subjects.flatMap(([schemas, values]) => schemas.map((schema) => ({ schema, values })));
    for (const [seed, { schema, values }] of all.entries()) {
      const context = { topic: `t${seed}`, isKey: false };
      const [released, current] = modules.map((each, i) => {
        const serde = each.schemaSerde(registries[i]!, { schema });
        return {
          write: async (v: unknown) => (await serde.serialize({ v }, context)) as Uint8Array,
          read: async (bytes: Uint8Array | null) => serde.deserialize(bytes, context),
        };
      });
      const before = checked;
      for (const value of await fc.sample(values, { seed, numRuns: 300 })) {
        const bytes = await released!.write(value).catch(() => undefined);
        if (bytes === undefined) continue;
        checked++;
        const expected = await released!.read(bytes);
        const found = [
          await current!.read(bytes).catch(String),
          await current!.write(value).then(released!.read, String),
        ];
        if (found.every((each) => isDeepStrictEqual(each, expected))) continue;
        breaks.push(
          `${schema.schema}: ${inspect({ value, expected, found }, { depth: 5, breakLength: Infinity, compact: true })}`,
        );
        break;
      }
      if (checked === before) breaks.push(`${schema.schema}: the release wrote no value`);
    }
  } finally {
    for (const registry of registries) registry.close();
    await cluster.stop();
  }
  return { checked, breaks };
}

function load(entry: string, scratch: string): typeof Serdes {
  const outfile = `${scratch}/serdes-${crypto.randomUUID()}.cjs`;
  const external = ["@node-rs/crc32", "snappy", "lz4-napi", "koffi", "@bokuweb/zstd-wasm", "*/zstd-binary.mjs"];
  buildSync({
    entryPoints: [entry],
    outfile,
    bundle: true,
    platform: "node",
    conditions: ["@moldau/source"],
    external,
  });
  return createRequire(__filename)(outfile) as typeof Serdes;
}
