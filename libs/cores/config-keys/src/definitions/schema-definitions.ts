// Validation of records against registered schemas. Apache Kafka has none of these keys, so topics show them only where they are set.
import type { KeyDeclarations } from "./definition";
import type { TopicKeyDeclarations } from "./topic-key";

const onlyWhenSet = true;
const strategyClasses = ["TopicName", "RecordName", "TopicRecordName"].map(
  (name) => `io.confluent.kafka.serializers.subject.${name}Strategy`,
);

const contextName = (value: string): string | undefined =>
  /^[\w.-]*$/.test(value) ? undefined : "a context name may contain only letters, digits, '.', '_' and '-'";

const context = {
  type: "string",
  documentation: "The schema registry context that holds the topic's schemas.",
  check: contextName,
  onlyWhenSet,
  mirror: "own",
} as const;

/** Moldau's keys have no default, which would hide Confluent's. */
function ofPart(part: "key" | "value") {
  return {
    level: {
      type: "string",
      documentation: `id: each record's ${part} must reference a schema of the topic's subject. true: it must also conform to that schema.`,
      values: ["false", "id", "true"],
      onlyWhenSet,
      mirror: "own",
    },
    strategy: {
      type: "string",
      documentation: `The subject for ${part}s: TOPIC-${part}, the record's full name, or TOPIC- and that name.`,
      values: ["topic", "record", "topic-record"],
      onlyWhenSet,
      mirror: "own",
    },
    confluentLevel: {
      type: "boolean",
      default: false,
      documentation: `Confluent's key: true is equivalent to moldau.${part}.schema.validation=id.`,
      onlyWhenSet,
      mirror: "own",
    },
    confluentStrategy: {
      type: "string",
      default: strategyClasses[0]!,
      documentation: `Equivalent to moldau.${part}.subject.name.strategy, but takes the name of a Confluent class.`,
      values: strategyClasses,
      onlyWhenSet,
      mirror: "own",
    },
  } as const satisfies TopicKeyDeclarations;
}

export const schemaTopicRows = {
  "moldau.key.schema.validation": ofPart("key").level,
  "moldau.key.subject.name.strategy": ofPart("key").strategy,
  "confluent.key.schema.validation": ofPart("key").confluentLevel,
  "confluent.key.subject.name.strategy": ofPart("key").confluentStrategy,
  "moldau.value.schema.validation": ofPart("value").level,
  "moldau.value.subject.name.strategy": ofPart("value").strategy,
  "confluent.value.schema.validation": ofPart("value").confluentLevel,
  "confluent.value.subject.name.strategy": ofPart("value").confluentStrategy,
  "moldau.schema.validation.context.name": context,
  "confluent.schema.validation.context.name": context,
  "moldau.schema.validation.failure": {
    type: "string",
    default: "refuse",
    documentation:
      "What happens to an invalid record: refuse rejects its batch; " +
      "dead-letter moves the record to TOPIC.dead-letters.",
    values: ["refuse", "dead-letter"],
    onlyWhenSet,
    mirror: "own",
  },
} as const satisfies TopicKeyDeclarations;

export const schemaBrokerRows = {
  "moldau.schema.topic": {
    type: "string",
    default: "_schemas",
    documentation: "The registry's topic, from which brokers read the schemas for validation.",
  },
  "moldau.schema.validation.timeout.ms": {
    type: "int",
    default: 10_000,
    documentation: "A batch whose validation takes longer is rejected.",
    min: 1,
  },
} as const satisfies KeyDeclarations;
