// Finds the secrets in the values of a connector's configuration.
import { replaceEmbedded } from "./embedded-secrets";
import { mayBeSecretKey } from "./secret-names";

type Config = Readonly<Record<string, string>>;

/** A reference to a config provider. */
export const PROVIDER_REFERENCE = /\$\{[^}:]+:[^}]*\}/g;

/** A variable of a connector's template, such as `${offset}`. */
const VARIABLE = /^\$\{\w+\}$/;

/** Passwords in what is not a valid URL: unescaped user information, a JAAS configuration, or a connection string. */
const PASSWORDS = [/:\/\/[^\s/:@]*:([^\s/]+)@/g, /(?:passw(?:or)?d|pwd|secret)\s*=\s*(?:"([^"]*)"|([^\s&;"]+))/gi];
/** An assignment to a name that suggests a secret. It also matches conditions in SQL queries, so it finds only possible secrets. */
const SUSPECT_ASSIGNMENT = /(?:passw(?:or)?d|pwd|secret|token|key)=(?:"([^"]*)"|([^&;]+))/gi;

export const isProviderReference = (text: string): boolean => text.replace(PROVIDER_REFERENCE, "").trim() === "";

const matchesOf = (value: string, pattern: RegExp): string[] =>
  [...value.matchAll(pattern)].map((match) => match[1] ?? match[2]!);

/** The passwords and tokens in URLs, request bodies, JAAS configurations and connection strings. */
export function embeddedSecrets(config: Config): string[] {
  const secrets = new Set<string>();
  for (const [key, value] of Object.entries(config)) {
    replaceSecrets({ key, value }, (secret) => (secrets.add(secret), secret));
    for (const secret of PASSWORDS.flatMap((pattern) => matchesOf(value, pattern))) secrets.add(secret);
  }
  return [...secrets].filter(Boolean);
}

/** Everything that may be a secret of an unknown connector. The longest comes first, because it may contain another. */
export function possibleSecrets(config: Config): string[] {
  const suspects = Object.entries(config).flatMap(([key, value]) =>
    mayBeSecretKey(key) ? [value] : matchesOf(value, SUSPECT_ASSIGNMENT),
  );
  return [...new Set([...suspects, ...embeddedSecrets(config)])].filter(Boolean).sort((a, b) => b.length - a.length);
}

/** Replaces the secrets in a URL or a request body, but neither references nor variables. */
export function replaceSecrets(
  { key, value }: { key: string; value: string },
  replace: (secret: string) => string,
): string {
  // A reference contains the characters that delimit the parts of a URL, and is no secret.
  const references: string[] = [];
  const restore = (text: string): string =>
    text.replace(/\uE000(\d+)\uE001/g, (all, i: string) => references[Number(i)] ?? all);
  const each = (secret: string): string =>
    isProviderReference(restore(secret)) || VARIABLE.test(secret) ? secret : replace(restore(secret));
  const plain = value.replace(PROVIDER_REFERENCE, (reference) => `\uE000${references.push(reference) - 1}\uE001`);
  return restore(replaceEmbedded({ key, value: plain }, each));
}
