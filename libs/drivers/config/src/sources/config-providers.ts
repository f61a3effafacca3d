import { readFileSync } from "node:fs";
import { resolve } from "node:path";
import { decodeFile, provideSettings } from "@moldau/base";
import type { Environment, Setting } from "./environment";

/** In this key, `${name}` is a group of a regular expression. */
const RULES = "ssl.principal.mapping.rules";

/**
 * Replaces `${provider:path:key}` in the settings with the values of the providers in `config.providers`, and removes the settings of these
 * providers. `report` gets what cannot be replaced.
 */
export function replaceReferences(
  given: Map<string, Omit<Setting, "key">>,
  env: Environment,
  report: { problem(text: string, key: string): void; mistake(text: string): void },
): void {
  const { values, problems, unusable } = provideSettings(new Map([...given].map(([key, { value }]) => [key, value])), {
    env,
    readFile: (path) => decodeFile(readFileSync(path)),
    resolvePath: resolve,
  });
  for (const [key, cause] of [...unusable, ...problems]) {
    report.problem(`${key}: ${cause} (${(given.get(key) ?? given.get("config.providers")!).where})`, key);
  }
  for (const [key, { value, where }] of given) {
    const replaced = values.get(key);
    if (replaced === undefined) given.delete(key);
    else given.set(key, { value: replaced, where });
    if (replaced === value && value.includes("${") && !problems.has(key) && !key.endsWith(RULES)) {
      report.mistake(`${key}: \${…} is not substituted; for environment variables, see config.providers (${where})`);
    }
  }
}
