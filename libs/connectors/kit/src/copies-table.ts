/** The table in which the JDBC sink lists the tables of a copy. Change capture leaves it out. */
export const COPIES_TABLE = "moldau_copies";
/** The table in which a repair saves the rows that it removes without a delete event. Change capture leaves it out too. */
export const REMOVED_ROWS_TABLE = "moldau_removed_rows";

/** Begins the names of the tables with which a table of a copy is rebuilt. Change capture leaves them out too. */
export const REBUILD_PREFIX = "moldau_rebuild_";

/** The table in which a copy of views keeps its offsets. Change capture leaves it out too. */
export const VIEW_OFFSETS_TABLE = "moldau_view_offsets";
/** Begins the name of the index that a copy of a view has for its key. */
export const VIEW_KEY_PREFIX = "moldau_view_key_";

/** A condition of PostgreSQL for the table with this OID. Capturing the copy of a view could feed the view its own result. */
export function isViewTableSql(oid: string): string {
  return `EXISTS (SELECT FROM pg_index view_index JOIN pg_class view_key ON view_key.oid = view_index.indexrelid
    WHERE view_index.indrelid = ${oid} AND view_key.relname ~ '^${VIEW_KEY_PREFIX}')`;
}
