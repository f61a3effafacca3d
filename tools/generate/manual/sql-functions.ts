// The reference of SQL functions, from their registry.
import { type FunctionDefinition, FunctionRegistry } from "../../../libs/sql/sql/src/functions";
import { code, generatedFrom, table } from "./markdown";

const sections = new Map([
  ["AGGREGATE", "Aggregate functions"],
  ["TABLE", "Table functions"],
  ["CONDITIONAL", "Conditions and NULL"],
  ["MATHEMATICAL", "Numbers"],
  ["STRING", "Strings"],
  ["REGULAR EXPRESSION", "Regular expressions"],
  ["BYTES", "Bytes and hashes"],
  ["JSON", "JSON"],
  ["URL", "URLs"],
  ["DATE / TIME", "Dates and times"],
  ["ARRAY", "Arrays"],
  ["MAP", "Maps"],
  ["LAMBDA", "Functions with lambdas"],
  ["OTHER", "Other functions"],
]);

const introduction = `Parameters in brackets are optional, \`...\` stands for any number of arguments, and \`CONST\` requires a constant.
A single letter is any type, and \`ORDERED\` is any type except \`ARRAY\`, \`MAP\` and \`STRUCT\`. Most scalar functions return NULL if an argument is NULL.
[SQL expressions](expressions.md) describes implicit casts, errors and limits.`;

function row({ name, description, variants }: FunctionDefinition): string[] {
  const signatures = variants.map(({ parameters, returns }) => code(`(${parameters}) → ${returns}`));
  return [code(name), signatures.join("<br>"), description];
}

export function sqlFunctionsPage(): string {
  const functions = new FunctionRegistry().list();
  const unlisted = functions.find(({ category }) => !sections.has(category));
  if (unlisted) throw new Error(`no section for the category ${unlisted.category} of ${unlisted.name}`);
  const parts = [...sections].flatMap(([category, title]) => [
    `## ${title}`,
    table(["Function", "Signatures", "Description"], functions.filter((each) => each.category === category).map(row)),
  ]);
  return `${[generatedFrom("libs/sql/sql/src/functions"), "# SQL functions", introduction, ...parts].join("\n\n")}\n`;
}
