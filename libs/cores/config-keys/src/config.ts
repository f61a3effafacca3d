/**
 * A validated configuration. Keys are Kafka's own names; each has the type of its definition (durations in milliseconds, sizes in
 * bytes, as the key's suffix says).
 */
export interface Config {
  /** The value of a numeric key; throws if the key is not defined. */
  number(key: string): number;
  string(key: string): string;
  boolean(key: string): boolean;
  /** A comma-separated list; empty if the value is empty. */
  list(key: string): string[];
  /** Whether the key was set (file, environment, option) rather than left at its default. */
  isSet(key: string): boolean;
  /** The values that were set, by key, without defaults. */
  given(): ReadonlyMap<string, string>;
  /** The defaults of topic keys that the broker's keys imply, e.g. retention.ms from log.retention.ms/minutes/hours. */
  topicDefaults(): ReadonlyMap<string, string>;
}
