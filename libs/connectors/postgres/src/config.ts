// The keys of Debezium's PostgresConnectorConfig.
import type { ConfigDefinition, ConfigOf, Configurable } from "@moldau/connect";
import { changeCaptureConfig, changeCaptureKeys } from "@moldau/connectors-change-capture";

export const postgresConfig = {
  "database.hostname": {
    type: "string",
    required: true,
    check: (host) => (/^[\w.:%-]+$/.test(host) ? undefined : "The value must be one host name or IP address."),
    documentation: "The host name or IP address of the server. A connection pooler cannot relay replication.",
  },
  "database.port": {
    type: "int",
    default: 5432,
    min: 1,
    max: 65_535,
    importance: "high",
    documentation: "The port of the server.",
  },
  "database.user": {
    type: "string",
    required: true,
    documentation: "A role with the REPLICATION attribute, and SELECT permission on the captured tables.",
  },
  "database.password": { type: "password", importance: "high", documentation: "The password of the role." },
  "database.dbname": { type: "string", required: true, documentation: "The database to capture." },
  ...changeCaptureConfig,
  "datatype.propagate.source.type": {
    ...changeCaptureConfig["datatype.propagate.source.type"],
    // Events would otherwise not distinguish these types from text, whose values compare differently.
    default: [".*\\.bpchar", ".*\\.citext", ".*\\.inet", ".*\\.cidr"],
  },
  "schema.include.list": {
    type: "list",
    aliases: ["schema.whitelist"],
    documentation: "Regular expressions for the schemas to capture. The default is all schemas.",
  },
  "schema.exclude.list": {
    type: "list",
    aliases: ["schema.blacklist"],
    documentation: "Regular expressions for the schemas to leave out.",
  },
  "plugin.name": {
    type: "string",
    values: ["pgoutput"],
    default: "pgoutput",
    importance: "low",
    documentation: "The output plug-in of the replication slot.",
  },
  "slot.name": {
    type: "string",
    default: "debezium",
    importance: "high",
    check: (name) =>
      /^[a-z\d_]{1,63}$/.test(name) ? undefined : "Use 1 to 63 lowercase letters, digits and underscores.",
    documentation: "The replication slot. Each connector on a server needs its own.",
  },
  "slot.drop.on.stop": {
    type: "boolean",
    default: false,
    importance: "low",
    documentation: "Whether to drop the slot when the task stops. It is for tests, because later changes are lost.",
  },
  "slot.failover": {
    type: "boolean",
    default: false,
    documentation: "Whether a new slot is synchronized to standby servers. It needs PostgreSQL 17.",
  },
  "offset.mismatch.strategy": {
    type: "string",
    values: ["trust_offset", "trust_slot", "trust_greater_lsn", "no_validation"],
    default: "trust_offset",
    documentation:
      "If the slot is ahead of the stored offset, `trust_offset` fails the task. The other values skip to the slot's position.",
  },
  "publication.name": {
    type: "string",
    default: "dbz_publication",
    check: (name) => (name !== "" && Buffer.byteLength(name) < 64 ? undefined : "The name must have 1 to 63 bytes."),
    documentation: "The publication that selects the tables whose changes the server sends.",
  },
  "publication.autocreate.mode": {
    type: "string",
    values: ["all_tables", "filtered", "no_tables", "disabled"],
    documentation:
      "How a missing publication is created. `filtered` publishes the captured tables, and keeps the list up to date. " +
      "The default is like `filtered`, but changes no publication that you have created, and leaves out a table whose updates would then fail.",
  },
  "publish.via.partition.root": {
    type: "boolean",
    default: false,
    documentation: "Whether a new publication reports the changes of partitions as changes of the partitioned table.",
  },
  "use.unique.index": {
    type: "boolean",
    default: false,
    documentation:
      "Whether the connector makes a unique index of NOT NULL columns the replica identity, and so the key, of each table that has no primary key.",
  },
  "database.sslmode": {
    type: "string",
    values: ["disable", "allow", "prefer", "require", "verify-ca", "verify-full"],
    default: "prefer",
    documentation: "Whether to use TLS, as in libpq. Only `verify-full` checks both the certificate and the host name.",
  },
  "database.sslrootcert": {
    type: "string",
    documentation: "A PEM file with the trusted CAs. The default is the CAs that Node.js trusts.",
  },
  "database.sslcert": { type: "string", documentation: "A PEM file with the client's certificate." },
  "database.sslkey": {
    type: "string",
    documentation:
      "The client's private key, in PEM or PKCS #8 DER, or a `.p12` file with the key and the certificate.",
  },
  "database.sslpassword": { type: "password", documentation: "The password of `database.sslkey`." },
  "hstore.handling.mode": {
    type: "string",
    values: ["json", "map"],
    default: "json",
    importance: "low",
    documentation: "How `hstore` columns are represented.",
  },
  "interval.handling.mode": {
    type: "string",
    values: ["numeric", "string"],
    default: "string",
    importance: "low",
    documentation:
      "How intervals are represented: exactly in ISO 8601, or as in Debezium in microseconds, with 30.4375 days to a month.",
  },
  "varbit.handling.mode": {
    type: "string",
    values: ["bytes", "string"],
    default: "string",
    importance: "low",
    documentation: "How `bit varying` columns are represented. Debezium's `bytes` lose the length of each value.",
  },
  "timetz.handling.mode": {
    type: "string",
    values: ["utc", "offset"],
    default: "offset",
    importance: "low",
    documentation: "Whether `timetz` values are converted to UTC, as in Debezium, or keep their offsets.",
  },
  "money.fraction.digits": {
    type: "int",
    default: 2,
    min: 0,
    max: 10,
    importance: "low",
    documentation: "The scale of `money` columns.",
  },
  "include.unknown.datatypes": {
    type: "boolean",
    documentation:
      "Without this key, a column of another type has its text. As in Debezium, `true` selects the bytes of that text, and `false` leaves the column out.",
  },
  "exact.types": {
    type: "boolean",
    default: true,
    importance: "low",
    documentation:
      "With `false`, schemas do not name `money`, ranges and other types that look like text, and arrays lose their bounds, as in Debezium. Outside a capture, a `numeric` then also loses its trailing zeros, and events lack the generated columns that the server does not send.",
  },
  "unavailable.value.placeholder": {
    type: "string",
    default: "__debezium_unavailable_value",
    aliases: ["toasted.value.placeholder"],
    check: (text) =>
      /^hex:(?!([\da-f]{2})+$)/i.test(text) ? "Pairs of hexadecimal digits must follow hex:." : undefined,
    documentation: "Replaces a large (TOAST) value that an update did not change. The prefix `hex:` introduces bytes.",
  },
  "message.prefix.include.list": {
    type: "list",
    importance: "low",
    documentation:
      "Regular expressions for the prefixes of the logical decoding messages to capture. The default is all.",
  },
  "message.prefix.exclude.list": {
    type: "list",
    importance: "low",
    documentation: "Regular expressions for the prefixes of the logical decoding messages to leave out.",
  },
  "heartbeat.action.query": {
    type: "string",
    importance: "low",
    documentation: "A statement that runs with each heartbeat. The slot advances without it.",
  },
  "status.update.interval.ms": {
    type: "int",
    default: 10_000,
    min: 10,
    importance: "low",
    documentation:
      "How often the connector reports to the server, and advances its offset while the captured tables are idle.",
  },
} as const satisfies ConfigDefinition;

export type PostgresConfig = ConfigOf<typeof postgresConfig>;

/** Whether events have the scales of numerics, and all generated columns. */
export function keepsAllValues(config: Pick<PostgresConfig, "capture" | "exact.types">): boolean {
  return config.capture || config["exact.types"];
}

export const postgresKeys = {
  otherKeys: changeCaptureKeys.otherKeys,
  ignoredKeys: [
    ...changeCaptureKeys.ignoredKeys,
    "database.query.timeout.ms",
    "database.tcpKeepAlive",
    "include.schema.changes",
    "lsn.flush.timeout.*",
    "read.only",
    "schema.refresh.mode",
    "slot.max.retries",
    "slot.retry.delay.ms",
    "snapshot.isolation.mode",
    "snapshot.lock.timeout.ms",
    "snapshot.locking.mode",
  ],
  unsupportedKeys: {
    ...changeCaptureKeys.unsupportedKeys,
    "database.initial.statements": [],
    "database.sslfactory": [],
    "flush.lsn.source": ["true"],
    "include.schema.comments": ["false"],
    "lsn.flush.mode": ["connector", "connector_and_driver"],
    "replica.identity.autoset.values": [],
    "slot.stream.params": [],
    "snapshot.query.mode": ["select_all"],
    "unavailable.value.handling.mode": ["reselect"],
    "xmin.fetch.interval.ms": ["0"],
  },
} as const satisfies Configurable;
