// The text of a statement with its strings and quoted names set aside, so that patterns see only its structure.
import { quoteString } from "@moldau/sql";
import { PostgresError } from "../errors";

/**
 * Matches the two kinds of comment, an E-string, a string, a name in double quotes or backticks, and a dollar-quoted string
 * (whose tag is the only group). Each alternative also ends at the end of the text, which keeps the search linear.
 */
const OPAQUE =
  /--[^\r\n]*|\/\*[^]*?(?:\*\/|$)|(?<![\w$])[eE]'[^'\\]*(?:(?:\\[^]?|'')[^'\\]*)*(?:'|$)|'[^']*(?:''[^']*)*(?:'|$)|"[^"]*(?:""[^"]*)*(?:"|$)|`[^`]*(?:``[^`]*)*(?:`|$)|(?<![\w$])(\$(?:[A-Za-z_]\w*)?\$)[^]*?(?:\1|$)/g;
const PLACEHOLDER = /'(\d+)'|"(\d+)"/g;

/** In `masked`, a string is `'N'` and a quoted name is `"N"`, where N is its index in `parts`. Comments are spaces. */
export interface StatementText {
  readonly masked: string;
  readonly parts: readonly string[];
  /** Where the statement begins in its message, in UTF-16 code units. */
  readonly offset: number;
}

/**
 * Masks a text, and splits it at its semicolons. It omits empty statements.
 * @throws PostgresError
 */
export function splitStatements(text: string): StatementText[] {
  const parts: string[] = [];
  const masked = text.replace(OPAQUE, (part: string, tag: string | undefined) => {
    if (part.startsWith("/*") && !part.endsWith("*/")) throw unterminated("comment");
    if (part.startsWith("--") || part.startsWith("/*")) return part.replace(/[^\r\n]/g, " ");
    if (tag !== undefined && (part.length < 2 * tag.length || !part.endsWith(tag))) throw unterminated("string");
    const index = parts.push(tag === undefined ? part : quoteString(part.slice(tag.length, -tag.length))) - 1;
    return /^["`]/.test(part) ? `"${index}"` : `'${index}'`;
  });
  let offset = 0;
  return masked.split(";").flatMap((each) => {
    const statement = { masked: each, parts, offset };
    offset += unmask(statement).length + 1;
    return each.trim() === "" ? [] : statement;
  });
}

function unterminated(what: string): PostgresError {
  return new PostgresError("syntax_error", `Syntax error: a ${what} is never closed.`);
}

/** Restores the strings and quoted names. `respell` can change each quoted name. */
export function unmask({ masked, parts }: Omit<StatementText, "offset">, respell = (quoted: string) => quoted): string {
  return masked.replace(PLACEHOLDER, (_, string?: string, name?: string) =>
    name === undefined ? parts[Number(string)]! : respell(parts[Number(name)]!),
  );
}

/** The value of a word, a number, or the placeholder of a string or a quoted name. */
export function valueOf(token: string, { parts }: StatementText): string {
  if (!/^['"]/.test(token)) return token.toLowerCase();
  const part = parts[Number(token.slice(1, -1))]!.replace(/^e/i, "");
  return part.slice(1, -1).replaceAll(part[0]!.repeat(2), part[0]!);
}
