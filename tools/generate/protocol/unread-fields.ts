// Finds the fields of requests that are decoded and then used nowhere: what a client asks for with them is silently ignored.
import { readdirSync } from "node:fs";
import { join, sep } from "node:path";
import ts from "typescript";

/** The code that answers requests. Brokers are asked in a protocol of their own. */
const serverFolders = [
  "libs/roles/gateway/src",
  "libs/roles/controller/src",
  "libs/roles/coordinator/src",
  "libs/cores/control/src",
  "libs/cores/groups/src",
  "libs/cores/transactions/src",
];
const generatedFolder = "libs/wire/protocol/src/generated";

/**
 * `Message.field` for each field of these messages, and of the structures in them, that no server code reads. A field counts as read if
 * it is accessed or destructured, or if its object is used as a type that has a property of that name.
 */
export function unreadFields(root: string, messages: readonly string[]): string[] {
  const files = serverFolders.flatMap((folder) => sourcesIn(join(root, folder)));
  const { options } = ts.parseJsonConfigFileContent(
    { extends: "./tsconfig.base.json", compilerOptions: { noEmit: true, composite: false }, files: [] },
    ts.sys,
    root,
  );
  const program = ts.createProgram(files, options);
  const reads = new Reads(program.getTypeChecker());
  for (const file of files) reads.visit(program.getSourceFile(file)!);
  const declared = new Map<string, ts.InterfaceDeclaration>();
  for (const file of program.getSourceFiles()) {
    if (!isGenerated(file)) continue;
    for (const one of file.statements) if (ts.isInterfaceDeclaration(one)) declared.set(one.name.text, one);
  }
  const unread: string[] = [];
  const seen = new Set<string>();
  const check = (name: string): void => {
    const message = declared.get(name);
    if (message === undefined || seen.has(name)) return;
    seen.add(name);
    for (const member of message.members) {
      if (!ts.isPropertySignature(member) || member.name.getText() === "unknownTags") continue;
      if (!reads.found.has(member)) unread.push(`${name}.${member.name.getText()}`);
      else for (const [inner] of member.type!.getText().matchAll(/\w+/g)) check(inner);
    }
  };
  for (const name of messages) check(name);
  return unread;
}

function sourcesIn(folder: string): string[] {
  return readdirSync(folder, { recursive: true, encoding: "utf8" })
    .filter((name) => name.endsWith(".ts") && !name.endsWith(".d.ts") && !name.endsWith(".spec.ts"))
    .filter((name) => !name.split(sep).some((part) => ["testing", "dist", "node_modules", "bench"].includes(part)))
    .map((name) => join(folder, name));
}

function isGenerated(file: ts.SourceFile): boolean {
  return file.fileName.split(sep).join("/").includes(`/${generatedFolder}/`);
}

/** Collects the declarations of the generated properties that code reads. */
class Reads {
  readonly found = new Set<ts.Declaration>();

  constructor(private readonly checker: ts.TypeChecker) {}

  visit(node: ts.Node): void {
    if (ts.isPropertyAccessExpression(node)) this.#note(this.checker.getSymbolAtLocation(node.name));
    if (ts.isObjectBindingPattern(node)) {
      const type = this.checker.getTypeAtLocation(node);
      for (const { propertyName, name, dotDotDotToken } of node.elements) {
        if (!dotDotDotToken) this.#note(type.getProperty((propertyName ?? name).getText()));
      }
    }
    if (ts.isIdentifier(node) || ts.isPropertyAccessExpression(node) || ts.isCallExpression(node)) this.#noteUse(node);
    ts.forEachChild(node, (child) => this.visit(child));
  }

  /** An object that is used as another type is read by the users of that type. */
  #noteUse(node: ts.Expression): void {
    // `{ partitions }` is used as the property of that name.
    const used = ts.isShorthandPropertyAssignment(node.parent)
      ? this.#propertyOf(this.checker.getContextualType(node.parent.parent), node.getText())
      : this.checker.getContextualType(node);
    if (used !== undefined) this.#compare(this.checker.getTypeAtLocation(node), used, 0);
  }

  #compare(given: ts.Type, used: ts.Type, depth: number): void {
    if (given === used || depth > 4) return;
    if (given.isUnion()) return given.types.forEach((each) => this.#compare(each, used, depth));
    if (used.isUnion()) return used.types.forEach((each) => this.#compare(given, each, depth));
    const [item, usedItem] = [given, used].map((type) => this.checker.getIndexTypeOfType(type, ts.IndexKind.Number));
    if (item && usedItem) return this.#compare(item, usedItem, depth + 1);
    if (item || usedItem || !(given.flags & (ts.TypeFlags.Object | ts.TypeFlags.Intersection))) return;
    for (const property of used.getProperties()) {
      const own = given.getProperty(property.name);
      if (own === undefined || property.declarations?.some((one) => isGenerated(one.getSourceFile()))) continue;
      if (!own.declarations?.some((one) => isGenerated(one.getSourceFile()))) continue;
      this.#note(own);
      this.#compare(this.checker.getTypeOfSymbol(own), this.checker.getTypeOfSymbol(property), depth + 1);
    }
  }

  #propertyOf(type: ts.Type | undefined, name: string): ts.Type | undefined {
    const property = type?.getProperty(name);
    return property && this.checker.getTypeOfSymbol(property);
  }

  #note(symbol: ts.Symbol | undefined): void {
    for (const one of symbol?.declarations ?? []) if (isGenerated(one.getSourceFile())) this.found.add(one);
  }
}
