// URLs as RFC 3986 defines them. Unlike the URL class, nothing is normalized, and relative references are valid.
import { excerpt, type Value, ValueError } from "@moldau/rows";
import { checkLength } from "../../values/limits";
import { scalarsOf, strict } from "../definition";

const scalar = scalarsOf("URL");

const REFERENCE =
  /^(?:(?<scheme>[a-z][a-z\d+.-]*):)?(?:\/\/(?<authority>[^/?#]*))?(?<path>[^?#]*)(?:\?(?<query>[^#]*))?(?:#(?<fragment>.*))?$/is;
const AUTHORITY = /^(?:[^@]*@)?(?<host>\[[\da-f:.]+\]|[\w.-]+)(?::(?<port>\d{0,9}))?$/i;
const ILLEGAL = /[\s"<>\\^`{|}\p{Cc}]|%(?![\da-f]{2})/iu;

type Parts = Partial<Record<"scheme" | "host" | "port" | "path" | "query" | "fragment", string>>;

function partsOf(url: string): Parts {
  if (ILLEGAL.test(url)) throw new ValueError(`${excerpt(url)} is not a valid URL`);
  const parts = REFERENCE.exec(url)!.groups!;
  return { ...parts, ...AUTHORITY.exec(parts.authority ?? "")?.groups };
}

function decode(text: string | undefined): string | null {
  try {
    return text === undefined ? null : decodeURIComponent(text);
  } catch {
    throw new ValueError(`${excerpt(text!)} has an invalid escape`);
  }
}

function encode(text: string): string {
  const encoded = encodeURIComponent(text.replace(/\p{Cs}/gu, "?"))
    .replace(/[!'()~]/g, (character) => `%${character.charCodeAt(0).toString(16).toUpperCase()}`)
    .replaceAll("%20", "+");
  checkLength(encoded.length);
  return encoded;
}

function parameter(url: string, name: string): string | null {
  for (const pair of partsOf(url).query?.split("&") ?? []) {
    const [, key, value] = /^([^=]*)(?:=(.*))?$/.exec(pair)!;
    if (decode(key) === name) return decode(value);
  }
  return null;
}

function extract(part: string, description: string, read: (parts: Parts) => Value, returns = "STRING") {
  return scalar(
    `URL_EXTRACT_${part}`,
    description,
    strict("url STRING", returns, (url: string) => read(partsOf(url))),
  );
}

export const urlFunctions = [
  scalar("URL_ENCODE_PARAM", "Encodes a value for a query string.", strict("text STRING", "STRING", encode)),
  scalar(
    "URL_DECODE_PARAM",
    "Decodes a value of a query string.",
    strict("text STRING", "STRING", (text: string) => decode(text.replaceAll("+", " "))),
  ),
  extract("PROTOCOL", "The scheme of a URL.", ({ scheme }) => scheme ?? null),
  extract("HOST", "The host of a URL.", ({ host }) => host ?? null),
  extract("PORT", "The port of a URL, if it names one.", ({ port }) => (port ? Number(port) : null), "INT"),
  extract("PATH", "The decoded path of a URL.", ({ path }) => decode(path)),
  extract("QUERY", "The decoded query string of a URL.", ({ query }) => decode(query)),
  extract("FRAGMENT", "The decoded fragment of a URL.", ({ fragment }) => decode(fragment)),
  scalar(
    "URL_EXTRACT_PARAMETER",
    "The decoded value of a parameter in the query string of a URL.",
    strict("url STRING, name STRING", "STRING", parameter),
  ),
];
