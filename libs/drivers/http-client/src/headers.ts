import type { IncomingHttpHeaders } from "node:http";

/** The credentials of an HTTP request. The SASL options of the Kafka client also fit this type. */
export type HttpCredentials =
  | { username: string; password: string }
  | { token(): string | Promise<string> }
  | { header: string };

/** The user and the password, or both as `user:password`. */
export function basicAuthorization(...userInfo: string[]): string {
  return `Basic ${Buffer.from(userInfo.join(":")).toString("base64")}`;
}

export async function authorizationHeader(
  credentials: HttpCredentials | undefined,
): Promise<{ authorization?: string }> {
  if (credentials === undefined) return {};
  if ("header" in credentials) return { authorization: credentials.header };
  if ("token" in credentials) return { authorization: `Bearer ${await credentials.token()}` };
  return { authorization: basicAuthorization(credentials.username, credentials.password) };
}

/**
 * Reads the credentials for a schema registry from the configuration keys of Confluent's clients. Source:
 * SchemaRegistryClientConfig.
 * @param sasl the credentials for the cluster, for `SASL_INHERIT`
 */
export function registryCredentials(
  read: (key: string) => string | undefined,
  sasl?: HttpCredentials,
): HttpCredentials | undefined {
  const [token, userInfo, source] = ["bearer.auth.token", "basic.auth.user.info", "basic.auth.credentials.source"].map(
    (key) => read(key),
  );
  if (token) return { token: () => token };
  if (userInfo) return { header: basicAuthorization(userInfo) };
  return source?.toUpperCase() === "SASL_INHERIT" ? sasl : undefined;
}

/** The pause that a response requests, in seconds or as a date (RFC 9110, section 10.2.3). */
export function retryAfterMs({ headers }: { headers: IncomingHttpHeaders }): number | undefined {
  const text = headers["retry-after"] ?? "";
  const ms = /^[\d.]+$/.test(text) ? Number(text) * 1000 : Date.parse(text) - Date.now();
  return ms > 0 ? ms : undefined;
}
