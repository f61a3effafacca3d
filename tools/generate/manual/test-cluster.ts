// The definition behind the HTTP API and the flags of `moldau test-cluster`, read from the testkit's public types.
import { dirname, join } from "node:path";
import ts from "typescript";
import {
  type Definition,
  INFINITY_PATTERN,
  type Operation,
  type Parameter,
  type Schema,
  typesOf,
} from "../../../libs/testing/cluster-api/src/definition";
import { entryFiles, sourceOptions } from "./typescript-api";

/** An object of the test's own process. */
const NOT_FOR_OTHER_PROCESSES = ["telemetry"];

const BYTES: Schema = {
  type: ["string", "object"],
  properties: {
    base64: {
      type: "string",
      description: "Bytes that are not UTF-8 text.",
      contentEncoding: "base64",
      pattern: "^[A-Za-z0-9+/]*={0,2}$",
    },
  },
  required: ["base64"],
  additionalProperties: false,
};
const FAULT_ID: Schema = { type: "integer", description: "The id of the fault, for `faultHits` and `faultClear`." };

/** The text of libs/testing/cluster-api/src/generated/testkit.ts. */
export function testClusterDefinition(): string {
  const file = join(dirname(entryFiles.get("moldau/testkit")!), "api.ts");
  const program = programOf(file);
  const json = JSON.stringify(new Describer(program.getTypeChecker()).define(program.getSourceFile(file)!), null, 2);
  return `// Generated from libs/testing/testkit/src/api.ts by npm run generate:manual. Do not edit.
import type { Definition } from "../definition";

export const testkit: Definition = ${json.replace(/\[(\s+"\w+",?)+\s+\]/g, (list) => list.replace(/\s+/g, " "))};
`;
}

/** Follows imports only from the files of public types. Following all of them would load the whole server. */
function programOf(file: string): ts.Program {
  const options = { ...sourceOptions, lib: ["lib.esnext.d.ts"], types: [] };
  const host = ts.createCompilerHost(options, true);
  host.resolveModuleNameLiterals = (literals, importer) =>
    literals.map((literal) =>
      ts.isExportDeclaration(literal.parent) || /\/src\/api[/.]/.test(importer)
        ? ts.resolveModuleName(literal.text, importer, options, host)
        : { resolvedModule: undefined },
    );
  return ts.createProgram([file], options, host);
}

class Describer {
  constructor(private readonly checker: ts.TypeChecker) {}

  define(file: ts.SourceFile): Definition {
    const { checker } = this;
    const exported = checker.getExportsOfModule(checker.getSymbolAtLocation(file)!);
    const membersOf = (name: string): ts.Symbol[] =>
      checker
        .getDeclaredTypeOfSymbol(exported.find((each) => each.name === name)!)
        .getProperties()
        // The names of symbols, such as Symbol.asyncDispose, begin with underscores.
        .filter((member) => !member.name.startsWith("__") && !NOT_FOR_OTHER_PROCESSES.includes(member.name));
    const isMethod = ({ flags }: ts.Symbol): boolean => (flags & ts.SymbolFlags.Method) !== 0;
    const methodsOf = (name: string): Operation[] =>
      membersOf(name)
        .filter(isMethod)
        .map((each) => this.operationOf(each));
    return {
      options: this.objectOf(membersOf("TestClusterOptions")),
      properties: this.objectOf(membersOf("TestCluster").filter((member) => !isMethod(member))),
      clusterMethods: methodsOf("TestCluster"),
      faultMethods: methodsOf("RequestFault"),
    };
  }

  private operationOf(method: ts.Symbol): Operation {
    const { checker } = this;
    const [signature] = checker.getTypeOfSymbol(method).getCallSignatures();
    const given = signature!.parameters.map((parameter) => {
      const type = checker.getTypeOfSymbol(parameter).getNonNullableType();
      const isOptions = this.schemaOf(type).additionalProperties === false;
      return { parameter, options: isOptions ? type.getProperties() : undefined };
    });
    const fields = given.flatMap(({ parameter, options }) => options ?? parameter);
    if (new Set(fields.map(({ name }) => name)).size < fields.length) {
      throw new Error(`${method.name} has a parameter and an option of the same name; rename the parameter`);
    }
    const result = checker.getAwaitedType(signature!.getReturnType())!;
    return {
      name: method.name,
      description: this.descriptionOf(method),
      parameters: given.map(({ parameter, options }): Parameter =>
        options === undefined ? { field: parameter.name } : { options: options.map(({ name }) => name) },
      ),
      request: this.objectOf(fields),
      ...((result.flags & ts.TypeFlags.Void) === 0 && { response: this.schemaOf(result) }),
    };
  }

  private schemaOf(type: ts.Type): Schema {
    const { checker } = this;
    if (type.isUnion()) {
      const defined = type.types.filter(({ flags }) => (flags & ts.TypeFlags.Undefined) === 0);
      return unionOf(defined.map((member) => this.schemaOf(member)));
    }
    if (type.isStringLiteral()) return { type: "string", enum: [type.value] };
    if (type.flags & ts.TypeFlags.String) return { type: "string" };
    if (type.flags & ts.TypeFlags.Number) return { type: "integer" };
    if (type.flags & ts.TypeFlags.BooleanLiteral) return { type: "boolean" };
    if (type.flags & ts.TypeFlags.Null) return { type: "null" };
    if (type.getSymbol()?.name === "Uint8Array") return BYTES;
    if (type.getSymbol()?.name === "RequestFault") return FAULT_ID;
    if (checker.isArrayType(type)) return { type: "array", items: this.schemaOf(type.getNumberIndexType()!) };
    const values = type.getStringIndexType();
    if (values !== undefined) return { type: "object", additionalProperties: this.schemaOf(values) };
    if (type.getProperties().length > 0) return this.objectOf(type.getProperties());
    throw new Error(`the testkit's type ${checker.typeToString(type)} cannot be sent as JSON`);
  }

  private objectOf(fields: readonly ts.Symbol[]): Schema {
    const required = fields.filter((field) => !this.isOptional(field)).map(({ name }) => name);
    return {
      type: "object",
      properties: Object.fromEntries(fields.map((field) => [field.name, this.fieldOf(field)])),
      ...(required.length > 0 && { required }),
      additionalProperties: false,
    };
  }

  private fieldOf(field: ts.Symbol): Schema {
    const description = this.descriptionOf(field);
    const schema: Schema = description.includes("`Infinity`")
      ? { type: ["integer", "string"], pattern: INFINITY_PATTERN }
      : this.schemaOf(this.checker.getTypeOfSymbol(field));
    return description === "" ? schema : { description, ...schema };
  }

  private isOptional({ flags, valueDeclaration: declaration }: ts.Symbol): boolean {
    if (declaration !== undefined && ts.isParameter(declaration)) return this.checker.isOptionalParameter(declaration);
    return (flags & ts.SymbolFlags.Optional) !== 0;
  }

  private descriptionOf(symbol: ts.Symbol): string {
    return ts.displayPartsToString(symbol.getDocumentationComment(this.checker)).replace(/\s+/g, " ");
  }
}

/** Members of different JSON types share one schema, because each keyword concerns one type. Its errors are clearer than those of `anyOf`. */
function unionOf(members: readonly Schema[]): Schema {
  const names = members.flatMap((member) => member.enum ?? []).sort();
  const others = members.filter((member) => member.enum === undefined);
  if (names.length > 0) {
    const named: Schema = { type: "string", enum: names };
    return others.length === 0 ? named : { anyOf: [unionOf(others), named] };
  }
  const types = members.flatMap(typesOf);
  if (["object", "array"].some((kind) => types.filter((type) => type === kind).length > 1)) {
    throw new Error(`a union of the testkit has several objects or arrays: ${JSON.stringify(members)}`);
  }
  const distinct = [...new Set(types)].sort();
  return { ...(Object.assign({}, ...members) as Schema), type: distinct.length === 1 ? distinct[0]! : distinct };
}
