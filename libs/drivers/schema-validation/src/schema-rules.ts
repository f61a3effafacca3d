import type { TopicKey } from "@moldau/config-keys";
import type { SubjectStrategy } from "@moldau/schema-codecs";

export interface PartRule {
  readonly isKey: boolean;
  readonly strategy: SubjectStrategy;
  /** False: only the schema that a record names is checked, as by Confluent Server. */
  readonly checksPayload: boolean;
}

/** What a topic demands of its records. */
export interface SchemaRules {
  readonly parts: readonly PartRule[];
  /** The prefix of subjects: `:.name:`, or empty in the default context. */
  readonly context: string;
  readonly hasDeadLetters: boolean;
}

const strategies: ReadonlyMap<string, SubjectStrategy> = new Map([
  ["record", "record"],
  ["RecordNameStrategy", "record"],
  ["topic-record", "topic-record"],
  ["TopicRecordNameStrategy", "topic-record"],
]);

const partKeys = [
  {
    isKey: true,
    level: ["moldau.key.schema.validation", "confluent.key.schema.validation"],
    naming: ["moldau.key.subject.name.strategy", "confluent.key.subject.name.strategy"],
  },
  {
    isKey: false,
    level: ["moldau.value.schema.validation", "confluent.value.schema.validation"],
    naming: ["moldau.value.subject.name.strategy", "confluent.value.subject.name.strategy"],
  },
] as const;
const contextKeys = ["moldau.schema.validation.context.name", "confluent.schema.validation.context.name"] as const;

/** Returns undefined for a topic without validation. Moldau's keys take precedence over Confluent's. */
export function readSchemaRules(value: (key: TopicKey) => string | undefined): SchemaRules | undefined {
  const either = ([own, confluent]: readonly [TopicKey, TopicKey]) => value(own) || value(confluent) || "";
  const parts = partKeys.flatMap(({ isKey, level, naming }): PartRule[] => {
    if (!/^(true|id)$/i.test(either(level))) return [];
    const strategy = strategies.get(either(naming).split(".").at(-1)!) ?? "topic";
    return [{ isKey, strategy, checksPayload: value(level[0])?.toLowerCase() === "true" }];
  });
  if (parts.length === 0) return undefined;
  const context = either(contextKeys).replace(/^(default$|\.)/, "");
  return {
    parts,
    context: context && `:.${context}:`,
    hasDeadLetters: value("moldau.schema.validation.failure")?.toLowerCase() === "dead-letter",
  };
}
