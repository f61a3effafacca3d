// The publication, which selects the tables whose changes the server sends.
import { ConfigError } from "@moldau/connect";
import { qualifiedName, type TableId } from "@moldau/connectors-change-capture";
import type { PostgresConfig } from "../config";
import type { Connection } from "../connection/connection";
import { identifier, tableIdentifier } from "../connection/sql";
import type { TableScope } from "../events/task-scope";
import { FIRST_USER_OID, type ListedTable, splitsKeylessTables } from "./tables";

export interface Publication {
  readonly hasAllTables: boolean;
  /** Whether changes of partitions are reported as changes of the partitioned table. */
  readonly isViaRoot: boolean;
  /** The tables under whose names the server sends changes. */
  readonly tableOids: readonly number[];
  /** The tables that the publication names. A partitioned table stands for its partitions, including future ones. */
  readonly memberOids: readonly number[];
  /** The members with a column list or a row filter. */
  readonly restrictedOids: readonly number[];
  /** The operations that it leaves out, as in `skipped.operations`. */
  readonly skipped: readonly string[];
  readonly hasGeneratedColumns: boolean;
  /** The database has another logical slot, whose reader may use this publication too. */
  readonly mayBeShared: boolean;
  /** It has `CREATOR_COMMENT`. */
  readonly wasCreatedByConnector: boolean;
}

/** Distinguishes the publications of connectors from those whose tables an administrator has chosen. */
export const CREATOR_COMMENT = "Moldau's change capture keeps the tables of this publication up to date.";

/** `publication.autocreate.mode`, or the mode that publishes only the captured tables and changes no administrator's choice. */
export function publicationMode(
  config: PostgresConfig,
  existing: Publication | undefined,
): NonNullable<PostgresConfig["publication.autocreate.mode"]> {
  const mode = config["publication.autocreate.mode"];
  if (mode !== undefined) return mode;
  return existing && (!existing.wasCreatedByConnector || existing.hasAllTables) ? "all_tables" : "filtered";
}

export async function findPublication(
  connection: Connection,
  config: PostgresConfig,
): Promise<Publication | undefined> {
  const [server] = await connection.query<{ publishesSchemas: boolean }>(
    `SELECT to_regclass('pg_catalog.pg_publication_namespace') IS NOT NULL AS "publishesSchemas"`,
  );
  const schemas = server!.publishesSchemas
    ? "SELECT pnnspid FROM pg_publication_namespace WHERE pnpubid = p.oid"
    : "NULL";
  // Since PostgreSQL 16, pg_get_publication_tables locks every table.
  const [publication] = await connection.query<Publication>(
    `SELECT puballtables AS "hasAllTables", pubviaroot AS "isViaRoot",
       ARRAY(
         WITH RECURSIVE named AS (
           SELECT oid FROM pg_class WHERE relkind IN ('r', 'p') AND (
             puballtables OR oid IN (SELECT prrelid FROM pg_publication_rel WHERE prpubid = p.oid) OR relnamespace IN (${schemas})
           )
         ), partitions AS (
           SELECT inhrelid AS oid FROM pg_inherits JOIN pg_class c ON c.oid = inhrelid
           WHERE relispartition AND inhparent IN (TABLE named)
           UNION SELECT inhrelid FROM partitions JOIN pg_inherits ON inhparent = partitions.oid
         )
         SELECT oid FROM pg_class WHERE relpersistence = 'p' AND oid >= ${FIRST_USER_OID} AND CASE
           WHEN pubviaroot THEN oid IN (TABLE named) AND oid NOT IN (TABLE partitions)
           ELSE relkind = 'r' AND (oid IN (TABLE named) OR oid IN (TABLE partitions)) END
       ) AS "tableOids",
       ARRAY(SELECT prrelid FROM pg_publication_rel WHERE prpubid = p.oid) AS "memberOids",
       ARRAY(SELECT prrelid FROM pg_publication_rel r
         WHERE prpubid = p.oid AND coalesce(to_json(r)->>'prattrs', to_json(r)->>'prqual') IS NOT NULL) AS "restrictedOids",
       ARRAY(SELECT op FROM (VALUES ('c', pubinsert), ('u', pubupdate), ('d', pubdelete), ('t', pubtruncate)) o(op, sent)
         WHERE NOT sent) AS skipped,
       (to_json(p)->>'pubgencols' = 's') IS TRUE AS "hasGeneratedColumns",
       EXISTS (SELECT FROM pg_replication_slots WHERE database = current_database() AND slot_name <> $2) AS "mayBeShared",
       (obj_description(p.oid, 'pg_publication') = $3) IS TRUE AS "wasCreatedByConnector"
     FROM pg_publication p WHERE pubname = $1`,
    [config["publication.name"], config["slot.name"], CREATOR_COMMENT],
  );
  return publication;
}

/** Whether only this connector can be expected to use the publication. */
export function isOwnPublication(config: PostgresConfig, { mayBeShared }: Publication): boolean {
  return config["publication.name"] === config["slot.name"] || !mayBeShared;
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
  const aboveKeys = new Set(tables.flatMap((table) => (table.hasReplicaIdentity ? table.ancestorOids : [])));
  const isSplit = ({ oid, hasReplicaIdentity }: ListedTable) =>
    aboveKeys.has(oid) && !hasReplicaIdentity && !published.has(oid);
  const split = new Set(splitsKeylessTables(config) ? tables.filter(isSplit).map(({ oid }) => oid) : []);
  return tables.filter(
    ({ oid, ancestorOids }) => published.has(oid) || (!split.has(oid) && ancestorOids.every((each) => split.has(each))),
  );
}

export function capturedTables(
  { config, capture }: TableScope,
  publication: Publication | undefined,
  all: readonly ListedTable[],
): ListedTable[] {
  return reportedTables(all, publication, config).filter((table) => capture.captures(table));
}

/**
 * Whether the table is left out, because publishing it without a usable replica identity would make the application's updates
 * fail. Only an explicit `publication.autocreate.mode` publishes it regardless.
 */
export function isSkipped(config: PostgresConfig, publication: Publication | undefined, table: ListedTable): boolean {
  const skips = config["skip.tables.without.key"];
  if (skips && !table.hasReplicaIdentity) return true;
  if (!skips && config["publication.autocreate.mode"] !== undefined) return false;
  // Once such a table is published, its inserts have events, and leaving out its older rows would spare nothing.
  const choosesTables =
    publicationMode(config, publication) === "filtered" && config["snapshot.mode"] !== "initial_only";
  return table.rejection !== undefined && choosesTables && !publication?.tableOids.includes(table.oid);
}

/**
 * Returns the tables that a filtered publication should name. A partitioned table replaces its partitions if all of them are
 * captured.
 */
function wantedMembers(
  scope: TableScope,
  existing: Publication | undefined,
  { all, mayAdd }: { all: readonly ListedTable[]; mayAdd: (table: ListedTable) => boolean },
): ListedTable[] {
  const published = new Set(existing?.tableOids);
  const captured = new Set(
    capturedTables(scope, existing, all)
      .filter((table) => table.isLogged && !isSkipped(scope.config, existing, table))
      .filter((table) => published.has(table.oid) || mayAdd(table)),
  );
  if (existing?.isViaRoot ?? scope.config["publish.via.partition.root"]) return [...captured];
  const ancestorsOf = (tables: readonly ListedTable[]) => new Set(tables.flatMap(({ ancestorOids }) => ancestorOids));
  // These are the partitioned tables with a captured partition, and those with a partition that is not captured.
  const used = ancestorsOf([...captured]);
  const excluded = ancestorsOf(all.filter((table) => !table.isPartitioned && !captured.has(table)));
  const parents = new Set(
    all.filter(({ oid, isOwned }) => isOwned && used.has(oid) && !excluded.has(oid)).map(({ oid }) => oid),
  );
  return all.filter(
    (table) => (captured.has(table) || parents.has(table.oid)) && !table.ancestorOids.some((oid) => parents.has(oid)),
  );
}

function tableList(tables: readonly ListedTable[]): string {
  return tables.map((table) => `${table.isPartitioned ? "" : "ONLY "}${tableIdentifier(table)}`).join(", ");
}

export function alteration(config: PostgresConfig, action: "ADD" | "DROP", tables: readonly ListedTable[]): string {
  return `ALTER PUBLICATION ${identifier(config["publication.name"])} ${action} TABLE ${tableList(tables)}`;
}

/** The tables that a filtered publication must gain and lose. SET TABLE would discard column lists and row filters. */
export function memberChanges(
  scope: TableScope,
  existing: Publication | undefined,
  { all, mayAdd = () => true }: { all: readonly ListedTable[]; mayAdd?: (table: ListedTable) => boolean },
): Record<"added" | "dropped", ListedTable[]> {
  const isManaged = publicationMode(scope.config, existing) === "filtered" && !existing?.hasAllTables;
  const tables = isManaged ? wantedMembers(scope, existing, { all, mayAdd }) : [];
  const [members, published] = [new Set(existing?.memberOids), new Set(existing?.tableOids)];
  const added = tables.filter(({ oid }) => !members.has(oid) && !published.has(oid));
  if (existing === undefined || tables.length === 0 || existing.mayBeShared) return { added, dropped: [] };
  const needed = new Set(
    capturedTables(scope, existing, all).flatMap(({ oid, ancestorOids }) => [oid, ...ancestorOids]),
  );
  return { added, dropped: all.filter(({ oid }) => members.has(oid) && !needed.has(oid)) };
}

/**
 * The SQL that an administrator would run for `publication.autocreate.mode`, if any.
 * @throws ConfigError if the publication is missing and cannot be created
 */
export function publicationStatement(
  scope: TableScope,
  existing: Publication | undefined,
  all: readonly ListedTable[],
): string | undefined {
  const { config } = scope;
  const { added, dropped } = memberChanges(scope, existing, { all });
  if (existing) {
    const statements = [
      added.length > 0 && alteration(config, "ADD", added),
      dropped.length > 0 && alteration(config, "DROP", dropped),
    ];
    return statements.filter(Boolean).join("; ") || undefined;
  }
  if (config["publication.autocreate.mode"] === "filtered" && added.length === 0) {
    const message = "No table matches the filters, so the publication would be empty. Check table.include.list.";
    throw new ConfigError(message, { key: "table.include.list" });
  }
  return creation(scope, added);
}

/**
 * Returns the CREATE PUBLICATION statement.
 * @throws ConfigError if `publication.autocreate.mode` does not allow it
 */
export function creation(scope: TableScope, tables: readonly ListedTable[] = []): string {
  const { config } = scope;
  const name = identifier(config["publication.name"]);
  const settings = [
    ...(config["publish.via.partition.root"] ? ["publish_via_partition_root = true"] : []),
    ...(scope.serverVersion >= 180_000 ? ["publish_generated_columns = stored"] : []),
  ];
  const options = settings.length > 0 ? ` WITH (${settings.join(", ")})` : "";
  switch (publicationMode(config, undefined)) {
    case "all_tables":
      return `CREATE PUBLICATION ${name} FOR ALL TABLES${options}`;
    case "no_tables":
    case "filtered":
      return `CREATE PUBLICATION ${name}${tables.length > 0 ? ` FOR TABLE ${tableList(tables)}` : ""}${options}`;
    case "disabled":
      throw new ConfigError(
        `The publication ${name} does not exist. Run CREATE PUBLICATION ${name} FOR TABLE …, or change publication.autocreate.mode.`,
        { key: "publication.name" },
      );
  }
}

/** The publication as `publicationStatement` will leave it. */
export function expectedPublication(
  scope: TableScope,
  existing: Publication | undefined,
  all: readonly ListedTable[],
): Publication {
  const { config } = scope;
  const mode = publicationMode(config, existing);
  if (existing && (mode !== "filtered" || existing.hasAllTables)) return existing;
  const hasAllTables = mode === "all_tables";
  const listedTables = () =>
    mode === "filtered"
      ? capturedTables(scope, existing, all).filter((table) => !isSkipped(config, existing, table))
      : [];
  const tables = hasAllTables ? reportedTables(all, existing, config) : listedTables();
  return {
    memberOids: [],
    restrictedOids: [],
    skipped: [],
    mayBeShared: false,
    wasCreatedByConnector: true,
    hasGeneratedColumns: scope.serverVersion >= 180_000,
    ...existing,
    hasAllTables,
    isViaRoot: existing?.isViaRoot ?? config["publish.via.partition.root"],
    tableOids: tables.filter(({ isLogged }) => isLogged).map(({ oid }) => oid),
  };
}

export function publicationDenied(statement: string, cause?: unknown): ConfigError {
  const remedy =
    "Run it as a superuser, or capture only tables that the role owns, with publication.autocreate.mode=filtered.";
  const shown = statement.length > 300 ? `${statement.slice(0, 300)}…` : statement;
  return new ConfigError(`The role lacks the permission for ${shown}. ${remedy}`, {
    key: "publication.autocreate.mode",
    cause,
  });
}

/** Names the first ten tables. */
export function listOf(tables: readonly TableId[]): string {
  const names = tables.slice(0, 10).map(qualifiedName).join(", ");
  return tables.length > 10 ? `${names} and ${tables.length - 10} more` : names;
}
