// A command is the stored result of a statement that changes the catalog. Commands are appended to a topic, and every server
// of every later release applies them in order. So `applyCommand` parses and plans nothing, and its rules for a version
// never change. It checks only what a concurrent command can have invalidated.

import type { DataType } from "@moldau/rows";
import {
  type Catalog,
  materializerOf,
  type PersistentQuery,
  type QueryDefinition,
  readersOf,
  writersOf,
} from "./catalog";
import { quoteName } from "./quoting";
import type { Source } from "./source";
import { SqlError } from "./sql-error";

/** The version of new commands. Each version only adds to the previous one, and a server stops at a version that it does not know. */
export const COMMAND_VERSION = 5;

export interface Drop {
  readonly source: Source;
  readonly deletesTopic: boolean;
}

/** `replaces` is the statement of the source that CREATE OR REPLACE or ALTER was checked against. */
export type CatalogChange =
  | { readonly kind: "createSource"; readonly source: Source; readonly replaces?: string | undefined }
  | {
      readonly kind: "createQuery";
      readonly query: QueryDefinition;
      readonly queryId?: string | undefined;
      readonly replaces?: string | undefined;
    }
  /** Computes a view again with its stored definition, outside the shared graph. */
  | { readonly kind: "rebuildView"; readonly queryId: string; readonly followsCommits?: boolean }
  /** Moves views to the shared graph. Their queries keep their ids and their groups. */
  | { readonly kind: "shareViews"; readonly queryIds: readonly string[] }
  | ({
      readonly kind: "dropSource";
      /** CASCADE: the INSERT queries that are terminated, and the sources that are dropped first, in this order. */
      readonly cascade?: { readonly queryIds: readonly string[]; readonly drops: readonly Drop[] } | undefined;
    } & Drop)
  | { readonly kind: "createType"; readonly name: string; readonly type: DataType }
  | { readonly kind: "dropType"; readonly name: string }
  /** A command for one query, or for all queries if it has no `queryId`. */
  | {
      readonly kind: "controlQuery";
      readonly action: "PAUSE" | "RESUME" | "TERMINATE";
      readonly queryId?: string | undefined;
      /** Why the server or a restore has paused the query: a clause without a full stop. */
      readonly reason?: string | undefined;
    }
  /** IF EXISTS or IF NOT EXISTS left nothing to do. */
  | { readonly kind: "none"; readonly message: string };

export type Command = CatalogChange & {
  readonly version: 1 | 2 | 3 | 4 | typeof COMMAND_VERSION;
  readonly statement: string;
};

export function commandOf(change: CatalogChange, statement: string): Command {
  return { ...change, version: COMMAND_VERSION, statement };
}

export interface Applied {
  readonly catalog: Catalog;
  readonly message: string;
  /** A new query, or the new definition of a query that keeps its id and its state. */
  readonly started?: PersistentQuery;
  /** Queries that have ended for good. */
  readonly stopped: readonly PersistentQuery[];
}

type ChangeOf<Kind> = Extract<CatalogChange, { kind: Kind }>;

/** @throws SqlError if the command conflicts with the catalog */
export function applyCommand(catalog: Catalog, command: Command): Applied {
  if (command.version > COMMAND_VERSION) {
    throw new SqlError(
      `A newer release stored a statement in version ${command.version as number}. Upgrade this server.`,
    );
  }
  switch (command.kind) {
    case "createSource": {
      const message = `${nounOf(command.source)} ${command.replaces === undefined ? "created" : "updated"}`;
      return { catalog: withSource(catalog, command.source, command.replaces), message, stopped: [] };
    }
    case "createQuery":
      return createQuery(catalog, command);
    case "rebuildView":
      return rebuildView(catalog, command);
    case "shareViews":
      return shareViews(catalog, command);
    case "dropSource":
      return dropWithDependents(catalog, command);
    case "createType": {
      if (catalog.types.has(command.name)) throw new SqlError(`Type ${quoteName(command.name)} already exists.`);
      const types = new Map(catalog.types).set(command.name, command.type);
      return {
        catalog: { ...catalog, types },
        message: `Registered custom type with name '${command.name}'`,
        stopped: [],
      };
    }
    case "dropType": {
      const types = without(catalog.types, [command.name]);
      return { catalog: { ...catalog, types }, message: `Dropped type '${command.name}'`, stopped: [] };
    }
    case "controlQuery":
      return controlQuery(catalog, command);
    case "none":
      return { catalog, message: command.message, stopped: [] };
  }
}

/** The topics that the author of a command must be allowed to use. */
export function topicsOf(change: CatalogChange): { reads: string[]; writes: string[]; deletes: string[] } {
  const none = { reads: [], writes: [], deletes: [] };
  if (change.kind === "createSource") return { ...none, reads: [change.source.topic] };
  if (change.kind === "dropSource")
    return {
      ...none,
      deletes: dropsOf(change).flatMap(({ source, deletesTopic }) => (deletesTopic ? source.topic : [])),
    };
  if (change.kind !== "createQuery") return none;
  const { kind, sources, sink } = change.query;
  return { ...none, reads: sources.map(({ topic }) => topic), writes: kind === "SOURCE" ? [] : [sink.topic] };
}

export function dropsOf(change: ChangeOf<"dropSource">): Drop[] {
  return [...(change.cascade?.drops ?? []), change];
}

export function nounOf({ kind }: Pick<Source, "kind">): string {
  return kind === "STREAM" ? "Stream" : "Table";
}

function without<V>(map: ReadonlyMap<string, V>, keys: readonly string[]): Map<string, V> {
  return new Map([...map].filter(([key]) => !keys.includes(key)));
}

function checkUnchanged({ sources }: Catalog, name: string, statement: string): void {
  if (sources.get(name)?.statement === statement) return;
  throw new SqlError(`Another statement has changed or dropped ${quoteName(name)}. Run this statement again.`);
}

function withSource(catalog: Catalog, source: Source, replaces: string | undefined): Catalog {
  const existing = catalog.sources.get(source.name);
  if (replaces !== undefined) checkUnchanged(catalog, source.name, replaces);
  else if (existing) throw new SqlError(`${nounOf(existing)} ${quoteName(source.name)} already exists.`);
  return { ...catalog, sources: new Map(catalog.sources).set(source.name, source) };
}

function createQuery(before: Catalog, { query, queryId, replaces }: ChangeOf<"createQuery">): Applied {
  const { kind, sink, sources } = query;
  const dependencies = { SOURCE: [], CREATE: sources, INSERT: [sink, ...sources] }[kind];
  for (const { name, statement, isInferred } of dependencies) if (!isInferred) checkUnchanged(before, name, statement);
  if (queryId !== undefined && before.queries.has(queryId)) throw new SqlError(`Query ${queryId} already exists.`);
  const catalog = kind === "INSERT" ? before : withSource(before, sink, replaces);
  const replaced = kind === "INSERT" ? undefined : materializerOf(before, sink.name);
  if (sink.view?.generation) return withNewView(catalog, query, replaced);
  const id = replaced?.id ?? queryId ?? `${prefixOf(query)}_${catalog.queryCount}`;
  const started = { ...query, id, isPaused: replaced?.isPaused ?? false };
  const queries = new Map(catalog.queries).set(id, started);
  return {
    catalog: { ...catalog, queries, queryCount: catalog.queryCount + (replaced ? 0 : 1) },
    message: `${replaced ? "Replaced" : "Created"} query with ID ${id}`,
    started,
    stopped: [],
  };
}

/**
 * Starts a query with a new id for a replaced or rebuilt view, which cannot keep its state. `catalog` already has the new
 * sink.
 */
function withNewView(catalog: Catalog, query: QueryDefinition, former: PersistentQuery | undefined): Applied {
  const started = { ...query, id: `${prefixOf(query)}_${catalog.queryCount}`, isPaused: former?.isPaused ?? false };
  const all = former ? [...catalog.queries.values()] : [...catalog.queries.values(), started];
  const queries = new Map(all.map((each) => (each === former ? [started.id, started] : [each.id, each])));
  return {
    catalog: { ...catalog, queries, queryCount: catalog.queryCount + 1 },
    message: `Replaced the view. Its new query has the ID ${started.id}`,
    started,
    stopped: former ? [former] : [],
  };
}

function rebuildView(catalog: Catalog, { queryId, followsCommits }: ChangeOf<"rebuildView">): Applied {
  const former = catalog.queries.get(queryId);
  if (!former?.sink.view) throw new SqlError(`Query ${queryId} does not exist.`);
  const { view } = former.sink;
  const generation = (view.generation ?? 0) + 1;
  const sink = { ...former.sink, view: { ownsTopic: view.ownsTopic, followsCommits, generation } };
  return withNewView(withSource(catalog, sink, sink.statement), { ...former, sink }, former);
}

function shareViews(catalog: Catalog, { queryIds }: ChangeOf<"shareViews">): Applied {
  const [queries, sources] = [new Map(catalog.queries), new Map(catalog.sources)];
  const shared = (source: Source): Source => ({
    ...source,
    view: { ...source.view!, followsCommits: true, isShared: true },
  });
  for (const id of queryIds) {
    const query = queries.get(id);
    if (!query?.sink.view) throw new SqlError(`Query ${id} does not exist.`);
    queries.set(id, { ...query, sink: shared(query.sink) });
    sources.set(query.sink.name, shared(sources.get(query.sink.name)!));
  }
  return { catalog: { ...catalog, queries, sources }, message: "Moved the views to the shared graph.", stopped: [] };
}

/**
 * The start of a query's id, such as CSAS_ORDERS for CREATE STREAM AS SELECT. Ids appear in topic names, which limits their
 * characters.
 */
function prefixOf({ kind, sink }: QueryDefinition): string {
  if (kind === "INSERT") return "INSERTQUERY";
  const name = sink.name
    .toUpperCase()
    .replace(/[^\w-]/g, "_")
    .slice(0, 100);
  if (kind === "SOURCE") return `CST_${name}`;
  if (sink.view) return `CVAS_${name}`;
  return `${sink.kind === "STREAM" ? "CSAS" : "CTAS"}_${name}`;
}

function dropWithDependents(before: Catalog, change: ChangeOf<"dropSource">): Applied {
  const { queryIds = [], drops = [] } = change.cascade ?? {};
  let catalog = { ...before, queries: without(before.queries, queryIds) } as Catalog;
  const stopped = queryIds.flatMap((id) => before.queries.get(id) ?? []);
  let message = "";
  for (const drop of dropsOf(change)) {
    const applied = dropSource(catalog, drop);
    ({ catalog, message } = applied);
    stopped.push(...applied.stopped);
  }
  const others = [...drops.map(({ source }) => quoteName(source.name)), ...queryIds];
  return {
    catalog,
    message: others.length > 0 ? `${message} CASCADE has removed ${others.join(", ")}.` : message,
    stopped,
  };
}

function dropSource(catalog: Catalog, { source: { name, topic, statement } }: Drop): Applied {
  checkUnchanged(catalog, name, statement);
  const users = [...readersOf(catalog, name), ...writersOf(catalog, name).filter(({ kind }) => kind === "INSERT")];
  if (users.length > 0) {
    const ids = users.map(({ id }) => id).join(", ");
    throw new SqlError(
      `Cannot drop ${quoteName(name)}, because these queries use it: ${ids}. Terminate them first, or add CASCADE.`,
    );
  }
  const own = materializerOf(catalog, name);
  const queries = without(catalog.queries, own ? [own.id] : []);
  return {
    catalog: { ...catalog, sources: without(catalog.sources, [name]), queries },
    message: `Source ${quoteName(name)} (topic: ${topic}) was dropped.`,
    stopped: own ? [own] : [],
  };
}

function controlQuery(catalog: Catalog, { action, queryId }: ChangeOf<"controlQuery">): Applied {
  const named = queryId === undefined ? undefined : catalog.queries.get(queryId);
  if (queryId !== undefined && !named) throw new SqlError(`Query ${queryId} does not exist.`);
  if (named?.kind === "SOURCE" && action === "TERMINATE") {
    throw new SqlError(`Query ${named.id} belongs to a source table. Drop ${quoteName(named.sink.name)} instead.`);
  }
  const chosen = named ? [named] : [...catalog.queries.values()].filter(({ kind }) => kind !== "SOURCE");
  const queries = new Map(catalog.queries);
  for (const query of chosen) {
    if (action === "TERMINATE") queries.delete(query.id);
    else queries.set(query.id, { ...query, isPaused: action === "PAUSE" });
  }
  const verb = { PAUSE: "paused", RESUME: "resumed", TERMINATE: "terminated" }[action];
  const message = `${named ? "Query" : "All queries"} ${verb}.`;
  return { catalog: { ...catalog, queries }, message, stopped: action === "TERMINATE" ? chosen : [] };
}
