import { readFileSync } from "node:fs";
import { resolve } from "node:path";
import { decodeFile, provideSettings } from "@moldau/base";
import { type Read, unusable } from "./read";

/**
 * Reads settings as Java's clients do: with the values of `config.providers`, and without whitespace around them. A reference that cannot be
 * replaced is an error only in a setting that is read, since a file may also serve other programs.
 */
export function readerOf(
  settings: ReadonlyMap<string, string>,
  env: Readonly<Record<string, string | undefined>>,
): Read {
  // Programs in JavaScript may pass numbers and undefined.
  const entries: [string, unknown][] = [...settings];
  const given = new Map(
    entries.flatMap(([key, value]) => (value === undefined || value === null ? [] : [[key, `${value as string}`]])),
  );
  const readFile = (path: string) => decodeFile(readFileSync(path));
  const { values, problems } = provideSettings(given, { env, readFile, resolvePath: resolve });
  return (...names) => {
    const name = names.find((each) => values.has(each));
    if (name === undefined) return undefined;
    if (problems.has(name)) throw unusable(name, problems.get(name)!);
    // Java has no such key, and librdkafka keeps spaces at the end of a value that a program sets.
    return name === "sasl.password" ? values.get(name) : values.get(name)!.trim();
  };
}
