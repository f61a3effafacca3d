// The server rejects the application's UPDATE and DELETE on a published table if it could not send the row's replica identity.
// Source: CheckCmdReplicaIdentity and pub_contains_invalid_column in PostgreSQL 18.
import type { TableId } from "@moldau/connectors-change-capture";

export interface Rejection {
  readonly cause: keyof typeof REJECTIONS;
  /** The table itself, or a partition. Only the identity of a partition counts, and it is not inherited. */
  readonly table: TableId;
}

/** The texts for each cause. In a message, `subject` follows "has" or "have". */
export const REJECTIONS = {
  "no-key": { subject: "no primary key", remedy: "Add a primary key, or run `ALTER TABLE … REPLICA IDENTITY FULL`." },
  "unusable-key": {
    subject: "a primary key that is deferrable, or is not the replica identity",
    remedy: "Run `ALTER TABLE … REPLICA IDENTITY FULL`, or `DEFAULT` if the key is not deferrable.",
  },
  "generated-column": {
    subject: "a generated column in the replica identity that the server does not send",
    remedy:
      "Run `ALTER TABLE … REPLICA IDENTITY DEFAULT`, or make the column STORED and set the publication's publish_generated_columns to stored.",
  },
  "column-list": {
    subject: "a column list that does not cover the replica identity",
    remedy: "List the columns of the key. REPLICA IDENTITY FULL allows no list.",
  },
} as const;

/**
 * SQL for the cause of the table `c`, or null. `$1` is the name of the publication. If that does not exist yet, the connector
 * creates it with stored generated columns. `to_json` reads the columns that older servers lack.
 */
export const REJECTION_CAUSE = `(
  SELECT CASE
    WHEN c.relkind = 'p' THEN NULL
    WHEN c.relreplident <> 'f' AND i.indkey IS NULL THEN
      CASE WHEN EXISTS (SELECT FROM pg_index WHERE indrelid = c.oid AND indisprimary) THEN 'unusable-key' ELSE 'no-key' END
    WHEN jsonb_typeof(listed) = 'array' THEN
      CASE WHEN c.relreplident = 'f' OR NOT listed @> to_jsonb(identity) THEN 'column-list' END
    WHEN current_setting('server_version_num')::int >= 180000 AND EXISTS (
      SELECT FROM pg_attribute WHERE attrelid = c.oid AND NOT attisdropped AND (c.relreplident = 'f' OR attnum = ANY (identity))
        AND (attgenerated = 'v' OR attgenerated = 's' AND to_json(p)->>'pubgencols' <> 's')
    ) THEN 'generated-column' END
  FROM (SELECT) one
    LEFT JOIN pg_index i ON indrelid = c.oid AND indimmediate AND (indisreplident OR indisprimary AND c.relreplident = 'd')
    LEFT JOIN pg_publication p ON pubname = $1
    LEFT JOIN pg_publication_rel r ON prpubid = p.oid AND prrelid = c.oid,
    LATERAL (SELECT to_jsonb(r)->'prattrs' AS listed, (indkey::int2[])[:indnkeyatts - 1] AS identity) l
  LIMIT 1)`;
