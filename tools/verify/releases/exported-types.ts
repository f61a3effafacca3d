// Compares the types that a release exports with those of this checkout, member by member.
import ts from "typescript";
import type { Comparison } from "./comparison";

/** Who creates a value: the program passes it `in`, the library hands it `out`. A named type alone has no direction. */
type Direction = "in" | "out" | "none";

export interface ModulePair {
  readonly name: string;
  /** Paths of the two entry files. */
  readonly released: string;
  readonly current: string;
}

export const compilerOptions: ts.CompilerOptions = {
  strict: true,
  target: ts.ScriptTarget.ES2023,
  lib: ["lib.es2023.d.ts"],
  module: ts.ModuleKind.NodeNext,
  customConditions: ["@moldau/source"],
  resolveJsonModule: true,
};

export function compareExportedTypes(modules: readonly ModulePair[], types: string[] = ["node"]): Comparison {
  const host = ts.createCompilerHost(compilerOptions);
  const cache = ts.createModuleResolutionCache(host.getCurrentDirectory(), (name) => name, compilerOptions);
  // The compiler treats packages of equal name and version as one, so both sides would have the same types.
  host.resolveModuleNameLiterals = (literals, file) =>
    literals.map(({ text }) => {
      const { resolvedModule } = ts.resolveModuleName(text, file, compilerOptions, host, cache);
      return { resolvedModule: resolvedModule && { ...resolvedModule, packageId: undefined } };
    });
  const entries = modules.flatMap(({ released, current }) => [released, current]);
  const program = ts.createProgram(entries, { ...compilerOptions, types }, host);
  const checker = program.getTypeChecker();
  const exportsOf = (file: string) =>
    new Map(
      checker
        .getExportsOfModule(checker.getSymbolAtLocation(program.getSourceFile(file)!)!)
        .map((symbol) => [
          symbol.name,
          symbol.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(symbol) : symbol,
        ]),
    );
  const walk = new TypeWalk(program);
  const breaks = modules.flatMap(({ name, released, current }) => {
    const now = exportsOf(current);
    return [...exportsOf(released)].flatMap(([key, symbol]) => walk.exported(symbol, now.get(key), `${name}: ${key}`));
  });
  return { checked: walk.checked, breaks };
}

class TypeWalk {
  checked = 0;
  private readonly checker: ts.TypeChecker;
  private readonly visited = new Map<ts.Type, Map<ts.Type, Set<Direction>>>();

  constructor(private readonly program: ts.Program) {
    this.checker = program.getTypeChecker();
  }

  exported(before: ts.Symbol, now: ts.Symbol | undefined, path: string): string[] {
    const { checker } = this;
    const lacks = (flag: ts.SymbolFlags) => before.flags & flag && !(now!.flags & flag);
    if (now === undefined || lacks(ts.SymbolFlags.Value) || lacks(ts.SymbolFlags.Type)) return [`${path} is gone`];
    return before.flags & ts.SymbolFlags.Value
      ? this.compare(checker.getTypeOfSymbol(before), checker.getTypeOfSymbol(now), "out", path)
      : this.compare(checker.getDeclaredTypeOfSymbol(before), checker.getDeclaredTypeOfSymbol(now), "none", path);
  }

  private compare(before: ts.Type, now: ts.Type, direction: Direction, path: string): string[] {
    const { checker } = this;
    if (before === now || before.flags & ts.TypeFlags.Instantiable) return [];
    const [oldParts, newParts] = [partsOf(before), partsOf(now)];
    if (oldParts.length > 1 || newParts.length > 1) return this.compareUnions(oldParts, newParts, direction, path);
    if (!isObject(before) || !isObject(now)) {
      const [source, target] = direction === "out" ? [now, before] : [before, now];
      const fits = checker.isTypeAssignableTo(source, target);
      return fits ? [] : [`${path} was ${checker.typeToString(before)}, is ${checker.typeToString(now)}`];
    }
    const pairs = this.visited.get(before) ?? new Map<ts.Type, Set<Direction>>();
    const directions = pairs.get(now) ?? new Set<Direction>();
    if (directions.has(direction)) return [];
    this.visited.set(before, pairs.set(now, directions.add(direction)));
    const breaks = this.compareObjects(before, now, direction, path);
    // A pair that does not fit must not count as fitting when it is tried as another member of a union.
    if (breaks.length > 0) directions.delete(direction);
    return breaks;
  }

  /** The library may return new members of a union, such as new events, but no new null or undefined. */
  private compareUnions(before: ts.Type[], now: ts.Type[], direction: Direction, path: string): string[] {
    if (direction === "out" && now.some((part) => isNullish(part) && !before.includes(part))) {
      return [`${path} can be null or undefined`];
    }
    return before.flatMap((part) => {
      if (now.includes(part) || (direction === "out" && isNullish(part))) return [];
      const candidates = now.filter((other) => !isNullish(other));
      if (candidates.length === 1) return this.compare(part, candidates[0]!, direction, path);
      const fits = candidates.some((other) => this.compare(part, other, direction, path).length === 0);
      return fits ? [] : [`${path} lost ${this.checker.typeToString(part)}`];
    });
  }

  private compareObjects(before: ts.Type, now: ts.Type, direction: Direction, path: string): string[] {
    const { checker } = this;
    if (this.isBuiltIn(before)) {
      const [oldArguments, newArguments] = [before, now].map((type) =>
        (type as ts.ObjectType).objectFlags & ts.ObjectFlags.Reference
          ? checker.getTypeArguments(type as ts.TypeReference)
          : [],
      ) as [ts.Type[], ts.Type[]];
      const isSame = before.symbol === now.symbol || (checker.isArrayType(before) && checker.isArrayType(now));
      if (!isSame) return [`${path} was ${checker.typeToString(before)}, is ${checker.typeToString(now)}`];
      return oldArguments.flatMap((argument, at) => this.compare(argument, newArguments[at]!, direction, path));
    }
    const [oldMain, newMain] = [this.mainPartOf(before), this.mainPartOf(now)];
    if (oldMain !== before || newMain !== now) return this.compare(oldMain, newMain, direction, path);
    // Each method of a type such as KStream<K, V> returns a new instance of it, so its members are compared only once.
    if (isInstance(before) && isInstance(now) && (before !== before.target || now !== now.target)) {
      const members = this.membersOf(now);
      const lacksMember = [...this.membersOf(before).keys()].some((name) => !members.has(name));
      if (before.symbol.name !== now.symbol.name && lacksMember)
        return [`${path} was ${before.symbol.name}, is ${now.symbol.name}`];
      const newTypes = [now.target, ...checker.getTypeArguments(now)];
      const oldTypes = [
        before.target,
        ...checker.getTypeArguments(before).slice(0, before.target.typeParameters?.length ?? 0),
      ];
      return oldTypes.flatMap((type, at) => this.compare(type, newTypes[at]!, direction, path));
    }
    const [oldMembers, newMembers] = [this.membersOf(before), this.membersOf(now)];
    const breaks = [...oldMembers].flatMap(([name, member]) => {
      this.checked++;
      const other = newMembers.get(name);
      if (other === undefined) return [`${path}.${name} is gone`];
      return this.compare(
        checker.getTypeOfSymbol(member),
        checker.getTypeOfSymbol(other),
        direction,
        `${path}.${name}`,
      );
    });
    for (const [name, member] of direction === "in" ? newMembers : []) {
      if (!oldMembers.has(name) && !(member.flags & ts.SymbolFlags.Optional))
        breaks.push(`${path}.${name} is required`);
    }
    for (const kind of [ts.SignatureKind.Call, ts.SignatureKind.Construct]) {
      for (const signature of checker.getSignaturesOfType(before, kind)) {
        const overloads = checker.getSignaturesOfType(now, kind);
        const results = overloads.map((other) => this.compareSignatures(signature, other, direction, path));
        if (!results.some((result) => result.length === 0)) breaks.push(...(results[0] ?? [`${path} is not callable`]));
      }
    }
    return breaks;
  }

  private compareSignatures(before: ts.Signature, now: ts.Signature, direction: Direction, path: string): string[] {
    const reverse = ({ in: "out", out: "in", none: "none" } as const)[direction];
    const typeOf = (parameter: ts.Symbol) => {
      const type = this.checker.getTypeOfSymbol(parameter);
      const hasDefault = (parameter.valueDeclaration as ts.ParameterDeclaration | undefined)?.initializer !== undefined;
      return hasDefault ? this.checker.getNullableType(type, ts.TypeFlags.Undefined) : type;
    };
    const breaks = before.parameters.flatMap((parameter, at) => {
      const other = now.parameters[at];
      const where = `${path}(${parameter.name})`;
      return other ? this.compare(typeOf(parameter), typeOf(other), reverse, where) : [`${where} is gone`];
    });
    for (const added of direction === "out" ? now.parameters.slice(before.parameters.length) : []) {
      const declaration = added.valueDeclaration as ts.ParameterDeclaration;
      if (!this.checker.isOptionalParameter(declaration)) breaks.push(`${path}(${added.name}) is required`);
    }
    const result = before.getReturnType();
    if (result.flags & ts.TypeFlags.Void) return breaks;
    return [...breaks, ...this.compare(result, now.getReturnType(), direction, `${path}()`)];
  }

  /** An intersection can restate members of a generic type, to improve the compiler's messages. */
  private mainPartOf(type: ts.Type): ts.Type {
    const parts = type.isIntersection() ? type.types.filter(isInstance) : [];
    return parts.find((part) => this.membersOf(part).size === this.membersOf(type).size) ?? type;
  }

  private membersOf(type: ts.Type): Map<string, ts.Symbol> {
    const isPublic = ({ valueDeclaration: declaration, name }: ts.Symbol) =>
      !name.startsWith("#") &&
      !(declaration && ts.getCombinedModifierFlags(declaration) & ts.ModifierFlags.NonPublicAccessibilityModifier);
    const members = this.checker.getPropertiesOfType(type).filter(isPublic);
    // The name of a symbol's property ends in a number that differs between the two trees.
    return new Map(members.map((member) => [member.name.replace(/@\d+$/, ""), member]));
  }

  /** Arrays, promises, maps and the classes of Node: only their type arguments can differ. */
  private isBuiltIn(type: ts.Type): boolean {
    const declaration = type.symbol?.declarations?.[0];
    if (declaration === undefined || !(type.symbol.flags & (ts.SymbolFlags.Interface | ts.SymbolFlags.Class)))
      return false;
    const file = declaration.getSourceFile();
    return this.program.isSourceFileDefaultLibrary(file) || file.fileName.includes("/node_modules/");
  }
}

function partsOf(type: ts.Type): ts.Type[] {
  return type.isUnion() ? type.types : [type];
}

function isObject(type: ts.Type): boolean {
  return (type.flags & (ts.TypeFlags.Object | ts.TypeFlags.Intersection)) !== 0;
}

/** Whether the type is a generic class or interface, or an instance of one. */
function isInstance(type: ts.Type): type is ts.TypeReference {
  const { objectFlags, symbol } = type as ts.TypeReference;
  return (objectFlags & ts.ObjectFlags.Reference) !== 0 && symbol !== undefined;
}

function isNullish(type: ts.Type): boolean {
  return (type.flags & (ts.TypeFlags.Null | ts.TypeFlags.Undefined)) !== 0;
}
