import type { KeyDefinition } from "@moldau/base";

/** The types of values, as `kafka-configs.sh` names them. */
export type ConfigType = KeyDefinition["type"] | "short";
export type Importance = "high" | "medium" | "low";

/**
 * How a broker key may change at run time: not at all, for single brokers only, or for single brokers and as a default for all.
 * Source: KIP-226.
 */
export type UpdateMode = "read-only" | "per-broker" | "cluster-wide";

/** Another key whose value applies if this one has none, and the factor that converts it to this key's unit. */
export interface Synonym {
  key: string;
  scale: number;
}

/** A declared key with its name, and with its default as text. */
export interface ConfigDefinition {
  readonly name: string;
  readonly type: ConfigType;
  /** The default as DescribeConfigs shows it; null for a key without a default. */
  readonly default: string | null;
  readonly importance: Importance;
  readonly mode: UpdateMode;
  readonly documentation: string;
  readonly min?: number;
  readonly max?: number;
  /** The allowed values; for a list, the allowed items. */
  readonly allowed?: readonly string[];
  /** Returns what is wrong with a value of the right type; undefined if it is valid. */
  readonly check?: (value: string) => string | undefined;
  /** The synonyms, in order of precedence. For a topic key: the broker keys that set its default. */
  readonly synonyms: readonly Synonym[];
  /**
   * DescribeConfigs shows the key only where it was set, and without its default, as Kafka does for keys that exist only as
   * dynamic ones.
   */
  readonly onlyWhenSet?: boolean;
  /** Why the key has no effect here. It is accepted so that existing files work. */
  readonly inert?: string;
}

type Typed<Key> = Key extends KeyDefinition ? Pick<Key, "type" | "default"> : never;

/**
 * A `KeyDefinition` with the fields that only a cluster's keys have. `check` gets the value as text, and `values` must match
 * exactly.
 */
export type KeyDeclaration = (
  | Typed<KeyDefinition>
  | { type: "short"; default?: number }
  | { type: "long"; default: bigint }
  // The default as Java prints it, if JavaScript prints it differently.
  | { type: "double"; default: `${number}` }
) &
  Pick<KeyDefinition, "values" | "min" | "max" | "importance"> &
  Pick<ConfigDefinition, "documentation"> &
  Partial<Pick<ConfigDefinition, "mode" | "check" | "synonyms" | "onlyWhenSet" | "inert">>;

export type KeyDeclarations = Readonly<Record<string, KeyDeclaration>>;

/** Importance is medium and the mode read-only unless they are declared. */
export function definitionOf(name: string, declared: KeyDeclaration): ConfigDefinition {
  const { default: value, values, importance = "medium", mode = "read-only", synonyms = [], ...rest } = declared;
  const text = value === undefined ? null : String(value);
  return { name, default: text, importance, mode, synonyms, ...rest, ...(values && { allowed: values }) };
}

/** Kafka's Long.MAX_VALUE: "no limit" in times and counts. */
export const LONG_MAX = 9_223_372_036_854_775_807n;
export const INT_MAX = 2_147_483_647;
/** Kafka's minimum before 4.0. KIP-1030 raises it to 1 MiB, which would reject the settings of existing programs. */
export const SEGMENT_BYTES_MIN = 14;

const integerRanges: Partial<Record<ConfigType, readonly [bigint, bigint]>> = {
  short: [-32_768n, 32_767n],
  int: [-2_147_483_648n, 2_147_483_647n],
  long: [-(2n ** 63n), 2n ** 63n - 1n],
};

/** The unit of a key's value according to its name; undefined if the name has none. */
export function unitOf(name: string): string | undefined {
  const suffix = /\.(ms|bytes|seconds|secs|minutes|hours|ratio)$/.exec(name)?.[1];
  if (suffix) return suffix === "secs" ? "seconds" : suffix;
  return /\.bytes\.|\.bytes$|^message\.max\.bytes$/.test(name) ? "bytes" : undefined;
}

/** What is wrong with `value` for this key, as the end of a sentence that begins with the key; undefined if it is valid. */
export function validateValue(definition: ConfigDefinition, value: string): string | undefined {
  const text = value.trim();
  switch (definition.type) {
    case "boolean":
      if (!/^(true|false)$/i.test(text)) return `"${value}" is neither true nor false`;
      break;
    case "short":
    case "int":
    case "long": {
      if (!/^[+-]?\d+$/.test(text)) return `"${value}" is not a whole number${withUnit(definition)}`;
      const [low, high] = integerRanges[definition.type]!;
      const number = BigInt(text);
      if (number < low || number > high) return `${text} is out of range: ${low} to ${high}`;
      const range = outOfRange(definition, Number(number));
      if (range) return range;
      break;
    }
    case "double": {
      const number = text === "" ? NaN : Number(text);
      if (Number.isNaN(number)) return `"${value}" is not a number`;
      const range = outOfRange(definition, number);
      if (range) return range;
      break;
    }
    case "list": {
      const items = splitList(text);
      const wrong = definition.allowed && items.find((item) => !definition.allowed!.includes(item));
      if (wrong !== undefined) return `"${wrong}" is not one of ${definition.allowed!.join(", ")}`;
      break;
    }
    case "string":
    case "class":
    case "password":
      if (definition.allowed && !definition.allowed.includes(text)) {
        return `"${value}" is not one of ${definition.allowed.join(", ")}`;
      }
      break;
  }
  return definition.check?.(text);
}

/** The items of a comma-separated value; none if it is empty. */
export function splitList(value: string): string[] {
  return value
    .split(",")
    .map((item) => item.trim())
    .filter((item) => item !== "");
}

/**
 * A valid value in Kafka's notation: without blanks, booleans in lower case, numbers without signs and leading zeros, a double as
 * Java prints it. Source: ConfigDef.parseType and convertToString.
 */
export function canonicalValue(type: ConfigType, value: string): string {
  const text = value.trim();
  switch (type) {
    case "boolean":
      return text.toLowerCase();
    case "short":
    case "int":
    case "long":
      return /^[+-]?\d+$/.test(text) ? String(BigInt(text.replace("+", ""))) : text;
    case "double":
      return text === "" || Number.isNaN(Number(text)) ? text : asJavaDouble(Number(text));
    case "list":
      return splitList(text).join(",");
    default:
      return text;
  }
}

function asJavaDouble(value: number): string {
  const size = Math.abs(value);
  if (!Number.isFinite(value)) return String(value);
  if (size !== 0 && (size < 1e-3 || size >= 1e7)) {
    const [digits, exponent] = value.toExponential().split("e") as [string, string];
    return `${digits.includes(".") ? digits : `${digits}.0`}E${Number(exponent)}`;
  }
  return Number.isInteger(value) ? `${value}.0` : String(value);
}

function outOfRange({ min, max, name }: ConfigDefinition, value: number): string | undefined {
  const unit = unitOf(name);
  const units = unit && unit !== "ratio" ? ` ${unit}` : "";
  if (min !== undefined && value < min) return `${value} is below the minimum, ${min}${units}`;
  if (max !== undefined && value > max) return `${value} is above the maximum, ${max}${units}`;
  return undefined;
}

function withUnit(definition: ConfigDefinition): string {
  const unit = unitOf(definition.name);
  return unit ? ` (of ${unit})` : "";
}

/** Converts a synonym's value to the unit of the key for which it stands. -1 and other negative values mean "none" in any unit. */
export function scaled(value: string, scale: number): string {
  if (scale === 1) return value;
  const number = Number(value);
  return number < 0 ? value : String(number * scale);
}
