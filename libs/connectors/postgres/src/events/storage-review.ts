/**
 * Some statements change the rows of a table without a message in the stream: ALTER COLUMN … USING, the attachment or removal
 * of a partition, and DROP TABLE. Each periodic *review* therefore compares the catalog (`now`) with what the previous review
 * has stored in the task's state (`known`). A difference that may have changed rows is a *suspicion*, after which the table is
 * compared with its topic. Its `reach` says whether rows may have been added, changed or removed. A table's *parts* are the
 * table itself, or its partitions.
 */
import { isDeepStrictEqual } from "node:util";
import type { SourceState } from "@moldau/connect";
import { qualifiedName, type Suspicion, type TableId } from "@moldau/connectors-change-capture";
import {
  type Arrival,
  describeArrivals,
  describeStorage,
  type StoredTable,
  type TableStorage,
} from "../catalog/storage";
import type { ListedTable } from "../catalog/tables";
import { keepsAllValues } from "../config";
import type { Connection } from "../connection/connection";
import type { TableScope } from "./task-scope";
import { forgetWritten, reviewWritten } from "./written-tables";

export interface Review {
  readonly all: readonly ListedTable[];
  /** The tables that are both captured and published. */
  readonly streamed: readonly ListedTable[];
  /** The tables whose rows will be read anyway. */
  readonly settled: ReadonlySet<ListedTable>;
  readonly publishesAllTables: boolean;
}

type KnownStorage = TableStorage & { readonly name: string };

/** The widenings, by OID: from smallint to integer and bigint, from integer to bigint, and between varchar and text. */
const WIDENINGS = new Set(["21>23", "21>20", "23>20", "1043>25", "25>1043", "1043>1043"]);

const TABLES = "storage:tables";
/** The highest OID at the previous review. */
const NEWEST_OID = "storage:newest";
/** The tables after that OID whose changes the filters have left out. */
const SKIPPED = "storage:skipped";
/** The tables and partitions that have had changes although the previous review lacked them. They may be gone at the next one. */
const UNREVIEWED = "storage:unreviewed";

type Identified = TableId & { readonly oid: number };

interface Unreviewed {
  readonly oid: number;
  readonly name: string;
  /** Set for a partition that is published through this table. */
  readonly tableOid?: number;
}

/**
 * Raises the suspicions for each streamed table, forgets the tables that are gone, and stores the present catalog for the next
 * review.
 */
export async function reviewStorage(scope: TableScope, connection: Connection, review: Review): Promise<void> {
  const { config } = scope;
  const [{ state }, { states }] = [scope.context, scope.capture];
  if (state === undefined) return;
  const newestOid = read<number>(state, NEWEST_OID);
  const unreviewed = read<Unreviewed[]>(state, UNREVIEWED) ?? [];
  const streamed = new Map(review.streamed.map((table) => [table.oid, table]));
  const tables = (await describeStorage(connection, [...streamed.keys()], config["publication.name"])).map((now) => ({
    now,
    known: read<KnownStorage>(state, `storage:${now.oid}`),
  }));
  const checked = tables.filter(({ now }) => newestOid !== undefined && !review.settled.has(streamed.get(now.oid)!));
  const newParts = checked.flatMap(({ now, known }) => Object.keys(now.parts).filter((oid) => !known?.parts[oid]));
  const arrivals = newParts.length > 0 ? await describeArrivals(connection, newParts.map(Number)) : [];
  const skipped = read<number[]>(state, SKIPPED) ?? [];

  for (const { now, known } of checked) {
    const table = streamed.get(now.oid)!;
    const comparison = {
      name: qualifiedName(table),
      now,
      known,
      filled: arrivals.filter(({ oid, hasRows }) => hasRows && oid in now.parts),
      changedParts: Object.fromEntries(
        unreviewed.flatMap(({ oid, name, tableOid }) => (tableOid === now.oid ? [[oid, name]] : [])),
      ),
      wasSkipped: now.oid <= newestOid! || skipped.includes(now.oid),
      publishesAllTables: review.publishesAllTables,
    };
    for (const suspicion of suspicionsOf(comparison)) states.suspect(table, suspicion);
    if (!known) continue;
    for (const suspicion of alterationsOf(comparison.name, { now, known }, config)) states.suspect(table, suspicion);
    if (hasOtherTypes({ now, known })) states.noteRetyped(table);
  }
  for (const { now, known } of tables) {
    const table = streamed.get(now.oid)!;
    const isSame = isDeepStrictEqual([known?.columns, known?.labels], [now.columns, now.labels]);
    if ((!isSame || hasOtherKey({ now, known })) && newestOid !== undefined) states.noteRedefined(table);
    await reviewWritten(scope, connection, { table, now, isSettled: review.settled.has(table) });
  }
  const existing = new Set(review.all.map(({ oid }) => oid));
  for (const oid of (read<number[]>(state, TABLES) ?? []).filter((oid) => !streamed.has(oid))) {
    const known = read<KnownStorage>(state, `storage:${oid}`);
    if (known && !existing.has(oid)) states.noteDropped(known.name);
    state.set(`storage:${oid}`, null);
    forgetWritten(scope, oid);
  }
  for (const { oid, name } of unreviewed.filter(({ oid, tableOid }) => !tableOid && !existing.has(oid))) {
    states.noteDropped(name);
    forgetWritten(scope, oid);
  }
  for (const { now, known } of newestOid === undefined ? [] : tables) {
    const name = qualifiedName(streamed.get(now.oid)!);
    if (!known && Number(state.get(`name:${name}`) ?? now.oid) !== now.oid) states.suspect(name, replacement(name));
  }
  for (const { oid, parts, columns, types, expressions, key, labels, memberships } of tables.map(({ now }) => now)) {
    const known: KnownStorage = { name: qualifiedName(streamed.get(oid)!), parts, columns, types, labels, memberships };
    state.set(`storage:${oid}`, JSON.stringify({ ...known, ...(keepsAllValues(config) && { expressions, key }) }));
  }
  state.set(TABLES, JSON.stringify([...streamed.keys()]));
  state.set(NEWEST_OID, String(review.all.at(-1)?.oid ?? 0));
  if (skipped.length > 0) state.set(SKIPPED, null);
  if (unreviewed.length > 0) state.set(UNREVIEWED, null);
}

/** Whether the table was created after the previous review. */
export function isNewTable({ context: { state } }: TableScope, { oid }: Identified): boolean {
  return oid > ((state && read<number>(state, NEWEST_OID)) ?? Infinity);
}

/** Call it for the first change of a table, and of each partition that is published through it. */
export function noteChanged({ context: { state } }: TableScope, table: Identified, partition?: Identified): void {
  if (state === undefined) return;
  const known = read<KnownStorage>(state, `storage:${table.oid}`);
  if (partition ? known?.parts[partition.oid] : known) return;
  const entry: Unreviewed = partition
    ? { oid: partition.oid, name: partition.name, tableOid: table.oid }
    : { oid: table.oid, name: qualifiedName(table) };
  const entries = read<Unreviewed[]>(state, UNREVIEWED) ?? [];
  if (!entries.some(({ oid, tableOid }) => oid === entry.oid && tableOid === entry.tableOid))
    state.set(UNREVIEWED, JSON.stringify([...entries, entry]));
}

/** Call it for a change that the filters leave out, if its table has had no events. A rename can bring it into the filters. */
export function noteSkipped(scope: TableScope, table: Identified): void {
  const {
    capture,
    context: { state },
  } = scope;
  if (state === undefined) return;
  const known = read<KnownStorage>(state, `storage:${table.oid}`);
  if (known) {
    // The review is ahead of the stream.
    const cause = `${known.name} had changes under the name ${qualifiedName(table)}, which the filters leave out`;
    capture.states.suspect(known.name, { cause, reach: "added" });
  } else if (isNewTable(scope, table)) {
    state.set(SKIPPED, JSON.stringify([...new Set(read<number[]>(state, SKIPPED)).add(table.oid)]));
  }
}

export interface Comparison {
  readonly name: string;
  readonly now: StoredTable;
  /** Undefined if the table was not streamed at the previous review. */
  readonly known: KnownStorage | undefined;
  /** The new parts that have rows. A part is the table itself, or one of its partitions. */
  readonly filled: readonly Arrival[];
  /** The names of the partitions that have had changes although the previous review lacked them, by OID. */
  readonly changedParts: Readonly<Record<string, string>>;
  /** If `known` is undefined, whether the table has existed outside the filters or the publication. */
  readonly wasSkipped: boolean;
  readonly publishesAllTables: boolean;
}

export function replacement(name: string): Suspicion {
  return { cause: `${name} was replaced by another table`, reach: "removed" };
}

/**
 * Returns the suspicion for a change of type. A wider type changes values only through a rewrite, which is detected separately,
 * so only a capture suspects a widening.
 */
export function retyping(
  subject: string,
  { from, to, capture }: Record<"from" | "to", string> & { capture: boolean },
): Suspicion[] {
  const isWider = WIDENINGS.has([from, to].map((type) => Number.parseInt(type)).join(">"));
  return from === to || (isWider && !capture) ? [] : [{ cause: `${subject} has a new type`, reach: "changed" }];
}

/** A new type needs no rewrite if it is stored alike, as `timestamptz` is. A capture compares after any change of a column. */
export function alterationsOf(
  name: string,
  { now, known }: Record<"now" | "known", TableStorage>,
  { capture }: { capture: boolean },
): Suspicion[] {
  return Object.entries(now.columns).flatMap(([number, [column, version]]): Suspicion[] => {
    const [subject, from, to] = [`The column ${column} of ${name}`, known.types?.[number], now.types?.[number]];
    if (from && to && from !== to) return retyping(subject, { from, to, capture });
    const isAltered = version !== (known.columns[number]?.[1] ?? version);
    return capture && isAltered ? [{ cause: `${subject} was altered`, reach: "changed" }] : [];
  });
}

/** Whether a column is gone or has another type, or an enum has other labels. */
function hasOtherTypes({ now, known }: Record<"now" | "known", TableStorage>): boolean {
  const isRetyped = ([number, type]: [string, string]) => now.types?.[number] !== type;
  return Object.entries(known.types ?? {}).some(isRetyped) || !isDeepStrictEqual(known.labels, now.labels);
}

export function suspicionsOf(comparison: Comparison): Suspicion[] {
  const { name, now, known } = comparison;
  const rewrite = causeOfRewrite(comparison);
  const causes = [
    ["added", causeOfArrival(comparison)],
    ["changed", (known && causeOfEdit(name, now, known)) ?? rewrite],
    ["removed", causeOfRemoval(comparison)],
  ] as const;
  const gap = hasOtherMemberships(comparison) && { isGap: true };
  const suspicions = causes.flatMap(([reach, cause]): Suspicion | [] => (cause ? { cause, reach, ...gap } : []));
  if (rewrite || !mayHaveBeenUnlogged(comparison)) return suspicions;
  const cause = `${name} was rewritten. That is harmless after VACUUM FULL, CLUSTER or TRUNCATE, but after SET UNLOGGED its changes were not logged`;
  return [...suspicions, { cause, reach: "added", isUnlikely: true }];
}

function causeOfArrival({ name, now, known, filled, wasSkipped, publishesAllTables }: Comparison): string | undefined {
  if (known === undefined && filled.some(({ isPublishedLater }) => wasSkipped || isPublishedLater))
    return `${name} may have had rows before it was captured`;
  // A publication of all tables has sent the rows of a partition under the partition's own name.
  const attached = filled.find(({ oid, isAttached }) => isAttached && !(publishesAllTables && oid === now.oid));
  if (attached) return `${now.parts[attached.oid]![0]} may have had rows when it was attached as a partition`;
  return undefined;
}

function causeOfRemoval(comparison: Comparison): string | undefined {
  const { name, now, known, changedParts } = comparison;
  if (known && known.name !== name) return `${known.name} was renamed to ${name}`;
  if (hasOtherKey(comparison)) return `The key of ${name} has changed`;
  const removed = Object.keys({ ...known?.parts, ...changedParts }).find((oid) => !(oid in now.parts));
  if (removed) return `The partition ${known?.parts[removed]?.[0] ?? changedParts[removed]} has left ${name}`;
  const returned = reattachedPart(comparison);
  if (returned) return `The partition ${now.parts[returned]![0]} was detached and attached again`;
  if (hasOtherMemberships(comparison))
    return `The publication was altered or recreated, so it may have left out changes of ${name}`;
  // The server does not publish the truncation of a partition through its root.
  const oid = rewrittenPart(comparison);
  if (oid === undefined || Number(oid) === now.oid || causeOfRewrite(comparison)) return undefined;
  return `The partition ${now.parts[oid]![0]} was rewritten or truncated`;
}

function hasOtherMemberships({ now, known }: Comparison): boolean {
  return known !== undefined && !known.memberships.some((each) => now.memberships.includes(each));
}

function hasOtherKey({ now, known }: Pick<Comparison, "now" | "known">): boolean {
  return Boolean(known?.key && now.key) && known!.key !== now.key;
}

/** A detached partition has no events, unless it is published by itself. */
function reattachedPart({ now, known, publishesAllTables }: Comparison): string | undefined {
  if (now.oid in now.parts && (publishesAllTables || now.isNamed)) return undefined;
  return Object.entries(now.parts).find(([oid, [, , , attachment]]) => {
    const [, , , knownAttachment] = known?.parts[oid] ?? [];
    return (knownAttachment ?? attachment) !== attachment;
  })?.[0];
}

/** VACUUM FULL, CLUSTER and TRUNCATE replace the file too, but alter no column. */
function causeOfRewrite(comparison: Comparison): string | undefined {
  const { name, now, known } = comparison;
  if (rewrittenPart(comparison) === undefined) return undefined;
  const altered = Object.entries(now.columns).flatMap(([number, [column, version]]) =>
    version === (known ? known.columns[number]?.[1] : now.creation) ? [] : column,
  );
  if (altered.length === 0) return undefined;
  const subject = altered.length === 1 ? `column ${altered[0]} was` : `columns ${altered.join(", ")} were`;
  return `${name} was rewritten and its ${subject} altered, which may have changed its values`;
}

/** Returns the OID of a part whose file has changed. The first file of a table has the table's OID as its number. */
function rewrittenPart({ now, known, filled }: Comparison): string | undefined {
  if (known === undefined && filled.length === 0) return undefined;
  return Object.keys(now.parts).find((oid) => {
    const [, file] = now.parts[oid]!;
    const [, knownFile] = known?.parts[oid] ?? [];
    return file !== (knownFile ?? Number(oid));
  });
}

/** The stream shows a rename only with the table's next change, and the other edits never. */
function causeOfEdit(name: string, now: TableStorage, known: KnownStorage): string | undefined {
  const names = new Set(Object.values(now.columns).map(([each]) => each));
  for (const [number, [old]] of Object.entries(known.columns)) {
    const current = now.columns[number]?.[0];
    if (current === undefined ? names.has(old) : current !== old)
      return `The column ${old} of ${name} was renamed or replaced`;
    if (current !== undefined && known.expressions && known.expressions[number] !== now.expressions?.[number])
      return `The expression of the column ${old} of ${name} was changed or dropped`;
  }
  const label = Object.entries(known.labels).find(([oid, old]) => (now.labels[oid] ?? old) !== old);
  return label && `The value ${label[1]} of an enum in ${name} was renamed`;
}

/** SET UNLOGGED and SET LOGGED leave only a new file. Without a TOAST table, VACUUM FULL looks the same. */
export function mayHaveBeenUnlogged({ now, known, filled }: Comparison): boolean {
  if (now.isNamed || (known === undefined && filled.length === 0)) return false;
  return Object.entries(now.parts).some(([oid, [, file, toastOid]]) => {
    const [, oldFile = Number(oid), oldToastOid] = known?.parts[oid] ?? [];
    return file !== oldFile && (toastOid === 0 || toastOid !== oldToastOid);
  });
}

function read<T>(state: SourceState, name: string): T | undefined {
  const text = state.get(name);
  return text === undefined ? undefined : (JSON.parse(text) as T);
}
