// Finds the secrets of a configuration, and removes them from what leaves a thread.
import { embeddedSecrets, isSecretKey } from "@moldau/base";
import type { Properties } from "@moldau/connect";
import type { PluginInfo } from "./api";
import type { Catalog } from "./catalog";

export const HIDDEN = "[hidden]";

/** A shorter secret can be part of an ordinary word, so it is removed only where it stands alone. */
const DISTINCTIVE_LENGTH = 9;

export function secretKeysOf(properties: Properties, catalog: Catalog<PluginInfo>): Set<string> {
  const isPassword = new Map<string, boolean>();
  for (const [key, name] of Object.entries(properties)) {
    const prefix = sectionOf(key);
    if (prefix === undefined) continue;
    for (const { name: own, aliases = [], type } of catalog.matching(name.trim()).flatMap(({ keys }) => keys)) {
      for (const each of [own, ...aliases]) isPassword.set(prefix + each, type === "password");
    }
  }
  // A key has no definition if it belongs to a client, is misspelled, or its plug-in is unknown.
  return new Set(Object.keys(properties).filter((key) => isPassword.get(key) ?? isSecretKey(key)));
}

/** The prefix of the keys of the plug-in that this key selects. */
function sectionOf(key: string): string | undefined {
  if (key === "connector.class") return "";
  if (/^(?:key|value|header)\.converter$/.test(key)) return `${key}.`;
  return /^((?:transforms|predicates)\..+\.)type$/.exec(key)?.[1];
}

/** The values of secret keys, and the secrets within other values. */
export function secretsOf(properties: Properties, catalog: Catalog<PluginInfo>): string[] {
  const whole = [...secretKeysOf(properties, catalog)].map((key) => properties[key]!.trim());
  return [...whole, ...embeddedSecrets(properties)];
}

export type Redact = (text: string) => string;

export function redactor(secrets: readonly string[]): Redact {
  const forms = secrets.flatMap((secret) => {
    const bytes = Buffer.from(secret);
    return [secret, JSON.stringify(secret).slice(1, -1), encodeURIComponent(bytes.toString())];
  });
  const patterns = [...new Set(forms)]
    .filter((secret) => secret !== "")
    .sort((a, b) => b.length - a.length)
    .map((secret) => {
      const literal = RegExp.escape(secret);
      return secret.length < DISTINCTIVE_LENGTH ? `(?<![A-Za-z0-9])${literal}(?![A-Za-z0-9])` : literal;
    });
  if (patterns.length === 0) return (text) => text;
  const pattern = new RegExp(patterns.join("|"), "g");
  return (text) => text.replace(pattern, HIDDEN);
}

/** Changes only the strings of a JSON text, so that it stays valid. */
export function redactJson(json: string, redact: Redact): string {
  return json.replace(/"[^"\\]*(?:\\.[^"\\]*)*"/g, (literal) => `"${redact(literal.slice(1, -1))}"`);
}
