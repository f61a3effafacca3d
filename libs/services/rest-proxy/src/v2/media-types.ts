// Version 2 names the format of keys and values in its media types. Source: Versions of kafka-rest.
import { HttpError } from "@moldau/services-kit";

export const formats = ["binary", "json", "avro", "jsonschema", "protobuf"] as const;
export type Format = (typeof formats)[number];

/** Old clients name version 1, or none; their produce requests are the same. */
const kafkaType = new RegExp(`^application/vnd\\.kafka(?:\\.(${formats.join("|")}))?(?:\\.v[12])?\\+json$`);
const generalType = /^(?:application|\*)\/(?:json|\*)$/;

export function mediaTypeOf(format?: Format): string {
  return `application/vnd.kafka.${format === undefined ? "" : `${format}.`}v2+json`;
}

/** The format of a produce request; binary if its type names none. */
export function formatOf(contentType: string | undefined): Format {
  const [type = ""] = typesIn(contentType);
  if (kafkaType.test(type) || generalType.test(type) || type === "application/octet-stream")
    return formatIn(type) ?? "binary";
  const message = `Content-Type must be application/vnd.kafka.FORMAT.v2+json, with one of ${formats.join(", ")}`;
  throw new HttpError(415, message);
}

export function responseTypeFor(accept: string | undefined): string {
  const type = typesIn(accept).find((each) => kafkaType.test(each) || generalType.test(each));
  if (type === undefined) throw new HttpError(406, `Accept must allow ${mediaTypeOf()} or application/json`);
  return type === "application/json" ? type : mediaTypeOf();
}

/** False if the caller accepts records only in other formats. */
export function accepts(accept: string | undefined, format: Format): boolean {
  const named = typesIn(accept).flatMap((type) => formatIn(type) ?? []);
  return named.length === 0 || named.includes(format);
}

function formatIn(type: string): Format | undefined {
  return kafkaType.exec(type)?.[1] as Format | undefined;
}

function typesIn(header: string | undefined): string[] {
  return (header || "*/*").split(",").map((each) => each.split(";")[0]!.trim().toLowerCase());
}
