// Derives the configuration of a Debezium-compatible change capture connector from a database's URL, for `moldau capture` and
// `moldau connect copy`.
import { usageError } from "../errors";
import type { DatabaseUrl } from "./database-url";

type Keys = Record<string, string>;

const MYSQL_TLS_MODES: Readonly<Keys> = { prefer: "preferred", require: "required" };

const escaped = (name: string): string => name.replace(/[$()*+,.?[\\\]^{|}]/g, "\\$&");

/** Whether a name is valid for a capture. The name is also the prefix of the topics, and a part of the slot's name. */
export function isCaptureName(name: string): boolean {
  return /^[\w-]{1,50}$/.test(name);
}

/** The schema or database of the tables whose names lack one. */
export function namespaceOf({ kind, database, parameters }: DatabaseUrl): string {
  return kind === "postgresql" ? (parameters.get("currentSchema") ?? "public") : database;
}

export function qualifiedTables(tables: readonly string[], namespace: string): string[] {
  return tables.map((table) => (table.includes(".") ? table : `${namespace}.${table}`));
}

/** The value of `table.include.list`. */
export function tableList(tables: readonly string[], namespace: string): string {
  return qualifiedTables(tables, namespace).map(escaped).join();
}

export function connectionKeys(source: DatabaseUrl): Keys {
  return {
    "database.hostname": source.host.replace(/^\[|\]$/g, ""),
    "database.port": source.port,
    "database.user": source.user,
    ...(source.password !== undefined && { "database.password": source.password }),
    ...tlsKeys(source),
  };
}

/**
 * Returns the configuration of a source connector for a database. It names the encodings, so that they do not depend on the
 * release that has created the connector. If `tables` is empty, the connector reads all tables.
 */
export function sourceKeys(
  source: DatabaseUrl,
  { name, tables, hasOneSchema = false }: { name: string; tables: readonly string[]; hasOneSchema?: boolean },
): Keys {
  const isPostgres = source.kind === "postgresql";
  const wantsOneSchema = hasOneSchema || source.parameters.has("currentSchema");
  const filtersBySchema = isPostgres && tables.length === 0 && wantsOneSchema;
  return {
    ...(isPostgres ? postgresKeys(source, name) : mysqlKeys(source)),
    ...connectionKeys(source),
    "topic.prefix": name,
    ...(filtersBySchema && { "schema.include.list": escaped(namespaceOf(source)) }),
    ...(tables.length > 0 && { "table.include.list": tableList(tables, namespaceOf(source)) }),
    "producer.override.compression.type": "lz4",
  };
}

function postgresKeys({ database }: DatabaseUrl, name: string): Keys {
  const slot = `moldau_${name.toLowerCase().replaceAll("-", "_")}`;
  return {
    "connector.class": "io.debezium.connector.postgresql.PostgresConnector",
    "database.dbname": database,
    "slot.name": slot,
    "publication.name": slot,
    "publication.autocreate.mode": "filtered",
    "publish.via.partition.root": "true",
    "interval.handling.mode": "string",
    "varbit.handling.mode": "string",
    "timetz.handling.mode": "offset",
    "include.unknown.datatypes": "true",
    // Without this key, events would not distinguish these types from text, whose values compare differently.
    "datatype.propagate.source.type": ".*\\.(citext|bpchar|inet|cidr)",
    "status.update.interval.ms": "2000",
  };
}

function mysqlKeys({ kind, database }: DatabaseUrl): Keys {
  return {
    "connector.class": `io.debezium.connector.${kind === "mysql" ? "mysql.MySql" : "mariadb.MariaDb"}Connector`,
    "database.include.list": escaped(database),
    "include.schema.changes": "false",
    "bigint.unsigned.handling.mode": "precise",
    "enable.time.adjuster": "false",
  };
}

function tlsKeys({ kind, parameters }: DatabaseUrl): Keys {
  const isPostgres = kind === "postgresql";
  const keys: Keys = {};
  for (const [name, value] of parameters) {
    if (isPostgres && /^ssl(mode|rootcert|cert|key|password)$/.test(name)) keys[`database.${name}`] = value;
    else if (!isPostgres && /^ssl-?mode$/i.test(name)) keys["database.ssl.mode"] = MYSQL_TLS_MODES[value] ?? value;
    else if (!isPostgres && name === "sslrootcert") keys["database.ssl.truststore"] = value;
    else if (!isPostgres && name === "allowPublicKeyRetrieval") keys[`database.${name}`] = value;
    else if (!isPostgres || name !== "currentSchema")
      throw usageError(`the source's parameter ${name} is not supported; set the connector's key instead`);
  }
  return keys;
}
