import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import type { RegistryClient, Schema } from "@moldau/serdes";

export const schemasFolder = join(__dirname, "schemas/shop");

const order = { id: -4_000_000_000_000, price: 12.5, items: ["čaj", "milk", "sugar"], customer: { name: "Ada" } };
const asProtobuf = { ...order, id: "-9007199254740993", placed: "2030-01-31T12:00:00Z", counts: { milk: 2 } };

const formats = [
  { schemaType: "AVRO", ending: "avsc", reference: "shop.Customer", value: order },
  { schemaType: "JSON", ending: "json", reference: "urn:shop:customer", value: order },
  { schemaType: "PROTOBUF", ending: "proto", reference: "shop/customer.proto", value: asProtobuf },
];

/** An order as JSON with its schema, in each format. What the schemas refer to is registered. */
export function orders(registry: RegistryClient): Promise<{ schema: Schema; value: object }[]> {
  return Promise.all(
    formats.map(async ({ schemaType, ending, reference, value }) => {
      const schemaOf = (name: string) => ({
        schemaType,
        schema: readFileSync(join(schemasFolder, `${name}.${ending}`), "utf8"),
      });
      const { subject, version } = await registry.register(`customer-${ending}`, schemaOf("customer"));
      return { schema: { ...schemaOf("order"), references: [{ name: reference, subject, version }] }, value };
    }),
  );
}

/** The value of `Job.descriptors`. */
export function orderDescriptors(): string {
  const buf = require.resolve("@bufbuild/buf/bin/buf");
  const args = [buf, "build", "--as-file-descriptor-set", "--exclude-source-info", "-o", "-"];
  return execFileSync(process.execPath, args, { cwd: dirname(schemasFolder) }).toString("base64");
}
