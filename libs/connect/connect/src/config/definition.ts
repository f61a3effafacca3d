// The keys of a plug-in, as Kafka's ConfigDef describes them. Validation, forms and the manual are derived from them.

/** A connector's configuration, as the REST API and the configuration topic hold it. */
export type Properties = Readonly<Record<string, string>>;

interface ValueTypes {
  string: string;
  /** A string that is hidden in responses, logs and traces. */
  password: string;
  class: string;
  int: number;
  long: number;
  double: number;
  boolean: boolean;
  /** Separated by commas. */
  list: string[];
}

export type KeyType = keyof ValueTypes;

interface KeyOf<T extends KeyType> {
  readonly type: T;
  readonly documentation?: string;
  readonly required?: boolean;
  readonly default?: Readonly<ValueTypes[T]>;
  /** The accepted strings, or elements of a list. Case is ignored, and the plug-in receives the spelling given here. */
  readonly values?: readonly string[];
  readonly min?: number;
  readonly max?: number;
  /** Other names of the key, for example from earlier versions of the Java connector. */
  readonly aliases?: readonly string[];
  /** Forms show the keys of high importance first. The default is high for a required key, and otherwise medium. */
  readonly importance?: "high" | "medium" | "low";
  readonly group?: string;
  /** Without this key, the connector uses credentials of the worker, so only an administrator may leave it out. */
  readonly replacesWorkerCredentials?: boolean;
  /** Returns what is wrong with the value, as a sentence. */
  check?(this: void, value: ValueTypes[T]): string | undefined;
}

export type KeyDefinition = { [T in KeyType]: KeyOf<T> }[KeyType];
export type ConfigDefinition = Readonly<Record<string, KeyDefinition>>;

type ValueOf<K extends KeyDefinition> = K extends { values: readonly (infer V)[] }
  ? K["type"] extends "list"
    ? V[]
    : V
  : ValueTypes[K["type"]];

/** The parsed values of a definition. */
export type ConfigOf<D extends ConfigDefinition> = {
  readonly [Name in keyof D]:
    | ValueOf<D[Name]>
    | (D[Name] extends { required: true } | { default: unknown } ? never : undefined);
};

/** In these names, a final `*` matches any suffix. */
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
