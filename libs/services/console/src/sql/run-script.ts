// Runs the statements of a script one after another. The server has no sessions, and separate routes for queries.
import type { ScriptEvent, ScriptRequest, TextRange } from "@moldau/console-api";
import {
  type ErrorPosition,
  parseStatement,
  splitScript,
  SqlError,
  type Statement,
  substituteVariables,
  tokensOf,
} from "@moldau/sql";
import { ServiceError } from "../service-client";
import { type Entity, eventsOf } from "./entities";
import { type ScriptRun, streamQuery } from "./query-rows";

interface Step {
  at: TextRange;
  /** The statement, with the values of its variables. */
  ksql: string;
  statement: Statement;
  variables: Record<string, string>;
}

/** The statements that a read-only console may run. */
const READS: readonly Statement["kind"][] = [
  "query",
  "print",
  "show",
  "describeSource",
  "describeSources",
  "describeFunction",
  "describeConnector",
  "showConnectors",
  "showConnectorPlugins",
  "explainQuery",
  "explain",
  "set",
  "unset",
  "define",
  "undefine",
];

/** Resolves with the last event, and never rejects. A syntax error or a forbidden change prevents all statements. */
export async function runScript(
  { script, offsetReset }: ScriptRequest,
  run: ScriptRun,
  whyReadOnly?: string,
): Promise<ScriptEvent> {
  let current: { at: TextRange; ksql: string } | undefined;
  try {
    const variables = new Map<string, string>();
    const steps = rangesOf(script).map((at): Step => {
      current = { at, ksql: script.slice(at.start, at.end) };
      current.ksql = substituteVariables(current.ksql, variables);
      const statement = parseStatement(current.ksql);
      if (whyReadOnly !== undefined && !READS.includes(statement.kind)) throw new Error(whyReadOnly);
      if (statement.kind === "define") variables.set(statement.name.text.toUpperCase(), statement.value);
      if (statement.kind === "undefine") variables.delete(statement.name.text.toUpperCase());
      return { ...current, statement, variables: statement.kind === "show" ? Object.fromEntries(variables) : {} };
    });
    if (steps.length === 0) return { type: "error", text: "There is no statement to run." };
    const session = new ScriptSession(run, offsetReset);
    for (const step of steps) {
      current = step;
      await run.events.drained();
      run.signal.throwIfAborted();
      await session.run(step);
    }
    return { type: "end" };
  } catch (error) {
    return errorEventOf(error as Error, script, current);
  }
}

/** What a statement passes on to the later ones. */
class ScriptSession {
  private readonly properties = new Map<string, string>();
  private readonly warnings = new Set<string>();
  /** Makes any server wait until it has applied this script's last command. */
  private commandSequenceNumber: number | undefined;

  constructor(
    private readonly parts: ScriptRun,
    /** Where push queries start, unless the script sets that. Persistent queries keep the server's default. */
    private readonly offsetReset: string,
  ) {}

  async run({ at, ksql, statement, variables }: Step): Promise<void> {
    const { parts, properties, commandSequenceNumber } = this;
    const { sql, events, signal } = parts;
    if (statement.kind === "define" || statement.kind === "undefine") return;
    if (statement.kind === "unset") return void properties.delete(statement.name.text);
    const start = statement.kind === "query" && { "auto.offset.reset": this.offsetReset };
    const streamsProperties = { ...start, ...Object.fromEntries(properties) };
    const body = {
      ksql: ksql.replace(/;?$/, ";"),
      streamsProperties,
      sessionVariables: variables,
      commandSequenceNumber,
    };
    if (statement.kind === "set") {
      // The server checks the property.
      await sql.json("/ksql", { body, signal });
      return void properties.set(statement.name.text, statement.value);
    }
    events.send({ type: "statement", at });
    if (statement.kind === "query" || statement.kind === "print") {
      const isPush = statement.kind === "print" || statement.emit !== undefined;
      return streamQuery({ body, isPush, warn: (text) => this.warn(text) }, parts);
    }
    const entities = await sql.json<Entity[]>("/ksql", { body, signal });
    if (statement.kind === "insertValues") events.send({ type: "message", text: "Inserted one row." });
    for (const entity of entities) {
      this.commandSequenceNumber = entity.commandSequenceNumber ?? this.commandSequenceNumber;
      for (const { message } of entity.warnings ?? []) this.warn(message);
      for (const event of eventsOf(entity)) events.send(event);
    }
  }

  /** The server repeats a warning about a property for each statement. */
  private warn(text: string): void {
    if (!this.warnings.has(text)) this.parts.events.send({ type: "warning", text });
    if (text.startsWith("The property ")) this.warnings.add(text);
  }
}

/** The range of each statement in the script, without the comments and semicolons before it. */
function rangesOf(script: string): TextRange[] {
  let end = 0;
  return splitScript(script).map(({ text }) => {
    let start = end;
    for (const token of tokensOf(script.slice(end))) {
      start = end + token.start;
      if (script[start] !== ";") break;
    }
    end = start + text.length;
    return { start, end };
  });
}

/** Turns a position in a statement into a range of the script. The page shows the position and the excerpt itself. */
function errorEventOf(error: Error, script: string, failed?: { at: TextRange; ksql: string }): ScriptEvent {
  const body = error instanceof ServiceError ? error.body : {};
  const { position }: { position?: ErrorPosition | undefined } = error instanceof SqlError ? error : body;
  if (failed === undefined || !position) return { type: "error", text: error.message };
  const { at, ksql } = failed;
  const text = error.message.replace(/^line \d+:\d+: /, "").replace(`\n${position.excerpt}`, "");
  // After variables were substituted, the position no longer matches the script, so the whole statement is marked.
  if (ksql !== script.slice(at.start, at.end)) return { type: "error", text, at };
  const linesBefore = ksql.split("\n").slice(0, position.line - 1);
  const start = linesBefore.reduce((sum, line) => sum + line.length + 1, at.start + position.column - 1);
  const carets = position.excerpt.split("\n").at(-1)!.trim().length;
  // A statement that ends too early has its last character marked.
  return { type: "error", text, at: { start: Math.min(start, at.end - 1), end: Math.min(start + carets, at.end) } };
}
