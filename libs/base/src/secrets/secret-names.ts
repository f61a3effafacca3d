// Tells secrets by their names. The tests differ in what a false match costs.

const SECRET_FIELD =
  /(?:pass(?:word|wd|phrase)?|pwd|secrets?|tokens?|key|signature|sig|credentials?|auth|authorization)$/i;
const SECRET_KEY =
  /pass(?:word|wd|phrase)|secret|(?:pwd|token|credentials?|authorization|jaas\.config|user\.info|keystore\.key|key\.pem|(?:api|private)[._]?key)$/i;
const PLUGIN_KEY =
  /passw|pwd|[._]pass$|credentials?\.json$|jaas|user\.info|authorization|(?:api|access|private|account|keystore|consumer|ssl|customer|license)[._-]?key$|keyfile/i;
const SUSPECT_FIELD = /auth|key|token|secret|pass|sig|cookie|credential|session/i;
const SUSPECT_KEY = /token|credential|auth|(?:^|\.)key\.id$/i;

/** For a parameter of a URL, or a field of a request body. */
export function isSecretField(name: string): boolean {
  return SECRET_FIELD.test(name);
}

/** For a header or a parameter of a request, whose value is only removed from an error message. */
export function mayBeSecretField(name: string): boolean {
  return SUSPECT_FIELD.test(name);
}

/** For a configuration key without a definition. Its value is also removed from records, so `message.key` must not match. */
export function isSecretKey(key: string): boolean {
  return SECRET_KEY.test(key);
}

/** For a key of any vendor's connector, whose value is left out of an export. */
export function isSecretPluginKey(key: string): boolean {
  return isSecretKey(key) || PLUGIN_KEY.test(key);
}

/** For a configuration key whose value is only removed from an error message. */
export function mayBeSecretKey(key: string): boolean {
  return isSecretPluginKey(key) || isSecretField(key) || SUSPECT_KEY.test(key);
}
