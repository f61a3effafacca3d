// CREATE TABLES FROM CAPTURE declares a SQL table for each table of a captured database. A capture lists its topics in the
// commit marks that it writes to its commits topic, so the statement reads the last mark, and runs one CREATE TABLE for each
// topic in it.
import { commitsTopicOf, type CommitMark, parseCommitMark } from "@moldau/extensions";
import { parseStatement, quoteName, SqlError, type StatementOf } from "@moldau/sql";
import { runCommand } from "../statements/run-command";
import type { Entity, StatementContext } from "../statements/statement-context";

/** The name of a commits topic is the capture's topic prefix followed by this. */
const SUFFIX = commitsTopicOf("");

export async function createCapturedTables(
  { capture, replaces: orReplace, ifNotExists }: StatementOf<"createCapturedTables">,
  context: StatementContext,
): Promise<Entity> {
  const found = await findCapture(capture.text, context);
  if (found === undefined) throw new SqlError(noCaptureText(capture.text), capture.at);
  const { prefix, mark } = found;
  const { store } = context.node;
  await store.refresh();
  const created: string[] = [];
  const failures: string[] = [];
  for (const [name, topic] of tableNamesOf(Object.keys(mark.offsets), prefix)) {
    const existing = store.state.catalog.sources.get(name);
    if (existing && !(orReplace && existing.topic === topic)) {
      // The statement is run again for the tables that the database has gained.
      if (existing.topic !== topic && !ifNotExists)
        failures.push(`${quoteName(name)} exists, with the topic ${existing.topic}.`);
      continue;
    }
    const text = creationText({ name, topic, capture: capture.text, orReplace });
    try {
      await runCommand(parseStatement(text), {
        ...context,
        text,
        warn: (message) => context.warn(`${quoteName(name)}: ${message}`),
      });
      created.push(quoteName(name));
    } catch (error) {
      if (!(error instanceof SqlError)) throw error;
      failures.push(`${quoteName(name)} was not declared: ${error.reason}`);
    }
  }
  if (created.length === 0 && failures.length > 0) throw new SqlError(failures.join(" "));
  failures.forEach(context.warn);
  const message =
    created.length > 0
      ? `Declared the tables ${created.join(", ")}.`
      : `All tables of ${mark.capture} are already declared.`;
  return {
    "@type": "currentStatus",
    commandId: `table/${quoteName(capture.text)}/create`,
    commandStatus: { status: "SUCCESS", message, queryId: null },
    commandSequenceNumber: store.state.sequence,
  };
}

/** The property CAPTURE lets `moldau apply` find the statement's tables, also when the capture is gone. */
export function creationText(table: { name: string; topic: string; capture: string; orReplace?: boolean }): string {
  const capture = table.capture.toUpperCase().replaceAll("'", "''");
  const properties = `KAFKA_TOPIC = '${table.topic}', CHANGE_FORMAT = 'debezium', CAPTURE = '${capture}'`;
  return `CREATE ${table.orReplace ? "OR REPLACE " : ""}TABLE ${quoteName(table.name)} WITH (${properties});`;
}

export function noCaptureText(name: string): string {
  return `There is no capture ${quoteName(name)}, or it has not started yet. moldau capture list shows them.`;
}

/**
 * Finds a capture by its name or topic prefix, ignoring case. It reads with the caller's permissions, and needs no Connect
 * worker.
 */
export async function findCapture(
  text: string,
  { node, caller }: Pick<StatementContext, "node" | "caller">,
): Promise<{ prefix: string; mark: CommitMark } | undefined> {
  const { topics } = node.clients.of(caller).ports;
  const isNamed = (name: string): boolean => name.toUpperCase() === text.toUpperCase();
  const prefixes = (await topics.list()).flatMap((topic) =>
    topic.endsWith(SUFFIX) ? topic.slice(0, -SUFFIX.length) : [],
  );
  for (const prefix of prefixes.some(isNamed) ? prefixes.filter(isNamed) : prefixes) {
    const reading = topics.sample(commitsTopicOf(prefix), "last");
    const last = (await (isNamed(prefix) ? reading : reading.catch(() => []))).at(-1)?.value;
    const mark = last && parseCommitMark(Buffer.from(last).toString());
    if (mark && (isNamed(prefix) || isNamed(mark.capture))) return { prefix, mark };
  }
  return undefined;
}

/**
 * Maps table names to topics. A table keeps its name in the database. If several schemas have that name, the schema becomes a
 * prefix, except for `public`.
 */
export function tableNamesOf(topics: readonly string[], prefix: string): Map<string, string> {
  const tables = topics.toSorted().map((topic) => {
    const [schema = "", ...rest] = topic
      .slice(prefix.length + 1)
      .toUpperCase()
      .split(".");
    if (!topic.startsWith(prefix) || rest.length === 0)
      throw new SqlError(`The topic ${topic} is not named after one table. Declare its table with CREATE TABLE.`);
    return { topic, schema, name: rest.join("_") };
  });
  const isShared = (name: string): boolean => tables.filter((each) => each.name === name).length > 1;
  const names = new Map<string, string>();
  const hasPrefix = ({ schema, name }: (typeof tables)[number]) => isShared(name) && schema !== "PUBLIC";
  // A name goes to the table that PostgreSQL would read for it without quotes.
  const rankOf = (table: (typeof tables)[number]) =>
    2 * Number(hasPrefix(table)) + Number(/[A-Z]/.test(table.topic.slice(prefix.length)));
  for (const table of tables.toSorted((a, b) => rankOf(a) - rankOf(b))) {
    const { topic, schema, name } = table;
    const usual = hasPrefix(table) ? `${schema}_${name}` : name;
    // Names that differ only in case keep it.
    names.set(names.has(usual) ? topic.slice(prefix.length + 1) : usual, topic);
  }
  return new Map([...names].sort(([, a], [, b]) => (a < b ? -1 : 1)));
}
