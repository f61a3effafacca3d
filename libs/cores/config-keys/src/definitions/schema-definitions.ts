// Validation of records against registered schemas. Apache Kafka has none of these keys, so topics show them only where they are set.
import { type ConfigDefinition, define } from "./definition";

const onlyWhenSet = true;
const strategyClasses = ["TopicName", "RecordName", "TopicRecordName"].map(
  (name) => `io.confluent.kafka.serializers.subject.${name}Strategy`,
);

const contextName = (value: string): string | undefined =>
  /^[\w.-]*$/.test(value) ? undefined : "a context name may contain only letters, digits, '.', '_' and '-'";

/** Moldau's keys have no default, which would hide Confluent's. */
export const schemaTopicRows: readonly ConfigDefinition[] = [
  ...["key", "value"].flatMap((part) => [
    define(
      "string",
      `moldau.${part}.schema.validation`,
      null,
      `id: each record's ${part} must reference a schema of the topic's ` +
        "subject. true: it must also conform to that schema.",
      { allowed: ["false", "id", "true"], onlyWhenSet },
    ),
    define(
      "string",
      `moldau.${part}.subject.name.strategy`,
      null,
      `The subject for ${part}s: TOPIC-${part}, the record's full name, or TOPIC- and that name.`,
      { allowed: ["topic", "record", "topic-record"], onlyWhenSet },
    ),
    define(
      "boolean",
      `confluent.${part}.schema.validation`,
      false,
      `Confluent's key: true is equivalent to moldau.${part}.schema.validation=id.`,
      {
        onlyWhenSet,
      },
    ),
    define(
      "string",
      `confluent.${part}.subject.name.strategy`,
      strategyClasses[0]!,
      `Equivalent to moldau.${part}.subject.name.strategy, but takes the name of a Confluent class.`,
      { allowed: strategyClasses, onlyWhenSet },
    ),
  ]),
  ...["moldau", "confluent"].map((maker) =>
    define(
      "string",
      `${maker}.schema.validation.context.name`,
      null,
      "The schema registry context that holds the topic's schemas.",
      { check: contextName, onlyWhenSet },
    ),
  ),
  define(
    "string",
    "moldau.schema.validation.failure",
    "refuse",
    "What happens to an invalid record: refuse rejects its batch; " +
      "dead-letter moves the record to TOPIC.dead-letters.",
    { allowed: ["refuse", "dead-letter"], onlyWhenSet },
  ),
];

export const schemaBrokerRows: readonly ConfigDefinition[] = [
  define(
    "string",
    "moldau.schema.topic",
    "_schemas",
    "The registry's topic, from which brokers read the schemas for validation.",
  ),
  define("int", "moldau.schema.validation.timeout.ms", 10_000, "A batch whose validation takes longer is rejected.", {
    min: 1,
  }),
];
