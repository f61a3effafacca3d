// The keys of a plug-in, as Kafka's ConfigDef describes them. Validation, forms and the manual are derived from them.
import type { ConfigDefinition } from "@moldau/base";

export type { ConfigDefinition, ConfigOf, KeyDefinition, KeyType } from "@moldau/base";

/** A connector's configuration, as the REST API and the configuration topic hold it. */
export type Properties = Readonly<Record<string, string>>;

/** The keys that a plug-in accepts. In the lists of key names, a final `*` matches any suffix. */
export interface Configurable<D extends ConfigDefinition = ConfigDefinition> {
  readonly config?: D;
  /** Keys that the plug-in reads from its `properties`, such as `column.mask.*`. */
  readonly otherKeys?: readonly string[];
  /** Keys of the Java plug-in that do not change the data. They are accepted, and reported in a warning. */
  readonly ignoredKeys?: readonly string[];
  /** Keys of the Java plug-in that would change the data. They fail validation, except with one of the listed values. */
  readonly unsupportedKeys?: Readonly<Record<string, readonly string[]>>;
}

export interface ConfigProblem {
  readonly key: string;
  readonly message: string;
}
