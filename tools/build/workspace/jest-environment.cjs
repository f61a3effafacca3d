// Jest's environment for Node, without the costs that grow with a large suite.
const { AsyncLocalStorage } = require("node:async_hooks");
const { runInContext } = require("node:vm");
const { TestEnvironment } = require("jest-environment-node");
require("./no-cloud-credentials.cjs");

/** Globals of hot loops that no test replaces. */
const constantGlobals = `Array, ArrayBuffer, BigInt, Boolean, Buffer, DataView, Error, Float64Array, Int32Array, JSON, Map, Math, Number,
  Object, Reflect, RegExp, Set, String, Symbol, Uint8Array, Uint32Array, WeakMap`;

const usedStorages = new Set();
const { run } = AsyncLocalStorage.prototype;
function runTracked(...args) {
  usedStorages.add(this);
  return run.apply(this, args);
}

class FastEnvironment extends TestEnvironment {
  constructor(config, context) {
    super(config, context);
    AsyncLocalStorage.prototype.run = runTracked;
    // V8 reports coverage by positions in the unwrapped source.
    if (!config.globalConfig.collectCoverage) require("./jest-compile-once.cjs");
  }

  async setup() {
    await super.setup();
    // Jest's limit is 100, and each `expect` captures two stack traces even if it passes.
    this.global.Error.stackTraceLimit = 10;
    // Each read of a sandbox's global passes an interceptor and a proxy. A lexical binding is found before them.
    runInContext(`const { ${constantGlobals} } = globalThis;`, this.getVmContext());
  }

  /** Tells the waits of e2e-support when the running test or hook times out, and explains a timeout. */
  handleTestEvent({ name, hook, test, error }, { testTimeout }) {
    // A pending file call or socket distinguishes a slow machine from a promise that nothing will settle.
    if (typeof error === "string" && error.startsWith("Exceeded timeout"))
      test?.errors.unshift(`Active resources of the process: ${process.getActiveResourcesInfo().join(", ")}`);
    if (name !== "hook_start" && name !== "test_fn_start") return;
    this.global.testDeadlineMs = performance.now() + ((hook ?? test).timeout ?? testTimeout);
  }

  async teardown() {
    // jest-circus leaves a storage enabled for each file. Before Node 24, every later promise of the worker gets a field for each.
    for (const storage of usedStorages) storage.disable();
    usedStorages.clear();
    await super.teardown();
  }
}

// .ci/full shows with this variable that no result depends on the changes above.
module.exports = process.env.JEST_UNPATCHED ? TestEnvironment : FastEnvironment;
