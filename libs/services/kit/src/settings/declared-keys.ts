// A service declares its configuration keys. It can read no others, and the table in its manual is generated from them.
import type { ConfigOf, KeyDefinition } from "@moldau/base";

/**
 * The manual describes a key without `documentation` together with the key before it. A final `*` in a name stands for any
 * suffix. Defaults belong to the service's options, so `defaultText` only describes them, in Markdown.
 */
export type ServiceKey = KeyDefinition & { readonly defaultText?: string; readonly default?: never };
export type ServiceKeys = Readonly<Record<string, ServiceKey>>;

export interface DeclaredKeys<Keys extends ServiceKeys> {
  /** The value in its declared type. A list that is not set is empty. @throws an error that names the key and what it takes */
  get<Name extends keyof Keys & string>(
    name: Name,
  ): Keys[Name]["type"] extends "list" ? string[] : ConfigOf<Keys>[Name];
}

/** The declared keys that have no `*`. */
export function exactKeys(keys: ServiceKeys): string[] {
  return Object.keys(keys).filter((key) => !key.endsWith("*"));
}
