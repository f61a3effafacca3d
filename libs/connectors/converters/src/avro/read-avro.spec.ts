import { parseSchema } from "@moldau/avro";
import { Decimal, Schemas, type Value } from "@moldau/connect";
import { compileSchema } from "@moldau/schema-codecs";
import { AvroBindings } from "./from-avro-schema";
import { avroDecoder } from "./read-avro";
import { avroSchemaText } from "./to-avro-schema";
import { avroEncoder } from "./write-avro";

const options = { scrubsNames: true, keepsNames: true, replacesNull: false };
const optional = true;
const schema = Schemas.struct(
  {
    "größe in cm": Schemas.int16(),
    id: Schemas.int64(),
    count: Schemas.int32({ optional, defaultValue: 7 }),
    ratio: Schemas.float32(),
    weight: Schemas.float64(),
    paid: Schemas.boolean(),
    price: Schemas.decimal(2),
    raw: Schemas.bytes({ optional }),
    inner: Schemas.struct({ note: Schemas.string() }, { name: "a-b.Inner", optional }),
  },
  { name: "a-b.Row" },
);
const row = {
  "größe in cm": -3,
  id: 2n ** 62n,
  count: null,
  ratio: 0.1,
  weight: -Infinity,
  paid: true,
  price: new Decimal(-1250n, 2),
  raw: Buffer.of(0, 255),
  inner: { note: "é😀" },
};

const text = avroSchemaText(schema, options);
const [avro, bindings] = [parseSchema(text), new AvroBindings(options)];
const bytes = avroEncoder(avro, schema, options)(row);
const decode = avroDecoder(avro, bindings)!;

test("a row returns with the names that Avro does not allow", () => {
  expect(decode(bytes)).toEqual(row);
});

test("any payload is read as in the general way, or left to it", () => {
  const codec = compileSchema({ schemaType: "AVRO", schema: text }).codec();
  const generally = (payload: Uint8Array): Value | undefined => {
    try {
      return bindings.of(avro).read(codec.decode(payload, "avro-json") as Value);
    } catch {
      return undefined;
    }
  };
  for (let at = 0; at < bytes.length; at++) {
    const altered = [0, 1, 2, 3, 0x7f, 0x80, 0xff].map((byte) => Uint8Array.from(bytes).fill(byte, at, at + 1));
    for (const payload of [...altered, bytes.subarray(0, at)]) expect(decode(payload)).toEqual(generally(payload));
  }
});

test("a schema with an array is left to the general way", () => {
  const list = parseSchema(avroSchemaText(Schemas.struct({ items: Schemas.array(Schemas.int32()) }), {}));
  expect(avroDecoder(list, bindings)).toBeUndefined();
});
