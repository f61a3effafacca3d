// Parses a script for the console, which runs it statement by statement. The console is part of every role, and has no parser.
import { setImmediate as nextIteration } from "node:timers/promises";
import type { ParsedScript, ParsedStatement, TextRange } from "@moldau/console-api";
import { parseStatement, splitScript, SqlError, type Statement, substituteVariables, tokensOf } from "@moldau/sql";
import { SCRIPT_LENGTH_MAX } from "./read-script";

/** Reads no catalog, so the caller needs no permission. */
export async function parseScript(script: string): Promise<ParsedScript> {
  const variables = new Map<string, string>();
  const statements: ParsedStatement[] = [];
  let length = 0;
  for (const at of rangesOf(script)) {
    let ksql = script.slice(at.start, at.end);
    try {
      ksql = substituteVariables(ksql, variables);
      if ((length += ksql.length) > SCRIPT_LENGTH_MAX) {
        throw new SqlError(`With their variables, the statements exceed ${SCRIPT_LENGTH_MAX} characters.`);
      }
      const statement = parseStatement(ksql);
      if (statement.kind === "define") variables.set(statement.name.text.toUpperCase(), statement.value);
      if (statement.kind === "undefine") variables.delete(statement.name.text.toUpperCase());
      statements.push({ at, ksql, kind: statement.kind, ...detailsOf(statement) });
    } catch (error) {
      if (!(error instanceof SqlError)) throw error;
      return { statements, error: { at, ksql, message: error.message, position: error.position } };
    }
    await nextIteration();
  }
  return { statements };
}

function detailsOf(statement: Statement): Pick<ParsedStatement, "setting" | "isPush"> {
  switch (statement.kind) {
    case "set":
      return { setting: { name: statement.name.text, value: statement.value } };
    case "unset":
      return { setting: { name: statement.name.text } };
    case "define":
      return { setting: { name: statement.name.text.toUpperCase(), value: statement.value } };
    case "undefine":
      return { setting: { name: statement.name.text.toUpperCase() } };
    case "query":
      return { isPush: statement.emit !== undefined };
    case "print":
      return { isPush: true };
    default:
      return {};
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
