// Hides the secrets of a configuration in responses, and restores them when such a configuration comes back.
import { isProviderReference, replaceSecrets } from "@moldau/base";
import type { Properties } from "@moldau/connect";
import { MISSING_SECRET } from "@moldau/extensions";

/** The text with which Kafka prints a password. */
export const HIDDEN = "[hidden]";

/** Keys that decide where a secret is sent, or how it is protected on the way. */
const DESTINATION =
  /(?:^|[._])(?:host(?:name)?s?|port|ur[il]s?|endpoint|servers|address(?:es)?|proxy|credentials\.source|region|ssl\w*|tls|security|mechanism|class|converter$)(?:$|[._])/i;

/**
 * Hides a secret value entirely, and any other value only in its secret parts. A reference to a config provider is no secret, and
 * a secret that a restore lacks is shown as missing.
 */
export function maskValue(value: string, isSecret: boolean, key = ""): string {
  if (isProviderReference(value)) return value;
  const mask = (secret: string) => (secret === MISSING_SECRET ? secret : HIDDEN);
  return isSecret ? mask(value) : replaceSecrets({ key, value }, mask);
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
  const changedDestination = Object.keys({ ...stored, ...config }).find(
    (key) => config[key] !== stored[key] && isDestination(key, config[key] ?? "", secretKeys),
  );
  if (changedDestination === undefined || restoredKeys.length === 0) return { config, restoredKeys };
  const message = `The request changes ${changedDestination}, which affects where secrets are sent. Send the value of ${restoredKeys.join(" and ")} again.`;
  return { problem: { key: restoredKeys[0]!, message } };
}

function isDestination(key: string, value: string, secretKeys: ReadonlySet<string>): boolean {
  if (value.includes("://")) return true;
  // A key such as ssl.key.password matches DESTINATION, but is itself a secret.
  const isPassword = secretKeys.has(key) && /password$/.test(key);
  return DESTINATION.test(key) && !isPassword;
}
