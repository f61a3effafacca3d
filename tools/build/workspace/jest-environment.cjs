// Jest's environment for Node, without the costs that a large suite multiplies. It also tells e2e-support when a test times out,
// and whether all tests of a file run.
const { runInContext } = require("node:vm");
const { TestEnvironment } = require("jest-environment-node");
require("./no-cloud-credentials.cjs");

/** Jest's limit is 100, and each `expect` captures two stack traces even if it passes. */
const STACK_FRAMES = 10;

/** Globals of hot loops that no test replaces. */
const CONSTANT_GLOBALS = `Array, ArrayBuffer, BigInt, Boolean, Buffer, DataView, Error, Float64Array, Int32Array, JSON, Map, Math,
  Number, Object, Reflect, RegExp, Set, String, Symbol, Uint8Array, Uint32Array, WeakMap`;

module.exports = class Environment extends TestEnvironment {
  constructor(config, context) {
    super(config, context);
    // V8 reports coverage by positions in the unwrapped source.
    if (!config.globalConfig.collectCoverage) require("./jest-compile-once.cjs");
  }

  async setup() {
    await super.setup();
    this.global.Error.stackTraceLimit = STACK_FRAMES;
    // Each read of a sandbox's global passes an interceptor and a proxy. A lexical binding is found before them.
    runInContext(`const { ${CONSTANT_GLOBALS} } = globalThis;`, this.getVmContext());
  }

  handleTestEvent({ name, hook, test, error }, { testTimeout, testNamePattern, hasFocusedTests }) {
    if (name === "run_start") this.global.runsAllTests = !testNamePattern && !hasFocusedTests;
    // A pending file call or socket distinguishes a slow machine from a promise that nothing will settle.
    if (typeof error === "string" && error.startsWith("Exceeded timeout"))
      test?.errors.unshift(`Active resources of the process: ${process.getActiveResourcesInfo().join(", ")}`);
    if (name !== "hook_start" && name !== "test_fn_start") return;
    this.global.testDeadlineMs = performance.now() + ((hook ?? test).timeout ?? testTimeout);
  }
};
