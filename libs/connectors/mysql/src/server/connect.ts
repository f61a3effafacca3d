import { ConfigError, errorKindOf } from "@moldau/connect";
import { checkedSocket } from "@moldau/connectors-kit";
import { createConnection, type SslOptions } from "mysql2";
import type { ConnectorContext, MysqlConfig } from "../config";
import { Connection } from "./connection";
import { Errno, hasErrno } from "./packets";
import { tlsOptions } from "./tls-options";

/**
 * These settings make values independent of the server's time zone and SQL mode. The timeouts are the largest that Windows
 * servers accept: a paused task reads nothing.
 */
const SESSION_SETTINGS = [
  "SET NAMES utf8mb4, time_zone = '+00:00', sql_mode = '', autocommit = 1, sql_select_limit = 18446744073709551615,",
  "wait_timeout = 2147483, net_write_timeout = 2147483",
].join(" ");

/** @throws ConfigError with the remedy */
export async function connect(context: ConnectorContext): Promise<Connection> {
  try {
    return await open(context, await tlsOptions(context)).catch((error: unknown) => {
      const isOptional = context.config["database.ssl.mode"] === "preferred";
      if (isOptional && codeOf(error) === "HANDSHAKE_NO_SSL_SUPPORT") return open(context, undefined);
      throw error;
    });
  } catch (error) {
    throw errorKindOf(error) === undefined ? explain(error as Error, context.config) : error;
  }
}

async function open({ config, access, signal }: ConnectorContext, ssl: SslOptions | undefined): Promise<Connection> {
  const host = config["database.hostname"];
  const port = config["database.port"];
  signal.throwIfAborted();
  const socket = checkedSocket(access, { host, port }).connect().setNoDelay().setKeepAlive(true, 30_000);
  const abort = (): void => void socket.destroy();
  signal.addEventListener("abort", abort);
  try {
    const driver = createConnection({
      stream: socket,
      host,
      port,
      user: config["database.user"],
      password: config["database.password"],
      allowPublicKeyRetrieval: config["database.allowPublicKeyRetrieval"],
      connectTimeout: config["connect.timeout.ms"],
      flags: ["-LOCAL_FILES", "-CLIENT_QUERY_ATTRIBUTES"],
      dateStrings: true,
      supportBigNumbers: true,
      ...(ssl && { ssl }),
    });
    await new Promise((resolve, reject) => driver.on("connect", resolve).on("error", reject));
    const connection = new Connection(driver, signal);
    await connection.query(SESSION_SETTINGS);
    return connection;
  } catch (error) {
    socket.destroy();
    throw error;
  } finally {
    signal.removeEventListener("abort", abort);
  }
}

function codeOf(error: unknown): string | undefined {
  return (error as { code?: string }).code;
}

function explain(cause: Error, config: MysqlConfig): Error {
  const server = `${config["database.hostname"]}:${config["database.port"]}`;
  const reason = (cause.message || (codeOf(cause) ?? "")).replace(/\.$/, "");
  const invalid = (key: string, remedy: string): Error =>
    new ConfigError(`Cannot connect to ${server}: ${reason}. ${remedy}`, { key, cause });

  if (hasErrno(cause, Errno.accessDenied, Errno.hostNotPrivileged)) {
    const remedy =
      "Check database.user and database.password, and the hosts and TLS options that the account requires.";
    return invalid("database.user", remedy);
  }
  if (hasErrno(cause, Errno.secureTransportRequired)) {
    return invalid("database.ssl.mode", "Set database.ssl.mode to required or verify_identity.");
  }
  switch (codeOf(cause)) {
    case "HANDSHAKE_NO_SSL_SUPPORT":
      return invalid("database.ssl.mode", "Enable TLS on the server, or set database.ssl.mode to disabled.");
    case "HANDSHAKE_SSL_ERROR":
      return invalid(
        "database.ssl.truststore",
        "Check database.ssl.truststore and the names in the server's certificate.",
      );
    default:
      return /public ?key/i.test(reason)
        ? invalid("database.ssl.mode", "Use TLS, or set database.allowPublicKeyRetrieval to true.")
        : new UnreachableError(`Cannot connect to ${server}: ${reason}.`, { cause });
  }
}

/** The server cannot be reached. It may be back soon, so only validation turns this into an error of the configuration. */
export class UnreachableError extends Error {}
