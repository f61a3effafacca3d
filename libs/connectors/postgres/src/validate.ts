import { ConfigError, type Context, errorKindOf } from "@moldau/connect";
import {
  capturedTables,
  expectedPublication,
  findPublication,
  listOf,
  publicationDenied,
  publicationStatement,
} from "./catalog/publication";
import { publicationWarnings, unmatchedPatterns } from "./catalog/publication-review";
import { checkServer } from "./catalog/server";
import { findSlot, slotConflict } from "./catalog/slot";
import { type ListedTable, listTables } from "./catalog/tables";
import type { PostgresConfig } from "./config";
import { Connection } from "./connection/connection";
import { createScope } from "./events/capture";

/** Tests everything that a task needs from the server, and changes nothing. @throws ConfigError */
export async function validate(context: Context<PostgresConfig>): Promise<void> {
  const { config, log } = context;

  const mode = config["snapshot.mode"];
  try {
    await Connection.use(context, "sql", async (connection) => {
      const server = await checkServer(connection, config);
      const publication = await findPublication(connection, config);
      const all = await listTables(connection, config);
      const scope = createScope(context, server);
      const { capture } = scope;
      const tables = capturedTables(scope, publication, all);

      if (mode !== "initial_only") {
        await Connection.use(context, "replication", (replication) => replication.query("IDENTIFY_SYSTEM"));
        const slot = await findSlot(connection, config);
        if (slot === undefined && server.freeSlots <= 0) {
          const remedy = "Drop an unused one with pg_drop_replication_slot, or raise max_replication_slots.";
          throw new ConfigError(`All replication slots of the server are taken. ${remedy}`, { key: "slot.name" });
        }
        const statement = publicationStatement(scope, publication, all);
        if (statement && !(await mayPublish(connection, config, tables))) throw publicationDenied(statement);

        // It is no error, because a configuration is validated while the connector that it replaces still runs.
        const conflict = await slotConflict(connection, config);
        if (conflict) log.warn(conflict);
        const expected = expectedPublication(scope, publication, all);
        for (const warning of publicationWarnings(scope, expected, all)) log.warn(warning);
      }

      for (const warning of await unmatchedPatterns(scope, connection, { all, publication })) log.warn(warning);
      const unreadable = tables.filter(
        (table) => capture.snapshots(table) && !capture.snapshotOverride(table) && !table.isReadable,
      );
      if (unreadable.length > 0 && mode !== "never" && mode !== "no_data") {
        throw new ConfigError(
          `The role ${config["database.user"]} cannot read all rows of ${listOf(unreadable)}. ` +
            "Grant it USAGE on the schema and SELECT on the tables (and BYPASSRLS if they have row security), or exclude the tables.",
          { key: "database.user" },
        );
      }
    });
  } catch (cause) {
    throw errorKindOf(cause) ? cause : new ConfigError((cause as Error).message, { key: "database.hostname", cause });
  }
}

async function mayPublish(
  connection: Connection,
  config: PostgresConfig,
  tables: readonly ListedTable[],
): Promise<boolean> {
  // Hosted services give some permissions of a superuser to the members of a role such as rds_superuser.
  const [role] = await connection.query<{ isSuperuser: boolean; mayCreate: boolean }>(
    `SELECT EXISTS (SELECT FROM pg_roles WHERE (rolsuper AND rolname = current_user OR rolname ~ 'superuser$|^azure_pg_admin$')
         AND pg_has_role(oid, 'MEMBER')) AS "isSuperuser",
       coalesce((SELECT pg_has_role(pubowner, 'USAGE') FROM pg_publication WHERE pubname = $1),
         has_database_privilege(current_database(), 'CREATE')) AS "mayCreate"`,
    [config["publication.name"]],
  );
  const mode = config["publication.autocreate.mode"];
  if (role!.isSuperuser) return true;
  return role!.mayCreate && (mode === "no_tables" || (mode === "filtered" && tables.every(({ isOwned }) => isOwned)));
}
