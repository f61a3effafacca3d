// Plans the two connectors of `moldau connect copy`: a change capture source for the database, and a sink for the target.
// docs/connect/copies-reference.md explains their settings.
import {
  type DatabaseUrl,
  isCaptureName,
  namespaceOf,
  qualifiedTables,
  type Session,
  sourceKeys,
  usageError,
} from "@moldau/admin-kit";
import { note } from "../capture/waiting";
import { type Target, targetKeys } from "./target";

export type Config = Readonly<Record<string, string>> & { readonly name: string };

export interface CopyRequest {
  readonly source: DatabaseUrl;
  readonly target: Target;
  readonly name?: string | undefined;
  readonly tables: readonly string[];
}

/** Returns the basic configurations of a copy's source and sink. `configsOf` later adds their converters and the user's keys. */
export function planCopy(request: CopyRequest): Record<"source" | "sink", Config> {
  const { source, target } = request;
  const isFiles = target.kind === "files";
  const name =
    request.name ??
    `${source.database}-to-${isFiles ? target.label : target.database}`.replace(/[^\w-]/g, "_").slice(0, 50);
  if (!isCaptureName(name)) throw usageError("--name must have 1 to 50 letters, digits, hyphens and underscores");
  const placeOf = ({ host, port, database }: DatabaseUrl) =>
    [host.replace(/^(127\.0\.0\.1|\[::1\])$/, "localhost"), port, database].join();
  if (!isFiles && placeOf(source) === placeOf(target))
    throw usageError("the source and the target are the same database");

  const isPostgres = source.kind === "postgresql";
  const targetHasSchemas = target.kind === "postgresql" && !target.parameters.has("currentSchema");
  // Otherwise, all tables go into one schema of the target.
  const keepsSchemas = isFiles || (isPostgres && targetHasSchemas);
  const tables = qualifiedTables(request.tables, namespaceOf(source));
  if (!keepsSchemas && new Set(tables.map((table) => table.split(".")[1])).size < new Set(tables).size)
    throw usageError("two of the tables have the same name, and the target has only one schema");
  const keys = targetKeys(target, { source, name, keepsSchemas });
  return {
    source: {
      name: `${name}-source`,
      ...sourceKeys(source, { name, tables, hasOneSchema: !keepsSchemas }),
      ...keys.source,
      // Without it, a worker of release 0.7 would not repair the copy.
      "stale.rows.handling.mode": "snapshot",
      "incompatible.schema.handling.mode": "relax",
      "skip.tables.without.key": "true",
      "skipped.operations": "none",
      "tombstones.on.delete": "false",
      "topic.creation.default.partitions": "1",
      "topic.creation.default.replication.factor": "-1",
    },
    sink: { name: `${name}-sink`, ...keys.sink },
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

export async function warnOfPasswords(session: Session, configs: readonly Config[]): Promise<void> {
  const isSecret = ([key, value]: [string, string]): boolean => key.endsWith("password") && !value.startsWith("${");
  if (configs.some((config) => Object.entries(config).some(isSecret)))
    await note(
      session,
      "warning: the files contain passwords; before you share them, replace each with a reference such as ${env:NAME}",
    );
}
