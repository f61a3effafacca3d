// PostgreSQL alters no column that a view uses. The views are therefore dropped and created again within the same transaction,
// with their owners, grants, options, comments and indexes.
import { ConfigError, errorKindOf } from "@moldau/connect";
import type { Database } from "../../database/database";
import type { TargetTable } from "../target-table";

interface View {
  readonly name: string;
  readonly kind: "VIEW" | "MATERIALIZED VIEW";
  readonly creation: string;
  readonly owner: string;
  /** The statements to run after the view's owner is set and its default grants are revoked. */
  readonly statements: readonly string[];
}

const GRANTEE = "CASE WHEN grantee = 0 THEN 'PUBLIC' ELSE grantee::regrole::text END";
const GRANT_OPTION = "CASE WHEN is_grantable THEN ' WITH GRANT OPTION' END";

/**
 * Runs `work` while the views that use the columns are dropped. Call it in a transaction.
 * @throws ConfigError that names a view which cannot be kept
 */
export async function withoutViews(
  table: TargetTable,
  columns: readonly string[],
  work: () => Promise<void>,
): Promise<void> {
  const { database } = table;
  const views = columns.length > 0 ? await dependentViews(table, columns) : [];
  for (const view of views.toReversed()) await keeping(view, () => database.execute(`DROP ${view.kind} ${view.name}`));
  await work();
  for (const view of views) await keeping(view, () => create(database, view));
}

async function keeping({ name }: View, work: () => Promise<unknown>): Promise<void> {
  await work().catch((cause: Error) => {
    if (errorKindOf(cause) === "retriable") throw cause;
    throw new ConfigError(`The view ${name} depends on it, and cannot be created again. ${cause.message}`, { cause });
  });
}

async function create(database: Database, { name, kind, creation, owner, statements }: View): Promise<void> {
  await database.execute(creation);
  await database.execute(`ALTER ${kind} ${name} OWNER TO ${owner}`);
  // Default privileges may have granted more than the view had.
  const grantees = await database.rows(`SELECT DISTINCT ${GRANTEE}
    FROM pg_class, aclexplode(coalesce(relacl, acldefault('r', relowner))) WHERE oid = ${textOf(database, name)}::regclass`);
  await database.execute(`REVOKE ALL ON ${name} FROM ${grantees.join()}`);
  for (const statement of statements) await database.execute(statement);
}

/** Returns the views that depend on the columns. Each view comes after the views that it uses. */
async function dependentViews({ database, quoted }: TargetTable, columns: readonly string[]): Promise<View[]> {
  const rows = await database.rows(`
    WITH RECURSIVE tables (id) AS (
      SELECT ${textOf(database, quoted)}::regclass::oid UNION SELECT inhrelid FROM tables JOIN pg_inherits ON inhparent = id
    ), uses AS (
      SELECT ev_class AS id, refobjid, refobjsubid FROM pg_depend JOIN pg_rewrite r ON r.oid = objid
      WHERE classid = 'pg_rewrite'::regclass AND refclassid = 'pg_class'::regclass AND ev_type = '1' AND ev_class <> refobjid
    ), views (id, depth) AS (
      SELECT uses.id, 1 FROM uses JOIN tables ON tables.id = refobjid JOIN pg_attribute ON attrelid = refobjid AND attnum = refobjsubid
      WHERE attname IN (${columns.map((name) => textOf(database, name)).join()})
      UNION SELECT uses.id, depth + 1 FROM views JOIN uses ON refobjid = views.id WHERE depth < 100
    )
    SELECT json_build_object('name', name, 'kind', kind, 'owner', relowner::regrole::text,
      'creation', concat('CREATE ', kind, ' ', name, ' WITH (' || array_to_string(reloptions, ', ') || ')',
        ' AS ', rtrim(pg_get_viewdef(id), ';'), CASE WHEN NOT relispopulated THEN ' WITH NO DATA' END),
      'statements', ARRAY(
        SELECT concat('GRANT ', privilege_type, ' ON ', name, ' TO ', ${GRANTEE}, ${GRANT_OPTION})
          FROM aclexplode(coalesce(relacl, acldefault('r', relowner)))
        UNION ALL SELECT concat('GRANT ', privilege_type, ' (', quote_ident(attname), ') ON ', name, ' TO ', ${GRANTEE}, ${GRANT_OPTION})
          FROM pg_attribute, aclexplode(attacl) WHERE attrelid = id
        UNION ALL SELECT format('COMMENT ON %s IS %L', coalesce('COLUMN ' || name || '.' || quote_ident(attname), kind || ' ' || name), description)
          FROM pg_description LEFT JOIN pg_attribute ON attrelid = objoid AND attnum = objsubid
          WHERE classoid = 'pg_class'::regclass AND objoid = id
        UNION ALL SELECT format('ALTER VIEW %s ALTER %I SET DEFAULT %s', name, attname, pg_get_expr(adbin, adrelid))
          FROM pg_attrdef JOIN pg_attribute ON attrelid = adrelid AND attnum = adnum WHERE adrelid = id
        UNION ALL SELECT pg_get_indexdef(indexrelid) FROM pg_index WHERE indrelid = id
        UNION ALL SELECT pg_get_triggerdef(oid) FROM pg_trigger WHERE tgrelid = id
        UNION ALL SELECT pg_get_ruledef(oid) FROM pg_rewrite WHERE ev_class = id AND ev_type <> '1'))
    FROM (SELECT id, max(depth) AS depth FROM views GROUP BY id) deepest JOIN pg_class c ON c.oid = id,
      LATERAL (SELECT format('%s.%I', relnamespace::regnamespace, relname) AS name,
        CASE relkind WHEN 'm' THEN 'MATERIALIZED VIEW' ELSE 'VIEW' END AS kind) names
    ORDER BY depth, id`);
  return rows.map(([json]) => JSON.parse(json as string) as View);
}

function textOf(database: Database, value: string): string {
  return database.literal(value, { kind: "string" });
}
