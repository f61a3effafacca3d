import type { Access } from "@moldau/connect";
import type { DatabaseTls } from "@moldau/connectors-kit";
import type { JdbcUrl } from "./jdbc-url";

export const CONNECT_TIMEOUT_MS = 10_000;
export const KEEP_ALIVE_MS = 30_000;

export interface Login extends JdbcUrl {
  readonly host: string;
  readonly port: number;
  readonly user: string;
  readonly password: string;
  readonly tls: DatabaseTls;
  readonly access: Access;
  /** PostgreSQL returns intervals in the form of ISO 8601. */
  readonly hasIsoIntervals: boolean;
  /** Closes the connection, also during a statement. */
  readonly signal: AbortSignal;
}
