import type { Connection } from "../connection/connection";

export interface CatalogType {
  readonly name: string;
  /** The base type of a domain. Otherwise 0. */
  readonly baseOid: number;
  /** The modifier that a domain applies to its base type. Otherwise -1. */
  readonly baseModifier: number;
  /** The element type of an array. Otherwise 0. */
  readonly elementOid: number;
  /** Separates the elements in an array of this type. */
  readonly delimiter: string;
  /** The labels of an enum. */
  readonly labels: readonly string[] | null;
}

/** The types, by OID. */
export type CatalogTypes = ReadonlyMap<number, CatalogType>;

/** Reads the types, and the types that they are built from. A type that has been dropped is absent. */
export async function describeTypes(connection: Connection, oids: readonly number[]): Promise<CatalogTypes> {
  const rows = await connection.query<CatalogType & { oid: number }>(
    `WITH RECURSIVE wanted(oid) AS (
       SELECT unnest($1::oid[])
       UNION SELECT unnest(ARRAY[typbasetype, typelem]) FROM wanted JOIN pg_type USING (oid)
     )
     SELECT oid, typname AS name, typbasetype AS "baseOid", typtypmod AS "baseModifier", typdelim AS delimiter,
       CASE WHEN typinput = 'array_in'::regproc THEN typelem ELSE 0 END AS "elementOid",
       CASE WHEN typtype = 'e' THEN
         ARRAY(SELECT enumlabel::text FROM pg_enum WHERE enumtypid = t.oid ORDER BY enumsortorder) END AS labels
     FROM wanted JOIN pg_type t USING (oid)`,
    [oids],
  );
  return new Map(rows.map((row) => [row.oid, row]));
}
