// Finds the secrets that are a part of a value: in a URL, a query string or a request body.
import { isSecretField } from "./secret-names";

/** The password in `scheme://user:password@host`, or a token in place of both. */
const USER_INFO = /(:\/\/(?:[^/?#@:\s]*:)?)([^/?#\s]+)(?=@)/g;
/** A parameter of a URL, a form or a JDBC connection string. */
const PARAMETER = /((?:^|[?&;])([\w.-]{1,60})=)((?:(?![,\s]\s?\w+:\/\/)[^&;#])+)/g;
/** A string, which is a name if a colon follows, or a bracket. A body may have variables, so it need not be valid JSON. */
const JSON_TOKEN = /"((?:[^"\\]|\\.)*)("\s{0,20}:|"|\\?$)|[[\]{}]/gs;
const XML_ELEMENT = /(<([\w.:-]{1,60})(?:\s[^<>]{0,300})?>)([^<]+)/g;
const HTTP_PATH = /(https?:\/\/([^/?#\s,]*))([^?#\s,"]*)/gi;
/** Keys whose values become a part of a request. */
const REQUEST_PART = /(?:^|\.)(?:body|payload|parameters|params|batch\.(?:prefix|suffix)|regex\.replacements)$/;

/** Whether a text looks generated: a UUID, long hexadecimal digits, or letters and digits that alternate more often than in words. */
function isToken(text: string): boolean {
  if (!/^[\w.~:@%+/=-]{16,}$/.test(text)) return false;
  if (/[\da-f]{24}|[\da-f]{8}(?:-[\da-f]{4}){4}/i.test(text)) return true;
  const changes = text.replace(/%../g, "-").match(/[a-z](?=[A-Z\d])|[A-Z](?=\d)|\d(?=[a-zA-Z])/g) ?? [];
  return changes.length >= Math.min(8, text.length / 5);
}

/** Replaces each secret in the value of a key. */
export function replaceEmbedded(
  { key, value }: { key: string; value: string },
  replace: (secret: string) => string,
): string {
  const replaceField = (all: string, before: string, name: string, text: string): string => {
    // Azure Functions take their key as `code`, which is a short identifier in other APIs.
    const isAzureKey = name === "code" && text.length >= 16;
    const isSecret = isSecretField(name) || isAzureKey || isToken(text);
    return isSecret ? before + replace(text) : all;
  };
  const replaceInPath = (_: string, origin: string, host: string, text: string): string => {
    const segments = text.split("/");
    // The URL of a hosted webhook is its only credential, however short its last segment is.
    const last = /^(?:web)?hooks?\./i.test(host) ? segments.findLastIndex(Boolean) : -1;
    return origin + segments.map((each, at) => (at === last || isToken(each) ? replace(each) : each)).join("/");
  };
  const isRequestPart = REQUEST_PART.test(key);
  if (!isRequestPart && !value.includes("://")) return value;
  const text = isRequestPart ? replaceInJson(value, replace).replace(XML_ELEMENT, replaceField) : value;
  return text
    .replace(USER_INFO, (_, before: string, secret: string) => before + replace(secret))
    .replace(HTTP_PATH, replaceInPath)
    .replace(PARAMETER, replaceField);
}

/**
 * Replaces the secrets in a JSON text. A string is a secret if it looks generated, or if its field or any field around it
 * has the name of one.
 */
function replaceInJson(json: string, replace: (secret: string) => string): string {
  // For each open object or array, this says whether it is the value of a secret field.
  const around: boolean[] = [];
  let isSecret = false;
  return json.replace(JSON_TOKEN, (token, text: string | undefined, end: string) => {
    if (token === "{" || token === "[") around.push(isSecret);
    else if (text === undefined) isSecret = around.pop() ?? false;
    else if (end.endsWith(":")) isSecret = around.at(-1) === true || isSecretField(text);
    else if (text !== "" && (isSecret || isToken(text))) return `"${replace(text)}${end}`;
    return token;
  });
}
