// Confluent's transforms that choose a topic, as their documentation describes them.
import { type ConnectRecord, DataError, defineTransform, fieldOf, type Value } from "@moldau/connect";
import { timestampParser } from "@moldau/rows";
import { datedTopic } from "../kafka/routing";
import { checkDatePattern, dateFormatter } from "../kafka/timestamp-converter";
import { CONFLUENT_PACKAGE, requireStruct } from "../key-or-value";
import { childOf, compilePath } from "./json-path";

const parts: Record<string, (record: ConnectRecord) => Value> = {
  Key: ({ key }) => key ?? null,
  Value: ({ value }) => value,
  Header: ({ headers = [] }) => new Map(headers.map(({ key, value }) => [key, value])),
};

export const extractTopic = Object.entries(parts).map(([part, read]) =>
  defineTransform({
    name: `${CONFLUENT_PACKAGE}.ExtractTopic$${part}`,
    documentation:
      "Takes the name of the topic from the record. `$Header` takes it from the header that `field` names.",
    config: {
      field: {
        type: "string",
        default: "",
        documentation: "The field with the name. If empty, the whole key or value.",
      },
      "field.format": {
        type: "string",
        values: ["JSON_PATH", "PLAIN"],
        default: "JSON_PATH",
        documentation: "Whether `field` may be a path such as `$.source.table`.",
      },
      "skip.missing.or.null": {
        type: "boolean",
        default: false,
        documentation: "Whether a record without a name keeps its topic.",
      },
    },
    create({ field, "field.format": format, "skip.missing.or.null": skips }) {
      const isPath = part !== "Header" && format === "JSON_PATH" && /[.[]/.test(field);
      const select = isPath
        ? compilePath(field.startsWith("$") ? field : `$.${field}`, "field")
        : (value: Value) => (field === "" ? value : childOf(value, field));
      return (record) => {
        const name = select(read(record)) ?? "";
        if (name === "" && skips) return record;
        if (name !== "" && typeof name !== "object") return { ...record, topic: String(name) };
        throw new DataError(
          `The record has no topic name in ${field || `its ${part.toLowerCase()}`}. Check field and skip.missing.or.null.`,
        );
      };
    },
  }),
);

export const messageTimestampRouter = defineTransform({
  name: `${CONFLUENT_PACKAGE}.MessageTimestampRouter`,
  documentation: "Puts a time from the record's value into the name of its topic.",
  config: {
    "message.timestamp.keys": {
      type: "list",
      required: true,
      documentation: "The first of these fields that is not null has the time.",
    },
    "message.timestamp.format": {
      type: "string",
      default: "",
      check: checkDatePattern,
      documentation: "A Java date pattern for the field. If empty, it has Unix milliseconds.",
    },
    "topic.format": { type: "string", default: "${topic}-${timestamp}", documentation: "The new name." },
    "topic.timestamp.format": {
      type: "string",
      default: "yyyy.MM.dd",
      check: checkDatePattern,
      documentation: "A Java date pattern, in UTC.",
    },
  },
  create(config) {
    const { "message.timestamp.keys": fields, "message.timestamp.format": pattern } = config;
    const parse = pattern === "" ? Number : timestampParser(pattern);
    const format = dateFormatter(config["topic.timestamp.format"]);
    return (record) => {
      const struct = requireStruct(record.value, "MessageTimestampRouter");
      const time = fields.map((name) => fieldOf(struct, name)).find((value) => value !== null) ?? "";
      const ms = time === "" || typeof time === "object" ? NaN : parse(String(time));
      if (!Number.isSafeInteger(ms))
        throw new DataError(`The record has no time in ${fields.join(" or ")}. Check message.timestamp.format.`);
      return datedTopic(record, config["topic.format"], format(ms));
    };
  },
});
