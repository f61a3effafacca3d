// Transforms that choose a record's topic or drop it, and the predicates that select records (KIP-585).
import { checkPattern } from "@moldau/base";
import { type ConnectRecord, DataError, definePredicate, defineTransform } from "@moldau/connect";
import { KAFKA_PACKAGE } from "../key-or-value";
import { topicMatcher, topicRenamer } from "../patterns";
import { checkDatePattern, dateFormatter } from "./timestamp-converter";

export const regexRouter = defineTransform({
  name: `${KAFKA_PACKAGE}.RegexRouter`,
  documentation: "Renames the topics that match a regular expression.",
  config: {
    regex: { type: "string", required: true, check: checkPattern, documentation: "Must match the whole name." },
    replacement: { type: "string", required: true, documentation: "The new name; `$1` is the first group." },
  },
  create({ regex, replacement }) {
    const rename = topicRenamer(regex, replacement);
    return (record) => ({ ...record, topic: rename(record.topic) ?? record.topic });
  },
});

export const timestampRouter = defineTransform({
  name: `${KAFKA_PACKAGE}.TimestampRouter`,
  documentation: "Puts the record's timestamp into the name of its topic.",
  config: {
    "topic.format": { type: "string", default: "${topic}-${timestamp}", documentation: "The new name." },
    "timestamp.format": {
      type: "string",
      default: "yyyyMMdd",
      check: checkDatePattern,
      documentation: "A Java date pattern, in UTC.",
    },
  },
  create(config) {
    const format = dateFormatter(config["timestamp.format"]);
    return (record) => {
      const { timestampMs } = record;
      if (timestampMs === undefined) throw new DataError("TimestampRouter needs a record with a timestamp.");
      return datedTopic(record, config["topic.format"], format(timestampMs));
    };
  },
});

export function datedTopic(record: ConnectRecord, template: string, time: string): ConnectRecord {
  const topic = template.replace(/\$\{(topic|timestamp)\}/g, (_, name) => (name === "topic" ? record.topic : time));
  return { ...record, topic };
}

export const filter = defineTransform({
  name: `${KAFKA_PACKAGE}.Filter`,
  documentation: "Drops every record. Use it with a predicate.",
  create: () => () => null,
});

export const predicates = [
  definePredicate({
    name: `${KAFKA_PACKAGE}.predicates.HasHeaderKey`,
    documentation: "Whether the record has a header.",
    config: { name: { type: "string", required: true, documentation: "The name of the header." } },
    create:
      ({ name }) =>
      (record) =>
        record.headers?.some(({ key }) => key === name) ?? false,
  }),
  definePredicate({
    name: `${KAFKA_PACKAGE}.predicates.RecordIsTombstone`,
    documentation: "Whether the record's value is null.",
    create: () => (record) => record.value === null,
  }),
  definePredicate({
    name: `${KAFKA_PACKAGE}.predicates.TopicNameMatches`,
    documentation: "Whether the record's topic matches a regular expression.",
    config: {
      pattern: { type: "string", required: true, check: checkPattern, documentation: "Must match the whole name." },
    },
    create({ pattern }) {
      const matches = topicMatcher(pattern);
      return (record) => matches(record.topic);
    },
  }),
];
