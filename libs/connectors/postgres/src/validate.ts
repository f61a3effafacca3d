import { ConfigError, type Context, errorKindOf } from "@moldau/connect";
import {
  capturedTables,
  expectedPublication,
  findPublication,
  isSkipped,
  listOf,
  type Publication,
  publicationDenied,
  publicationMode,
  publicationStatement,
} from "./catalog/publication";
import { publicationWarnings, checkPatterns } from "./catalog/publication-review";
import { checkServer } from "./catalog/server";
import { findSlot, slotConflict } from "./catalog/slot";
import { type ListedTable, listTables } from "./catalog/tables";
import { usableIndexes } from "./catalog/unique-identities";
import type { PostgresConfig } from "./config";
import { Connection } from "./connection/connection";
import { createScope } from "./events/capture";
import { describeScan } from "./snapshot/table-scan";

/** Validation must stay quick on a server with thousands of tables. */
const CHECKED_TABLES_MAX = 100;

/** Tests everything that a task needs from the server, and changes nothing. @throws ConfigError */
export async function validate(context: Context<PostgresConfig>): Promise<void> {
  const { config, log } = context;

  const mode = config["snapshot.mode"];
  try {
    await Connection.use(context, "sql", async (connection) => {
      const server = await checkServer(connection, config);
      const publication = await findPublication(connection, config);
      const scope = createScope(context, server);
      const { capture } = scope;
      const listed = await listTables(connection, config);
      const indexes = await usableIndexes(scope, connection, listed);
      // The task will make these indexes the replica identities of their tables, so the checks assume that it has.
      const all = listed.map((table) =>
        indexes.has(table) ? { ...table, hasReplicaIdentity: true, rejection: undefined } : table,
      );
      const captured = capturedTables(scope, publication, all);
      const foreign = await omittedForeignTables(connection, config, { captured, publication });
      const tables = captured.filter(({ oid }) => !foreign.has(oid));

      const isListed = config["table.include.list"]?.length && !config["skip.tables.without.key"];
      const omitted = isListed ? tables.filter((table) => isSkipped(config, publication, table)) : [];
      if (omitted.length > 0) {
        throw new ConfigError(
          `Publishing ${listOf(omitted)} would make PostgreSQL reject its updates and deletes. Give it a primary key or REPLICA IDENTITY FULL. ` +
            "If it gets only inserts, set publication.autocreate.mode=filtered.",
          { key: "table.include.list" },
        );
      }

      if (mode !== "initial_only") {
        await Connection.use(context, "replication", (replication) => replication.query("IDENTIFY_SYSTEM"));
        const slot = await findSlot(connection, config);
        if (slot === undefined && server.freeSlots <= 0) {
          const remedy = "Drop an unused one with pg_drop_replication_slot, or raise max_replication_slots.";
          throw new ConfigError(`All replication slots of the server are taken. ${remedy}`, { key: "slot.name" });
        }
        const statement = publicationStatement(
          scope,
          publication,
          all.filter(({ oid }) => !foreign.has(oid)),
        );
        if (statement && !(await mayPublish(connection, config, { tables, publication })))
          throw publicationDenied(statement);

        // A conflict is only a warning, because a configuration is validated while the connector that it replaces still runs.
        const conflict = await slotConflict(connection, config);
        if (conflict) log.warn(conflict);
        const expected = expectedPublication(scope, publication, all);
        const tableOids = expected.tableOids.filter((oid) => !foreign.has(oid));
        for (const warning of publicationWarnings(scope, { ...expected, tableOids }, all)) log.warn(warning);
      }

      for (const warning of await checkPatterns(scope, connection, { all, publication })) log.warn(warning);
      // Building a table's events shows whether its masks can apply.
      for (const table of tables.filter((each) => capture.hiddenColumns.hasHidden(each)).slice(0, CHECKED_TABLES_MAX))
        await connection.unlessLocked(() => describeScan(scope, connection, table));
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

/**
 * Returns the OIDs of other owners' tables that the role may not publish. A capture of all tables continues without them,
 * unless it would then have none.
 */
async function omittedForeignTables(
  connection: Connection,
  config: PostgresConfig,
  { captured, publication }: { captured: readonly ListedTable[]; publication: Publication | undefined },
): Promise<Set<number>> {
  const choosesTables =
    config.capture && publicationMode(config, publication) === "filtered" && !config["table.include.list"]?.length;
  const published = new Set(publication?.tableOids);
  const foreign = captured.filter(({ oid, isOwned }) => !isOwned && !published.has(oid));
  const areOmitted =
    choosesTables &&
    foreign.length < captured.length &&
    !(await mayPublish(connection, config, { tables: foreign, publication }));
  return new Set(areOmitted ? foreign.map(({ oid }) => oid) : []);
}

async function mayPublish(
  connection: Connection,
  config: PostgresConfig,
  { tables, publication }: { tables: readonly ListedTable[]; publication: Publication | undefined },
): Promise<boolean> {
  // Hosted services give some permissions of a superuser to the members of a role such as rds_superuser.
  const [role] = await connection.query<{ isSuperuser: boolean; mayCreate: boolean }>(
    `SELECT EXISTS (SELECT FROM pg_roles WHERE (rolsuper AND rolname = current_user OR rolname ~ 'superuser$|^azure_pg_admin$')
         AND pg_has_role(oid, 'MEMBER')) AS "isSuperuser",
       coalesce((SELECT pg_has_role(pubowner, 'USAGE') FROM pg_publication WHERE pubname = $1),
         has_database_privilege(current_database(), 'CREATE')) AS "mayCreate"`,
    [config["publication.name"]],
  );
  const mode = publicationMode(config, publication);
  if (role!.isSuperuser) return true;
  if (!role!.mayCreate) return false;
  return mode === "no_tables" || (mode === "filtered" && tables.every(({ isOwned }) => isOwned));
}
