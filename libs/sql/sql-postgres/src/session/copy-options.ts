// The statement COPY … TO STDOUT, with its options in both of PostgreSQL's notations.
import { assert } from "@moldau/base";
import { abbreviate, parseStandardQuery } from "@moldau/sql";
import { type StatementText, valueOf } from "../dialect/statement-text";
import { PostgresError } from "../errors";

export interface CopyOptions {
  readonly format: "text" | "csv" | "binary";
  readonly hasHeader: boolean;
  readonly delimiter: string;
  readonly nullText: string;
  readonly quote: string;
  readonly escape: string;
  /** The columns whose values are always quoted. */
  readonly quoted: readonly string[] | "all";
}

const RELATION = /^\s*COPY\s+((?:[\w.]|"\d+")+)\s*(?:\(([^()]*)\))?\s*$/i;
const OF_CSV = ["quote", "escape", "force_quote"];
const OF_TEXT = ["delimiter", "null", "header", ...OF_CSV];

const unsupported = (message: string) => new PostgresError("feature_not_supported", message);
const invalid = (message: string) => new PostgresError("invalid_parameter_value", message);

/** Undefined for another statement. @throws PostgresError */
export function copyOf(statement: StatementText): { text: StatementText; options: CopyOptions } | undefined {
  const { masked } = statement;
  if (!/^\s*COPY\b/i.test(masked)) return undefined;
  const target = [...masked.matchAll(/\bTO\s+STDOUT\b/gi)].at(-1);
  if (!target) throw unsupported("This port has only COPY … TO STDOUT. To write a file with psql, use \\copy.");
  const head = masked.slice(0, target.index);
  const [, relation, columns = "*"] = RELATION.exec(head) ?? [];
  if (relation === undefined && !/^\s*COPY\s*\(/i.test(head))
    throw new PostgresError("syntax_error", "Syntax error: COPY needs a relation, or a query in parentheses.");
  // Spaces in place of the keyword and the parentheses keep the positions of errors.
  const query = relation === undefined ? withoutFrame(head) : `SELECT ${columns} FROM ${relation}`;
  const given = optionsIn(masked.slice(target.index + target[0].length), statement);
  return { text: { ...statement, masked: query }, options: checked(given) };
}

/** Returns the query of `COPY (query)`, at its original position in the text. */
function withoutFrame(head: string): string {
  const [start, end] = [head.indexOf("(") + 1, head.trimEnd().length - 1];
  if (head[end] !== ")") throw new PostgresError("syntax_error", "Syntax error: the query of COPY is never closed.");
  return " ".repeat(start) + head.slice(start, end);
}

/** Returns the values of each option. It accepts both `(FORMAT csv, HEADER)` and the older `CSV HEADER`. */
function optionsIn(text: string, statement: StatementText): Map<string, string[]> {
  const tokens: string[] = text.match(/'\d+'|"\d+"|\w+|\S/g) ?? [];
  const accept = (word: string) => tokens[0]?.toUpperCase() === word && tokens.shift() !== undefined;
  const fail = (): never => {
    throw new PostgresError("syntax_error", "Syntax error in the options of COPY.");
  };
  const value = (): string => {
    const token = tokens.shift() ?? fail();
    if (!/^(?:[\w*]|['"]\d)/.test(token)) fail();
    return token.startsWith("'") ? stringOf(token, statement) : valueOf(token, statement);
  };
  const list = (): string[] => {
    const values = [value()];
    while (accept(",")) values.push(value());
    return values;
  };
  const options = new Map<string, string[]>();
  const set = (name: string, values: string[]): void => {
    if (options.has(name)) throw new PostgresError("syntax_error", `COPY has the option ${abbreviate(name)} twice.`);
    options.set(name, values);
  };
  accept("WITH");
  if (accept("(")) {
    do {
      const name = value();
      const isList = accept("(");
      if (isList) set(name, list());
      else set(name, tokens[0] === "," || tokens[0] === ")" ? ["true"] : [value()]);
      if (isList && !accept(")")) fail();
    } while (accept(","));
    if (!accept(")") || tokens.length > 0) fail();
  }
  while (tokens.length > 0) {
    const word = value();
    if (word === "csv" || word === "binary") set("format", [word]);
    else if (word === "header") set(word, ["true"]);
    else if (word === "force" && accept("QUOTE")) set("force_quote", list());
    else {
      accept("AS");
      set(word, [value()]);
    }
  }
  return options;
}

/** The value of a masked string. The SQL parser reads it, because a delimiter is often written with an escape, as `E'\t'`. */
function stringOf(token: string, { parts }: StatementText): string {
  const [item] = parseStandardQuery(`SELECT ${parts[Number(token.slice(1, -1))]}`).terms.flatMap((term) =>
    term.kind === "select" ? term.items : [],
  );
  assert(item?.kind === "expression" && item.expression.kind === "literal", "a string is a literal");
  return item.expression.value as string;
}

function checked(given: ReadonlyMap<string, readonly string[]>): CopyOptions {
  const one = (name: string) => given.get(name)?.[0];
  const format = one("format") ?? "text";
  if (format !== "text" && format !== "csv" && format !== "binary")
    throw invalid(`COPY has the formats text, csv and binary, not ${abbreviate(format)}.`);
  const allowed = { text: OF_TEXT.filter((name) => !OF_CSV.includes(name)), csv: OF_TEXT, binary: [] }[format];
  const other = [...given.keys()].find((name) => ![...allowed, "format", "encoding"].includes(name));
  if (other !== undefined) throw unsupported(`COPY TO in the format ${format} has no option ${abbreviate(other)}.`);
  if (!/^(?:utf-?8|unicode)$/i.test(one("encoding") ?? "utf8")) throw unsupported("COPY has only the encoding UTF8.");
  const header = one("header") ?? "false";
  if (!/^(?:true|on|1|false|off|0)$/i.test(header)) throw invalid("The option HEADER of COPY needs a Boolean value.");

  const isCsv = format === "csv";
  const [delimiter, quote] = [one("delimiter") ?? (isCsv ? "," : "\t"), one("quote") ?? '"'];
  const [escape, nullText] = [one("escape") ?? quote, one("null") ?? (isCsv ? "" : "\\N")];
  if ([delimiter, quote, escape].some((each) => Buffer.byteLength(each) !== 1))
    throw unsupported("The delimiter, the quote and the escape of COPY must each be one character of one byte.");
  const isAmbiguous = isCsv ? delimiter === quote || nullText.includes(quote) : /[\\.a-z\d]/.test(delimiter);
  if (isAmbiguous || /[\r\n]/.test(delimiter + nullText) || nullText.includes(delimiter))
    throw invalid("With this delimiter, quote and text for NULL, the output of COPY could not be read again.");
  const quoted = one("force_quote") === "*" ? "all" : (given.get("force_quote") ?? []);
  return { format, hasHeader: /^(?:true|on|1)$/i.test(header), delimiter, nullText, quote, escape, quoted };
}
