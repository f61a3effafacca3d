// Confluent's transforms that drop records or replace their contents, as their documentation describes them.
import { gunzipSync } from "node:zlib";
import { cachedBySchema, DataError, defineTransform, type Schema } from "@moldau/connect";
import { CONFLUENT_PACKAGE, onKeyOrValue, sides } from "../key-or-value";
import { compileFilter } from "./json-path";

const DECOMPRESSED_BYTES_MAX = 32 << 20;

export const drop = onKeyOrValue({
  javaPackage: CONFLUENT_PACKAGE,
  name: "Drop",
  documentation: "Sets the key or the value to null.",
  config: {
    "schema.behavior": {
      type: "string",
      values: ["nullify", "retain", "validate", "force_optional"],
      default: "nullify",
      documentation: "What happens to the schema. `validate` requires an optional one.",
    },
  },
  create({ "schema.behavior": behavior }) {
    const optional = cachedBySchema((schema: Schema) => ({ ...schema, optional: true }));
    return ({ schema }) => {
      if (!schema || behavior === "nullify") return { schema: undefined, value: null };
      if (behavior === "validate" && !schema.optional)
        throw new DataError("The schema is not optional, and schema.behavior is validate.");
      return { schema: behavior === "force_optional" ? optional(schema) : schema, value: null };
    };
  },
});

export const filterByContent = sides.map((side) =>
  defineTransform({
    name: `${CONFLUENT_PACKAGE}.Filter$${side.name}`,
    documentation: "Keeps or drops the records that match a condition.",
    config: {
      "filter.condition": {
        type: "string",
        required: true,
        documentation: "A JSON path that ends in a filter, such as `$.after[?(@.total > 10)]`.",
      },
      "filter.type": {
        type: "string",
        required: true,
        values: ["include", "exclude"],
        documentation: "What happens to a match.",
      },
      "missing.or.null.behavior": {
        type: "string",
        values: ["fail", "include", "exclude"],
        default: "fail",
        documentation: "What happens to a record that is null, or lacks a field on which the result depends.",
      },
    },
    create({ "filter.condition": condition, "filter.type": type, "missing.or.null.behavior": onMissing }) {
      const test = compileFilter(condition, "filter.condition");
      return (record) => {
        const matches = test(side.get(record).value);
        if (matches !== undefined) return matches === (type === "include") ? record : null;
        if (onMissing !== "fail") return onMissing === "include" ? record : null;
        throw new DataError(
          `The record lacks a field of ${condition}. Check the converter, or set missing.or.null.behavior.`,
        );
      };
    },
  }),
);

export const gzipDecompress = onKeyOrValue({
  javaPackage: CONFLUENT_PACKAGE,
  name: "GzipDecompress",
  documentation: "Decompresses bytes, to at most 32 MiB.",
  config: {},
  create:
    () =>
    ({ schema, value }) => {
      if (value === null) return { schema, value };
      if (!ArrayBuffer.isView(value)) throw new DataError("GzipDecompress needs bytes. Use ByteArrayConverter.");
      return { schema, value: gunzipSync(value, { maxOutputLength: DECOMPRESSED_BYTES_MAX }) };
    },
});

export const tombstoneHandler = defineTransform({
  name: `${CONFLUENT_PACKAGE}.TombstoneHandler`,
  documentation: "Drops or rejects records whose value is null.",
  config: {
    behavior: {
      type: "string",
      values: ["ignore", "warn", "fail"],
      default: "warn",
      documentation: "`warn` also logs the drop.",
    },
  },
  create:
    ({ behavior }, _properties, log) =>
    (record) => {
      if (record.value !== null) return record;
      if (behavior === "fail") throw new DataError("The record is a tombstone, and behavior is fail.");
      if (behavior === "warn") log.warn(`A tombstone of ${record.topic} is dropped.`);
      return null;
    },
});
