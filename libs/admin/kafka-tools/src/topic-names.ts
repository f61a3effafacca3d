import { JavaPattern } from "@moldau/base";
import { ToolError } from "./tool-error";

/** Names of internal topics, hard-coded as in Kafka's tools. Source: org.apache.kafka.common.internals.Topic. */
const internalTopics: ReadonlySet<string> = new Set([
  "__consumer_offsets",
  "__transaction_state",
  "__share_group_state",
]);

export function isInternalTopic(name: string): boolean {
  return internalTopics.has(name);
}

/**
 * Names that fully match one of the comma-separated regular expressions; all names without a pattern. Quotes around the pattern
 * are removed. Source: org.apache.kafka.server.util.TopicFilter.
 */
export function topicNames(
  topics: readonly { name: string }[],
  { pattern, excludeInternal = false }: { pattern: string | undefined; excludeInternal?: boolean },
): string[] {
  const expression = pattern === undefined ? undefined : topicPattern(pattern);
  return topics
    .map(({ name }) => name)
    .filter((name) => (expression?.matches(name) ?? true) && !(excludeInternal && isInternalTopic(name)));
}

export function topicPattern(text: string): JavaPattern {
  const expression = text
    .trim()
    .replaceAll(",", "|")
    .replaceAll(" ", "")
    .replace(/^["']+/, "")
    .replace(/["']+$/, "");
  try {
    return new JavaPattern(expression);
  } catch {
    throw new ToolError(`${text} is an invalid regex.`);
  }
}
