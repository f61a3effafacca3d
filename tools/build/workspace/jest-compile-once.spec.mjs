import { execFileSync } from "node:child_process";

/** Loads each source as the same file in a context of its own, and returns the exports. The patch is global, so it gets a process. */
function exportsOf(...sources) {
  const program = `
    require("./jest-compile-once.cjs");
    const vm = require("node:vm");
    const load = (source) => {
      const module = {};
      vm.compileFunction(source, ["module"], { filename: "counter.js", parsingContext: vm.createContext() })(module);
      return module.exports;
    };
    console.log(JSON.stringify(${JSON.stringify(sources)}.map(load)));`;
  return JSON.parse(execFileSync(process.execPath, ["-e", program], { cwd: __dirname, encoding: "utf8" }));
}

it("shares neither globals nor prototypes between two loads of a module", () => {
  const source = `
    globalThis.loads = (globalThis.loads ?? 0) + 1;
    Array.prototype.loads = ([].loads ?? 0) + 1;
    module.exports = [loads, [].loads];`;
  expect(exportsOf(source, source)).toEqual([
    [1, 1],
    [1, 1],
  ]);
});

it("compiles a changed file again", () => {
  expect(exportsOf("module.exports = 1", "module.exports = 2")).toEqual([1, 2]);
});

it("keeps the lines and columns of stack traces", () => {
  const [stack] = exportsOf("\nmodule.exports = new Error().stack; // A comment in the last line.");
  expect(stack).toContain("counter.js:2:18");
});
