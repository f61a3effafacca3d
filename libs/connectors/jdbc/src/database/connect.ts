import { ConfigError, type ConfigOf, type Context, errorKindOf, RetriableError } from "@moldau/connect";
import { databaseTls } from "@moldau/connectors-kit";
import { zoneOf } from "@moldau/rows";
import type { Database } from "./database";
import { parseJdbcUrl } from "./jdbc-url";
import type { Login } from "./login";

export const connectionKeys = {
  "connection.url": {
    type: "string",
    required: true,
    group: "Connection",
    documentation: "`jdbc:postgresql://HOST:PORT/DATABASE`, or the same with `mysql` or `mariadb`.",
  },
  "connection.user": {
    type: "string",
    aliases: ["connection.username"],
    importance: "high",
    group: "Connection",
    documentation: "The database user.",
  },
  "connection.password": {
    type: "password",
    importance: "high",
    group: "Connection",
    documentation: "The user's password.",
  },
  "db.timezone": {
    type: "string",
    default: "UTC",
    aliases: ["database.time_zone", "use.time.zone"],
    importance: "low",
    group: "Connection",
    documentation: "The zone of timestamp columns that have none.",
    check(id: string) {
      try {
        return void zoneOf(id);
      } catch {
        return "The value must be a time zone, such as Europe/Prague.";
      }
    },
  },
} as const;

/** The worker retries, and a task has one connection. */
export const ignoredConnectionKeys = [
  "connection.attempts",
  "connection.backoff.ms",
  "connection.pool.*",
  "dialect.name",
];

/** Statements that return a row if the server is read-only, as a replica is. */
const READ_ONLY = {
  postgresql: "SELECT WHERE current_setting('transaction_read_only')::bool",
  mysql: "SELECT 1 FROM DUAL WHERE @@read_only",
};

export type ConnectionContext = Context<ConfigOf<typeof connectionKeys>>;

/** Connects, and loads the driver on first use. With `writes` and several hosts, it uses the first host that is not read-only. */
export async function connect(
  { config, access, signal, log }: ConnectionContext,
  { writes = false, hasIsoIntervals = false } = {},
): Promise<Database> {
  const url = parseJdbcUrl(config["connection.url"]);
  for (const name of url.unusedParameters) log.warn(`The parameter ${name} of connection.url has no effect in Moldau.`);
  const user = config["connection.user"] || url.user;
  if (!user) throw new ConfigError("Set connection.user.", { key: "connection.user" });
  const login: Omit<Login, "host" | "port"> = {
    ...url,
    database: url.database || (url.dialect === "postgresql" ? user : ""),
    user,
    password: config["connection.password"] ?? url.password ?? "",
    tls: await databaseTls(access, url.tlsMode, url.tlsFiles),
    hasIsoIntervals,
    access,
    signal,
  };
  const open =
    url.dialect === "postgresql"
      ? (await import("./postgresql.js")).connectPostgresql
      : (await import("./mysql.js")).connectMysql;
  const needsPrimary = url.needsPrimary || (writes && url.servers.length > 1);
  const outages: Error[] = [];
  for (const server of url.servers) {
    let database: Database | undefined;
    try {
      database = await open({ ...login, ...server });
      if (needsPrimary && (await database.execute(READ_ONLY[url.dialect])) > 0)
        throw new RetriableError(`${server.host}:${server.port} is read-only.`);
      return database;
    } catch (error) {
      database?.close();
      if (errorKindOf(error) !== "retriable" || signal.aborted) throw error;
      outages.push(error as Error);
    }
  }
  throw new RetriableError(outages.map(({ message }) => message).join(" "), { cause: outages[0] });
}

/** Connects for validation, where an unreachable database is an error of the configuration. */
export async function withDatabase<T>(context: ConnectionContext, use: (database: Database) => Promise<T>): Promise<T> {
  const database = await connect(context).catch((cause: Error) => {
    throw errorKindOf(cause) === "config" ? cause : new ConfigError(cause.message, { cause, key: "connection.url" });
  });
  try {
    return await use(database);
  } finally {
    database.close();
  }
}
