import { checkPattern } from "@moldau/base";
import { cachedBySchema, ConfigError, defineTransform, Schemas, type StructSchema } from "@moldau/connect";
import { requireStruct, requireStructSchema, structOf, withFields } from "../key-or-value";
import { cachedByTopic, topicRenamer } from "../patterns";
import { DEBEZIUM_PACKAGE, envelopeOf } from "./envelope";

export const byLogicalTableRouter = defineTransform({
  name: `${DEBEZIUM_PACKAGE}.ByLogicalTableRouter`,
  documentation: "Sends the events of several tables to one topic, and adds the table to their keys.",
  config: {
    "topic.regex": { type: "string", required: true, check: checkPattern, documentation: "Must match the whole name." },
    "topic.replacement": { type: "string", required: true, documentation: "The new name; `$1` is the first group." },
    "key.enforce.uniqueness": {
      type: "boolean",
      default: true,
      documentation: "Whether the key gets a field for its table.",
    },
    "key.field.name": {
      type: "string",
      default: "__dbz__physicalTableIdentifier",
      documentation: "The name of that field.",
    },
    "key.field.regex": {
      type: "string",
      check: checkPattern,
      documentation: "Derives the field from the original topic.",
    },
    "key.field.replacement": { type: "string", documentation: "The replacement for `key.field.regex`." },
    "schema.name.adjustment.mode": {
      type: "string",
      values: ["none", "avro"],
      default: "none",
      documentation: "With `avro`, characters that Avro does not allow in a name become underscores.",
    },
  },
  ignoredKeys: ["logical.table.cache.size"],
  create(config) {
    const { "key.field.regex": keyRegex, "key.field.replacement": keyReplacement, "key.field.name": keyField } = config;
    if (keyRegex && !keyReplacement) {
      throw new ConfigError("key.field.regex needs key.field.replacement.", { key: "key.field.replacement" });
    }
    const rename = topicRenamer(config["topic.regex"], config["topic.replacement"]);
    const identify = keyRegex ? topicRenamer(keyRegex, keyReplacement!) : undefined;
    const added = config["key.enforce.uniqueness"] ? [{ name: keyField, schema: Schemas.string() }] : [];

    const schemasOf = cachedByTopic((topic) => {
      const base =
        config["schema.name.adjustment.mode"] === "avro" ? topic.replace(/[^\w.]/g, "_").replace(/^\d/, "_$&") : topic;
      return {
        key: cachedBySchema((schema) => {
          const { fields } = requireStructSchema(schema, "ByLogicalTableRouter");
          return withFields({ ...schema, name: `${base}.Key` }, [...fields, ...added]);
        }),
        envelope: cachedBySchema((schema: StructSchema) => {
          const row = schema.fields.find(({ name }) => name === "after")!.schema;
          const renamed = { ...row, name: `${base}.Value` };
          const fields = schema.fields.map((field) =>
            field.name === "before" || field.name === "after" ? { name: field.name, schema: renamed } : field,
          );
          return withFields({ ...schema, name: `${base}.Envelope` }, fields);
        }),
      };
    });

    return (record) => {
      const topic = rename(record.topic);
      if (!topic) return record;
      const schemas = schemasOf(topic);
      const envelope = envelopeOf(record)?.schema;
      const routed = { ...record, topic, valueSchema: envelope ? schemas.envelope(envelope) : record.valueSchema };
      if ((record.key ?? null) === null) return routed;
      const entries = Object.entries(requireStruct(record.key!, "ByLogicalTableRouter"));
      if (added.length > 0) entries.push([keyField, identify?.(record.topic) ?? record.topic]);
      return { ...routed, keySchema: record.keySchema && schemas.key(record.keySchema), key: structOf(entries) };
    };
  },
});
