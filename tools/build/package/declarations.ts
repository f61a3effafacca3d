import { existsSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import ts from "typescript";
import { root } from "./contents";

/** A name at the top level of a module of this repository. */
interface Declared {
  readonly module: Module;
  readonly name: string;
}
/** A name that a third-party package exports. */
interface Foreign {
  readonly from: string;
  readonly name: string;
}
type Found = Declared | Foreign;

interface Module {
  readonly file: string;
  readonly source: ts.SourceFile;
  /** What it declares. Several for overloads, and for a type and a value with the same name. */
  readonly statements: Map<string, ts.Statement[]>;
  /** Names that come from other modules, whether imported or only passed on. */
  readonly imports: Map<string, { from: string; name: string }>;
  readonly exports: Map<string, { from?: string; name: string }>;
  readonly everythingOf: string[];
}

const isForeign = (found: Found): found is Foreign => "from" in found;

/**
 * Writes the declarations of a module and of all that they refer to as one text without imports from this repository. It works from
 * the syntax of the sources, so the exported functions and constants among them must state their types.
 */
export function bundleDeclarations(entry: string, folderOf: (packageName: string) => string | undefined): string {
  const modules = new Map<string, Module>();
  const declarations = new Map<Module, Map<string, ts.Statement[]>>();
  /** Names of the text, and names that its declarations use for what TypeScript itself declares. */
  const taken = new Set<string>();
  const builtIn = new Set<string>();
  const named = new Map<string, string>();
  const texts: string[] = [];
  const foreign = new Map<string, string[]>();

  function load(file: string): Module {
    const known = modules.get(file);
    if (known) return known;
    const module = structureOf(file, readFileSync(join(root, file), "utf8"));
    modules.set(file, module);
    return module;
  }

  /** Undefined if the module is not of this repository. */
  function fileOf(from: string, importer: Module): string | undefined {
    if (!from.startsWith(".")) {
      const folder = folderOf(from);
      return folder === undefined ? undefined : join(folder, "src/index.ts");
    }
    const base = join(dirname(importer.file), from);
    return [`${base}.ts`, join(base, "index.ts")].find((file) => existsSync(join(root, file)));
  }

  function follow({ from, name }: { from: string; name: string }, importer: Module): Found | undefined {
    const file = fileOf(from, importer);
    return file === undefined ? { from, name } : exported(load(file), name);
  }

  function exported(module: Module, name: string): Found | undefined {
    const own = module.exports.get(name);
    if (own)
      return own.from === undefined ? local(module, own.name) : follow({ from: own.from, name: own.name }, module);
    for (const from of module.everythingOf) {
      const file = fileOf(from, module);
      const found = file === undefined ? undefined : exported(load(file), name);
      if (found) return found;
    }
    return undefined;
  }

  function local(module: Module, name: string): Found | undefined {
    const imported = module.imports.get(name);
    if (imported) return follow(imported, module);
    return module.statements.has(name) ? { module, name } : undefined;
  }

  function exportsOf(module: Module): string[] {
    const passedOn = module.everythingOf.flatMap((from) => exportsOf(load(fileOf(from, module)!)));
    return [...new Set([...module.exports.keys(), ...passedOn])];
  }

  /** The name of a declaration in the text. Writes the declaration first if it is not there. */
  function write(found: Found): string {
    const key = isForeign(found) ? `${found.from}#${found.name}` : `${found.module.file}#${found.name}`;
    const known = named.get(key);
    if (known !== undefined) return known;
    let name = found.name;
    for (let i = 2; taken.has(name); i++) name = `${found.name}${i}`;
    taken.add(name);
    named.set(key, name);
    if (isForeign(found)) {
      const names = foreign.get(found.from) ?? [];
      foreign.set(found.from, [...names, name === found.name ? name : `${found.name} as ${name}`]);
    } else {
      let declared = declarations.get(found.module);
      if (!declared) declarations.set(found.module, (declared = declarationsOf(found.module)));
      for (const statement of declared.get(found.name)!) texts.push(textOf(statement, found, name));
    }
    return name;
  }

  function textOf(statement: ts.Statement, { module, name: ownName }: Declared, name: string): string {
    const start = statement.getFullStart();
    const changes: { at: number; end: number; text: string }[] = [];
    for (const modifier of ts.canHaveModifiers(statement) ? (ts.getModifiers(statement) ?? []) : []) {
      if (modifier.kind === ts.SyntaxKind.ExportKeyword) {
        changes.push({ at: modifier.getStart(), end: modifier.end + 1, text: "" });
      }
    }
    const visit = (node: ts.Node): void => {
      if (ts.isImportTypeNode(node)) throw new Error(`${module.file}: ${node.getText()} is not supported; import it`);
      if (ts.isIdentifier(node) && !isKey(node)) {
        const found = node.text === ownName ? undefined : local(module, node.text);
        const wanted = node.text === ownName ? name : found && write(found);
        if (wanted !== undefined && wanted !== node.text) {
          changes.push({ at: node.getStart(), end: node.end, text: wanted });
        }
        if (wanted === undefined) builtIn.add(node.text);
      }
      ts.forEachChild(node, visit);
    };
    visit(statement);
    let text = statement.getFullText();
    for (const { at, end, text: by } of changes.sort((a, b) => b.at - a.at)) {
      text = text.slice(0, at - start) + by + text.slice(end - start);
    }
    return text.trim();
  }

  const module = load(entry);
  const names = exportsOf(module).map((name) => {
    const found = exported(module, name);
    if (!found) throw new Error(`${entry}: cannot find the declaration of ${name}`);
    const written = write(found);
    return written === name ? name : `${written} as ${name}`;
  });
  const hidden = [...taken].filter((name) => builtIn.has(name));
  if (hidden.length > 0) throw new Error(`${entry}: declarations hide TypeScript's own: ${hidden.join(", ")}`);
  const imports = [...foreign].map(([from, list]) => `import type { ${list.join(", ")} } from "${from}";`);
  return `${[...imports, ...texts, `export { ${names.sort().join(", ")} };`].join("\n\n")}\n`;
}

function structureOf(file: string, text: string): Module {
  const module: Module = {
    file,
    source: ts.createSourceFile(file, text, ts.ScriptTarget.ESNext, true),
    statements: new Map(),
    imports: new Map(),
    exports: new Map(),
    everythingOf: [],
  };
  for (const statement of module.source.statements) readStatement(statement, module);
  return module;
}

/** The library of `transpileDeclaration` lacks this symbol, and a method with an unknown name would be declared twice. */
const ASYNC_DISPOSE = "\ndeclare global { interface SymbolConstructor { readonly asyncDispose: unique symbol } }\n";

/** The declarations of a module's statements: functions without their bodies, constants with their types. */
function declarationsOf({ file, source }: Module): Map<string, ts.Statement[]> {
  const { outputText, diagnostics = [] } = ts.transpileDeclaration(source.text + ASYNC_DISPOSE, {
    fileName: file,
    reportDiagnostics: true,
    compilerOptions: { target: ts.ScriptTarget.ESNext, module: ts.ModuleKind.CommonJS, strict: true },
  });
  if (diagnostics.length > 0) {
    const said = diagnostics.map(({ messageText }) => ts.flattenDiagnosticMessageText(messageText, "\n"));
    throw new Error(`${file}: ${said.join("\n")}`);
  }
  return structureOf(file, outputText).statements;
}

function readStatement(statement: ts.Statement, module: Module): void {
  if (ts.isImportDeclaration(statement)) {
    const from = (statement.moduleSpecifier as ts.StringLiteral).text;
    const { name, namedBindings } = statement.importClause ?? {};
    if (name) module.imports.set(name.text, { from, name: "default" });
    if (!namedBindings || ts.isNamespaceImport(namedBindings)) return;
    for (const each of namedBindings.elements) {
      module.imports.set(each.name.text, { from, name: (each.propertyName ?? each.name).text });
    }
  } else if (ts.isExportDeclaration(statement)) {
    const from = (statement.moduleSpecifier as ts.StringLiteral | undefined)?.text;
    if (statement.exportClause === undefined) module.everythingOf.push(from!);
    else if (ts.isNamedExports(statement.exportClause)) {
      for (const each of statement.exportClause.elements) {
        module.exports.set(each.name.text, { from, name: (each.propertyName ?? each.name).text });
      }
    }
  } else {
    const isExported =
      ts.canHaveModifiers(statement) &&
      ts.getModifiers(statement)?.some(({ kind }) => kind === ts.SyntaxKind.ExportKeyword);
    const names = ts.isVariableStatement(statement)
      ? statement.declarationList.declarations.map(({ name }) => name.getText())
      : [(statement as ts.DeclarationStatement).name?.getText() ?? ""];
    for (const name of names) {
      module.statements.set(name, [...(module.statements.get(name) ?? []), statement]);
      if (isExported) module.exports.set(name, { name });
    }
  }
}

/** Whether an identifier names a member or a parameter, and refers to nothing at the top level. */
function isKey(node: ts.Identifier): boolean {
  const { parent } = node;
  if (ts.isQualifiedName(parent)) return parent.right === node;
  if (ts.isPropertyAccessExpression(parent)) return parent.name === node;
  if (ts.isNamedTupleMember(parent) || ts.isTypePredicateNode(parent)) return parent.getChildAt(0) === node;
  return (
    (ts.isTypeElement(parent) || ts.isClassElement(parent) || ts.isParameter(parent) || ts.isEnumMember(parent)) &&
    parent.name === node
  );
}
