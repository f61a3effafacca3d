// Compiles, for each name that kafkajs declares, an assignment from its type to ours and one from ours to its type.
import { join } from "node:path";
import ts from "typescript";
import { sourceOptions } from "../../generate/manual/typescript-api";

/** Parts of other declarations, which are visible only because a declaration file exports everything. */
const HELPERS = ["Without", "XOR", "SASLMechanismOptionsMap"];

export function compareTypes(): string {
  const options = { ...sourceOptions, types: ["node"], lib: ["lib.esnext.d.ts"] };
  const declarations = require.resolve("kafkajs/types/index.d.ts");
  const { statements } = ts.createSourceFile(
    declarations,
    ts.sys.readFile(declarations)!,
    ts.ScriptTarget.Latest,
    true,
  );
  const checks = statements.flatMap(checksOf);
  const lines = ['import type * as Theirs from "kafkajs";', 'import type * as Ours from "@moldau/kafkajs";', ...checks];
  const name = join(__dirname, "comparison.ts").replaceAll("\\", "/");
  const host = ts.createCompilerHost(options);
  host.readFile = (file) => (file === name ? lines.join("\n") : ts.sys.readFile(file));
  const program = ts.createProgram([name], options, host);
  const file = program.getSourceFile(name)!;
  const errors = [...program.getSyntacticDiagnostics(file), ...program.getSemanticDiagnostics(file)].map(
    ({ start, messageText }) =>
      `${lines[file.getLineAndCharacterOfPosition(start!).line]}\n${ts.flattenDiagnosticMessageText(messageText, "\n")}`,
  );
  if (errors.length > 0) throw new Error(errors.join("\n"));
  return `${checks.length} assignments compile`;
}

function checksOf(statement: ts.Statement): string[] {
  const asValue = (name: string) => `(value: typeof Ours.${name}): typeof Theirs.${name} => value;`;
  if (ts.isVariableStatement(statement))
    return statement.declarationList.declarations.map(({ name }) => asValue(name.getText()));
  const { name, typeParameters } = statement as Partial<ts.InterfaceDeclaration>;
  if (name === undefined || HELPERS.includes(name.text)) return [];
  const type = typeParameters ? `${name.text}<"plain">` : name.text;
  const asType = [
    `(value: Ours.${type}): Theirs.${type} => value;`,
    `(value: Theirs.${type}): Ours.${type} => value;`,
    // Assignments alone would not notice a missing optional field.
    `(key: keyof Theirs.${type}): keyof Ours.${type} | number => key;`,
  ];
  return ts.isClassDeclaration(statement) ? [...asType, asValue(name.text)] : asType;
}
