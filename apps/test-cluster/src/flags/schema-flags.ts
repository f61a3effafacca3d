// Flags for the fields of a schema, so that the command line has every option of the testkit.
import { type Command, InvalidArgumentError, Option } from "commander";
import { type Schema, typesOf } from "@moldau/cluster-api";

/** Longer lists of names are not shown in the help. The testkit's error suggests the nearest name. */
const CHOICES_MAX = 5;

export function kebabCase(name: string): string {
  return name.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`);
}

/** Commander returns the value of `--timeout-ms` as `timeoutMs`, which is the field's name. */
export function addFlags(command: Command, { properties = {}, required = [] }: Schema, names: readonly string[]): void {
  for (const name of names) {
    const option = optionOf(`--${kebabCase(name)}`, properties[name]!);
    command.addOption(option.makeOptionMandatory(required.includes(name)));
  }
}

function optionOf(flag: string, schema: Schema): Option {
  const { description = "", additionalProperties, enum: names } = schema;
  const types = typesOf(schema);
  if (types.includes("boolean") && types.includes("object")) {
    return new Option(`${flag} [json]`, description).argParser(parseJson);
  }
  if (types.includes("boolean")) return new Option(flag, description);
  if (types.includes("array")) {
    const append = (text: string, before: readonly string[] = []): string[] => [...before, text];
    return new Option(`${flag} <item>`, `${description} Repeat the flag for each item.`.trim()).argParser(append);
  }
  if (additionalProperties) {
    return new Option(`${flag} <key=value>`, `${description} Repeat the flag for each key.`).argParser(addEntry);
  }
  if (names !== undefined && names.length <= CHOICES_MAX)
    return new Option(`${flag} <name>`, description).choices(names);
  const value = types.includes("integer") ? "n" : "text";
  return new Option(`${flag} <${value}>`, description).argParser((text) => parseValue(schema, text));
}

/** The value of a flag or an argument. Objects are given as JSON. */
export function parseValue(schema: Schema, text: string): unknown {
  const types = typesOf(schema);
  if (types.includes("object")) return parseJson(text);
  if (types.includes("integer") && /^\d+$/.test(text)) return Number(text);
  if (types.includes("string")) return text;
  throw new InvalidArgumentError("Expected a whole number.");
}

function parseJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    throw new InvalidArgumentError("Expected JSON.");
  }
}

function addEntry(text: string, before: object = {}): object {
  const at = text.indexOf("=");
  if (at < 1) throw new InvalidArgumentError("Expected key=value.");
  return { ...before, [text.slice(0, at)]: text.slice(at + 1) };
}
