// `moldau apply` compares the SQL scripts in files with the server's catalog. This file turns both into "definitions": one
// canonical statement for each stream, table, view, type or INSERT query, with the names that it depends on. Equal texts then
// mean that nothing has to change.
import { createHash } from "node:crypto";
import { type DataType, formatType } from "@moldau/rows";
import { type Caller, HttpError } from "@moldau/services-kit";
import {
  type Catalog,
  DIALECT,
  formatStatement,
  parseStatement,
  parseType,
  type QueryDefinition,
  quoteName,
  resolveType,
  type Source,
  sourceNamesOf,
  splitScript,
  SqlError,
  type Statement,
  type StatementOf,
  tokensOf,
  withStandardOperators,
} from "@moldau/sql";
import { dialectOf } from "@moldau/sql-engine";
import { httpErrorOf, StatementError } from "../http/errors";
import type { SqlNode } from "../sql-node";
import { readScript, SCRIPT_LENGTH_MAX, type ScriptStep } from "../statements/read-script";
import { captureDefinition, captureOf } from "./capture-definitions";
import { columnsText } from "./columns";

interface Definition {
  /** The name of a stream or table, or a phrase that begins with TYPE, TABLES or INSERT. */
  readonly name: string;
  readonly statement: string;
  /** The names of the definitions that it may use. */
  readonly needs: readonly string[];
}

const typeKey = (name: string): string => `TYPE ${quoteName(name)}`;

/** The catalog keeps only resolved types, so both sides are compared in that form. */
function typeDefinition(name: string, type: DataType): Definition {
  return { name: typeKey(name), statement: `CREATE ${typeKey(name)} AS ${formatType(type, quoteName)};`, needs: [] };
}

function definitionOf(parsed: Statement, types: ReadonlyMap<string, DataType>): Definition {
  if (parsed.kind === "createCapturedTables") return captureDefinition(parsed.capture.text);
  if (
    parsed.kind !== "createSource" &&
    parsed.kind !== "createAsSelect" &&
    parsed.kind !== "createView" &&
    parsed.kind !== "insertSelect"
  ) {
    const remedy =
      parsed.kind === "createConnector" ? "Declare a KafkaConnector instead." : "Run other statements with moldau sql.";
    throw new SqlError(
      `Only CREATE STREAM, CREATE TABLE, CREATE TABLES FROM CAPTURE, CREATE VIEW, CREATE TYPE and INSERT INTO … SELECT declare a state. ${remedy}`,
    );
  }
  const properties = parsed.properties.toSorted((a, b) => (a.name.text < b.name.text ? -1 : 1));
  const statement = formatStatement({
    ...parsed,
    properties,
    ...("orReplace" in parsed && { orReplace: false, ifNotExists: false }),
  });
  const sources = "query" in parsed ? sourceNamesOf(parsed.query).map(({ text }) => quoteName(text)) : [];
  const words = new Set([...tokensOf(statement)].map(({ start, end }) => statement.slice(start, end)));
  const needs = [...sources, ...[...types.keys()].filter((name) => words.has(quoteName(name))).map(typeKey)];
  if (parsed.kind !== "insertSelect") return { name: quoteName(parsed.name.text), statement, needs };
  // Such a query need not have a name, and cannot be replaced, so its text identifies it.
  const digest = createHash("sha256").update(statement).digest("hex").slice(0, 8);
  const target = quoteName(parsed.target.text);
  return { name: `INSERT INTO ${target} FROM ${sources.join(", ")} #${digest}`, statement, needs: [target, ...needs] };
}

/** The CREATE statement of a source, with the columns that ALTER has added. */
function creationOf({ statement, columns }: Source): Statement {
  const [created, ...alterations] = splitScript(statement).map(({ text }) => parseStatement(text));
  if (created!.kind !== "createSource" || alterations.length === 0) return created!;
  const { at, columns: first } = created!;
  const written = [...first, ...alterations.flatMap((each) => (each as StatementOf<"alterSource">).addColumns)];
  const inferred = columns
    .filter(({ name, role }) => role === "value" && !written.some((each) => each.name.text === name))
    .map(({ name, type }) => ({
      at,
      name: { ...created!.name, text: name },
      type: parseType(formatType(type, quoteName)),
    }));
  return { ...created!, columns: written.toSpliced(first.length, 0, ...inferred) };
}

export function isDefinedBy(source: Source, statement: Statement): boolean {
  const [stored, given] = [creationOf(source), statement].map((each) => definitionOf(each, new Map()).statement);
  return stored === given;
}

/** Lists the definitions that the caller may see, each with its session properties and the statement that removes it. */
export async function listDefinitions({ store, authorizer, settings }: SqlNode, caller: Caller): Promise<object[]> {
  await store.refresh();
  const { sources, types } = store.state.catalog;
  const queries = await authorizer.visibleQueries(caller, store.state.queries.values());
  const visible = await authorizer.visible(caller, [...sources.values()], ({ topic }) => [topic]);
  const creations = new Map(visible.map((source) => [source, creationOf(source)]));
  const captures = [...creations.values()].flatMap((creation) => captureOf(creation)?.toUpperCase() ?? []);
  return [
    ...[...new Set(captures)].map((capture) => ({ ...captureDefinition(capture), properties: {} })),
    ...[...types].map(([name, type]) => ({
      ...typeDefinition(name, type),
      properties: {},
      drop: `DROP ${typeKey(name)};`,
    })),
    ...[...creations].map(([source, creation]) => {
      const capture = captureOf(creation);
      const isOwn = ({ kind, sink }: (typeof queries)[number]) => kind === "CREATE" && sink.name === source.name;
      return {
        ...definitionOf(inDialect(creation, queries.find(isOwn)?.dialect), types),
        properties: queries.find(isOwn)?.properties ?? {},
        columns: columnsText(source),
        partOf: capture && captureDefinition(capture).name,
        queryId: queries.find(isOwn)?.id,
        isBuiltIn:
          source.topic === settings.processingLogTopic && source.name === settings.processingLogStream.toUpperCase(),
        isTerminated: "query" in creation && ![...store.state.queries.values()].some(isOwn),
        drop: `DROP ${source.view ? "VIEW" : source.kind} ${quoteName(source.name)};`,
      };
    }),
    ...queries
      .filter(({ kind }) => kind === "INSERT")
      .map(({ id, statement, properties, dialect }) => ({
        ...definitionOf(inDialect(parseStatement(statement), dialect), types),
        properties,
        queryId: id,
        drop: `TERMINATE ${quoteName(id)};`,
      })),
  ];
}

/** The reason of a statement's failure, without its position and excerpt. Other errors are thrown. */
export function reasonOf(error: unknown): string {
  const known = httpErrorOf(error);
  if (!(known instanceof HttpError) || known.status >= 500) throw error;
  return known.message.replace(/^line \d+:\d+: (.*)[^]*/, "$1");
}

/**
 * Rewrites the operators of a query for its dialect. Otherwise `||` would be formatted as CONCAT, which differs in the standard
 * dialect.
 */
function inDialect(statement: Statement, dialect: QueryDefinition["dialect"]): Statement {
  if (!dialect || (statement.kind !== "createAsSelect" && statement.kind !== "insertSelect")) return statement;
  const environment = { isStandard: true, isStrict: true };
  return { ...statement, query: withStandardOperators(statement.query, { environment }) };
}

/** The names of the definitions whose queries run in ksqlDB's dialect. They keep it, unless their script chooses another. */
function namesInKsqlDialect({ queries, types }: Catalog): Set<string> {
  const nameOf = ({ kind, sink, statement }: QueryDefinition) =>
    kind === "INSERT" ? definitionOf(parseStatement(statement), types).name : quoteName(sink.name);
  return new Set([...queries.values()].filter(({ dialect }) => !dialect).map(nameOf));
}

/**
 * Returns the definitions of scripts, or the first error with its script and line. Variables and properties last until the end
 * of their script.
 */
export async function parseDefinitions(scripts: readonly string[], node: SqlNode): Promise<object> {
  const { store } = node;
  await store.refresh();
  const types = new Map(store.state.catalog.types);
  const steps: (ScriptStep & { script: number })[] = [];
  const definitions: object[] = [];
  const inKsqlDialect = namesInKsqlDialect(store.state.catalog);
  const definitionOfStep = (statement: Statement, own: ScriptStep["properties"]) => {
    const kept = inKsqlDialect.has(definitionOf(statement, types).name) && { [DIALECT]: "ksql" };
    const dialect = dialectOf({ properties: { ...kept, ...node.settings.properties, ...own } });
    return definitionOf(inDialect(statement, dialect), types);
  };
  let length = 0;
  let place = { script: 0, line: 1 };
  try {
    for (const [script, text] of scripts.entries()) {
      place = { script, line: 1 };
      for (const step of await readScript(text, { properties: {}, variables: {} })) {
        if ((length += step.text.length) > SCRIPT_LENGTH_MAX)
          throw new SqlError(`The scripts exceed ${SCRIPT_LENGTH_MAX} characters.`);
        steps.push({ ...step, script });
      }
    }
    // Types come first, because any other statement may use them.
    const rank = ({ statement }: ScriptStep) => Number(statement.kind !== "createType");
    for (const { statement, properties, script } of steps.sort((a, b) => rank(a) - rank(b))) {
      place = { script, line: statement.at.source.firstLine };
      if (statement.kind === "createType") types.set(statement.name.text, resolveType(statement.type, types));
      const definition =
        statement.kind === "createType"
          ? typeDefinition(statement.name.text, types.get(statement.name.text)!)
          : definitionOfStep(statement, properties);
      definitions.push({ ...definition, ...place, properties });
    }
    return { definitions };
  } catch (error) {
    const { position, statementText } =
      error instanceof StatementError ? error.details : { position: undefined, statementText: "" };
    const start = splitScript(scripts[place.script]!).find(({ text }) => text === statementText)?.firstLine;
    const line = position?.line ?? start ?? place.line;
    return { definitions: [], error: { script: place.script, line, message: reasonOf(error) } };
  }
}
