// Reads the definitions of tables from the system catalogs.
import { isViewTableSql } from "@moldau/connectors-kit";
import type { TableId } from "@moldau/connectors-change-capture";
import { keepsAllValues, type PostgresConfig } from "../config";
import type { Connection } from "../connection/connection";
import { tableIdentifier } from "../connection/sql";
import type { TableScope } from "../events/task-scope";
import { type Rejection, REJECTION_CAUSE } from "./rejections";

export interface ListedTable extends TableId {
  readonly oid: number;
  readonly isPartitioned: boolean;
  readonly isPartition: boolean;
  readonly isLogged: boolean;
  /** Whether the role has SELECT permission, and no row security policy applies to it. */
  readonly isReadable: boolean;
  readonly isOwned: boolean;
  readonly hasReplicaIdentity: boolean;
  /** The table has a primary key or a replica identity index that contains no generated column. */
  readonly hasPlainKey: boolean;
  /** Why the server rejects UPDATE and DELETE on the table while the connector's publication includes it. */
  readonly rejection: Rejection | undefined;
  /** Its replica identity is an index that lacks a column of its primary key. */
  readonly hasOtherIdentity: boolean;
  readonly generatedColumns: readonly string[];
  /** The partitioned tables above a partition, from the nearest to the root. */
  readonly ancestorOids: readonly number[];
}

export interface CatalogColumn {
  readonly name: string;
  readonly typeOid: number;
  readonly typeModifier: number;
  readonly isRequired: boolean;
  readonly defaultExpression: string | null;
  /** `attnum`, which stays when the column is renamed. */
  readonly number: number;
  readonly isGenerated: boolean;
  /** An array with the value that the existing rows received when the column was added. A rewrite clears it. */
  readonly initialValues: string | null;
  /**
   * SQL that follows a text value to give it the column's type and collation. Null if its operators are not
   * visible.
   */
  readonly cast: string | null;
}

/** A table as the publication shows it, so that snapshots have the rows and columns that the stream has. */
export interface TableDefinition {
  /** Undefined if the table has been dropped. A rewrite changes `fileNumber`. */
  readonly location: (TableId & { readonly isPartitioned: boolean; readonly fileNumber: number }) | undefined;
  readonly columns: readonly CatalogColumn[];
  readonly unpublished: readonly CatalogColumn[];
  /** The generated columns among `columns` that the stream lacks. Only a capture has any. */
  readonly unsent: readonly CatalogColumn[];
  /** An SQL condition. */
  readonly rowFilter: string | null;
  /** Two rows can have the same key until the end of a statement or a transaction. */
  readonly isKeyDeferrable: boolean;
  /** The server does not send all columns of the key, so `key` is empty. */
  readonly isKeyUnpublished: boolean;
  /** The columns of the primary key, or else those of a unique index. */
  readonly key: readonly string[];
  /** Unique columns that every change contains, even a deletion. Empty if there are none. */
  readonly identity: readonly string[];
}

/** Lower OIDs belong to the objects that come with the server. */
export const FIRST_USER_OID = 16_384;

/**
 * Whether a partitioned table without a key is captured through its partitions, although the publication reports other tables
 * by their roots. The key of a partition is unique only within it, so the partitions cannot share a topic.
 */
export function splitsKeylessTables(config: PostgresConfig): boolean {
  const choosesTables = config["publication.autocreate.mode"] === "filtered";
  return choosesTables && config["publish.via.partition.root"] && config["skip.tables.without.key"];
}

const hasIdentity = (table: string): string => `(${table}.relreplident = 'f' OR EXISTS (
  SELECT FROM pg_index WHERE indrelid = ${table}.oid AND indimmediate AND (indisreplident OR indisprimary AND ${table}.relreplident = 'd')
))`;

/** SQL for the tables `a`. `maySplit` is a condition. */
const selectAncestors = (maySplit: string): string => `SELECT json_strip_nulls(coalesce(json_agg(json_build_object(
    'namespace', s.nspname, 'name', a.relname, 'isSplit', CASE WHEN ${maySplit} AND NOT ${hasIdentity("a")} THEN true END
  )), '[]')) AS ancestors FROM pg_class a JOIN pg_namespace s ON s.oid = a.relnamespace`;

/**
 * The partitioned tables that a table is or was a partition of. A partition in a backlog may since have been detached or dropped,
 * so the task remembers them. A table that it never saw in the catalog counts as a partition of all with the same columns.
 */
export async function ancestorsOf(
  { context, config }: TableScope,
  connection: Connection,
  { oid, columns }: { readonly oid: number; readonly columns: readonly { readonly name: string }[] },
): Promise<TableId[]> {
  const [found] = await connection.query<{ ancestors: TableId[] }>(
    `${selectAncestors("$3 AND EXISTS (SELECT FROM pg_class WHERE oid = $1)")}
     WHERE a.relkind = 'p' AND a.oid <> $1 AND CASE WHEN EXISTS (SELECT FROM pg_class WHERE oid = $1)
       THEN a.oid IN (SELECT relid FROM pg_partition_ancestors($1::oid))
       ELSE ARRAY(SELECT attname::text FROM pg_attribute WHERE attrelid = a.oid AND attnum > 0) @> $2 END`,
    [oid, columns.map(({ name }) => name), splitsKeylessTables(config)],
  );
  return [...found!.ancestors, ...(JSON.parse(context.state?.get(`ancestors:${oid}`) ?? "[]") as TableId[])];
}

export function rememberAncestors({ context }: TableScope, all: readonly ListedTable[]): void {
  for (const { oid, ancestors } of all)
    if (ancestors) context.state?.set(`ancestors:${oid}`, JSON.stringify(ancestors));
}

export async function isCopyOfView(connection: Connection, oid: number): Promise<boolean> {
  return (await connection.query(`SELECT 1 AS found WHERE ${isViewTableSql("$1")}`, [oid])).length > 0;
}

/** All user tables other than the copies of views, in the order of their OIDs. */
export async function listTables(connection: Connection, config: PostgresConfig): Promise<ListedTable[]> {
  const rows = await connection.query<Omit<ListedTable, "rejection"> & { cause: Rejection["cause"] | null }>(
    `
    SELECT ${REJECTION_CAUSE} AS cause, c.oid, nspname AS namespace, relname AS name, relkind = 'p' AS "isPartitioned",
      relispartition AS "isPartition", relpersistence = 'p' AS "isLogged", pg_has_role(relowner, 'USAGE') AS "isOwned",
      has_schema_privilege(n.oid, 'USAGE') AND has_any_column_privilege(c.oid, 'SELECT')
        AND NOT row_security_active(c.oid) AS "isReadable",
      ${hasIdentity("c")} AS "hasReplicaIdentity",
      EXISTS (
        SELECT FROM pg_index WHERE indrelid = c.oid AND (indisprimary OR indisreplident) AND NOT EXISTS (
          SELECT FROM pg_attribute WHERE attrelid = c.oid AND attnum = ANY (indkey) AND attgenerated <> ''
        )
      ) AS "hasPlainKey",
      relreplident = 'i' AND EXISTS (
        SELECT FROM pg_index p JOIN pg_index i USING (indrelid)
        WHERE indrelid = c.oid AND p.indisprimary AND i.indisreplident AND NOT p.indkey::int2[] <@ i.indkey::int2[]
      ) AS "hasOtherIdentity",
      ARRAY(SELECT attname::text FROM pg_attribute WHERE attrelid = c.oid AND attgenerated <> '') AS "generatedColumns",
      CASE WHEN relispartition THEN (
        ${selectAncestors("$2")} WHERE a.oid <> c.oid AND a.oid IN (SELECT relid FROM pg_partition_ancestors(c.oid))
      ) END AS ancestors,
      ARRAY(
        SELECT hn.nspname || '.' || h.relname FROM pg_inherits JOIN pg_class h ON h.oid = inhrelid
        JOIN pg_namespace hn ON hn.oid = h.relnamespace WHERE inhparent = c.oid AND NOT h.relispartition ORDER BY 1
      ) AS heirs,
      ARRAY(SELECT relid::oid FROM pg_partition_ancestors(c.oid) WHERE relid <> c.oid) AS "ancestorOids"
    FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace
    WHERE relkind IN ('r', 'p') AND nspname !~ '^pg_' AND nspname <> 'information_schema' AND relname <> 'spatial_ref_sys'
      AND NOT ${isViewTableSql("c.oid")}
    ORDER BY c.oid`,
    [config["publication.name"], splitsKeylessTables(config)],
  );
  const rejections = new Map<number, Rejection>();
  for (const { oid, ancestorOids, cause, namespace, name } of rows)
    if (cause) for (const each of [oid, ...ancestorOids]) rejections.set(each, { cause, table: { namespace, name } });
  return rows.map(({ cause: _, ...table }) => ({ ...table, rejection: rejections.get(table.oid) }));
}

/**
 * Describes a table as the publication shows it. A dropped table has no columns. Only reading the row filter locks the table,
 * which `withRowFilter: false` avoids.
 */
export async function describeTable(
  scope: TableScope,
  connection: Connection,
  oid: number,
  { withRowFilter = true } = {},
): Promise<TableDefinition> {
  const [location] = await connection.query<TableDefinition["location"]>(
    `SELECT nspname AS namespace, relname AS name, relkind = 'p' AS "isPartitioned", relfilenode AS "fileNumber"
     FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace WHERE c.oid = $1`,
    [oid],
  );
  const all = await connection.query<CatalogColumn & { isStored: boolean; isDenied: boolean }>(
    `SELECT attname AS name, atttypid AS "typeOid", atttypmod AS "typeModifier", attnotnull AS "isRequired", attnum AS number,
       attgenerated <> '' AS "isGenerated", attgenerated = 's' AS "isStored", attmissingval::text AS "initialValues",
       NOT has_column_privilege(attrelid, attnum, 'SELECT') AS "isDenied",
       CASE WHEN attgenerated = '' THEN pg_get_expr(adbin, 0) END AS "defaultExpression",
       CASE WHEN pg_type_is_visible(atttypid) THEN '::' || format_type(atttypid, atttypmod)
         || CASE WHEN attcollation = 0 THEN '' ELSE ' COLLATE ' || attcollation::regcollation::text END END AS cast
     FROM pg_attribute LEFT JOIN pg_attrdef ON adrelid = attrelid AND adnum = attnum
     WHERE attrelid = $1 AND attnum > 0 AND NOT attisdropped ORDER BY attnum`,
    [oid],
  );
  const indexes = await connection.query<{
    isPrimary: boolean;
    isIdentity: boolean;
    isDeferrable: boolean;
    columns: string[];
  }>(
    `SELECT indisprimary AS "isPrimary", NOT indimmediate AS "isDeferrable", indisreplident AS "isIdentity", ARRAY(
       SELECT attname::text FROM unnest(indkey) WITH ORDINALITY k(number, place)
       JOIN pg_attribute ON attrelid = indrelid AND attnum = number WHERE place <= indnkeyatts ORDER BY place
     ) AS columns
     FROM pg_index JOIN pg_class c ON c.oid = indexrelid
     WHERE indrelid = $1 AND indisunique AND indisvalid AND indpred IS NULL AND indexprs IS NULL
     ORDER BY indisprimary DESC, indisreplident DESC, relname`,
    [oid],
  );
  const identity = indexes.find(({ isIdentity }) => isIdentity) ?? indexes.find(({ isPrimary }) => isPrimary);
  const isStreamed = scope.config["snapshot.mode"] !== "initial_only";
  const {
    numbers,
    rowFilter = null,
    hasStored,
  } = isStreamed ? await publishedPart(scope, connection, { oid, withRowFilter }) : {};
  // `numbers` is the publication's column list. Without one, the stream lacks only generated columns, unless they are stored
  // and the publication includes those.
  const isSentByDefault = ({ isGenerated, isStored }: (typeof all)[number]) => !isGenerated || (isStored && hasStored);
  const sent = all.filter((column) => {
    const { number } = column;
    return numbers?.includes(number) ?? (!isStreamed || isSentByDefault(column));
  });
  // A column list may be meant to withhold the values from which a column is generated.
  const wanted = keepsAllValues(scope.config) && !numbers ? all : sent;
  const denied = wanted.filter((column) => column.isDenied && !sent.includes(column));
  for (const { name } of location ? denied : [])
    scope.warnOnce(
      `The generated column ${name} of ${location!.namespace}.${location!.name} is left out, because the role may not select it.`,
    );
  const columns = wanted.filter((column) => !denied.includes(column));
  // A part of a key would not be unique.
  const ifPublished = (names: string[] = []) =>
    names.every((name) => sent.some((each) => each.name === name)) ? names : [];
  const key = ifPublished(indexes[0]?.columns);
  return {
    location,
    columns,
    unpublished: all.filter((column) => !columns.includes(column)),
    unsent: columns.filter((column) => !sent.includes(column)),
    rowFilter,
    key,
    identity: ifPublished(identity?.columns),
    isKeyDeferrable: indexes[0]?.isDeferrable ?? false,
    isKeyUnpublished: indexes.length > 0 && key.length === 0,
  };
}

/** The FROM and WHERE clauses for the published rows that meet the conditions. The table must exist. */
export function publishedRows({ location, rowFilter }: TableDefinition, ...conditions: (string | undefined)[]): string {
  const where = [rowFilter, ...conditions].flatMap((each) => (each ? `(${each})` : [])).join(" AND ");
  // The tables that inherit from this one are captured on their own.
  return `FROM ${location!.isPartitioned ? "" : "ONLY "}${tableIdentifier(location!)}${where && ` WHERE ${where}`}`;
}

/** Column lists and row filters exist since PostgreSQL 15, and `publish_generated_columns` since 18. */
async function publishedPart(
  { config, serverVersion }: TableScope,
  connection: Connection,
  { oid, withRowFilter }: { oid: number; withRowFilter: boolean },
) {
  type Part = { numbers?: number[] | null; rowFilter?: string | null; hasStored?: boolean };
  if (serverVersion < 150_000) return {};
  // A row filter does not apply if the table's schema is published too.
  const [part] = await connection.query<Part>(
    `SELECT to_json(prattrs::int2[]) AS numbers, to_json(p)->>'pubgencols' = 's' AS "hasStored", CASE WHEN $3 AND NOT EXISTS (
       SELECT FROM pg_publication_namespace JOIN pg_class c ON relnamespace = pnnspid WHERE pnpubid = p.oid AND c.oid = $2
     ) THEN pg_get_expr(prqual, prrelid) END AS "rowFilter"
     FROM pg_publication p LEFT JOIN pg_publication_rel ON prpubid = p.oid AND prrelid = $2 WHERE pubname = $1`,
    [config["publication.name"], oid, withRowFilter],
  );
  return part ?? { hasStored: serverVersion >= 180_000 };
}
