import type { Socket } from "node:net";
import { setTimeout as delay } from "node:timers/promises";
import type { ConnectionOptions } from "node:tls";
import { offAbort, onAbort, timerMs } from "@moldau/base";
import type { Context } from "@moldau/connect";
import { checkedSocket } from "@moldau/connectors-kit";
import { Client, type ClientConfig } from "pg";
import type { PostgresConfig } from "../config";
import { codeOf, connectionError, LOCK_NOT_AVAILABLE, NO_TLS } from "./remedies";
import { tlsOptions } from "./tls-options";

/** The server returns this if pg_hba.conf has no entry for the connection, which may depend on TLS. */
const INVALID_AUTHORIZATION = "28000";
const CONNECT_TIMEOUT_MS = 15_000;
/**
 * A statement that waits for a lock holds a snapshot, for which CREATE INDEX CONCURRENTLY waits in turn. It must give up well
 * before `deadlock_timeout`, after which the server may abort the application's statement.
 */
const LOCK_TIMEOUT_MS = 100;
const LOCK_PAUSE_MS = 400;

/** These settings override the settings of the role and the database, on which the text of values would otherwise depend. */
const SESSION_SETTINGS = [
  "DateStyle=ISO",
  "IntervalStyle=iso_8601",
  "TimeZone=UTC",
  "bytea_output=hex",
  "extra_float_digits=3",
  "standard_conforming_strings=on",
  "statement_timeout=0",
  "client_min_messages=warning",
  "idle_in_transaction_session_timeout=0",
  // A policy that would hide rows from the snapshot causes an error instead.
  "row_security=off",
];

/** A server without this setting would reject it among the others. */
const NO_TRANSACTION_TIMEOUT =
  "SELECT set_config('transaction_timeout', '0', false) WHERE current_setting('transaction_timeout', true) <> '0'";

const AS_TEXT = { rowMode: "array", types: { getTypeParser: () => (text: string) => text } } as const;

export type ConnectionKind = "sql" | "replication";

/** A connection that ends when the context's signal is aborted, even in the middle of a statement. */
export class Connection {
  /** @throws an error that names the remedy */
  static async open(context: Context<PostgresConfig>, kind: ConnectionKind = "sql"): Promise<Connection> {
    const mode = context.config["database.sslmode"];
    const tls = mode !== "disable" && (await tlsOptions(context));
    const attempt = (ssl: ConnectionOptions | false) => new Connection(context, kind, ssl).connect();
    try {
      // As in libpq, `allow` tries plain text first and then TLS, and `prefer` does the reverse.
      return await attempt(mode !== "allow" && tls).catch((error: Error) => {
        if (mode === "allow" && codeOf(error) === INVALID_AUTHORIZATION)
          return attempt(tls).catch(() => Promise.reject(error));
        if (mode === "prefer" && error.message === NO_TLS) return attempt(false);
        if (mode === "prefer" && codeOf(error) === INVALID_AUTHORIZATION)
          return attempt(false).catch(() => Promise.reject(error));
        throw error;
      });
    } catch (error) {
      throw connectionError(error, context.config);
    }
  }

  /** Runs `action` on a connection of its own. */
  static async use<T>(
    context: Context<PostgresConfig>,
    kind: ConnectionKind,
    action: (connection: Connection) => Promise<T>,
  ): Promise<T> {
    const connection = await Connection.open(context, kind);
    try {
      return await action(connection);
    } finally {
      await connection.close();
    }
  }

  readonly client: Client;
  /** False after the server or the network has ended the connection. */
  isOpen = true;
  private repeatsIfLocked = true;
  private readonly socket: Socket;
  private readonly abort = (): void => void this.socket.destroy();

  private constructor(
    private readonly context: Context<PostgresConfig>,
    kind: ConnectionKind,
    ssl: ConnectionOptions | false,
  ) {
    const { config, access } = context;
    const [host, port] = [config["database.hostname"], config["database.port"]];
    this.socket = checkedSocket(access, { host, port });
    // The creation of a slot waits for other transactions through their locks, and holds nothing meanwhile.
    const settings = [...SESSION_SETTINGS, `lock_timeout=${kind === "sql" ? LOCK_TIMEOUT_MS : 0}`];
    // For a missing value, the driver would read the worker's environment and its .pgpass file.
    this.client = new Client({
      host,
      port,
      ssl,
      stream: () => this.socket,
      user: config["database.user"],
      password: () => config["database.password"] ?? "",
      database: config["database.dbname"],
      replication: kind === "replication" ? "database" : "false",
      options: settings.map((setting) => `-c ${setting}`).join(" "),
      application_name: `moldau ${context.connectorName}`,
      connectionTimeoutMillis: CONNECT_TIMEOUT_MS,
      keepAlive: true,
      keepAliveInitialDelayMillis: 60_000,
    } as ClientConfig);
    // The running statement is rejected with the same error.
    this.client.on("error", () => (this.isOpen = false));
  }

  /**
   * Runs a statement. Outside a transaction, it is repeated until it gets its locks. A replication connection takes no
   * parameters.
   */
  async query<Row>(sql: string, parameters?: unknown[]): Promise<Row[]> {
    return (await this.repeating(sql, () => this.client.query(sql, parameters))).rows as Row[];
  }

  /** Sends the statements at once, and returns the rows of each, in the text that the stream would have. */
  async texts(statements: readonly string[]): Promise<(string | null)[][][]> {
    const text = statements.join(";");
    const results = await this.repeating(text, () => this.client.query<(string | null)[]>({ ...AS_TEXT, text }));
    return [results].flat().map(({ rows }) => rows);
  }

  /** Works like `texts`, for one statement with parameters. */
  async textRows(text: string, values: unknown[]): Promise<(string | null)[][]> {
    return (await this.repeating(text, () => this.client.query<(string | null)[]>({ ...AS_TEXT, text, values }))).rows;
  }

  /** Runs work that must not wait for the application. It ends with the first statement that gets no lock, and returns undefined. */
  async unlessLocked<T>(work: () => Promise<T>): Promise<T | undefined> {
    const before = this.repeatsIfLocked;
    this.repeatsIfLocked = false;
    try {
      return await work();
    } catch (error) {
      if (codeOf(error) === LOCK_NOT_AVAILABLE) return undefined;
      throw error;
    } finally {
      this.repeatsIfLocked = before;
    }
  }

  /** Closes the connection without waiting for the server, which may be unreachable. */
  async close(): Promise<void> {
    offAbort(this.context.signal, this.abort);
    const ended = this.client.end();
    setImmediate(this.abort);
    await ended;
  }

  private async repeating<T>(sql: string, send: () => Promise<T>): Promise<T> {
    // The status I means idle, outside a transaction.
    const isRepeatable = this.repeatsIfLocked && this.client.getTransactionStatus() === "I" && !/^\s*BEGIN\b/.test(sql);
    for (;;) {
      try {
        return await send();
      } catch (error) {
        if (!isRepeatable || codeOf(error) !== LOCK_NOT_AVAILABLE) throw error;
      }
      await delay(timerMs(LOCK_PAUSE_MS), undefined, { signal: this.context.signal });
    }
  }

  private async connect(): Promise<this> {
    this.context.signal.throwIfAborted();
    onAbort(this.context.signal, this.abort);
    try {
      await this.client.connect();
      await this.client.query(NO_TRANSACTION_TIMEOUT);
      return this;
    } catch (error) {
      offAbort(this.context.signal, this.abort);
      this.abort();
      throw error;
    }
  }
}
