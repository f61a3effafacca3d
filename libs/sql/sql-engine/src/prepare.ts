// From a statement to the command that is stored and applied.
import {
  applyCommand,
  type Catalog,
  type Command,
  commandOf,
  dependentsOf,
  dropsOf,
  findRelation,
  formatStatement,
  type Name,
  nounOf,
  queryOf,
  quoteName,
  resolveType,
  type Source,
  sourceNamesOf,
  sourceOf,
  type Span,
  SqlError,
  type Statement,
  type StatementOf,
  topicsOf,
  unknownName,
} from "@moldau/sql";
import { draftCreateAs, draftInsert } from "./create-query";
import { draftAlteration, draftSource } from "./create-source";
import { draftView } from "./create-view";
import type { Draft } from "./draft";
import { subjectOf } from "./ports";
import { formatOfRole } from "./row-serde";
import { hasSchemas } from "./schemas";
import type { Session } from "./session";

const COMMAND_KINDS = [
  "createSource",
  "createAsSelect",
  "createView",
  "insertSelect",
  "alterSource",
  "dropSource",
  "createType",
  "dropType",
  "controlQuery",
] as const;

export type CommandStatement = StatementOf<(typeof COMMAND_KINDS)[number]>;

/** Whether a statement changes the catalog. */
export function isCommand(statement: Statement): statement is CommandStatement {
  return (COMMAND_KINDS as readonly string[]).includes(statement.kind);
}

export interface PrepareOptions {
  /** The statement as its author wrote it. */
  readonly text?: string | undefined;
  /** Checks the statement, but creates no topic and registers no schema. */
  readonly dryRun?: boolean | undefined;
  /** Called with the topics of declared sources, and with all topics before anything is changed. It rejects to forbid the statement. */
  authorize?(topics: ReturnType<typeof topicsOf>): Promise<void>;
  /** Called with the sources of a new view before anything is changed. It rejects if they cannot give the right result. */
  checkView?(sources: readonly Source[]): Promise<void>;
}

/** Checks a statement, creates its topic and schemas, and returns a command that applies to the session's catalog. */
export async function prepare(statement: Statement, session: Session, options: PrepareOptions = {}): Promise<Command> {
  if (!isCommand(statement))
    throw new SqlError("This statement does not change streams, tables, types or queries.", statement.at);
  const { text = formatStatement(statement) } = options;
  // The errors of a plan name columns and types, so the sources are authorized before they are analyzed.
  await options.authorize?.(declaredTopicsOf(statement, session));
  const draft = await draftOf(statement, text.trim(), session);
  await options.authorize?.(topicsOf(draft.change));
  if (draft.change.kind === "createQuery" && draft.change.query.sink.view)
    await options.checkView?.(draft.change.query.sources);
  const command = commandOf(draft.change, text);
  // The result is discarded. This only checks that the command applies to the catalog, before any topic is created.
  applyCommand(session.catalog, command);
  return commandOf(draft.complete && !options.dryRun ? await draft.complete() : draft.change, text);
}

function declaredTopicsOf(statement: CommandStatement, { catalog }: Session): ReturnType<typeof topicsOf> {
  const topicOf = (name: Name) =>
    (statement.kind === "createView" ? findRelation(name, catalog.sources) : catalog.sources.get(name.text))?.topic ??
    [];
  return {
    reads: "query" in statement ? sourceNamesOf(statement.query).flatMap(topicOf) : [],
    writes: statement.kind === "insertSelect" ? [statement.target].flatMap(topicOf) : [],
    deletes: [],
  };
}

function nothing(message: string): Draft {
  return { change: { kind: "none", message } };
}

function draftOf(statement: CommandStatement, text: string, session: Session): Draft | Promise<Draft> {
  const { catalog } = session;
  switch (statement.kind) {
    case "createSource":
      return draftSource(statement, text, session);
    case "createAsSelect":
      return draftCreateAs(statement, text, session);
    case "createView":
      return draftView(statement, text, session);
    case "insertSelect":
      return draftInsert(statement, text, session);
    case "alterSource":
      return draftAlteration(statement, sourceOfKind(statement, session), text, session);
    case "dropSource":
      return draftDrop(statement, session);
    case "createType": {
      const { name, ifNotExists, type } = statement;
      if (!catalog.types.has(name.text))
        return { change: { kind: "createType", name: name.text, type: resolveType(type, catalog.types) } };
      const message = `Type ${quoteName(name.text)} already exists.`;
      if (ifNotExists) return nothing(message);
      throw new SqlError(message, name.at);
    }
    case "dropType": {
      const { name, ifExists } = statement;
      if (catalog.types.has(name.text)) return { change: { kind: "dropType", name: name.text } };
      if (ifExists) return nothing(`Type ${quoteName(name.text)} does not exist.`);
      throw unknownName("Type", name, catalog.types.keys());
    }
    case "controlQuery": {
      const { action, queryId } = statement;
      return { change: { kind: "controlQuery", action, queryId: queryId && queryOf(catalog, queryId).id } };
    }
  }
}

function sourceOfKind({ name, sourceKind }: StatementOf<"alterSource" | "dropSource">, { catalog }: Session): Source {
  const source = sourceOf(catalog, name);
  if (source.kind === sourceKind) return source;
  throw new SqlError(
    `${nounOf(source)} ${quoteName(name.text)} is not a ${sourceKind.toLowerCase()}. Write ${source.kind}.`,
    name.at,
  );
}

function draftDrop(statement: StatementOf<"dropSource">, session: Session): Draft {
  const { name, ifExists, isView = false } = statement;
  if (ifExists && !session.catalog.sources.has(name.text))
    return nothing(`Source ${quoteName(name.text)} does not exist.`);
  const source = sourceOfKind(statement, session);
  if (isView && !source.view) throw new SqlError(`${quoteName(name.text)} is not a view. Write TABLE.`, name.at);
  const deleteTopic = statement.deleteTopic || (isView && source.view!.ownsTopic);
  if (deleteTopic) {
    if (source.readOnly)
      throw new SqlError(`${quoteName(name.text)} is read-only, so its topic cannot be deleted.`, name.at);
    checkTopicIsUnused(source, session.catalog, name.at);
  }
  const dependents = statement.cascade ? dependentsOf(session.catalog, name.text) : [];
  const drops = dependents
    .filter(({ kind }) => kind !== "INSERT")
    .map(({ sink }) => ({
      source: sourceOf(session.catalog, { ...name, text: sink.name }),
      deletesTopic: sink.view?.ownsTopic ?? false,
    }));
  for (const drop of drops) if (drop.deletesTopic) checkTopicIsUnused(drop.source, session.catalog, name.at);
  const queryIds = dependents.filter(({ kind }) => kind === "INSERT").map(({ id }) => id);
  const cascade = dependents.length > 0 ? { cascade: { queryIds, drops } } : {};
  return { change: { kind: "dropSource", source, deletesTopic: deleteTopic, ...cascade } };
}

/** A query can read a topic without a declaration. `dropped` need not be in the catalog any more. */
function checkTopicIsUnused(dropped: Source, { sources, queries }: Catalog, at?: Span): void {
  const { topic } = dropped;
  const other = [...sources.values()].find((each) => each !== dropped && each.topic === topic);
  const reader = [...queries.values()].find((query) =>
    query.sources.some((each) => each.isInferred && each.topic === topic),
  );
  const user = other ? quoteName(other.name) : reader?.id;
  if (user !== undefined) throw new SqlError(`Topic ${topic} cannot be deleted, because ${user} also uses it.`, at);
}

/** Completes DROP … DELETE TOPIC once the command has been applied. Other commands need nothing. */
export async function deleteTopicOf(
  command: Command,
  { catalog, ports: { topics, registry } }: Pick<Session, "catalog" | "ports">,
): Promise<void> {
  if (command.kind !== "dropSource") return;
  for (const { source } of dropsOf(command).filter(({ deletesTopic }) => deletesTopic)) {
    // Another statement may have begun to use the topic since the command.
    checkTopicIsUnused(source, catalog);
    await topics.delete(source.topic);
    for (const role of ["key", "value"] as const) {
      if (hasSchemas(formatOfRole(source, role))) await registry?.delete(subjectOf(source.topic, role));
    }
  }
}
