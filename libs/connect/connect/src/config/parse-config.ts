import { nearestName } from "@moldau/base";
import { ConfigError } from "../errors";
import type { ConfigDefinition, ConfigOf, ConfigProblem, Configurable, KeyDefinition, Properties } from "./definition";

export interface ParsedConfig<D extends ConfigDefinition> {
  /** Complete only if there are no errors. */
  readonly config: ConfigOf<D>;
  readonly errors: readonly ConfigProblem[];
  /** One for each of the plug-in's `ignoredKeys` that is set. */
  readonly warnings: readonly ConfigProblem[];
  /** One for each key that is unknown, or that contradicts another of its names. */
  readonly unused: readonly ConfigProblem[];
}

/**
 * Parses the properties of a plug-in, and collects all problems. No message contains a password.
 * `isForeign` names the keys that someone else reads, such as the worker's `tasks.max`.
 */
export function parseConfig<D extends ConfigDefinition>(
  plugin: Configurable<D>,
  properties: Properties,
  isForeign: (key: string) => boolean = () => false,
): ParsedConfig<D> {
  const config: Record<string, unknown> = {};
  const errors: ConfigProblem[] = [];
  const warnings: ConfigProblem[] = [];
  const unused: ConfigProblem[] = [];
  const known = new Set<string>();

  for (const [name, definition] of Object.entries<KeyDefinition>(plugin.config ?? {})) {
    const names = [name, ...(definition.aliases ?? [])];
    for (const each of names) known.add(each);
    const [given, ...others] = names.filter((each) => Object.hasOwn(properties, each));
    for (const key of others.filter((each) => properties[each] !== properties[given!])) {
      unused.push({ key, message: `${key} has no effect, because ${given} is set.` });
    }
    try {
      config[name] = parseKey(name, definition, given === undefined ? undefined : properties[given]);
    } catch (error) {
      errors.push({ key: name, message: (error as Error).message });
    }
  }

  for (const [key, text] of Object.entries(properties)) {
    if (known.has(key) || isForeign(key) || plugin.otherKeys?.some((pattern) => matches(pattern, key))) continue;
    const harmlessValues = Object.entries(plugin.unsupportedKeys ?? {}).find(([pattern]) => matches(pattern, key))?.[1];
    if (harmlessValues !== undefined) {
      if (text.trim() === "" || spellingOf(text.trim(), harmlessValues) !== undefined) continue;
      const remedy =
        harmlessValues.length > 0 ? `Remove it, or set it to ${harmlessValues.join(" or ")}.` : "Remove it.";
      errors.push({ key, message: `${key} is not supported, and ignoring it would change the data. ${remedy}` });
    } else if (plugin.ignoredKeys?.some((pattern) => matches(pattern, key))) {
      warnings.push({ key, message: `${key} has no effect in Moldau.` });
    } else {
      const nearest = nearestName(key, known);
      unused.push({
        key,
        message: `${key} is unknown and has no effect.${nearest ? ` Did you mean ${nearest}?` : ""}`,
      });
    }
  }
  return { config: config as ConfigOf<D>, errors, warnings, unused };
}

/** @throws ConfigError with all problems */
export function requireConfig<D extends ConfigDefinition>(
  plugin: Configurable<D>,
  properties: Properties,
): ConfigOf<D> {
  const { config, errors } = parseConfig(plugin, properties);
  if (errors.length > 0) throw new ConfigError(errors.map(({ message }) => message).join(" "), { key: errors[0]!.key });
  return config;
}

/** The properties whose keys start with the prefix, without it. */
export function withPrefix(properties: Properties, prefix: string): Properties {
  const entries = Object.entries(properties).filter(([key]) => key.startsWith(prefix));
  return Object.fromEntries(entries.map(([key, value]) => [key.slice(prefix.length), value]));
}

function matches(pattern: string, key: string): boolean {
  return pattern.endsWith("*") ? key.startsWith(pattern.slice(0, -1)) : key === pattern;
}

/** Returns the element of `values` that equals the text, ignoring case. */
function spellingOf(text: string, values: readonly string[]): string | undefined {
  return values.find((value) => value.toLowerCase() === text.toLowerCase());
}

/** Whether an empty text is a value of the key. For other keys, it means that the key is not set. */
function acceptsEmptyText(definition: KeyDefinition): boolean {
  if (definition.required) return false;
  if (definition.type === "list") return true;
  return (definition.type === "string" || definition.type === "password") && !definition.values;
}

function parseKey(name: string, definition: KeyDefinition, given: string | undefined): unknown {
  // ConfigDef.parseType trims every type.
  const text = given?.trim();
  if (text === undefined || (text === "" && !acceptsEmptyText(definition))) {
    // The wording is ConfigDef's, because tools look for it.
    if (definition.required) throw new Error(`Missing required configuration "${name}" which has no default value.`);
    return definition.default;
  }
  const invalid = (problem: string): Error =>
    new Error(
      `Invalid value ${definition.type === "password" ? "[hidden]" : text} for configuration ${name}: ${problem}`,
    );
  const value = parseValue(definition, text, invalid);
  const problem = (definition.check as ((value: unknown) => string | undefined) | undefined)?.(value);
  if (problem !== undefined) throw invalid(problem);
  return value;
}

function parseValue(definition: KeyDefinition, text: string, invalid: (problem: string) => Error): unknown {
  const oneOf = (text: string, values: readonly string[] | undefined): string => {
    const spelling = values ? spellingOf(text, values) : text;
    if (spelling === undefined) throw invalid(`The value must be one of ${values!.join(", ")}.`);
    return spelling;
  };
  switch (definition.type) {
    case "string":
    case "password":
    case "class":
      return oneOf(text, definition.values);
    case "list":
      return text === "" ? [] : text.split(",").map((element) => oneOf(element.trim(), definition.values));
    case "boolean":
      return oneOf(text, ["true", "false"]) === "true";
    case "int":
    case "long":
    case "double": {
      const isDouble = definition.type === "double";
      if (!(isDouble ? /^[+-]?(\d+\.?\d*|\.\d+)(e[+-]?\d+)?$/i : /^[+-]?\d+$/).test(text)) {
        throw invalid(`The value must be ${isDouble ? "a number" : "an integer"}.`);
      }
      const limit = { int: 2 ** 31, long: 2 ** 63, double: Number.MAX_VALUE }[definition.type];
      const { min = -limit, max = definition.type === "int" ? limit - 1 : limit } = definition;
      const value = Number(text);
      if (value < min) throw invalid(`The value must be at least ${min}.`);
      if (value > max) throw invalid(`The value must be at most ${max}.`);
      return value;
    }
  }
}
