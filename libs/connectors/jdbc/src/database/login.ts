import type { Access } from "@moldau/connect";
import type { JdbcUrl } from "./jdbc-url";

export const CONNECT_TIMEOUT_MS = 10_000;
export const KEEP_ALIVE_MS = 30_000;

export interface Login extends JdbcUrl {
  readonly user: string;
  readonly password: string;
  readonly pem: Readonly<Record<"ca" | "cert" | "key", string | undefined>>;
  readonly access: Access;
  /** Closes the connection, also during a statement. */
  readonly signal: AbortSignal;
}

export function verifiesCertificate({ tlsMode, pem }: Login): boolean {
  // As in libpq, `require` verifies the certificate if a CA is given.
  return tlsMode.startsWith("verify") || (tlsMode === "require" && pem.ca !== undefined);
}
