/**
 * Keeps the publication in line with the captured tables, and reports what the server will not send. A *review* runs at each
 * start of the task, and periodically afterwards. It alters the publication, updates the states of the tables, and compares
 * the catalog with the previous review. A table's `rejection` says why PostgreSQL would reject its updates while it is
 * published.
 */
import { addTo } from "@moldau/base";
import {
  type IncrementalSnapshots,
  qualifiedName,
  snapshotCommand,
  type TableId,
} from "@moldau/connectors-change-capture";
import { incident, incidentKeyOf } from "@moldau/problems";
import { keepsAllValues } from "../config";
import type { Connection } from "../connection/connection";
import { missingPublication } from "../connection/remedies";
import { isNewTable, reviewStorage } from "../events/storage-review";
import type { TableScope, TaskScope } from "../events/task-scope";
import { alignPublication, type Alignment, type Occasion } from "./align-publication";
import { reportWithdrawn, withdrawRejecting } from "./lost-keys";
import { capturedTables, findPublication, isSkipped, listOf, type Publication, reportedTables } from "./publication";
import { type Rejection, REJECTIONS } from "./rejections";
import { type ListedTable, rememberAncestors } from "./tables";

const OPERATIONS: Readonly<Record<string, string>> = { c: "insert", u: "update", d: "delete", t: "truncate" };
const LOCK_PAUSE_MS = 200;

/** With `isNew`, the table was created after the previous review, so all its rows are changes. */
type AddedTable = TableId & { readonly isNew: boolean };

/**
 * Reviews the publication, and returns the tables that it has added to an existing one. At a start, it must precede the
 * creation of the slot, because the server decodes changes with the catalog of their time.
 */
export async function reviewPublication(
  scope: TaskScope,
  connection: Connection,
  occasion: Occasion,
): Promise<AddedTable[]> {
  let alignment = await alignPublication(scope, connection, occasion);
  // Only a capture is sure to read a table that joins after the snapshot, because all its tables have keys.
  while (occasion === "first-start" && !scope.config.capture && alignment.waitingOids.size > 0) {
    await scope.context.sleep(LOCK_PAUSE_MS);
    alignment = await alignPublication(scope, connection, occasion);
  }
  const { all, existing } = alignment;
  if (occasion !== "review")
    for (const warning of await checkPatterns(scope, connection, { all, publication: existing }))
      scope.warnOnce(warning);
  return reportAlignment(scope, connection, alignment, occasion);
}

/**
 * Requests a snapshot of each table that has just joined the publication, because the server has not sent its earlier changes.
 * It only warns of an older table that the configuration leaves out of snapshots.
 */
export function readAddedTables(
  { config, capture, context }: TableScope,
  tables: readonly AddedTable[],
  snapshots: Pick<IncrementalSnapshots<unknown>, "request">,
): void {
  for (const table of tables) {
    const isRead =
      config["snapshot.mode"] !== "never" && config["snapshot.mode"] !== "no_data" && capture.snapshots(table);
    const name = qualifiedName(table);
    const addition = `${name} was added to the publication, and its earlier changes have no events.`;
    if (isRead || table.isNew) {
      context.log.info(addition);
      snapshots.request(table);
    } else context.log.warn(`${addition} To read its rows, run: ${snapshotCommand(context, name)}`);
  }
}

/**
 * Reports the result of an alignment as warnings, incidents and table states. Returns the tables that have joined the
 * publication.
 */
async function reportAlignment(
  scope: TableScope,
  connection: Connection,
  { all, existing, waitingOids }: Alignment,
  occasion: Occasion,
): Promise<AddedTable[]> {
  const isStart = occasion !== "review";
  await withdrawRejecting(scope, connection, { publication: existing, all });
  const publication = await findPublication(connection, scope.config);
  if (publication === undefined) {
    const problem = `The publication ${scope.config["publication.name"]} was dropped.`;
    if (scope.config.capture) throw missingPublication(problem);
    scope.warnOnce(`${problem} The task will fail at the next change.`);
    return [];
  }
  const isWaiting = ({ oid, ancestorOids }: ListedTable) =>
    [oid, ...ancestorOids].some((each) => waitingOids.has(each));
  for (const warning of publicationWarnings(scope, publication, all, isWaiting)) scope.warnOnce(warning);
  const published = new Set(publication.tableOids);
  reportRejectedUpdates(scope, rejectedUpdates(publication, all), { isStart });
  const added = existing ? unpublishedTables(scope, existing, all).filter(({ oid }) => published.has(oid)) : [];
  const captured = capturedTables(scope, publication, all);
  rememberAncestors(scope, all);
  scope.capture.states.list(captured);
  noteUnstreamed(scope, publication, captured, isWaiting);
  reportWithdrawn(
    scope,
    captured.filter(({ oid }) => !published.has(oid)),
    { isStart },
  );
  const streamed = captured.filter(({ oid }) => published.has(oid));
  const settled = new Set(occasion === "first-start" ? streamed : added);
  const result = added.map((table) => ({ ...table, isNew: isNewTable(scope, table) }));
  const review = () =>
    reviewStorage(scope, connection, { all, streamed, settled, publishesAllTables: publication.hasAllTables });
  // The first review is the baseline for all others, so it waits for locks. A later review is skipped, and the next one catches
  // up.
  await (occasion === "first-start" ? review() : connection.unlessLocked(review));
  return result;
}

/** A table whose changes the server does not send is not in sync, even if the snapshot has read it. */
function noteUnstreamed(
  scope: TableScope,
  publication: Publication,
  captured: readonly ListedTable[],
  isWaiting: (table: ListedTable) => boolean,
): void {
  const { config, capture } = scope;
  const published = new Set(publication.tableOids);
  const reasons = new Map<string, string>();
  const waiting = new Set<string>();
  for (const table of captured) {
    const { rejection, hasReplicaIdentity, isLogged } = table;
    const name = qualifiedName(table);
    if (isWaiting(table) && !published.has(table.oid)) {
      reasons.set(name, "It joins the publication when a migration or a restore has released it.");
      waiting.add(name);
    } else if (!isSkipped(config, publication, table)) {
      const cause = isLogged ? `The publication ${config["publication.name"]} lacks it` : "It is unlogged";
      const remedy =
        isLogged && !table.isOwned ? " It has another owner. A superuser can add it with ALTER PUBLICATION." : "";
      if (!published.has(table.oid)) reasons.set(name, `${cause}, so its changes have no events.${remedy}`);
      // The stream shows a new key only with the table's next change. A capture compares each table that returns.
      else if (table.hasPlainKey && !rejection) capture.states.noteNotSkipped(table);
    } else if (rejection === undefined || (rejection.cause === "no-key" && !hasReplicaIdentity))
      capture.states.noteSkipped(table);
    else {
      const { subject, remedy } = REJECTIONS[rejection.cause];
      const reason = `PostgreSQL would reject its updates, because ${qualifiedName(rejection.table)} has ${subject}. ${remedy}`;
      reasons.set(name, reason);
      scope.warnOnce(`${name} is not captured. ${reason}`);
    }
  }
  capture.states.noteUnstreamed(reasons, waiting);
}

/** The published tables whose UPDATE and DELETE fail, as one text for each cause. */
function rejectedUpdates(publication: Publication, all: readonly ListedTable[]): { message: string; remedy: string }[] {
  if (["u", "d"].every((op) => publication.skipped.includes(op))) return [];
  const published = new Set(publication.tableOids);
  const tablesByCause = new Map<Rejection["cause"], TableId[]>();
  for (const { oid, ancestorOids, isPartitioned, isLogged, rejection } of all) {
    if (!rejection || isPartitioned || !isLogged || ![oid, ...ancestorOids].some((each) => published.has(each)))
      continue;
    addTo(tablesByCause, rejection.cause, rejection.table);
  }
  return [...tablesByCause].map(([cause, tables]) => ({
    message: `PostgreSQL rejects UPDATE and DELETE on ${listOf(tables)}, because the publication includes them, and they have ${REJECTIONS[cause].subject}.`,
    remedy: REJECTIONS[cause].remedy,
  }));
}

/** Opens or resolves the incident for rejected updates. Otherwise only the application would see its statements fail. */
function reportRejectedUpdates(
  { context: { log, state } }: TableScope,
  rejected: ReturnType<typeof rejectedUpdates>,
  { isStart }: { isStart: boolean },
): void {
  const key = incidentKeyOf("rejected-updates", {});
  const message = rejected.map((each) => each.message).join(" ");
  const hasChanged = message !== (state?.get(key) ?? "");
  if (hasChanged) state?.set(key, message || null);
  // The previous task may have stored the incident, and ended before it committed its state.
  if (message === "" && (hasChanged || isStart)) log.incidents?.resolve(key);
  if (message === "" || !hasChanged) return;
  log.incidents?.open(
    incident("rejected-updates", { message, remedies: rejected.map(({ remedy }) => remedy), topics: [] }),
  );
}

function unpublishedTables(scope: TableScope, publication: Publication, all: readonly ListedTable[]): ListedTable[] {
  const published = new Set(publication.tableOids);
  return capturedTables(scope, publication, all).filter(
    (table) => !published.has(table.oid) && !isSkipped(scope.config, publication, table),
  );
}

/** Returns warnings about exclusions that match nothing. @throws ConfigError if one that hides a column does */
export function checkPatterns(
  { capture, config }: TableScope,
  connection: Connection,
  { all, publication }: { all: readonly ListedTable[]; publication: Publication | undefined },
): Promise<string[]> {
  const describe = async () => {
    const tables = reportedTables(all, publication, config);
    const rows = await connection.query<{ oid: number; names: string[] }>(
      "SELECT attrelid AS oid, array_agg(attname::text) AS names FROM pg_attribute WHERE attrelid = ANY ($1) AND attnum > 0 AND NOT attisdropped GROUP BY 1",
      [tables.flatMap((table) => (capture.captures(table) ? table.oid : []))],
    );
    const columns = new Map(rows.map(({ oid, names }) => [oid, names]));
    return tables.map((table) => ({ ...table, capturedColumns: columns.get(table.oid) ?? [] }));
  };
  return capture.checkPatterns(describe, ["pg_catalog", "information_schema"]);
}

/** Returns warnings about problems that a user would otherwise notice only through missing events or failing statements. */
export function publicationWarnings(
  scope: TableScope,
  publication: Publication,
  all: readonly ListedTable[],
  isWaiting: (table: ListedTable) => boolean = () => false,
): string[] {
  const { config, capture } = scope;
  const unpublished = unpublishedTables(scope, publication, all).filter((table) => !isWaiting(table));
  const captured = capturedTables(scope, publication, all);
  const name = config["publication.name"];
  const warningAbout = (affected: readonly TableId[], text: string) =>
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
    ...warningAbout(
      unpublished.filter(({ isLogged }) => !isLogged),
      "These tables are unlogged, so their changes are not captured until ALTER TABLE … SET LOGGED",
    ),
    ...warningAbout(
      unpublished.filter(({ isLogged }) => isLogged),
      `The publication ${name} lacks these tables, so their changes are not captured until ALTER PUBLICATION adds them`,
    ),
    ...warningAbout(
      all.filter((table) => isFiltered && table.isPartitioned && !publication.isViaRoot && capture.captures(table)),
      "These tables are captured only through their partitions. Include those, or use publish.via.partition.root",
    ),
    ...rejectedUpdates(publication, all).map(
      ({ message, remedy }) =>
        `${message} ${remedy} A new filtered publication with skip.tables.without.key leaves them out.`,
    ),
    ...warningAbout(
      captured.filter((table) => table.hasOtherIdentity),
      "The replica identity of these tables lacks their primary key. Deletes need REPLICA IDENTITY FULL, or the index's columns in message.key.columns",
    ),
    ...warningAbout(
      publication.hasGeneratedColumns || keepsAllValues(config) ? [] : generated,
      "These generated columns are left out, unless you set exact.types=true",
    ),
  ];
}
