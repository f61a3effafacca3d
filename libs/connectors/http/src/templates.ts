// URLs and headers with `${name}` variables. A variable's value is data: it cannot change the host or the structure.
import { validateHeaderName, validateHeaderValue } from "node:http";
import { ConfigError, DataError, formatJson, type Value } from "@moldau/connect";
import { checkHttpUrl } from "@moldau/connectors-kit";

export type Variables = (name: string) => string;

const VARIABLE = /\$\{([^{}]+)\}/g;

export function expand(template: string, variables: Variables): string {
  return template.replace(VARIABLE, (_, name: string) => variables(name));
}

/** A `check` for a key that holds a URL with variables. */
export function checkUrlTemplate(template: string): string | undefined {
  if (/^[^/]*\/\/[^/?]*\$\{/.test(template)) return "Variables are allowed in the path and the query, not in the host.";
  return checkHttpUrl(template);
}

/** @throws DataError */
export function expandUrl(template: string, variables: Variables): URL {
  const text = expand(template, (name) => encodeURIComponent(Buffer.from(variables(name)).toString()));
  // A URL parser removes these segments even when they are encoded, and an empty one would address the whole collection.
  const [path, templatePath] = [text, template].map((url) => url.replace(/^[^/]*\/\/|\?.*/gs, "").split("/"));
  if (path!.some((segment, i) => /^\.{0,2}$/.test(segment) && segment !== templatePath![i])) {
    throw new DataError("A value that is empty, . or .. cannot be a segment of the URL's path.");
  }
  return new URL(text);
}

/** Parses `Name: value|Name: value`. No message repeats a value, which may be a secret. @throws ConfigError */
export function parseHeaders(text: string, separator: string, key: string): [name: string, value: string][] {
  return text
    .split(separator)
    .filter((header) => header.trim() !== "")
    .map((header, index) => {
      const [, name = "", value = ""] = /^\s*([^:]*?)\s*:\s*(.*?)\s*$/s.exec(header) ?? [];
      try {
        validateHeaderName(name);
        validateHeaderValue(name, value);
      } catch {
        throw new ConfigError(`Header ${index + 1} of ${key} is not of the form Name: value.`, { key });
      }
      return [name.toLowerCase(), value];
    });
}

/** Returns strings and bytes as text, and other values as JSON. */
export function textOf(value: Value): string {
  if (typeof value === "string") return value;
  return ArrayBuffer.isView(value) ? Buffer.from(value).toString() : formatJson(value);
}
