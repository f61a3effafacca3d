// The target of `moldau connect copy`: a database, or Parquet files in a directory or a bucket. This parses its URL, and
// chooses the connector keys that depend on it.
import { unescape } from "node:querystring";
import { type DatabaseUrl, parseDatabaseUrl, usageError } from "@moldau/admin-kit";

type Keys = Record<string, string>;

interface FileTarget {
  readonly kind: "files";
  /** The last name in its path, for the default name of the copy. */
  readonly label: string;
  /** The connector and its store. */
  readonly keys: Keys;
}

export type Target = DatabaseUrl | FileTarget;

const S3_PARAMETERS: Readonly<Keys> = { region: "s3.region", endpoint: "store.url" };
/** The sink creates these types without being told, which keeps their schemas short. */
const PLAIN_TYPES = "int[248]|(small|big)?serial|text|bool|float[48]|date|uuid|bytea|json";

export function parseTarget(text: string, env: Readonly<Record<string, string | undefined>>): Target {
  if (!/^(file|s3):/i.test(text)) return parseDatabaseUrl(text, "target", env);
  const url = URL.canParse(text) && /^\w+:\/\//.test(text) ? new URL(text) : undefined;
  const isBucket = url?.protocol === "s3:";
  const parameters = [...(url?.searchParams ?? [])];
  const isValid =
    url !== undefined &&
    url.username + url.password + url.port + url.hash === "" &&
    isBucket === (url.hostname !== "") &&
    parameters.every(([name]) => isBucket && Object.hasOwn(S3_PARAMETERS, name));
  if (!isValid)
    throw usageError(
      "a target of files must have the form file:///DIRECTORY or s3://BUCKET/PREFIX?region=REGION&endpoint=URL; set other keys with --sink-config",
    );
  const path = unescape(url.pathname);
  const keys: Keys = isBucket
    ? {
        "connector.class": "io.confluent.connect.s3.S3SinkConnector",
        "s3.bucket.name": url.hostname,
        ...Object.fromEntries(parameters.map(([name, value]) => [S3_PARAMETERS[name]!, value])),
      }
    : // The path is the worker's, which may run on another operating system.
      { "connector.class": "io.moldau.connect.DirectorySinkConnector", directory: path.replace(/^\/(?=[a-z]:)/i, "") };
  return {
    kind: "files",
    label: path.split("/").findLast(Boolean) ?? (url.hostname || "files"),
    keys: { ...keys, "topics.dir": isBucket ? path.replace(/^\/|\/$/g, "") : "" },
  };
}

/** The keys of the sink, and those that the source needs for this target. */
export function targetKeys(
  target: Target,
  { source, name, keepsSchemas }: { source: DatabaseUrl; name: string; keepsSchemas: boolean },
): Record<"source" | "sink", Keys> {
  const isPostgres = source.kind === "postgresql";
  const topics = { "topics.regex": `${name}\\..+` };
  const isolation = { "errors.isolate.partitions": "true" };
  if (target.kind === "files")
    return { source: {}, sink: { ...target.keys, ...topics, ...isolation, ...parquetKeys(name) } };
  const sink = { ...databaseKeys(target, keepsSchemas), ...topics };
  // MySQL and MariaDB do not log the changes that a foreign key's action makes, so the sink must repeat those actions in order.
  if (!isPostgres) {
    const types = target.kind !== "postgresql" && { "column.propagate.source.type": ".*" };
    return { source: { ...cascadeKeys(name), ...types }, sink };
  }
  if (target.kind !== "postgresql") return { source: {}, sink: { ...sink, ...isolation } };
  return {
    source: { "datatype.propagate.source.type": `.*\\.(?!(${PLAIN_TYPES})$)[^.]+` },
    sink: { ...sink, ...isolation, "source.types.enabled": "true" },
  };
}

export function connectionKeysOf(target: DatabaseUrl): Keys {
  const query = String(target.parameters);
  return {
    "connection.url": `jdbc:${target.kind}://${target.host}:${target.port}/${encodeURIComponent(target.database)}${query && `?${query}`}`,
    "connection.user": target.user,
    ...(target.password !== undefined && { "connection.password": target.password }),
  };
}

function databaseKeys(target: DatabaseUrl, keepsSchemas: boolean): Keys {
  return {
    "connector.class": "io.debezium.connector.jdbc.JdbcSinkConnector",
    ...connectionKeysOf(target),
    "table.name.format": keepsSchemas ? "${source.schema}.${source.table}" : "${source.table}",
    "quote.identifiers": "true",
    "insert.mode": "upsert",
    "pk.mode": "record_key",
    "delete.enabled": "true",
    "truncate.enabled": "true",
    "schema.evolution": "basic",
    "constraint.handling.mode": "source",
  };
}

/** One topic keeps the actions of foreign keys in order with the changes of other tables. */
function cascadeKeys(name: string): Keys {
  return {
    "provide.cascade.metadata": "true",
    transforms: "route",
    "transforms.route.type": "org.apache.kafka.connect.transforms.RegexRouter",
    "transforms.route.regex": `${name}\\..+`,
    "transforms.route.replacement": `${name}.changes`,
  };
}

/** A verification waits for the files, and gives up after a minute without one. */
function parquetKeys(name: string): Keys {
  return {
    "format.class": "ParquetFormat",
    "logical.types": "convert",
    "rotate.interval.ms": "30000",
    "rotate.idle.ms": "5000",
    transforms: "rows,folder",
    "transforms.rows.type": "io.moldau.connect.transforms.ChangeRows",
    "transforms.folder.type": "org.apache.kafka.connect.transforms.RegexRouter",
    "transforms.folder.regex": `${name}\\.(.+)`,
    "transforms.folder.replacement": "$1",
  };
}
