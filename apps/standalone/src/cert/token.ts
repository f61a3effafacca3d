import { UsageError } from "@moldau/host";

/** What a new node needs to get its certificate. It is printed once, and good for one certificate. */
export interface Token {
  readonly host: string;
  readonly port: number;
  /** SHA-256 of the CA's certificate, in hex: the new node trusts no other CA. */
  readonly authority: string;
  /**
   * The SHA-256 of the certificate at that port. Clients and nodes also have certificates of the CA, and must not learn the
   * secret.
   */
  readonly inviter: string;
  readonly secret: string;
}

const PREFIX = "moldau1.";

export function formatToken({ host, port, authority, inviter, secret }: Token): string {
  return PREFIX + Buffer.from(JSON.stringify([host, port, authority, inviter, secret])).toString("base64url");
}

/** @throws UsageError */
export function parseToken(text: string): Token {
  try {
    if (!text.startsWith(PREFIX)) throw new Error();
    const parts = JSON.parse(Buffer.from(text.slice(PREFIX.length), "base64url").toString()) as unknown[];
    const [host, port, authority, inviter, secret] = parts;
    if (typeof host !== "string" || typeof port !== "number") throw new Error();
    if (typeof authority !== "string" || typeof inviter !== "string" || typeof secret !== "string") throw new Error();
    return { host, port, authority, inviter, secret };
  } catch {
    throw new UsageError("this token was not created by moldau cert token, or it is incomplete");
  }
}
