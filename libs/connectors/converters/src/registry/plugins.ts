// The converters that use a schema registry, under Confluent's class names. Their code is loaded on first use.
import type { TimeDigits } from "@moldau/rows";
import { type ConverterContext, type ConverterPlugin, defineConverter } from "../converter";
import { jsonKeys } from "../json/json-converter";
import type { Format } from "./format";
import { otherRegistryKeys, type RegistryConfig, registryKeys } from "./registry-keys";

const { ignoredKeys, unsupportedKeys } = otherRegistryKeys;

const sharedKeys = {
  "scrub.invalid.names": {
    type: "boolean",
    default: false,
    documentation: "Whether characters that the format does not allow in names are replaced.",
  },
  "ignore.default.for.nullables": {
    type: "boolean",
    default: true,
    documentation: "Whether null in an optional field that has a default stays null.",
  },
} as const;

async function open(format: Format, config: RegistryConfig, context: ConverterContext) {
  const { openRegistryConverter } = await import("./registry-converter.js");
  return openRegistryConverter(format, config, context);
}

const avroConverter = defineConverter({
  name: "io.confluent.connect.avro.AvroConverter",
  documentation: "Avro, with the schema in a registry.",
  config: {
    ...registryKeys,
    ...sharedKeys,
    "connect.meta.data": {
      type: "boolean",
      default: true,
      documentation: "Whether a schema has properties such as `connect.name`, from which a sink restores the types.",
    },
    "exact.names": {
      type: "boolean",
      default: false,
      documentation: "Whether names that Avro does not allow are replaced, and restored for Moldau's sinks.",
    },
    "enhanced.avro.schema.support": {
      type: "boolean",
      default: false,
      documentation: "Whether enums are written as enums, and the members of a union have their full names.",
    },
  },
  ignoredKeys: [...ignoredKeys, "discard.type.doc.default", "allow.optional.map.keys"],
  unsupportedKeys: {
    ...unsupportedKeys,
    "generalized.sum.type.support": ["false"],
    "flatten.singleton.unions": ["false"],
  },
  async create(config, context) {
    const { avroFormat } = await import("../avro/avro-format.js");
    const format = avroFormat({
      hasMetadata: config["connect.meta.data"],
      isEnhanced: config["enhanced.avro.schema.support"],
      scrubsNames: config["scrub.invalid.names"] || config["exact.names"],
      keepsNames: config["exact.names"],
      replacesNull: !config["ignore.default.for.nullables"],
    });
    return open(format, config, context);
  },
});

const protobufConverter = defineConverter({
  name: "io.confluent.connect.protobuf.ProtobufConverter",
  documentation: "Protobuf, with the schema in a registry.",
  config: {
    ...registryKeys,
    ...sharedKeys,
    "optional.for.nullables": {
      type: "boolean",
      default: true,
      documentation:
        "Whether optional fields are declared `optional`. Otherwise null is read as zero or as empty text.",
    },
    "wrapper.for.nullables": {
      type: "boolean",
      default: false,
      documentation: "Whether optional fields have wrapper types, such as `google.protobuf.Int32Value`.",
    },
    "exact.schemas": {
      type: "boolean",
      documentation:
        "Whether a schema also holds the names of types, defaults, null arrays and null elements. The default is true, unless `optional.for.nullables=false` or `wrapper.for.nullables=true` selects a form of Confluent's converter.",
    },
    "time.digits": {
      type: "string",
      values: ["3", "6", "9"],
      documentation:
        "The digits after the second that are read from a `Timestamp` or `TimeOfDay`. Only with `3` is a finer time cut instead of being a bad record. The default is 6, or Connect's 3 if `exact.schemas` is set.",
    },
    "flatten.unions": {
      type: "boolean",
      default: false,
      documentation: "Whether the members of a `oneof` are read as fields of their message, instead of as one struct.",
    },
  },
  ignoredKeys: [...ignoredKeys, "connect.meta.data"],
  unsupportedKeys: {
    ...unsupportedKeys,
    "enhanced.protobuf.schema.support": ["false"],
    "generalized.sum.type.support": ["false"],
    "generate.index.for.unions": ["true"],
    "generate.struct.for.nulls": ["false"],
    "int.for.enums": ["false"],
  },
  async create(config, context) {
    const { protobufFormat } = await import("../protobuf/protobuf-format.js");
    const isExact = config["exact.schemas"] ?? (config["optional.for.nullables"] && !config["wrapper.for.nullables"]);
    const optional = config["optional.for.nullables"] || isExact ? "optional" : "plain";
    const format = protobufFormat({
      timeDigits: Number(config["time.digits"] ?? (config["exact.schemas"] === undefined ? 6 : 3)) as TimeDigits,
      cutsTimes: config["time.digits"] === "3",
      nullables: config["wrapper.for.nullables"] ? "wrapper" : optional,
      isExact,
      flattensUnions: config["flatten.unions"],
      scrubsNames: config["scrub.invalid.names"],
      replacesNull: !config["ignore.default.for.nullables"],
    });
    return open(format, config, context);
  },
});

const jsonSchemaConverter = defineConverter({
  name: "io.confluent.connect.json.JsonSchemaConverter",
  documentation: "JSON, with a JSON Schema in a registry.",
  config: {
    ...registryKeys,
    "decimal.format": jsonKeys["decimal.format"],
    "ignore.default.for.nullables": sharedKeys["ignore.default.for.nullables"],
    "object.additional.properties": {
      type: "boolean",
      default: true,
      documentation: "Whether the registered schema of a struct allows other properties.",
    },
    "json.fail.invalid.schema": {
      type: "boolean",
      default: false,
      documentation: "Whether each record that is read is validated against its schema.",
    },
  },
  ignoredKeys: [...ignoredKeys, "use.optional.for.nonrequired", "json.oneof.for.nullables"],
  unsupportedKeys: {
    ...unsupportedKeys,
    "generalized.sum.type.support": ["false"],
    "flatten.singleton.unions": ["false"],
  },
  async create(config, context) {
    const { jsonSchemaFormat } = await import("../json-schema/json-schema-format.js");
    const format = jsonSchemaFormat({
      decimalFormat: config["decimal.format"],
      replacesNull: !config["ignore.default.for.nullables"],
      isOpen: config["object.additional.properties"],
      validates: config["json.fail.invalid.schema"],
    });
    return open(format, config, context);
  },
});

export const registryConverters: readonly ConverterPlugin[] = [avroConverter, protobufConverter, jsonSchemaConverter];
