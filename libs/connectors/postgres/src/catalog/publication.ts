// The publication, which selects the tables whose changes the server sends.
import { ConfigError } from "@moldau/connect";
import { qualifiedName, type TableId } from "@moldau/connectors-change-capture";
import type { PostgresConfig } from "../config";
import type { Connection } from "../connection/connection";
import { codeOf } from "../connection/remedies";
import { identifier, tableIdentifier } from "../connection/sql";
import type { ListedTable } from "./tables";

export interface Publication {
  readonly hasAllTables: boolean;
  /** Whether changes of partitions are reported as changes of the partitioned table. */
  readonly isViaRoot: boolean;
  readonly tableOids: readonly number[];
}

export async function findPublication(
  connection: Connection,
  config: PostgresConfig,
): Promise<Publication | undefined> {
  const [publication] = await connection.query<Publication>(
    `SELECT puballtables AS "hasAllTables", pubviaroot AS "isViaRoot",
       ARRAY(SELECT relid FROM pg_get_publication_tables(pubname::text)) AS "tableOids"
     FROM pg_publication WHERE pubname = $1`,
    [config["publication.name"]],
  );
  return publication;
}

/** The tables that changes are reported for: either a partitioned table or its partitions, never both. */
export function reportedTables(
  tables: readonly ListedTable[],
  publication: Publication | undefined,
  config: PostgresConfig,
): ListedTable[] {
  if (!(publication?.isViaRoot ?? config["publish.via.partition.root"]))
    return tables.filter((table) => !table.isPartitioned);
  const published = new Set(publication?.tableOids);
  return tables.filter((table) => !table.isPartition || published.has(table.oid));
}

/**
 * The statement that `publication.autocreate.mode` requires, if any.
 * @throws ConfigError if the publication is missing and cannot be created
 */
export function publicationStatement(
  config: PostgresConfig,
  existing: Publication | undefined,
  captured: readonly ListedTable[],
): string | undefined {
  const mode = config["publication.autocreate.mode"];
  const name = identifier(config["publication.name"]);
  const tables = captured.filter(({ isLogged }) => isLogged);
  const list = tables.map((table) => `${table.isPartitioned ? "" : "ONLY "}${tableIdentifier(table)}`).join(", ");
  if (existing) {
    if (mode !== "filtered" || existing.hasAllTables || tables.length === 0) return undefined;
    const published = new Set(existing.tableOids);
    const isCurrent = published.size === tables.length && tables.every(({ oid }) => published.has(oid));
    return isCurrent ? undefined : `ALTER PUBLICATION ${name} SET TABLE ${list}`;
  }

  const options = config["publish.via.partition.root"] ? " WITH (publish_via_partition_root = true)" : "";
  switch (mode) {
    case "all_tables":
      return `CREATE PUBLICATION ${name} FOR ALL TABLES${options}`;
    case "no_tables":
      return `CREATE PUBLICATION ${name}${options}`;
    case "filtered":
      if (tables.length > 0) return `CREATE PUBLICATION ${name} FOR TABLE ${list}${options}`;
      throw new ConfigError(
        "No table matches the filters, so the publication would be empty. Check table.include.list.",
        {
          key: "table.include.list",
        },
      );
    case "disabled":
      throw new ConfigError(
        `The publication ${name} does not exist. Run CREATE PUBLICATION ${name} FOR TABLE …, or change publication.autocreate.mode.`,
        { key: "publication.name" },
      );
  }
}

/** The publication as `publicationStatement` will leave it. */
export function expectedPublication(
  config: PostgresConfig,
  existing: Publication | undefined,
  { all, captured }: { all: readonly ListedTable[]; captured: readonly ListedTable[] },
): Publication {
  const mode = config["publication.autocreate.mode"];
  if (existing && (mode !== "filtered" || existing.hasAllTables)) return existing;
  const hasAllTables = mode === "all_tables";
  const tables = hasAllTables ? reportedTables(all, existing, config) : mode === "filtered" ? captured : [];
  return {
    hasAllTables,
    isViaRoot: existing?.isViaRoot ?? config["publish.via.partition.root"],
    tableOids: tables.filter(({ isLogged }) => isLogged).map(({ oid }) => oid),
  };
}

export function publicationDenied(statement: string, cause?: unknown): ConfigError {
  const remedy = "Run it as a superuser, or set publication.autocreate.mode to filtered for tables that the role owns.";
  const shown = statement.length > 300 ? `${statement.slice(0, 300)}…` : statement;
  return new ConfigError(`The role lacks the permission for ${shown}. ${remedy}`, {
    key: "publication.autocreate.mode",
    cause,
  });
}

/** The server decodes changes with the catalog of their time, so the publication must be older than the slot. */
export async function ensurePublication(
  connection: Connection,
  config: PostgresConfig,
  tables: readonly ListedTable[],
  captures: (table: TableId) => boolean,
): Promise<Publication> {
  const existing = await findPublication(connection, config);
  const statement = publicationStatement(config, existing, reportedTables(tables, existing, config).filter(captures));
  if (statement === undefined) return existing!;
  try {
    await connection.query(statement);
  } catch (error) {
    if (codeOf(error) === "42501") throw publicationDenied(statement, error);
    // Another connector may have created it in the meantime.
    if (codeOf(error) !== "42710" && codeOf(error) !== "23505") throw error;
  }
  return (await findPublication(connection, config))!;
}

/** What a user would otherwise notice only through missing events or failing statements. */
export function publicationWarnings(
  config: PostgresConfig,
  publication: Publication,
  tables: readonly ListedTable[],
  captures: (table: TableId) => boolean,
): string[] {
  const published = new Set(publication.tableOids);
  const reported = reportedTables(tables, publication, config);
  const name = config["publication.name"];
  const about = (affected: readonly TableId[], text: string) =>
    affected.length > 0 ? [`${text}: ${listOf(affected)}.`] : [];
  const isFiltered = Boolean(config["table.include.list"]?.length);
  return [
    ...(tables.some(captures)
      ? []
      : ["No table matches the filters. table.include.list takes names such as public.orders."]),
    ...about(
      reported.filter((table) => captures(table) && !published.has(table.oid)),
      `The publication ${name} lacks these tables, so their changes are not captured until ALTER PUBLICATION adds them`,
    ),
    ...about(
      tables.filter((table) => isFiltered && table.isPartitioned && !publication.isViaRoot && captures(table)),
      "These tables are captured only through their partitions. Include those, or use publish.via.partition.root",
    ),
    ...about(
      tables.filter((table) => published.has(table.oid) && !table.hasReplicaIdentity),
      "PostgreSQL rejects UPDATE and DELETE on these published tables until they have a primary key or REPLICA IDENTITY FULL",
    ),
  ];
}

/** Names the first ten tables. */
export function listOf(tables: readonly TableId[]): string {
  const names = tables.slice(0, 10).map(qualifiedName).join(", ");
  return tables.length > 10 ? `${names} and ${tables.length - 10} more` : names;
}
