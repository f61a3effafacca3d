import type { CheckedKey } from "@moldau/base";
import type { ClientMetricsKey, GroupKey, NodeKey, TopicKey } from "./definitions/definitions";

export type NumberKey = NodeKey<"short" | "int" | "long" | "double">;
export type StringKey = NodeKey<"string" | "password" | "class">;
/** Kafka declares these as strings. */
type ListInString = "metadata.log.dir" | "max.connections.per.ip.overrides";
/** The key of a node, or its form for one listener. */
export type AnyNodeKey = NodeKey | `listener.name.${string}`;

/**
 * The validated configuration of a node. A lookup compiles only with a declared key of its type. Durations and sizes have the
 * unit in the key's name.
 */
export interface Config {
  /** @throws InvariantError if the key has neither a value nor a default */
  number(key: NumberKey): number;
  /** Returns an empty result if the key has neither a value nor a default. */
  string(key: StringKey): string;
  boolean(key: NodeKey<"boolean">): boolean;
  /** A comma-separated list; empty if the value is empty. */
  list(key: NodeKey<"list"> | ListInString): string[];
  /** The unparsed value of a key of any type. @throws InvariantError for a computed name that is not a key */
  text<Key extends string>(key: CheckedKey<Key, AnyNodeKey>): string;
  /** Whether the key was set (file, environment, option) rather than left at its default. */
  isSet<Key extends string>(key: CheckedKey<Key, AnyNodeKey>): boolean;
  /** The values that were set, by key, without defaults. */
  given(): ReadonlyMap<string, string>;
  /** The defaults of topic keys that the broker's keys imply, e.g. retention.ms from log.retention.ms/minutes/hours. */
  topicDefaults(): ConfigValues<TopicKey>;
}

/** Unparsed values, in which a literal key must be a declared one. They may include keys of other releases. */
export interface ConfigValues<Known extends string> extends ReadonlyMap<string, string> {
  get<Key extends string>(key: CheckedKey<Key, Known>): string | undefined;
  has<Key extends string>(key: CheckedKey<Key, Known>): boolean;
}

/** The keys of one of Kafka's resource types. */
export type ResourceKey<Type extends number> = Type extends 2
  ? TopicKey
  : Type extends 4
    ? AnyNodeKey
    : Type extends 16
      ? ClientMetricsKey
      : Type extends 32
        ? GroupKey
        : string;
