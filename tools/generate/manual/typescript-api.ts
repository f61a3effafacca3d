// The TypeScript reference: the declaration and documentation of every export of the package's modules.
import { realpathSync } from "node:fs";
import { join } from "node:path";
import ts from "typescript";
import { libraries } from "../../build/package/contents";
import { byName, code, codeBlock, generatedFrom, root } from "./markdown";

const modules = [
  { name: "client", guide: "[client guide](../guides/client.md)" },
  { name: "connect", guide: "[guide to custom connectors](../connect/custom-connectors.md)" },
  { name: "redrive", guide: "[guide to job queues](../guides/queues.md#sending-dead-letters-back)" },
  { name: "serdes", guide: "[serializers guide](../guides/serializers.md)" },
  { name: "sql", guide: "[guide to custom functions](../sql/custom-functions.md)" },
  { name: "streams", guide: "[DSL guide](../streams/dsl.md)" },
  { name: "testkit", guide: "[testing guide](../guides/testing.md)" },
];

export const sourceOptions: ts.CompilerOptions = {
  strict: true,
  target: ts.ScriptTarget.ESNext,
  module: ts.ModuleKind.Preserve,
  customConditions: ["@moldau/source"],
};

/** The source file behind each module that users import, by its public name. */
export const entryFiles: ReadonlyMap<string, string> = new Map(
  Object.entries(libraries).map(([name, source]) => [`moldau/${name}`, realpathSync(join(root, source))]),
);

/** An index and a page for each module, by file name. */
export function typeScriptPages(): Record<string, string> {
  const note = generatedFrom("the exports of the package's modules");
  const program = programOfExports();
  const checker = program.getTypeChecker();
  const pages = modules.map(({ name, guide }) => {
    const file = program.getSourceFile(entryFiles.get(`moldau/${name}`)!)!;
    const exported = checker.getExportsOfModule(checker.getSymbolAtLocation(file)!).sort(byName);
    const entries = exported.map((alias) => {
      const symbol = alias.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(alias) : alias;
      return { name: alias.name, isValue: (symbol.flags & ts.SymbolFlags.Value) !== 0, text: declarationOf(symbol) };
    });
    const text = [
      note,
      `# moldau/${name}`,
      `The ${guide} has examples. Functions, classes and constants: ${entries
        .filter(({ isValue }) => isValue)
        .map((entry) => code(entry.name))
        .join(", ")}.`,
      ...[true, false]
        .flatMap((values) => entries.filter(({ isValue }) => isValue === values))
        .map((entry) => `## ${entry.name}\n\n${codeBlock("ts", entry.text)}`),
    ].join("\n\n");
    return [`api-${name}.md`, `${text}\n`] as const;
  });
  const list = modules.map(({ name, guide }) => `- [moldau/${name}](api-${name}.md), with the ${guide}`).join("\n");
  const intro =
    "Each page lists every export of a module: first the functions, classes and constants, and then the types.";
  return { "api.md": `${note}\n\n# TypeScript API reference\n\n${intro}\n\n${list}\n`, ...Object.fromEntries(pages) };
}

/** Follows `export … from` only. Following imports too would load the whole server, which takes seconds. */
function programOfExports(): ts.Program {
  const options = { ...sourceOptions, noLib: true, types: [] };
  const host = ts.createCompilerHost(options, true);
  host.resolveModuleNameLiterals = (literals, file) =>
    literals.map((literal) =>
      ts.isExportDeclaration(literal.parent)
        ? ts.resolveModuleName(literal.text, file, options, host)
        : { resolvedModule: undefined },
    );
  return ts.createProgram([...entryFiles.values()], options, host);
}

const declarationFiles = new Map<ts.SourceFile, ts.SourceFile>();

/** The statements of the symbol in its file's `.d.ts` form, which keeps doc comments and omits bodies. */
function declarationOf(symbol: ts.Symbol): string {
  const source = symbol.declarations?.[0]?.getSourceFile();
  if (source === undefined) throw new Error(`the declaration of ${symbol.name} was not found`);
  if (!declarationFiles.has(source)) {
    const { outputText } = ts.transpileDeclaration(source.text, { compilerOptions: sourceOptions });
    declarationFiles.set(source, ts.createSourceFile("module.d.ts", outputText, ts.ScriptTarget.Latest, true));
  }
  const statements = declarationFiles.get(source)!.statements.filter((each) => nameOf(each) === symbol.name);
  if (statements.length === 0) throw new Error(`${source.fileName} does not declare ${symbol.name}`);
  return statements
    .map((statement) => statement.getFullText().trim())
    .join("\n")
    .replace(/\r/g, "")
    .replace(/^export (declare )?/gm, "")
    .replace(/^( +\/\*\*((?!\*\/)[^])*\*\/\n)? +(#private|private .*);\n/gm, "")
    .replace(/^( {4})+/gm, (indent) => indent.slice(indent.length / 2));
}

function nameOf(statement: ts.Statement): string | undefined {
  const declaration = ts.isVariableStatement(statement) ? statement.declarationList.declarations[0] : statement;
  return ts.getNameOfDeclaration(declaration as ts.Declaration)?.getText();
}
