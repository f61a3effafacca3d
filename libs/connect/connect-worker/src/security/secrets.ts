// Hides the secrets of a configuration in responses, and restores them when such a configuration comes back.
import type { Properties } from "@moldau/connect";
import { replaceEmbedded } from "./embedded-secrets";

/** As Kafka prints a password. */
export const HIDDEN = "[hidden]";

/** A reference to a config provider. */
export const REFERENCE = /\$\{[^}:]+:[^}]*\}/g;

/** A variable of a connector's template, such as `${offset}`. */
const VARIABLE = /^\$\{\w+\}$/;

/** Keys that decide where a secret is sent, or how it is protected on the way. */
const DESTINATION =
  /(?:^|[._])(?:host(?:name)?s?|port|ur[il]s?|endpoint|servers|address(?:es)?|proxy|credentials\.source|region|ssl\w*|tls|security|mechanism|class|converter$)(?:$|[._])/i;

const isReference = (text: string): boolean => text.replace(REFERENCE, "").trim() === "";

/** The passwords and tokens in URLs and request bodies. */
export function embeddedSecrets(config: Properties): string[] {
  const secrets: string[] = [];
  for (const [key, value] of Object.entries(config))
    replaceSecrets({ key, value }, (secret) => (secrets.push(secret), secret));
  return secrets;
}

function replaceSecrets({ key, value }: { key: string; value: string }, replace: (secret: string) => string): string {
  // A reference contains the characters that delimit the parts of a URL, and is no secret.
  const references: string[] = [];
  const restore = (text: string): string =>
    text.replace(/\uE000(\d+)\uE001/g, (all, i: string) => references[Number(i)] ?? all);
  const each = (secret: string): string =>
    isReference(restore(secret)) || VARIABLE.test(secret) ? secret : replace(restore(secret));
  const plain = value.replace(REFERENCE, (reference) => `\uE000${references.push(reference) - 1}\uE001`);
  return restore(replaceEmbedded({ key, value: plain }, each));
}

export function maskValue(value: string, isSecret: boolean, key = ""): string {
  if (isReference(value)) return value;
  return isSecret ? HIDDEN : replaceSecrets({ key, value }, () => HIDDEN);
}

export function maskConfig(config: Properties, secretKeys: ReadonlySet<string>): Properties {
  return Object.fromEntries(
    Object.entries(config).map(([key, value]) => [key, maskValue(value, secretKeys.has(key), key)]),
  );
}

export type Unmasked =
  | { readonly config: Properties; readonly restoredKeys: readonly string[]; readonly problem?: undefined }
  | { readonly problem: { readonly key: string; readonly message: string } };

/**
 * Replaces each value that is the masked form of the stored one. A caller who cannot read a secret must not be able to
 * send it to a server of their own, so nothing is restored if the request also changes a destination.
 */
export function unmaskConfig(given: Properties, stored: Properties, secretKeys: ReadonlySet<string>): Unmasked {
  const masked = maskConfig(stored, secretKeys);
  const restoredKeys = Object.keys(given).filter((key) => given[key]!.includes(HIDDEN) && given[key] !== stored[key]);
  const unknown = restoredKeys.find((key) => given[key] !== masked[key]);
  if (unknown !== undefined) {
    const message = `${unknown} contains ${HIDDEN}, but is not the unchanged value of this connector. Send the whole value, with its secret.`;
    return { problem: { key: unknown, message } };
  }
  const config = { ...given, ...Object.fromEntries(restoredKeys.map((key) => [key, stored[key]!])) };
  const moved = Object.keys({ ...stored, ...config }).find(
    (key) => config[key] !== stored[key] && isDestination(key, config[key] ?? "", secretKeys),
  );
  if (moved === undefined || restoredKeys.length === 0) return { config, restoredKeys };
  const message = `The request changes ${moved}, which affects where secrets are sent. Send the value of ${restoredKeys.join(" and ")} again.`;
  return { problem: { key: restoredKeys[0]!, message } };
}

function isDestination(key: string, value: string, secretKeys: ReadonlySet<string>): boolean {
  return value.includes("://") || (DESTINATION.test(key) && !(secretKeys.has(key) && /password$/.test(key)));
}
