// Hides the secrets in a connector's configuration before `moldau apply` or `export` prints it. Kafka's workers return them as
// they are. A reference to a config provider, such as ${env:NAME}, is not a secret.
import { isSecretPluginKey, mayBeSecretKey, replaceSecrets } from "@moldau/base";
import { type Fields, HIDDEN } from "./resource";

/**
 * Matches the password in `://user:password@`, the value after `password=` or a similar name, and the token after Bearer or
 * Basic.
 */
const SECRET_PART =
  /(?<=:\/\/[^\s/:@]*:)[^\s/]+(?=@)|(?<=(?:password|pwd|secret|token|api[_-]?key)"?[=:] ?"?)[^\s&;"]+|(?<=\b(?:Bearer|Basic) )[^\s,"]+/gi;
const isReference = (text: string): boolean => /^\$\{[^}]*\}$/.test(text);
/** The keys that are known not to be secret. A plug-in can keep a secret under any other key. */
const PUBLIC_KEY =
  /^\(state\)$|(^|\.)(class|max|topics?|regex|prefix|converter|type|format|mode|enabled?|size|ms|list|hostname|port|dbname|file|transforms|tolerance)$/;

/** Hides what is recognizably a secret: the whole value if the key names one, and otherwise the matches of `SECRET_PART`. */
export function redacted(key: string, value: string): string {
  if (value === "" || isReference(value)) return value;
  if (isSecretPluginKey(key) && !value.includes("${") && !value.includes(HIDDEN)) return HIDDEN;
  return value.replace(SECRET_PART, (part) => (isReference(part) ? part : HIDDEN));
}

/**
 * Hides more than `redacted`. `secretKeys` are the keys that the plug-ins declare as passwords; if they are unknown, only
 * public keys are shown. Some vendors declare a secret as a string, so its name counts too.
 */
export function shownInPlan(key: string, value: string, secretKeys?: readonly string[]): string {
  if (isReference(value)) return value;
  if (secretKeys?.includes(key)) return HIDDEN;
  if (PUBLIC_KEY.test(key)) return redacted(key, value);
  if (secretKeys === undefined) return HIDDEN;
  if (/^(true|false)$/i.test(value)) return value;
  return mayBeSecretKey(key)
    ? HIDDEN
    : redacted(
        key,
        replaceSecrets({ key, value }, () => HIDDEN),
      );
}

/** Hides the configuration's secrets in a worker's message, which can quote them. */
export function withoutSecrets(message: string, config: Fields): string {
  return Object.entries(config)
    .flatMap(([key, value]) => (redacted(key, value) === value ? [] : [value, ...(value.match(SECRET_PART) ?? [])]))
    .reduce((text, secret) => text.replaceAll(secret, HIDDEN), message);
}
