// Adds the remedy to errors of the server and the network. The codes are those of PostgreSQL's appendix A.
import { ConfigError, errorKindOf } from "@moldau/connect";
import type { PostgresConfig } from "../config";

const SqlState = {
  invalidPassword: "28P01",
  invalidAuthorization: "28000",
  unknownDatabase: "3D000",
  insufficientPrivilege: "42501",
  undefinedObject: "42704",
  tooManyConnections: "53300",
} as const;

export const NO_TLS = "The server does not support SSL connections";

export function codeOf(error: unknown): string | undefined {
  return (error as { code?: string } | undefined)?.code;
}

/** A ConfigError if a setting is at fault. Otherwise an error of no kind, after which the worker restarts the task. */
export function connectionError(cause: unknown, config: PostgresConfig): Error {
  if (errorKindOf(cause)) return cause as Error;
  const code = codeOf(cause) ?? "";
  const reason = (cause as Error).message || code;
  const problem = `The connection to PostgreSQL at ${config["database.hostname"]}:${config["database.port"]} failed: ${reason}.`;
  const wrong = (key: keyof PostgresConfig, remedy: string) => new ConfigError(`${problem} ${remedy}`, { key, cause });

  if (code === SqlState.invalidPassword || reason.startsWith("SASL"))
    return wrong("database.password", "Check database.user and database.password.");
  if (code === SqlState.invalidAuthorization)
    return wrong("database.user", "Check database.user, database.sslmode and the server's pg_hba.conf.");
  if (code === SqlState.unknownDatabase) return wrong("database.dbname", "Check database.dbname.");
  if (code === SqlState.insufficientPrivilege) {
    return wrong(
      "database.user",
      "The role needs the CONNECT permission and the REPLICATION attribute (ALTER ROLE … REPLICATION).",
    );
  }
  if (reason === NO_TLS)
    return wrong("database.sslmode", "Set ssl = on in postgresql.conf, or change database.sslmode.");
  if (code === "ERR_TLS_CERT_ALTNAME_INVALID") {
    return wrong(
      "database.hostname",
      "Use a host name from the server's certificate, or set database.sslmode to verify-ca.",
    );
  }
  if (/CERT|UNABLE_TO_VERIFY/.test(code)) {
    return wrong("database.sslrootcert", "Set database.sslrootcert to the CA that signed the server's certificate.");
  }
  const remedy =
    code === SqlState.tooManyConnections
      ? "Close other connections, or raise max_connections and max_wal_senders."
      : "Check database.hostname and database.port, and that the server is running.";
  return new Error(`${problem} ${remedy}`, { cause });
}

/** Describes an error of a running task. The driver's messages do not say which connection they are about. */
export function taskError(cause: unknown, config: PostgresConfig): unknown {
  const { message, detail, severity } = cause as Error & { detail?: string; severity?: string };
  const code = codeOf(cause) ?? "";
  // These are Node's socket errors such as ECONNRESET, connection exceptions (08), and a shutdown of the server (57P0).
  if (/^(E[A-Z]{3,}|08...|57P0.)$/.test(code) || /^Connection terminated|connection error/.test(message)) {
    const server = `${config["database.hostname"]}:${config["database.port"]}`;
    return new Error(`The connection to PostgreSQL at ${server} was lost: ${message}.`, { cause });
  }
  if (severity === undefined) return cause;
  const problem = `PostgreSQL reported an error: ${message}.${detail ? ` ${detail}` : ""}`;
  if (code === SqlState.insufficientPrivilege)
    return new ConfigError(`${problem} Grant the permission to ${config["database.user"]}.`, { cause });
  if (isPublicationLost(cause, config)) return missingPublication(problem, cause);
  return new Error(problem, { cause });
}

class MissingPublicationError extends ConfigError {}

/**
 * Whether the slot has a change from a time at which the publication did not exist. The server can never decode such a change.
 */
export function isPublicationLost(error: unknown, config: PostgresConfig): boolean {
  if (error instanceof MissingPublicationError) return true;
  return codeOf(error) === SqlState.undefinedObject && (error as Error).message.includes(config["publication.name"]);
}

export function missingPublication(problem: string, cause?: unknown): ConfigError {
  const remedy = "A publication must be older than its slot. Drop the slot, and reset the connector's offsets.";
  return new MissingPublicationError(`${problem} ${remedy}`, { cause });
}

export const LOCK_NOT_AVAILABLE = "55P03";
