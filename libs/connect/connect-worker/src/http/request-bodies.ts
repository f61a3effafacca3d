import type { Properties } from "@moldau/connect";
import { HttpError, parseJson } from "@moldau/services-kit";

type Fields = Readonly<Record<string, unknown>>;

const STRING_OR_NUMBER = /"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.eE+-]*/g;

/** Parses a body whose values are settings. A number becomes the text that was sent, so that no digit changes. */
export function settingsBody(body: Buffer): Fields {
  const parse = (text: string): unknown => {
    try {
      JSON.parse(text);
    } catch (error) {
      // The rest of the message quotes the body, which may contain a password.
      const position = /at position \d+/.exec((error as Error).message)?.[0];
      throw new Error(position === undefined ? "it is malformed" : `it is malformed ${position}`);
    }
    return JSON.parse(text.replace(STRING_OR_NUMBER, (token) => (token.startsWith('"') ? token : `"${token}"`)));
  };
  return objectOf(parseJson(body, parse), "The request body");
}

export function objectOf(value: unknown, what: string): Fields {
  if (typeof value === "object" && value !== null && !Array.isArray(value)) return value as Fields;
  throw new HttpError(400, `${what} must be a JSON object.`);
}

/** Converts the fields of a PATCH request to strings. Null stays, and means that the key is removed (KIP-477). */
export function patchOf(fields: Fields): Record<string, string | null> {
  const entries = Object.entries(fields).map(([key, value]): [string, string | null] => {
    if (value === null || typeof value === "string") return [key, value];
    if (typeof value === "boolean") return [key, String(value)];
    const remedy = key === "config" ? " Send the configuration alone, without name and config around it." : "";
    throw new HttpError(400, `The value of ${key} must be a string.${remedy}`);
  });
  return Object.fromEntries(entries);
}

export function configOf(fields: Fields): Properties {
  const config = patchOf(fields);
  const empty = Object.keys(config).find((key) => config[key] === null);
  if (empty === undefined) return config as Properties;
  throw new HttpError(400, `${empty}: Null value can not be supplied as the configuration value.`);
}

export function withName(name: string, config: Properties): Properties {
  if ((config.name ?? name) === name) return { ...config, name };
  throw new HttpError(
    400,
    `Connector name configuration (${config.name}) doesn't match connector name in the URL (${name})`,
  );
}
