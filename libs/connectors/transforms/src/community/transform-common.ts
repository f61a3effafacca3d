// The transforms of jcustenborder/kafka-connect-transform-common that tutorials use.
import { cachedBySchema, DataError, defineTransform, fieldOf, LogicalNames, Schemas } from "@moldau/connect";
import { annotatedMs } from "../kafka/timestamp-converter";
import { onKeyOrValue, requireStruct, requireStructSchema, sides, structOf, withFields } from "../key-or-value";

const javaPackage = "com.github.jcustenborder.kafka.connect.transform.common";

export const timestampNowField = onKeyOrValue({
  javaPackage,
  name: "TimestampNowField",
  documentation: "Sets fields to the current time, and adds them if necessary.",
  config: { fields: { type: "list", required: true, documentation: "The names of the fields." } },
  create({ fields }) {
    const schemaOf = cachedBySchema((schema) => {
      const kept = requireStructSchema(schema, "TimestampNowField").fields.filter(
        (field) => !fields.includes(field.name) || field.schema.name === LogicalNames.timestamp,
      );
      const added = fields.filter((name) => !kept.some((field) => field.name === name));
      return withFields(schema, [...kept, ...added.map((name) => ({ name, schema: Schemas.timestamp() }))]);
    });
    return (datum) => {
      if (datum.value === null) return datum;
      const nowMs = Date.now();
      const times = structOf(fields.map((name) => [name, nowMs]));
      const value = { ...requireStruct(datum.value, "TimestampNowField"), ...times };
      return { schema: datum.schema && schemaOf(datum.schema), value };
    };
  },
});

export const extractTimestamp = sides.map((side) =>
  defineTransform({
    name: `${javaPackage}.ExtractTimestamp$${side.name}`,
    documentation: "Takes the timestamp of the record from a field.",
    config: { "field.name": { type: "string", required: true, documentation: "A field with Unix milliseconds." } },
    create({ "field.name": name }) {
      return (record) => {
        const { schema, value } = side.get(record);
        const time = fieldOf(requireStruct(value, "ExtractTimestamp"), name);
        const field = schema?.type === "struct" ? schema.fields.find((each) => each.name === name) : undefined;
        const timestampMs = time === null ? null : (annotatedMs(time, field?.schema) ?? time);
        if (typeof timestampMs === "number" && Number.isSafeInteger(timestampMs)) return { ...record, timestampMs };
        throw new DataError(`The field ${name} has no Unix milliseconds. Convert it with TimestampConverter first.`);
      };
    },
  }),
);

const lower = (word: string): string => word.toLowerCase();
const capitalized = (word: string): string => word.charAt(0).toUpperCase() + lower(word.slice(1));

/** Source: Guava's CaseFormat. */
const CASES = {
  LOWER_HYPHEN: { boundary: "-", join: (words: string[]) => lower(words.join("-")) },
  LOWER_UNDERSCORE: { boundary: "_", join: (words: string[]) => lower(words.join("_")) },
  UPPER_UNDERSCORE: { boundary: "_", join: (words: string[]) => words.join("_").toUpperCase() },
  LOWER_CAMEL: {
    boundary: /(?=[A-Z])/,
    join: ([first, ...rest]: string[]) => lower(first!) + rest.map(capitalized).join(""),
  },
  UPPER_CAMEL: { boundary: /(?=[A-Z])/, join: (words: string[]) => words.map(capitalized).join("") },
};
const caseKey = { type: "string", required: true, values: Object.keys(CASES) as (keyof typeof CASES)[] } as const;

export const changeTopicCase = defineTransform({
  name: `${javaPackage}.ChangeTopicCase`,
  documentation: "Changes the naming convention of the topic, as from `order-items` to `OrderItems`.",
  config: {
    from: { ...caseKey, documentation: "The present convention." },
    to: { ...caseKey, documentation: "The new convention." },
  },
  create({ from, to }) {
    return (record) =>
      from === to ? record : { ...record, topic: CASES[to].join(record.topic.split(CASES[from].boundary)) };
  },
});
