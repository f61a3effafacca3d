// Scripts: splitting into statements, and variables.
import { SqlError } from "@moldau/sql-catalog";
import { isToken, STATEMENT_LENGTH_MAX } from "./cursor";
import { type Token, tokensOf } from "./lexer";

export interface ScriptStatement {
  /** From the first token to the semicolon, inclusive. */
  readonly text: string;
  /** The line of the script on which the statement starts, from 1. */
  readonly firstLine: number;
  /** False for a last statement without a semicolon. */
  readonly isTerminated: boolean;
}

/** Splits at semicolons outside strings, quoted names and comments. Empty statements are dropped. Never throws. */
export function splitScript(script: string): ScriptStatement[] {
  const statements: ScriptStatement[] = [];
  let firstLine = 1;
  let counted = 0;
  const add = (start: number, end: number, isTerminated: boolean) => {
    for (; counted < start; counted++) if (script[counted] === "\n") firstLine++;
    statements.push({ text: script.slice(start, end), firstLine, isTerminated });
  };
  let start: number | undefined;
  let end = 0;
  for (const token of tokensOf(script)) {
    end = token.end;
    if (!isToken(token, ";")) start ??= token.start;
    else if (start !== undefined) {
      add(start, end, true);
      start = undefined;
    }
  }
  if (start !== undefined) add(start, end, false);
  return statements;
}

/** Whether a prompt can run the input, or has to read another line. */
export function isComplete(input: string): boolean {
  return splitScript(input).at(-1)?.isTerminated ?? true;
}

/**
 * Replaces `${name}` with the variable's value; names are case-insensitive. A value never changes the structure of the
 * statement: inside quotes it is escaped, and outside it must be one name or literal. `$${name}` in quotes is kept as
 * `${name}`, and an undefined variable is left for the parser to report.
 */
export function substituteVariables(text: string, variables: ReadonlyMap<string, string>, firstLine = 1): string {
  if (!text.includes("${")) return text;
  const values = new Map([...variables].map(([name, value]) => [name.toUpperCase(), value]));
  let result = "";
  let copied = 0;
  let length = text.length;
  for (const token of tokensOf(text)) {
    if (token.kind !== "variable" && token.kind !== "string" && token.kind !== "quotedName") continue;
    const at = { source: { text, firstLine }, start: token.start, end: token.end };
    const written = text.slice(token.start, token.end);
    result += text.slice(copied, token.start);
    result += written.replace(/(\$?)\$\{([\w@]+)\}/g, (reference, escape: string, name: string) => {
      if (escape) return reference.slice(1);
      const value = values.get(name.toUpperCase());
      if (value === undefined) return reference;
      if ((length += value.length) > STATEMENT_LENGTH_MAX) {
        throw new SqlError(`With its variables, the statement exceeds ${STATEMENT_LENGTH_MAX} characters.`, at);
      }
      if (token.kind !== "variable") return value.replaceAll(written[0]!, written[0]!.repeat(2));
      if (!isOneOperand(value)) throw new SqlError(`The value of ${name} must be one name or literal.`, at);
      // After another minus sign, a negative number would start a comment.
      return value.startsWith("-") ? ` ${value}` : value;
    });
    copied = token.end;
  }
  return result + text.slice(copied);
}

function isOneOperand(value: string): boolean {
  const unsigned = value.replace(/^-(?=[\d.])/, "");
  const [token]: Iterable<Token | undefined> = tokensOf(unsigned);
  if (token?.start !== 0 || token.end !== unsigned.length) return false;
  return ["word", "quotedName", "string", "integer", "decimal", "double"].includes(token.kind);
}
