// Recognizes secrets by their names. The patterns differ in strictness, because a false match costs more in some uses than in others.

const SECRET_FIELD =
  /(?:pass(?:word|wd|phrase)?|pwd|secrets?|tokens?|key|signature|sig|credentials?|auth|authorization)$/i;
const SECRET_KEY =
  /pass(?:word|wd|phrase)|secret|(?:pwd|token|credentials?|authorization|jaas\.config|user\.info|keystore\.key|key\.pem|(?:api|private)[._]?key)$/i;
const PLUGIN_KEY =
  /passw|pwd|[._]pass$|credentials?\.json$|jaas|user\.info|authorization|(?:api|access|private|account|keystore|consumer|ssl|customer|license)[._-]?key$|keyfile/i;
const SUSPECT_FIELD = /auth|key|token|secret|pass|sig|cookie|credential|session/i;
const SUSPECT_KEY = /token|credential|auth|(?:^|\.)key\.id$/i;

/** Whether a parameter of a URL, or a field of a request body, holds a secret. */
export function isSecretField(name: string): boolean {
  return SECRET_FIELD.test(name);
}

/** Whether a header or a parameter of a request may hold a secret, whose value is then only removed from error messages. */
export function mayBeSecretField(name: string): boolean {
  return SUSPECT_FIELD.test(name);
}

/**
 * Whether a configuration key without a definition holds a secret. Its value is also removed from records, so
 * `message.key` must not match.
 */
export function isSecretKey(key: string): boolean {
  return SECRET_KEY.test(key);
}

/** Whether a key of any vendor's connector holds a secret, whose value is left out of an export. */
export function isSecretPluginKey(key: string): boolean {
  return isSecretKey(key) || PLUGIN_KEY.test(key);
}

/** Whether a configuration key may hold a secret, whose value is then only removed from error messages. */
export function mayBeSecretKey(key: string): boolean {
  return isSecretPluginKey(key) || isSecretField(key) || SUSPECT_KEY.test(key);
}
