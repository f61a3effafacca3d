// The form in which nodes, HTTP services and Connect's plug-ins declare a configuration key, after Kafka's ConfigDef. It is
// part of Connect's public API. Each of the three parses values with the rules and messages of the system that it replaces.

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

/** The names of the keys that have one of these types. */
export type KeyName<D, T extends string = string> = {
  [Name in keyof D]: D[Name] extends { type: T } ? Name : never;
}[keyof D];

/** The type of a parameter that takes computed names too: only a literal must be one of `Known`. */
export type CheckedKey<Given extends string, Known extends string> = string extends Given
  ? Given
  : Given extends Known
    ? Given
    : Known;
