// The one routine that creates and alters the publication, at the start of a task and in each review. It changes one table at
// a time and waits for no lock, so it cannot deadlock with a migration, and a table that fails does not affect the others.
import type { Connection } from "../connection/connection";
import { codeOf } from "../connection/remedies";
import { identifier, literal } from "../connection/sql";
import type { TableScope } from "../events/task-scope";
import { isRestoring } from "./activity";
import { alteration, creation, findPublication, memberChanges, type Publication } from "./publication";
import { CREATOR_COMMENT, publicationDenied, publicationStatement } from "./publication";
import { type ListedTable, listTables } from "./tables";
import { chooseIdentities } from "./unique-identities";

const DENIED = "42501";
/**
 * The SQLSTATEs which mean that another session has created the publication, added or removed the table, dropped it, or made it
 * unlogged.
 */
const OVERTAKEN = ["42710", "23505", "42704", "42P01", "3F000", "22023"];

/**
 * `first-start` precedes the snapshot of all tables, `restart` is any later start, and `review` is the periodic check of a
 * running task.
 */
export type Occasion = "first-start" | "restart" | "review";

export interface Alignment {
  readonly all: readonly ListedTable[];
  /** The publication before the changes. */
  readonly existing: Publication | undefined;
  /** The tables that the next review must try again. */
  readonly waitingOids: ReadonlySet<number>;
}

/**
 * Creates the publication if it is missing, and adds and drops tables until it matches the filters.
 * @throws ConfigError if there is no publication, and none can be created
 */
export async function alignPublication(
  scope: TableScope,
  connection: Connection,
  occasion: Occasion,
): Promise<Alignment> {
  const { config } = scope;
  const existing = await findPublication(connection, config);
  let all = await listTables(connection, config);
  const waitingOids = new Set<number>();
  if (existing === undefined && occasion === "review") return { all, existing, waitingOids };

  const identities = await chooseIdentities(scope, connection, all);
  for (const oid of identities.waitingOids) waitingOids.add(oid);
  if (identities.hasChanged) all = await listTables(connection, config);
  if (existing === undefined) {
    // A capture that has run before can continue with a publication that has no tables.
    const statementForAdministrator =
      config.capture && occasion === "restart" ? creation(scope) : publicationStatement(scope, undefined, all)!;
    const comment = `COMMENT ON PUBLICATION ${identifier(config["publication.name"])} IS ${literal(CREATOR_COMMENT)}`;
    const outcome = await attempt(connection, `${creation(scope)}; ${comment}`);
    if (outcome === "denied") throw publicationDenied(statementForAdministrator);
  }

  // Publishing a table without a usable replica identity makes the application's updates fail, so a review adds no such table.
  // A start does, as in Debezium.
  const isSafeToPublish = (table: ListedTable) => table.isOwned && table.hasReplicaIdentity && !table.rejection;
  const mayAdd = (table: ListedTable) => occasion !== "review" || isSafeToPublish(table);
  const { added, dropped } = memberChanges(scope, existing, { all, mayAdd });
  const isPostponed =
    config.capture && occasion !== "first-start" && added.length > 0 && (await isRestoring(connection));
  for (const table of added) {
    const statement = alteration(config, "ADD", [table]);
    const outcome = isPostponed ? "locked" : await attempt(connection, statement);
    if (outcome === "locked") waitingOids.add(table.oid);
    if (outcome === "denied" && occasion === "first-start" && !config.capture) throw publicationDenied(statement);
  }
  // A running task keeps a table that was renamed out of its filters, because it may be renamed back.
  for (const table of occasion === "review" ? [] : dropped)
    await attempt(connection, alteration(config, "DROP", [table]));
  return { all, existing, waitingOids };
}

async function attempt(connection: Connection, statement: string): Promise<"done" | "locked" | "denied"> {
  try {
    const run = () => connection.query(`SET LOCAL lock_timeout = 1; ${statement}`).then(() => "done" as const);
    return (await connection.unlessLocked(run)) ?? "locked";
  } catch (error) {
    if (codeOf(error) === DENIED) return "denied";
    if (OVERTAKEN.includes(codeOf(error) ?? "")) return "done";
    throw error;
  }
}
