// The expressions of generated columns, with which a capture computes the values that the stream lacks.
import type { Connection } from "../connection/connection";
import { FIRST_USER_OID } from "./tables";

export interface Generation {
  /** `attnum` of the generated column. */
  readonly number: number;
  readonly expression: string;
  /** `attnum` of each column that the expression reads. */
  readonly inputs: readonly number[];
}

/**
 * Returns only the expressions that use nothing but built-in functions and types. Any other would run a table owner's code with
 * the connector's permissions, and need not give the stored value. A partition can have its own expression since PostgreSQL 16.
 * Before version 15, the dependencies belong to the column instead of its default.
 */
export function describeGenerations(connection: Connection, oid: number): Promise<Generation[]> {
  return connection.query(
    `SELECT attnum AS number, expression, inputs
     FROM pg_attribute a JOIN pg_attrdef d ON adrelid = attrelid AND adnum = attnum,
       pg_get_expr(adbin, adrelid) expression,
       LATERAL (
         SELECT coalesce(array_agg(DISTINCT refobjsubid) FILTER (
             WHERE refclassid = 'pg_class'::regclass AND refobjid = attrelid AND refobjsubid NOT IN (0, attnum)
           ), '{}') AS inputs,
           bool_or(refclassid = ANY ('{pg_proc,pg_operator,pg_type}'::regclass[]) AND refobjid >= ${FIRST_USER_OID}) AS is_custom
         FROM pg_depend WHERE classid = 'pg_attrdef'::regclass AND objid = d.oid
           OR classid = 'pg_class'::regclass AND objid = attrelid AND objsubid = attnum
       ) used
     WHERE attrelid = $1 AND attgenerated <> '' AND atttypid < ${FIRST_USER_OID} AND is_custom IS NOT TRUE
       AND NOT EXISTS (
         SELECT FROM pg_attribute i WHERE i.attrelid = $1 AND i.attnum = ANY (inputs) AND i.atttypid >= ${FIRST_USER_OID}
       ) AND NOT EXISTS (
         SELECT FROM pg_partition_tree($1::oid) JOIN pg_attribute p ON p.attrelid = relid AND p.attname = a.attname
           LEFT JOIN pg_attrdef own ON own.adrelid = relid AND own.adnum = p.attnum
         WHERE pg_get_expr(own.adbin, own.adrelid) IS DISTINCT FROM expression
       )`,
    [oid],
  );
}
