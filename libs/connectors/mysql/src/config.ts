// The keys of Debezium's connectors for MySQL and MariaDB (BinlogConnectorConfig).
import type { ConfigDefinition, ConfigOf, Configurable, Context, SourceContext } from "@moldau/connect";
import { changeCaptureConfig, changeCaptureKeys } from "@moldau/connectors-change-capture";

export type Flavor = "mysql" | "mariadb";

export const mysqlConfig = {
  "database.hostname": { type: "string", required: true, documentation: "The host name or address of the server." },
  "database.port": {
    type: "int",
    default: 3306,
    min: 1,
    max: 65535,
    importance: "high",
    documentation: "The port of the server.",
  },
  "database.user": {
    type: "string",
    required: true,
    documentation: "The account that reads the tables and the binlog.",
  },
  "database.password": { type: "password", importance: "high", documentation: "The password of the account." },
  "database.server.id": {
    type: "long",
    min: 1,
    max: 2 ** 32 - 1,
    documentation:
      "The connector's id as a replica. It must be unique among the server's replicas. The default is random.",
  },
  "database.include.list": {
    type: "list",
    aliases: ["database.whitelist"],
    importance: "high",
    documentation: "Regular expressions for the databases to capture. The default is all but the system databases.",
  },
  "database.exclude.list": {
    type: "list",
    aliases: ["database.blacklist"],
    documentation: "Regular expressions for the databases to leave out.",
  },
  ...changeCaptureConfig,
  "snapshot.mode": {
    type: "string",
    values: [
      ...(["initial", "initial_only", "always", "when_needed", "no_data", "never"] as const),
      ...(["schema_only", "recovery", "schema_only_recovery"] as const),
    ],
    default: "initial",
    documentation:
      "When existing rows are read: at the first start (`initial`; " +
      "`initial_only` does not stream afterwards), at every start (`always`), or also when the stored position is no longer available (`when_needed`). " +
      "`never` starts at the oldest binlog file without a snapshot, and the other values start at the end of the binlog.",
  },
  "snapshot.locking.mode": {
    type: "string",
    values: ["minimal", "minimal_percona", "minimal_percona_no_table_locks", "extended", "none"],
    documentation:
      "With `none`, MySQL is not locked when a snapshot starts, and changes made at that moment can appear twice. " +
      "All other values block writes only until the binlog position is known. The default is `none` if all tables have keys. MariaDB and captures need no lock.",
  },
  "snapshot.initial.incremental": {
    type: "boolean",
    default: false,
    documentation:
      "Whether the first snapshot is incremental, so that changes arrive meanwhile. " +
      "Its events then have the `source.snapshot` `incremental`, and none is marked as the first or the last.",
  },
  "snapshot.lock.timeout.ms": {
    type: "int",
    default: 10_000,
    min: 0,
    importance: "low",
    documentation:
      "How long a snapshot waits for its lock before the task restarts. It also waits that long for a locked table, and then reads it after the others.",
  },
  "time.precision.mode": { ...changeCaptureConfig["time.precision.mode"], default: "adaptive_time_microseconds" },
  "bigint.unsigned.handling.mode": {
    type: "string",
    values: ["long", "precise"],
    default: "long",
    documentation: "Whether `BIGINT UNSIGNED` is an int64 or a decimal. With `long`, a value from 2^63 is an error.",
  },
  "enable.time.adjuster": {
    type: "boolean",
    default: false,
    importance: "low",
    documentation:
      "Whether the years 0 to 69 in dates become 2000 to 2069, and 70 to 99 become 1970 to 1999, as in Debezium.",
  },
  "zero.date.handling.mode": {
    type: "string",
    values: ["substitute"],
    importance: "low",
    documentation:
      "As in Debezium, a date such as `1985-00-00`, or a zero date in a `NOT NULL` column, becomes null, the column's default or the epoch. " +
      "Without this key, its row is a bad record.",
  },
  "include.schema.changes": {
    type: "boolean",
    default: true,
    documentation: "Whether the DDL statements of captured tables are written to the topic named `topic.prefix`.",
  },
  "provide.cascade.metadata": {
    type: "boolean",
    default: false,
    importance: "low",
    documentation:
      "Whether an event that sets off actions of foreign keys names them in a header, for a JDBC sink with `constraint.handling.mode=source`.",
  },
  "include.query": {
    type: "boolean",
    default: false,
    documentation:
      "Whether `source.query` holds the statement that caused a change. It cannot be combined with masked or excluded columns. " +
      "MySQL needs `binlog_rows_query_log_events=ON`.",
  },
  "database.ssl.mode": {
    type: "string",
    values: [
      ...(["disabled", "preferred", "required", "verify_ca", "verify_identity"] as const),
      ...(["disable", "trust", "verify-ca", "verify-full"] as const),
    ],
    default: "preferred",
    documentation:
      "Whether to use TLS, and whether to verify the server's CA (`verify_ca`) and its name (`verify_identity`). " +
      "The last four values are MariaDB's names for `disabled`, `required`, `verify_ca` and `verify_identity`.",
  },
  "database.ssl.truststore": {
    type: "string",
    documentation: "A PEM, PKCS #12 or JKS file with the trusted CAs. The default is the CAs of Node.js.",
  },
  "database.ssl.truststore.password": { type: "password", documentation: "The password of the trust store." },
  "database.ssl.keystore": {
    type: "string",
    documentation: "A PEM, PKCS #12 or JKS file with the client's key and certificate.",
  },
  "database.ssl.keystore.password": { type: "password", documentation: "The password of the key store." },
  "database.allowPublicKeyRetrieval": {
    type: "boolean",
    default: false,
    aliases: ["driver.allowPublicKeyRetrieval"],
    importance: "low",
    documentation: "Without TLS, whether the password may be encrypted with a key that the unverified server provides.",
  },
  "connect.timeout.ms": {
    type: "int",
    default: 30_000,
    min: 1,
    importance: "low",
    documentation: "How long to wait for a connection.",
  },
  "connect.keep.alive.interval.ms": {
    type: "int",
    default: 60_000,
    min: 2000,
    importance: "low",
    documentation: "The task restarts if the server sends neither an event nor a heartbeat for this time.",
  },
} as const satisfies ConfigDefinition;

export const mysqlKeys = {
  otherKeys: changeCaptureKeys.otherKeys,
  ignoredKeys: [
    ...changeCaptureKeys.ignoredKeys,
    ...["binlog.net.*", "connect.keep.alive", "database.jdbc.driver", "database.protocol", "ddl.parser.type"],
    ...["database.connectionTimeZone", "database.serverTimezone", "driver.connectionTimeZone"],
    ...["database.server.id.offset", "gtid.source.filter.dml.events", "min.row.count.to.stream.results", "read.only"],
    ...["binlog.buffer.size", "resolve.create.table.like.schema", "use.nongraceful.disconnect"],
  ],
  unsupportedKeys: {
    ...changeCaptureKeys.unsupportedKeys,

    "connector.adapter": ["mysql", "mariadb"],
    "database.initial.statements": [],
    "event.deserialization.failure.handling.mode": ["fail"],
    "gtid.ignore.on.recovery": ["false"],
    "gtid.source.excludes": [],
    "gtid.source.includes": [],
    "heartbeat.action.query": [],
    "include.schema.comments": ["false"],
    "inconsistent.schema.handling.mode": ["fail"],
  },
} as const satisfies Configurable;

export type MysqlConfig = ConfigOf<typeof mysqlConfig>;
export type ConnectorContext = Context<MysqlConfig>;
export type ReadContext = SourceContext<MysqlConfig>;

export function takesSnapshot(config: MysqlConfig): boolean {
  return ["initial", "initial_only", "always", "when_needed"].includes(config["snapshot.mode"]);
}
