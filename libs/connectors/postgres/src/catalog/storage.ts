// The files of tables and the versions of their columns, in which DDL leaves traces that the stream does not show.
import type { Connection } from "../connection/connection";
import { isLockedSql } from "./activity";

export interface TableStorage {
  /**
   * The table itself or its partitions, by OID. A rewrite and a truncation change `fileNumber`; of those, only ALTER
   * TABLE changes `toastOid`.
   * `attachments` lists the transactions that have attached it and its ancestors.
   */
  readonly parts: Readonly<
    Record<string, readonly [name: string, fileNumber: number, toastOid: number, attachments?: string]>
  >;
  /** The columns, by `attnum`. `version` is the transaction that last altered the column. */
  readonly columns: Readonly<Record<string, readonly [name: string, version: string]>>;
  /** The types, by `attnum`, as `OID:MODIFIER`. Connector states that releases up to 0.6 stored lack them. */
  readonly types?: Readonly<Record<string, string>> | undefined;
  /** The OID of each generated column's expression, by `attnum`. It is not kept with `exact.types=false`, except by a capture. */
  readonly expressions?: Readonly<Record<string, string>> | undefined;
  /** The `attnum`s of the primary key, or else of the replica identity's index. It is not kept with `exact.types=false`, except by a capture. */
  readonly key?: string | null | undefined;
  /** The labels of the enums in its columns, by OID. */
  readonly labels: Readonly<Record<string, string>>;
  /** The entries of the publication that include it, each with the version of the publication. */
  readonly memberships: readonly string[];
}

export interface StoredTable extends TableStorage {
  readonly oid: number;
  /** The transaction that created the table. */
  readonly creation: string;
  /** The publication names it, so the server rejects SET UNLOGGED. */
  readonly isNamed: boolean;
}

/** How a table or a partition came to be published. */
export interface Arrival {
  readonly oid: number;
  /** A table that is locked cannot be measured, and counts as having rows. */
  readonly hasRows: boolean;
  /** It was a table of its own before it became a partition. */
  readonly isAttached: boolean;
  /** A later transaction than its creation added it to a publication. */
  readonly isPublishedLater: boolean;
}

/** No statement alters the system column `ctid`, so its row in pg_attribute dates from the table's creation. */
const WITH_CREATION = "pg_class c JOIN pg_attribute creation ON creation.attrelid = c.oid AND creation.attnum = -1";

/**
 * Describes the storage of the tables. Unlike pg_partition_tree, the query takes no locks, so a running migration does not
 * delay the stream.
 */
export function describeStorage(
  connection: Connection,
  oids: readonly number[],
  publication: string,
): Promise<StoredTable[]> {
  return connection.query(
    `SELECT c.oid, creation.xmin::text AS creation,
       (WITH RECURSIVE tree (oid) AS (
          SELECT c.oid UNION ALL SELECT inhrelid FROM tree JOIN pg_inherits ON inhparent = tree.oid WHERE c.relkind = 'p'
        ) SELECT coalesce(json_object_agg(oid, json_build_array(relname, relfilenode::int8, reltoastrelid::int8, (
            SELECT coalesce(string_agg(i.xmin::text, ',' ORDER BY inhrelid), '') FROM pg_inherits i
            WHERE inhrelid = ANY (ARRAY(SELECT relid::oid FROM pg_partition_ancestors(tree.oid)))
          ))), '{}')
          FROM tree JOIN pg_class USING (oid) WHERE relkind = 'r') AS parts,
       (SELECT coalesce(json_object_agg(attnum, json_build_array(attname, xmin::text) ORDER BY attnum), '{}')
        FROM pg_attribute WHERE attrelid = c.oid AND attnum > 0 AND NOT attisdropped) AS columns,
       (SELECT coalesce(json_object_agg(attnum, atttypid || ':' || atttypmod ORDER BY attnum), '{}')
        FROM pg_attribute WHERE attrelid = c.oid AND attnum > 0 AND NOT attisdropped) AS types,
       (SELECT coalesce(json_object_agg(attnum, d.oid ORDER BY attnum), '{}')
        FROM pg_attribute JOIN pg_attrdef d ON adrelid = attrelid AND adnum = attnum
        WHERE attrelid = c.oid AND attgenerated <> '') AS expressions,
       (SELECT (indkey::int2[])[:indnkeyatts - 1]::text FROM pg_index
        WHERE indrelid = c.oid AND (indisprimary OR indisreplident) ORDER BY indisprimary DESC LIMIT 1) AS key,
       (SELECT coalesce(json_object_agg(e.oid, enumlabel ORDER BY e.oid), '{}') FROM pg_enum e WHERE enumtypid IN (
          SELECT unnest(ARRAY[t.oid, typelem, typbasetype]) FROM pg_attribute JOIN pg_type t ON t.oid = atttypid
          WHERE attrelid = c.oid AND attnum > 0
        )) AS labels,
       ARRAY(
         SELECT p.xmin::text || ':' || coalesce(r.oid, 0) FROM pg_publication_rel r RIGHT JOIN (SELECT) one
         ON prpubid = p.oid AND (prrelid = c.oid OR prrelid IN (SELECT relid FROM pg_partition_ancestors(c.oid))) ORDER BY 1
       ) AS memberships,
       EXISTS (SELECT FROM pg_publication_rel WHERE prpubid = p.oid AND prrelid = c.oid) AS "isNamed"
     FROM ${WITH_CREATION} JOIN pg_publication p ON pubname = $2 WHERE c.oid = ANY ($1)`,
    [oids, publication],
  );
}

/** ATTACH PARTITION alters every column, whereas PARTITION OF writes them with the command that creates the table. */
export function describeArrivals(connection: Connection, oids: readonly number[]): Promise<Arrival[]> {
  return connection.query(
    `SELECT c.oid, CASE WHEN ${isLockedSql("c.oid")} THEN true ELSE pg_relation_size(c.oid) > 0 END AS "hasRows",
       relispartition AND NOT EXISTS (
         SELECT FROM pg_attribute a WHERE a.attrelid = c.oid AND a.attnum > 0 AND a.xmin = creation.xmin AND a.cmin = creation.cmin
       ) AS "isAttached",
       EXISTS (SELECT FROM pg_publication_rel p WHERE prrelid = c.oid AND NOT p.xmin = creation.xmin) AS "isPublishedLater"
     FROM ${WITH_CREATION} WHERE c.oid = ANY ($1)`,
    [oids],
  );
}

export interface AlteredColumn {
  readonly name: string;
  readonly isDropped: boolean;
}

/** The columns that this transaction or a later one has added, altered or dropped, in the order of their numbers. */
export function columnsAlteredSince(
  connection: Connection,
  { oid, txId }: Record<"oid" | "txId", number>,
): Promise<AlteredColumn[]> {
  return connection.query(
    `SELECT attname AS name, attisdropped AS "isDropped" FROM pg_attribute
     WHERE attrelid = $1 AND attnum > 0 AND age(xmin) BETWEEN 0 AND age($2::xid) ORDER BY attnum`,
    [oid, txId],
  );
}
