// The two connectors of a copy. docs/connect/copies.md explains their settings.
import { usageError } from "@moldau/admin-kit";
import type { DatabaseUrl } from "./database-url";

export type Config = Readonly<Record<string, string>> & { readonly name: string };
type Keys = Record<string, string>;

export interface CopyRequest {
  readonly source: DatabaseUrl;
  readonly target: DatabaseUrl;
  readonly name?: string | undefined;
  readonly tables: readonly string[];
}

/** They need no registry. Compression removes most of the repeated schemas. */
const CONVERTERS = {
  "key.converter": "org.apache.kafka.connect.json.JsonConverter",
  "value.converter": "org.apache.kafka.connect.json.JsonConverter",
};
const MYSQL_TLS_MODES: Readonly<Keys> = { prefer: "preferred", require: "required" };

const escaped = (name: string): string => name.replace(/[$()*+,.?[\\\]^{|}]/g, "\\$&");

export function planCopy(request: CopyRequest): Record<"source" | "sink", Config> {
  const { source, target } = request;
  const name = request.name ?? `${source.database}-to-${target.database}`.replace(/[^\w-]/g, "_").slice(0, 50);
  if (!/^[\w-]{1,50}$/.test(name))
    throw usageError("--name must have 1 to 50 letters, digits, hyphens and underscores");
  const placeOf = ({ host, port, database }: DatabaseUrl) =>
    [host.replace(/^(127\.0\.0\.1|\[::1\])$/, "localhost"), port, database].join();
  if (placeOf(source) === placeOf(target)) throw usageError("the source and the target are the same database");

  const isPostgres = source.kind === "postgresql";
  const keepsSchemas = isPostgres && target.kind === "postgresql" && !target.parameters.has("currentSchema");
  const namespace = isPostgres ? (source.parameters.get("currentSchema") ?? "public") : source.database;
  const tables = request.tables.map((table) => (table.includes(".") ? table : `${namespace}.${table}`));
  if (!keepsSchemas && new Set(tables.map((table) => table.split(".")[1])).size < new Set(tables).size)
    throw usageError("two of the tables have the same name, and the target has only one schema");
  const hasOneSchema = tables.length === 0 && (!keepsSchemas || source.parameters.has("currentSchema"));
  const query = String(target.parameters);
  return {
    source: {
      name: `${name}-source`,
      ...(isPostgres ? postgresKeys(source, name) : mysqlKeys(source, name)),
      "database.hostname": source.host.replace(/^\[|\]$/g, ""),
      "database.port": source.port,
      "database.user": source.user,
      ...(source.password !== undefined && { "database.password": source.password }),
      ...tlsKeys(source),
      "topic.prefix": name,
      ...(isPostgres && hasOneSchema && { "schema.include.list": escaped(namespace) }),
      ...(tables.length > 0 && { "table.include.list": tables.map(escaped).join() }),
      "stale.rows.handling.mode": "snapshot",
      "incompatible.schema.handling.mode": "relax",
      "skip.tables.without.key": "true",
      "skipped.operations": "none",
      "tombstones.on.delete": "false",
      "topic.creation.default.partitions": "1",
      "topic.creation.default.replication.factor": "-1",
      "producer.override.compression.type": "lz4",
      ...CONVERTERS,
    },
    sink: {
      name: `${name}-sink`,
      "connector.class": "io.debezium.connector.jdbc.JdbcSinkConnector",
      "connection.url": `jdbc:${target.kind}://${target.host}:${target.port}/${encodeURIComponent(target.database)}${query && `?${query}`}`,
      "connection.user": target.user,
      ...(target.password !== undefined && { "connection.password": target.password }),
      "topics.regex": `${name}\\..+`,
      "table.name.format": keepsSchemas ? "${source.schema}.${source.table}" : "${source.table}",
      "quote.identifiers": "true",
      "insert.mode": "upsert",
      "pk.mode": "record_key",
      "delete.enabled": "true",
      "truncate.enabled": "true",
      "schema.evolution": "basic",
      "constraint.handling.mode": "source",
      ...CONVERTERS,
    },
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
    "status.update.interval.ms": "2000",
  };
}

/** One topic keeps the actions of foreign keys in order with the changes of other tables. */
function mysqlKeys({ kind, database }: DatabaseUrl, name: string): Keys {
  return {
    "connector.class": `io.debezium.connector.${kind === "mysql" ? "mysql.MySql" : "mariadb.MariaDb"}Connector`,
    "database.include.list": escaped(database),
    "include.schema.changes": "false",
    "provide.cascade.metadata": "true",
    "bigint.unsigned.handling.mode": "precise",
    "enable.time.adjuster": "false",
    transforms: "route",
    "transforms.route.type": "org.apache.kafka.connect.transforms.RegexRouter",
    "transforms.route.regex": `${name}\\..+`,
    "transforms.route.replacement": `${name}.changes`,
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
      throw usageError(`the source's parameter ${name} is not supported; set the connector's key with --source-config`);
  }
  return keys;
}

/** A file for `moldau apply`. */
export async function resourceOf({ name, "connector.class": className, ...config }: Config): Promise<string> {
  const { stringify } = await import("yaml");
  return stringify({
    apiVersion: "moldau/v1",
    kind: "KafkaConnector",
    metadata: { name },
    spec: { class: className, config },
  });
}
