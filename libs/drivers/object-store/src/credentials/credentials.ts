import { readFile } from "node:fs/promises";
import { decodeFile } from "@moldau/base";
import type { HttpClient } from "@moldau/http-client";
import type { AwsConfig } from "../aws/aws-config";
import { ObjectStoreError } from "../object-store-error";

export interface Credentials {
  accessKeyId: string;
  secretAccessKey: string;
  sessionToken?: string;
  /** Milliseconds since the epoch. */
  expiresMs?: number;
  /** Where they come from, for messages. */
  source: string;
}

/** What a source of credentials needs. */
export interface Lookup {
  config: AwsConfig;
  http: HttpClient;
  /** The region of the bucket, in which STS is called. */
  region: string;
  signal: AbortSignal;
}

export function sourceFailure(source: string, problem: string): ObjectStoreError {
  return new ObjectStoreError("credentials", `cannot get credentials from ${source}: ${problem}`);
}

/** Checks the values that a source returned. The expiration is a Date, or a date in ISO 8601. */
export function credentialsOf(
  source: string,
  found: Record<"id" | "secret" | "token" | "expiration", unknown>,
): Credentials {
  const { id, secret } = found;
  const token = found.token || undefined;
  const expiration = found.expiration || undefined;
  // The id and the token are sent in headers.
  const isPrintable = (value: unknown): value is string => typeof value === "string" && /^[ -~]+$/.test(value);
  if (!isPrintable(id) || typeof secret !== "string" || secret === "") {
    throw sourceFailure(source, "the access key id or the secret access key is missing or malformed");
  }
  if (token !== undefined && !isPrintable(token)) throw sourceFailure(source, "the session token is malformed");
  const expiresMs = expiration === undefined ? undefined : new Date(expiration as string).getTime();
  if (Number.isNaN(expiresMs)) throw sourceFailure(source, "the expiration is not a date");
  return { accessKeyId: id, secretAccessKey: secret, sessionToken: token, expiresMs, source };
}

/** Parses a JSON object, and replaces the parser's error, which would quote a text that may be secret. */
export function jsonOf(source: string, text: Buffer | string): Record<string, unknown> {
  try {
    const value: unknown = JSON.parse(text.toString().trim());
    if (typeof value === "object" && value !== null) return value as Record<string, unknown>;
  } catch {
    // Reported below.
  }
  throw sourceFailure(source, "it did not return a JSON object");
}

/** Token files are rotated, so each renewal reads them again. */
export async function readToken(source: string, path: string): Promise<string> {
  try {
    return decodeFile(await readFile(path)).trim();
  } catch (error) {
    throw sourceFailure(source, `cannot read the token file (${(error as Error).message})`);
  }
}
