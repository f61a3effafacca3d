import { setImmediate as nextIteration } from "node:timers/promises";
import { HttpError } from "@moldau/services-kit";
import {
  createsConnector,
  parseStatement,
  splitScript,
  SqlError,
  type Statement,
  substituteVariables,
} from "@moldau/sql";
import { publicTextOf } from "../connectors/secrets";
import { statementErrorOf } from "../http/errors";
import { queryPropertiesOf } from "./query-properties";
import type { StatementContext } from "./statement-context";

/** A statement, with the properties and variables that the statements before it have left. */
export interface ScriptStep extends Pick<StatementContext, "text" | "properties" | "variables"> {
  readonly statement: Statement;
  readonly warnings: readonly string[];
}

const STATEMENTS_MAX = 10_000;
/** The length limit of a script after the substitution of variables. Unit: characters. */
export const SCRIPT_LENGTH_MAX = 4 * 1024 * 1024;
const SETTINGS_MAX = 200;

/** Parses the whole script, so that a syntax error prevents all of it. SET, DEFINE and their opposites leave no step. */
export async function readScript(
  script: string,
  given: { properties: Readonly<Record<string, unknown>>; variables: Readonly<Record<string, unknown>> },
): Promise<ScriptStep[]> {
  const parts = splitScript(script);
  if (parts.length > STATEMENTS_MAX) throw new HttpError(413, `A request can have ${STATEMENTS_MAX} statements.`);
  let properties = new Map(Object.entries(given.properties));
  let variables = new Map(Object.entries(given.variables).map(([name, value]) => [name.toUpperCase(), String(value)]));
  let checked = queryPropertiesOf(given.properties);
  let length = 0;
  const steps: ScriptStep[] = [];
  for (const part of parts) {
    try {
      if (Math.max(properties.size, variables.size) > SETTINGS_MAX) {
        throw new SqlError(`A request can have ${SETTINGS_MAX} properties and as many variables.`);
      }
      const text = substituteVariables(part.text, variables, part.firstLine);
      if ((length += text.length) > SCRIPT_LENGTH_MAX) {
        throw new SqlError(`With their variables, the statements exceed ${SCRIPT_LENGTH_MAX} characters.`);
      }
      const statement = parseStatement(text, part.firstLine);
      if (statement.kind === "set" || statement.kind === "unset") {
        properties = changed(properties, statement.name.text, "value" in statement ? statement.value : undefined);
        checked = queryPropertiesOf(Object.fromEntries(properties));
      } else if (statement.kind === "define" || statement.kind === "undefine") {
        variables = changed(
          variables,
          statement.name.text.toUpperCase(),
          "value" in statement ? statement.value : undefined,
        );
      } else {
        rejectUnsupported(statement);
        steps.push({
          statement,
          text: publicTextOf(text, statement),
          variables,
          properties: checked.accepted,
          warnings: checked.warnings,
        });
        // Each warning is reported once.
        checked = { ...checked, warnings: [] };
      }
    } catch (error) {
      throw statementErrorOf(createsConnector(part.text) ? withoutExcerpt(error) : error, publicTextOf(part.text), []);
    }
    await nextIteration();
  }
  return steps;
}

/** The message of a syntax error quotes the text around it, and the word at fault. Either may be a secret. */
function withoutExcerpt(error: unknown): unknown {
  if (!(error instanceof SqlError) || error.position === undefined) return error;
  const { line, column } = error.position;
  const form = "CREATE SOURCE|SINK CONNECTOR name WITH ('key' = 'value', ...);";
  const reason = /^Syntax error at "|^The number/.test(error.reason) ? `Syntax error. Write ${form}` : error.reason;
  return new SqlError(`line ${line}:${column}: ${reason}`);
}

function changed<Value>(
  values: ReadonlyMap<string, Value>,
  name: string,
  value: Value | undefined,
): Map<string, Value> {
  const copy = new Map(values);
  if (value === undefined) copy.delete(name);
  else copy.set(name, value);
  return copy;
}

const unsupported: Partial<Record<Statement["kind"], string>> = {
  runScript: "The server does not read files. Run the script with moldau sql -f FILE.",
  alterSystem: "ALTER SYSTEM is not supported. Change the server's configuration instead.",
  assertValues: "This ASSERT statement is not supported. Test queries with moldau sql test.",
  assertSource: "This ASSERT statement is not supported. Test queries with moldau sql test.",
};

function rejectUnsupported({ kind, at }: Statement): void {
  if (kind === "query" || kind === "print") {
    throw new HttpError(40002, "SELECT and PRINT must be sent to /query or /query-stream.");
  }
  if (unsupported[kind] !== undefined) throw new SqlError(unsupported[kind], at);
}
