// Finds what a user has attached to a table, and what a swap (see swap.ts) would lose or trigger.
import { ConfigError } from "@moldau/connect";
import { PERMISSION_REMEDY } from "../reports";
import type { Target } from "../target";
import type { TargetTable } from "../target-table";

/**
 * Call it before a rebuild, and again for its swap. With `hasActions`, the swap must turn off foreign keys, triggers and rules.
 * @throws ConfigError that names the obstacle
 */
export async function checkSwap(target: Target, table: TargetTable): Promise<{ hasActions: boolean }> {
  if (table.database.dialect === "postgresql") return checkPostgresql(target, table);
  await checkMysql(table);
  return { hasActions: false };
}

/**
 * The swap deletes all rows, so it checks the table's partitions too. session_replication_role=replica suppresses the actions
 * with the firing mode O (origin), but not those with A (always) or R (replica).
 */
async function checkPostgresql(target: Target, { database, quoted }: TargetTable): Promise<{ hasActions: boolean }> {
  const [[isRestricted, inheritingTable, suppressibleAction, unavoidableAction]] = (await database.rows(`
    WITH RECURSIVE root AS (SELECT to_regclass(${database.literal(quoted, { kind: "string" })})::oid AS id),
    tree AS (SELECT id FROM root UNION SELECT inhrelid FROM tree JOIN pg_inherits ON inhparent = id),
    actions (name, firing) AS (
      SELECT 'foreign key ' || conname, 'O' FROM pg_constraint JOIN tree ON id IN (conrelid, confrelid) WHERE contype = 'f'
      UNION ALL SELECT 'trigger ' || tgname, tgenabled::text FROM pg_trigger JOIN tree ON id = tgrelid WHERE NOT tgisinternal
      UNION ALL SELECT 'rule ' || rulename, ev_enabled::text FROM pg_rewrite JOIN tree ON id = ev_class
    )
    SELECT row_security_active(id),
      (SELECT min(relname::text) FROM pg_inherits JOIN pg_class c ON c.oid = inhrelid WHERE inhparent = id AND NOT relispartition),
      (SELECT min(name) FROM actions WHERE firing = 'O'),
      (SELECT min(name) FROM actions WHERE firing IN ('A', 'R'))
    FROM root`)) as [[string, ...(string | null)[]]];
  if (isRestricted === "t") throw new ConfigError("Row security may hide some of its rows from the sink's role.");
  if (inheritingTable) throw new ConfigError(`The table ${inheritingTable} inherits from it.`);
  if (unavoidableAction)
    throw new ConfigError(
      `Replacing its rows would set off the ${unavoidableAction}. Disable it until the table is rebuilt.`,
    );
  if (suppressibleAction && !(await target.mayIgnoreForeignKeys()))
    throw new ConfigError(`Replacing its rows would set off the ${suppressibleAction}. ${PERMISSION_REMEDY}`);
  return { hasActions: Boolean(suppressibleAction) };
}

async function checkMysql({ database, name: table }: TargetTable): Promise<void> {
  const [schema, name] = [table.namespace ?? database.name, table.name].map((each) =>
    database.literal(each, { kind: "string" }),
  );
  const [attached] = await database.rows(`
    SELECT 'foreign key', constraint_name FROM information_schema.key_column_usage WHERE referenced_table_name IS NOT NULL
      AND (table_schema = ${schema} AND table_name = ${name} OR referenced_table_schema = ${schema} AND referenced_table_name = ${name})
    UNION ALL SELECT 'trigger', trigger_name FROM information_schema.triggers
      WHERE event_object_schema = ${schema} AND event_object_table = ${name}`);
  if (attached)
    throw new ConfigError(`A new table would lack the ${attached.join(" ")}. Drop it until the table is rebuilt.`);
}
