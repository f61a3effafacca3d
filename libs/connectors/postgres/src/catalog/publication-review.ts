// Keeps the publication in line with the captured tables, and reports what the server will not send.
import { type IncrementalSnapshots, qualifiedName, type TableId } from "@moldau/connectors-change-capture";
import type { Connection } from "../connection/connection";
import { codeOf } from "../connection/remedies";
import { reviewStorage } from "../events/storage-review";
import type { TableScope } from "../events/task-scope";
import {
  alteration,
  capturedTables,
  findPublication,
  listOf,
  type Publication,
  publicationDenied,
  publicationStatement,
} from "./publication";
import { type ListedTable, listTables } from "./tables";

const OPERATIONS: Readonly<Record<string, string>> = { c: "insert", u: "update", d: "delete", t: "truncate" };
const DENIED = "42501";

/**
 * At the start of a task. The server decodes changes with the catalog of their time, so the publication must be older than
 * the slot. Returns the tables that it has added to an existing publication. With `readsAllRows`, a new snapshot follows.
 */
export async function ensurePublication(
  scope: TableScope,
  connection: Connection,
  readsAllRows: boolean,
): Promise<TableId[]> {
  const [all, existing] = [await listTables(connection), await findPublication(connection, scope.config)];
  const statement = publicationStatement(scope, existing, all);
  try {
    if (statement) await connection.query(statement);
  } catch (error) {
    if (codeOf(error) === DENIED) throw publicationDenied(statement!, error);
    // Another connector has created it in the meantime, for its own tables.
    if (!existing && (codeOf(error) === "42710" || codeOf(error) === "23505"))
      return ensurePublication(scope, connection, readsAllRows);
    throw error;
  }
  return report(scope, connection, { all, existing, readsAllRows });
}

/** While a task streams. It adds new tables to a filtered publication, and returns them. */
export async function reviewPublication(scope: TableScope, connection: Connection): Promise<TableId[]> {
  const { config } = scope;
  const [all, existing] = [await listTables(connection), await findPublication(connection, config)];
  if (existing && !existing.hasAllTables && config["publication.autocreate.mode"] === "filtered") {
    // Publishing a table without a replica identity would make the application's updates fail.
    const tables = unpublishedTables(scope, existing, all).filter(
      (each) => each.isLogged && each.isOwned && each.hasReplicaIdentity,
    );
    try {
      if (tables.length > 0) await connection.query(alteration(config, "ADD", tables));
    } catch (error) {
      // The warning about unpublished tables follows.
      if (codeOf(error) !== DENIED) throw error;
    }
  }
  return report(scope, connection, { all, existing });
}

/** The server has sent nothing of these tables so far. */
export function readAddedTables(
  { config, capture, context }: TableScope,
  tables: readonly TableId[],
  snapshots: Pick<IncrementalSnapshots<unknown>, "request">,
): void {
  for (const table of tables) {
    const isRead =
      config["snapshot.mode"] !== "never" && config["snapshot.mode"] !== "no_data" && capture.snapshots(table);
    const command = `moldau connect snapshot ${context.connectorName} ${qualifiedName(table)}`;
    context.log.warn(
      `${qualifiedName(table)} was added to the publication, and its earlier changes have no events. ${isRead ? "Its rows are read now, as with" : "To read its rows, run"}: ${command}`,
    );
    if (isRead) snapshots.request(table);
  }
}

async function report(
  scope: TableScope,
  connection: Connection,
  {
    all,
    existing,
    readsAllRows,
  }: { all: readonly ListedTable[]; existing: Publication | undefined; readsAllRows?: boolean },
): Promise<TableId[]> {
  const publication = await findPublication(connection, scope.config);
  if (publication === undefined) {
    scope.warnOnce(
      `The publication ${scope.config["publication.name"]} was dropped. The task will fail at the next change.`,
    );
    return [];
  }
  for (const warning of publicationWarnings(scope, publication, all)) scope.warnOnce(warning);
  const published = new Set(publication.tableOids);
  const added = existing ? unpublishedTables(scope, existing, all).filter(({ oid }) => published.has(oid)) : [];
  const streamed = capturedTables(scope, publication, all).filter(({ oid }) => published.has(oid));
  const settled = new Set(readsAllRows ? streamed : added);
  await reviewStorage(scope, connection, { all, streamed, settled, publishesAllTables: publication.hasAllTables });
  return added;
}

function unpublishedTables(scope: TableScope, publication: Publication, all: readonly ListedTable[]): ListedTable[] {
  const published = new Set(publication.tableOids);
  return capturedTables(scope, publication, all).filter(({ oid }) => !published.has(oid));
}

/** What a user would otherwise notice only through missing events or failing statements. */
export function publicationWarnings(
  scope: TableScope,
  publication: Publication,
  all: readonly ListedTable[],
): string[] {
  const { config, capture } = scope;
  const published = new Set(publication.tableOids);
  const captured = capturedTables(scope, publication, all);
  const name = config["publication.name"];
  const about = (affected: readonly TableId[], text: string) =>
    affected.length > 0 ? [`${text}: ${listOf(affected)}.`] : [];
  const isFiltered = Boolean(config["table.include.list"]?.length);
  const unsent = publication.skipped.filter((op) => !config["skipped.operations"].some((each) => each === op));
  const generated = captured.flatMap((table) =>
    table.generatedColumns
      .filter((column) => capture.capturesColumn(table, column))
      .map((column) => ({ namespace: qualifiedName(table), name: column })),
  );
  return [
    ...(all.some((table) => capture.captures(table))
      ? []
      : ["No table matches the filters. table.include.list takes names such as public.orders."]),
    ...capture.warningsFor(captured),
    ...unsent.map(
      (op) =>
        `The publication ${name} leaves out every ${OPERATIONS[op]}, so copies will differ. Change its publish option, or add ${op} to skipped.operations.`,
    ),
    ...about(
      unpublishedTables(scope, publication, all),
      `The publication ${name} lacks these tables, so their changes are not captured until ALTER PUBLICATION adds them`,
    ),
    ...about(
      all.filter((table) => isFiltered && table.isPartitioned && !publication.isViaRoot && capture.captures(table)),
      "These tables are captured only through their partitions. Include those, or use publish.via.partition.root",
    ),
    ...about(
      all.filter((table) => published.has(table.oid) && !table.hasReplicaIdentity),
      "PostgreSQL rejects UPDATE and DELETE on these published tables until they have a primary key or REPLICA IDENTITY FULL",
    ),
    ...about(
      captured.filter((table) => table.hasOtherIdentity),
      "The replica identity of these tables lacks their primary key. Deletes need REPLICA IDENTITY FULL, or the index's columns in message.key.columns",
    ),
    ...about(
      publication.hasGeneratedColumns ? [] : generated,
      "These generated columns are left out, unless a publication of PostgreSQL 18 includes them (publish_generated_columns)",
    ),
  ];
}
