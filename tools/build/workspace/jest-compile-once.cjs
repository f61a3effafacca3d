// Jest compiles each module again for every spec file. A `vm.Script` can run in many contexts, which then share its bytecode, but
// none of its state. Without this, the specs take over a third more CPU time.
const { setFlagsFromString } = require("node:v8");
const vm = require("node:vm");

// V8 would otherwise discard the bytecode of functions that the last few files have not called.
setFlagsFromString("--no-flush-bytecode");

const { compileFunction } = vm;
const compiled = new Map();

vm.compileFunction = (source, parameters, options) => {
  if (options?.parsingContext === undefined || source.startsWith("#!"))
    return compileFunction(source, parameters, options);
  const { filename, parsingContext } = options;
  if (compiled.get(filename)?.source !== source) {
    const script = new vm.Script(`(function (${parameters.join()}) {\n${source}\n})`, { filename, lineOffset: -1 });
    compiled.set(filename, { source, script });
  }
  return compiled.get(filename).script.runInContext(parsingContext);
};
