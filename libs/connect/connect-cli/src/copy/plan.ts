// The two connectors of a copy. docs/connect/copies-reference.md explains their settings.
import {
  type DatabaseUrl,
  isCaptureName,
  namespaceOf,
  qualifiedTables,
  sourceKeys,
  usageError,
} from "@moldau/admin-kit";

export type Config = Readonly<Record<string, string>> & { readonly name: string };
type Keys = Record<string, string>;

export interface CopyRequest {
  readonly source: DatabaseUrl;
  readonly target: DatabaseUrl;
  readonly name?: string | undefined;
  readonly tables: readonly string[];
}

/** The source is as release 0.5 made it, which `asCapture` completes. Both lack their converters. */
export function planCopy(request: CopyRequest): Record<"source" | "sink", Config> {
  const { source, target } = request;
  const name = request.name ?? `${source.database}-to-${target.database}`.replace(/[^\w-]/g, "_").slice(0, 50);
  if (!isCaptureName(name)) throw usageError("--name must have 1 to 50 letters, digits, hyphens and underscores");
  const placeOf = ({ host, port, database }: DatabaseUrl) =>
    [host.replace(/^(127\.0\.0\.1|\[::1\])$/, "localhost"), port, database].join();
  if (placeOf(source) === placeOf(target)) throw usageError("the source and the target are the same database");

  const isPostgres = source.kind === "postgresql";
  const keepsSchemas = isPostgres && target.kind === "postgresql" && !target.parameters.has("currentSchema");
  const tables = qualifiedTables(request.tables, namespaceOf(source));
  if (!keepsSchemas && new Set(tables.map((table) => table.split(".")[1])).size < new Set(tables).size)
    throw usageError("two of the tables have the same name, and the target has only one schema");
  const query = String(target.parameters);
  return {
    source: {
      name: `${name}-source`,
      ...sourceKeys(source, { name, tables, hasOneSchema: !keepsSchemas }),
      ...(!isPostgres && cascadeKeys(name)),
      "stale.rows.handling.mode": "snapshot",
      "incompatible.schema.handling.mode": "relax",
      "skip.tables.without.key": "true",
      "skipped.operations": "none",
      "tombstones.on.delete": "false",
      "topic.creation.default.partitions": "1",
      "topic.creation.default.replication.factor": "-1",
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
    },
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
