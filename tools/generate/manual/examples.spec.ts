import { join } from "node:path";
import { compileFunction } from "node:vm";
import * as client from "@moldau/client";
import * as serdes from "@moldau/serdes";
import * as streams from "@moldau/streams";
import * as testkit from "@moldau/testkit";
import * as kafkajs from "kafkajs";
import ts from "typescript";
import { isGenerated, root } from "./markdown";
import { codeBlocksOf, markdownFiles, readPage } from "./markdown-files";
import { entryFiles, sourceOptions } from "./typescript-api";

const modules: Record<string, object> = {
  "moldau/client": client,
  "moldau/serdes": serdes,
  "moldau/streams": streams,
  "moldau/testkit": testkit,
  kafkajs,
};

/** An example may use names and files of the reader's own program, such as `bootstrap` or `./order`. */
function isReadersOwn(message: string): boolean {
  return /^(Cannot find name|No value exists in scope for the shorthand property|Cannot find module '\.)/.test(message);
}

/** Adds the imports that a fragment leaves out, so that its calls are checked too. */
function withImports(example: string): string {
  const isOmitted = (name: string) =>
    example.includes(name) && !new RegExp(`(import [^;]*|const |function )\\b${name}\\b`).test(example);
  const imports = Object.entries({ ...modules, kafkajs: { Kafka: 0 } }).map(
    ([module, exports]) => `import { ${Object.keys(exports).filter(isOmitted).join(", ")} } from "${module}";`,
  );
  return `${example}\n${imports.join("\n")}`;
}

it("compiles the TypeScript examples of the manual", () => {
  const examples = new Map<string, string>();
  for (const file of ["README.md", ...markdownFiles("docs/")].filter((each) => !isGenerated(readPage(each)))) {
    for (const [at, example] of codeBlocksOf(readPage(file), "ts").entries()) {
      examples.set(join(root, `${file}.${at + 1}.ts`).replaceAll("\\", "/"), withImports(example));
    }
  }
  const paths = Object.fromEntries([...entryFiles].map(([name, file]) => [name, [file]]));
  paths["moldau/sql"] = [join(root, "libs/sql/sql-server/src/user-api.ts")];
  const lib = ["lib.esnext.d.ts"];
  const options = { ...sourceOptions, noImplicitAny: false, lib, paths, types: ["node", "jest"] };
  const host = ts.createCompilerHost(options);
  host.readFile = (file) => examples.get(file) ?? ts.sys.readFile(file);
  host.jsDocParsingMode = ts.JSDocParsingMode.ParseNone;
  const program = ts.createProgram([...examples.keys()], options, host);
  const errors = [...examples.keys()].flatMap((name) => {
    const file = program.getSourceFile(name)!;
    return [...program.getSyntacticDiagnostics(file), ...program.getSemanticDiagnostics(file)]
      .map(({ messageText }) => ts.flattenDiagnosticMessageText(messageText, " "))
      .filter((message) => !isReadersOwn(message))
      .map((message) => `${name}: ${message}`);
  });
  expect(examples.size).toBeGreaterThan(0);
  expect(errors).toEqual([]);
}, 120_000);

// Each example of the guide is a complete test file.
describe.each(codeBlocksOf(readPage("docs/guides/testing.md"), "ts"))("example %# of the testing guide", (example) => {
  const compilerOptions = { module: ts.ModuleKind.CommonJS, target: ts.ScriptTarget.ESNext };
  const scope = {
    require: (name: string) => modules[name],
    exports: {},
    beforeAll,
    beforeEach,
    afterAll,
    test,
    expect,
  };
  const { outputText } = ts.transpileModule(example, { compilerOptions });
  Reflect.apply(compileFunction(outputText, Object.keys(scope)), undefined, Object.values(scope));
});
