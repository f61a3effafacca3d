import { type CleanupPolicy, isTrue, readCleanupPolicy } from "@moldau/base";
import { topicConfigDefinitions, type TopicKey } from "./definitions/definitions";

/**
 * The settings of one topic. A key without a value has its declared default, and a lookup compiles only with a declared key of
 * its type.
 */
export class TopicConfig {
  /** `source` returns the value that the topic or its broker sets. Without it, every key has its default. */
  constructor(private readonly source: (key: TopicKey) => string | undefined = () => undefined) {}

  /** The value without the default, for a key whose absence has a meaning. Kafka accepts spaces around it. */
  given(key: TopicKey): string | undefined {
    return this.source(key)?.trim();
  }

  /** A value beyond any timestamp or offset is Infinity. One that is not a number counts as absent; without a default, that is NaN. */
  number(key: TopicKey<"int" | "long" | "double">): number {
    const given = Number(this.given(key) || NaN);
    const value = Number.isFinite(given) ? given : Number(defaultOf(key) || NaN);
    return value > Number.MAX_SAFE_INTEGER ? Infinity : value;
  }

  boolean(key: TopicKey<"boolean">): boolean {
    return isTrue(this.given(key) ?? defaultOf(key));
  }

  /** Returns an empty result if the key has neither a value nor a default. */
  string(key: TopicKey<"string" | "list">): string {
    return this.given(key) ?? defaultOf(key);
  }

  get cleanupPolicy(): CleanupPolicy {
    return readCleanupPolicy(this.given("cleanup.policy"));
  }
}

function defaultOf(key: TopicKey): string {
  return topicConfigDefinitions.get(key)!.default ?? "";
}
