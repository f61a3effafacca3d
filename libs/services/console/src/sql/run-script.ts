// Runs the statements of a script one after another. The server has no sessions, and separate routes for queries.
import type { ParsedScript, ParsedStatement, ScriptEvent, ScriptRequest } from "@moldau/console-api";
import { ServiceError } from "../service-client";
import { type Entity, eventsOf } from "./entities";
import { type ScriptRun, streamQuery } from "./query-rows";

type Failure = NonNullable<ParsedScript["error"]>;

/** The statements that a read-only console may run. */
const READS: readonly string[] = [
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
  let current: ParsedStatement | undefined;
  try {
    const { statements: steps, error } = await parse(script, run);
    if (whyReadOnly !== undefined && steps.some(({ kind }) => !READS.includes(kind)))
      return { type: "error", text: whyReadOnly };
    if (error) return errorEventOf(error, script);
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
    const { message } = error as Error;
    const { position }: Partial<Failure> = error instanceof ServiceError ? error.body : {};
    return current ? errorEventOf({ ...current, message, position }, script) : { type: "error", text: message };
  }
}

async function parse(script: string, { sql, signal }: ScriptRun): Promise<ParsedScript> {
  try {
    return await sql.json<ParsedScript>("/statements/parse", { body: { script }, signal });
  } catch (error) {
    if (!(error instanceof ServiceError) || error.status !== 404) throw error;
    throw new Error("The SQL server is older than this console. Upgrade it, or use moldau sql.", { cause: error });
  }
}

/** What a statement passes on to the later ones. */
class ScriptSession {
  private readonly properties = new Map<string, string>();
  private readonly variables = new Map<string, string>();
  private readonly warnings = new Set<string>();
  /** Makes any server wait until it has applied this script's last command. */
  private commandSequenceNumber: number | undefined;

  constructor(
    private readonly parts: ScriptRun,
    /** Where push queries start, unless the script sets that. Persistent queries keep the server's default. */
    private readonly offsetReset: string,
  ) {}

  async run({ at, ksql, kind, setting, isPush }: ParsedStatement): Promise<void> {
    const { parts, properties, variables, commandSequenceNumber } = this;
    const { sql, events, signal } = parts;
    if (kind === "define") return void variables.set(setting!.name, setting!.value!);
    if (kind === "undefine") return void variables.delete(setting!.name);
    if (kind === "unset") return void properties.delete(setting!.name);
    const start = kind === "query" && { "auto.offset.reset": this.offsetReset };
    const streamsProperties = { ...start, ...Object.fromEntries(properties) };
    const body = {
      ksql: ksql.replace(/;?$/, ";"),
      streamsProperties,
      sessionVariables: kind === "show" ? Object.fromEntries(variables) : {},
      commandSequenceNumber,
    };
    if (kind === "set") {
      // The server checks the property.
      await sql.json("/ksql", { body, signal });
      return void properties.set(setting!.name, setting!.value!);
    }
    events.send({ type: "statement", at });
    if (isPush !== undefined) return streamQuery({ body, isPush, warn: (text) => this.warn(text) }, parts);
    const entities = await sql.json<Entity[]>("/ksql", { body, signal });
    if (kind === "insertValues") events.send({ type: "message", text: "Inserted one row." });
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

/** Turns a position in a statement into a range of the script. The page shows the position and the excerpt itself. */
function errorEventOf({ at, ksql, message, position }: Failure, script: string): ScriptEvent {
  if (!position) return { type: "error", text: message };
  const text = message.replace(/^line \d+:\d+: /, "").replace(`\n${position.excerpt}`, "");
  // After variables were substituted, the position no longer matches the script, so the whole statement is marked.
  if (ksql !== script.slice(at.start, at.end)) return { type: "error", text, at };
  const linesBefore = ksql.split("\n").slice(0, position.line - 1);
  const start = linesBefore.reduce((sum, line) => sum + line.length + 1, at.start + position.column - 1);
  const carets = position.excerpt.split("\n").at(-1)!.trim().length;
  // A statement that ends too early has its last character marked.
  return { type: "error", text, at: { start: Math.min(start, at.end - 1), end: Math.min(start + carets, at.end) } };
}
