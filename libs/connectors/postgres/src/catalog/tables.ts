// Reads the definitions of tables from the system catalogs.
import type { TableId } from "@moldau/connectors-change-capture";
import type { Connection } from "../connection/connection";

export interface ListedTable extends TableId {
  readonly oid: number;
  readonly isPartitioned: boolean;
  readonly isPartition: boolean;
  readonly isLogged: boolean;
  /** Whether the role has SELECT permission, and no row security policy applies to it. */
  readonly isReadable: boolean;
  readonly isOwned: boolean;
  /** Without one, the server rejects UPDATE and DELETE on a published table. */
  readonly hasReplicaIdentity: boolean;
}

export interface CatalogColumn {
  readonly name: string;
  readonly typeOid: number;
  readonly typeModifier: number;
  readonly isRequired: boolean;
  readonly defaultExpression: string | null;
  /**
   * SQL that follows a text value to give it the column's type and collation. Null if its operators are not
   * visible.
   */
  readonly cast: string | null;
}

export interface TableDefinition {
  readonly columns: readonly CatalogColumn[];
  /** The columns of the primary key, or else those of a unique index. */
  readonly key: readonly string[];
  /** Unique columns that every change contains, even a deletion. Empty if there are none. */
  readonly identity: readonly string[];
}

/** All user tables, in the order of their OIDs. */
export function listTables(connection: Connection): Promise<ListedTable[]> {
  return connection.query(`
    SELECT c.oid, nspname AS namespace, relname AS name, relkind = 'p' AS "isPartitioned",
      relispartition AS "isPartition", relpersistence = 'p' AS "isLogged", pg_has_role(relowner, 'USAGE') AS "isOwned",
      has_schema_privilege(n.oid, 'USAGE') AND has_any_column_privilege(c.oid, 'SELECT')
        AND NOT row_security_active(c.oid) AS "isReadable",
      relreplident = 'f' OR EXISTS (
        SELECT FROM pg_index WHERE indrelid = c.oid AND (indisreplident OR indisprimary AND relreplident = 'd')
      ) AS "hasReplicaIdentity"
    FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace
    WHERE relkind IN ('r', 'p') AND nspname !~ '^pg_' AND nspname <> 'information_schema' AND relname <> 'spatial_ref_sys'
    ORDER BY c.oid`);
}

/** A table that has been dropped has no columns. */
export async function describeTable(connection: Connection, oid: number): Promise<TableDefinition> {
  const columns = await connection.query<CatalogColumn>(
    `SELECT attname AS name, atttypid AS "typeOid", atttypmod AS "typeModifier", attnotnull AS "isRequired",
       CASE WHEN attgenerated = '' THEN pg_get_expr(adbin, adrelid) END AS "defaultExpression",
       CASE WHEN pg_type_is_visible(atttypid) THEN '::' || format_type(atttypid, atttypmod)
         || CASE WHEN attcollation = 0 THEN '' ELSE ' COLLATE ' || attcollation::regcollation::text END END AS cast
     FROM pg_attribute LEFT JOIN pg_attrdef ON adrelid = attrelid AND adnum = attnum
     WHERE attrelid = $1 AND attnum > 0 AND NOT attisdropped ORDER BY attnum`,
    [oid],
  );
  const indexes = await connection.query<{ isPrimary: boolean; isIdentity: boolean; columns: string[] }>(
    `SELECT indisprimary AS "isPrimary", indisreplident AS "isIdentity", ARRAY(
       SELECT attname::text FROM unnest(indkey) WITH ORDINALITY k(number, place)
       JOIN pg_attribute ON attrelid = indrelid AND attnum = number WHERE place <= indnkeyatts ORDER BY place
     ) AS columns
     FROM pg_index JOIN pg_class c ON c.oid = indexrelid
     WHERE indrelid = $1 AND indisunique AND indisvalid AND indpred IS NULL AND indexprs IS NULL
     ORDER BY indisprimary DESC, indisreplident DESC, relname`,
    [oid],
  );
  const identity = indexes.find(({ isIdentity }) => isIdentity) ?? indexes.find(({ isPrimary }) => isPrimary);
  return { columns, key: indexes[0]?.columns ?? [], identity: identity?.columns ?? [] };
}
