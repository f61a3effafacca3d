// The statements that change the catalog. They run on the leader: authorize, create topics and schemas, store.
import { type Caller, CLUSTER, HttpError } from "@moldau/services-kit";
import {
  applyCommand,
  type Catalog,
  type CatalogChange,
  type Command,
  commandOf,
  dependentsOf,
  parseStatement,
  type PersistentQuery,
  quoteName,
  type Source,
  SqlError,
  type Statement,
  topicsOf,
} from "@moldau/sql";
import { deleteTopicOf, prepare, type Session, startsAtBeginning } from "@moldau/sql-engine";
import type { Append } from "../commands/command-store";
import type { CommandRecord, Launch } from "../commands/records";
import { newApplicationId } from "../persistent/clean-up";
import { requireExactlyOnce } from "../persistent/hosted-query";
import { topicIdsOf } from "../persistent/recreated-topics";
import { commitStartOffsets } from "../persistent/start-offsets";
import { checkDismissal } from "../persistent/view-faults";
import { type Access, type Grant, grantsOf } from "../security/acl-grants";
import { sessionOf, type SqlNode } from "../sql-node";
import type { Entity, StatementContext } from "./statement-context";

/**
 * Authorizes and prepares a statement, and appends its command to the command topic. Topics are deleted afterwards, once no
 * query uses them.
 * @throws NotLeader
 */
export async function runCommand(statement: Statement, context: StatementContext): Promise<Entity> {
  const { node, caller } = context;
  const { store } = node;
  const commandId = commandIdOf(statement);
  let inheritsPause = false;
  const { command, message, queryId, sequence } = await store.change(async (append) => {
    const session = { ...sessionOf(node, caller, context.properties), warn: context.warn };
    const command = await prepareChecked(statement, session, context);
    if (command.kind === "controlQuery" && command.action === "RESUME") checkResume(command.queryId, node, session);
    const { message, started } = applyCommand(session.catalog, command);
    const result = { command, message, queryId: started?.id ?? null };
    if (command.kind === "none") return { ...result, sequence: undefined };
    const launch = started && (await prepareLaunch(started, command, context));
    inheritsPause = replacesPausedView(started, node);
    return { ...result, sequence: await append({ commandId, principal: caller.principal, ...launch, command }) };
  });
  if (inheritsPause) await resumeReplacement(queryId!, context);
  if (command.kind === "createSource" && command.replaces !== undefined) node.admission.startMove();
  if (sequence === undefined && statement.kind.startsWith("create")) return { "@type": "warning_entity", message };
  if (sequence !== undefined) context.audit([commandId, queryId ?? undefined]);
  if (sequence !== undefined && topicsOf(command).deletes.length > 0) {
    // A query that still used the topic could block its server, or create the topic again.
    await node.cleaner.awaitRelease(store.state.lastTermination);
    await deleteTopicOf(command, sessionOf(node, caller, {}));
  }
  return {
    "@type": "currentStatus",
    commandId,
    commandStatus: { status: "SUCCESS", message, queryId },
    commandSequenceNumber: sequence ?? store.state.sequence,
  };
}

/** RESUME ALL has no id, and ends no incident. @throws SqlError */
function checkResume(queryId: string | undefined, { store, runner }: SqlNode, { properties = {} }: Session): void {
  const query = queryId === undefined ? undefined : store.state.queries.get(queryId);
  if (query) checkDismissal(query, (kind) => runner.queries.get(query.id)?.messageOf(kind) !== undefined, properties);
}

/** Authorizes and checks a statement, creates its topics and schemas, and returns its command. */
export async function prepareChecked(
  statement: Statement,
  session: Session,
  context: Pick<StatementContext, "node" | "caller" | "text">,
): Promise<Command> {
  const { node, text } = context;
  await authorizeChange(statement, context);
  checkCapacity(session.catalog, statement, node);
  if (statement.kind === "createView") requireExactlyOnce(node.settings);
  return prepare(statement, session, {
    text,
    authorize: (topics) => authorizeTopics(topics, context),
    checkView: (sources) => requireAllRows(sources, node),
  });
}

/** Whether the server has paused the former query of a view. The new one has none of its state, and may have another cost. */
export function replacesPausedView(started: PersistentQuery | undefined, { store }: SqlNode): boolean {
  if (!started?.sink.view || !started.isPaused) return false;
  return store.state.queries.values().some((each) => each.sink.name === started.sink.name && each.pauseReason);
}

async function resumeReplacement(queryId: string, { node: { store }, caller, text }: StatementContext): Promise<void> {
  const command = commandOf({ kind: "controlQuery", action: "RESUME", queryId }, text);
  await store.change(async (append) => {
    if (store.state.queries.has(queryId))
      await append({ commandId: `resume/${queryId}/execute`, principal: caller.principal, command });
  });
}

/** On the leader: replaces the query of a view with one that reads its sources from the beginning, with the same owner and permissions. */
export async function replaceQueryOfView(node: SqlNode, queryId: string, change: CatalogChange): Promise<void> {
  const { store } = node;
  await store.change(async (append) => {
    const former = store.state.queries.get(queryId);
    if (former === undefined) return;
    const command = commandOf(change, former.statement);
    const launch = await launchOf(applyCommand(store.state.catalog, command).started!, node);
    const { owner: principal, grants } = former;
    await append({ commandId: `rebuild/${queryId}/execute`, principal, grants, ...launch, command });
  });
}

/** Creates the processing log's topic, and as the service's first command the stream over it. */
export async function defineProcessingLog(node: SqlNode, append: Append): Promise<void> {
  const { store, processingLog, settings, functions, clients } = node;
  await processingLog.createTopic(store.admin, store.topic);
  if (store.state.sequence >= 0 || !settings.createsProcessingLogStream) return;
  const text = processingLog.definition;
  const statement = parseStatement(text);
  const session = { catalog: store.state.catalog, ports: clients.own.ports, functions };
  await append({ commandId: commandIdOf(statement), command: await prepare(statement, session, { text }) });
}

export async function authorizeTopics(
  { reads, writes, deletes }: ReturnType<typeof topicsOf>,
  { node: { authorizer }, caller }: Pick<StatementContext, "node" | "caller">,
): Promise<void> {
  await authorizer.permit(caller, "read", reads);
  await authorizer.permit(caller, "write", writes);
  await authorizer.permit(caller, "delete", deletes);
}

/** Checks the permission to change what already exists, and what may belong to another user. */
async function authorizeChange(
  statement: Statement,
  { node, caller }: Pick<StatementContext, "node" | "caller">,
): Promise<void> {
  const { authorizer } = node;
  const { catalog, queries, owners } = node.store.state;
  if (statement.kind === "controlQuery") {
    const id = statement.queryId?.text.toUpperCase();
    for (const query of queries.values()) {
      if (id === undefined || query.id.toUpperCase() === id) await authorizer.requireControl(caller, query);
    }
  } else if (statement.kind === "dropType") {
    const { text: name } = statement.name;
    const isForeign = owners.types.has(name) && owners.types.get(name) !== caller.principal;
    if (isForeign) await authorizer.require(caller, "alter", [CLUSTER]);
  } else if (statement.kind === "dropSource" || statement.kind === "alterSource" || "orReplace" in statement) {
    const source = catalog.sources.get(statement.name.text);
    if (source === undefined || ("orReplace" in statement && !statement.orReplace)) return;
    if (owners.sources.get(source.name) !== caller.principal) await authorizer.require(caller, "write", [source.topic]);
    const dependents = statement.kind === "dropSource" && statement.cascade ? dependentsOf(catalog, source.name) : [];
    for (const { id, kind, sink } of dependents) {
      await authorizer.requireControl(caller, queries.get(id)!);
      if (kind !== "INSERT" && owners.sources.get(sink.name) !== caller.principal)
        await authorizer.require(caller, "write", [sink.topic]);
    }
    for (const query of queries.values()) {
      if (query.sink.name !== source.name) continue;
      await authorizer.requireControl(caller, query);
      // A replacement can reveal the state that the query has built from its earlier sources.
      const sources = "orReplace" in statement ? query.sources : [];
      await authorizer.require(
        caller,
        "read",
        sources.map(({ topic }) => topic),
      );
    }
  }
}

/** @throws SqlError if a view of these sources would have other rows than the same query in the database */
async function requireAllRows(sources: readonly Source[], { captures }: SqlNode): Promise<void> {
  await captures.marks.search(sources.map(({ topic }) => topic));
  const omission = captures.omissionOf(sources);
  if (omission !== undefined) throw new SqlError(`The view would be wrong, because ${omission}`);
}

function checkCapacity(catalog: Catalog, statement: Statement, { settings }: SqlNode): void {
  if (catalog.queries.size < settings.persistentQueriesMax) return;
  const isSourceTable = statement.kind === "createSource" && statement.readOnly && statement.sourceKind === "TABLE";
  if (!isSourceTable && !("query" in statement)) return;
  if ("orReplace" in statement && catalog.sources.has(statement.name.text)) return;
  throw new SqlError(
    `The limit of ${settings.persistentQueriesMax} persistent queries is reached. Terminate a query, or raise ksql.query.persistent.active.limit.`,
  );
}

/**
 * Returns what the command stores about the query that it starts. A replacing query keeps the application id and start of its
 * predecessor.
 */
async function prepareLaunch(
  query: PersistentQuery,
  command: Command,
  { node, caller, warn }: StatementContext,
): Promise<Launch & Pick<CommandRecord, "applicationId" | "grants">> {
  const grants = await grantsFor(node, caller, query, command);
  const replaced = node.store.state.queries.get(query.id);
  if (replaced !== undefined) {
    const { applicationId, startedInputs, topicIds, createdMs, shortenedInputs } = replaced;
    return { applicationId, grants, startedInputs, topicIds, createdMs, shortenedInputs };
  }
  const launch = await launchOf(query, node);
  for (const topic of launch.shortenedInputs ?? [])
    warn(`${quoteName(query.sink.name)} may be incomplete: ${node.captures.shortageOf(topic)}`);
  return { ...launch, grants };
}

export async function launchOf(
  query: PersistentQuery,
  { store, settings, captures }: SqlNode,
): Promise<Launch & Pick<CommandRecord, "applicationId">> {
  const createdMs = Date.now();
  const applicationId = newApplicationId(settings.prefix, query.id);
  const start = startsAtBeginning(query) || query.sink.view ? "earliest" : "latest";
  const startedInputs = await commitStartOffsets(store.admin, { ...query, applicationId }, start);
  const shortened = await captures.findShortened(query.sources);
  const shortenedInputs = shortened.length > 0 ? shortened : undefined;
  const { view } = query.sink;
  const recordsFirstBuild = (view && !view.isShared) || undefined;
  const topicIds = await topicIdsOf(store.admin, query);
  return { applicationId, startedInputs, topicIds, createdMs, shortenedInputs, recordsFirstBuild };
}

/** The permissions that the caller must keep for the query to run. The ACLs are read twice, to detect a change during the check. */
export async function grantsFor(
  node: SqlNode,
  caller: Caller,
  query: PersistentQuery,
  command: Command,
): Promise<Grant[]> {
  if (!node.settings.requiresAuthentication) return [];
  const accesses = [
    ...query.sources.map(({ topic }): Access => ({ operation: "read", topic })),
    ...topicsOf(command).writes.map((topic): Access => ({ operation: "write", topic })),
  ];
  const acls = await node.acls.read();
  // Cached permissions may be older than the ACLs, and a permission that no ACL explains counts as a super user's.
  const isAdministrator = await node.authorizer.confirm(caller, accesses);
  if (acls === undefined) return [];
  if (JSON.stringify(await node.acls.read()) !== JSON.stringify(acls)) {
    throw new HttpError(503, "The ACLs have changed during the statement; try again.");
  }
  return grantsOf(acls, { principal: caller.principal, isAdministrator }, accesses);
}

export function commandIdOf(statement: Statement): string {
  switch (statement.kind) {
    case "createSource":
    case "createAsSelect":
    case "createView":
    case "alterSource":
    case "dropSource": {
      const action = /^(?:create|alter|drop)/.exec(statement.kind)![0];
      return `${statement.sourceKind.toLowerCase()}/\`${statement.name.text}\`/${action}`;
    }
    case "insertSelect":
      return `stream/\`${statement.target.text}\`/create`;
    case "createType":
    case "dropType":
      return `type/${statement.name.text}/${statement.kind === "createType" ? "create" : "drop"}`;
    case "controlQuery":
      return `${statement.action.toLowerCase()}/${statement.queryId?.text ?? "ALL"}/execute`;
    default:
      throw new TypeError(`${statement.kind} is not a command`);
  }
}
