import { readFileSync } from "node:fs";
import { resolve } from "node:path";
import { decodeFile, parseClientFile, provideSettings } from "@moldau/base";
import type { Terminal } from "../terminal/terminal";

/** The settings in a file of a Java client or of kcat, with the values of its config providers. */
export async function readClientFile(path: string, terminal: Terminal): Promise<Map<string, string>> {
  return withProvidedValues(parseClientFile(await terminal.readFile(path)), terminal);
}

/**
 * Replaces the references to config providers with their values. If a reference cannot be replaced, the providers stay in
 * the result, so that the client reports the cause when it needs the setting.
 */
export function withProvidedValues(
  settings: ReadonlyMap<string, string>,
  { env }: Pick<Terminal, "env">,
): Map<string, string> {
  const readFile = (path: string) => decodeFile(readFileSync(path));
  const { values, problems } = provideSettings(settings, { env, readFile, resolvePath: resolve });
  return problems.size === 0 ? values : new Map([...settings, ...values]);
}
