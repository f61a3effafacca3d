// The two environments of specs: Jest's sandbox, without the costs that grow with a large suite, and the worker's own globals.
const { AsyncLocalStorage } = require("node:async_hooks");
const { runInContext } = require("node:vm");
const { TestEnvironment } = require("jest-environment-node");
const { ModuleMocker } = require("jest-mock");
const { isIsolated } = require("./jest-isolation.cjs");
require("./no-cloud-credentials.cjs");

/** Globals of hot loops that no test replaces. */
const constantGlobals = `Array, ArrayBuffer, BigInt, Boolean, Buffer, DataView, Error, Float64Array, Int32Array, JSON, Map, Math, Number,
  Object, Reflect, RegExp, Set, String, Symbol, Uint8Array, Uint32Array, WeakMap`;

/** Jest's limit is 100, and each `expect` captures two stack traces even if it passes. */
const STACK_FRAMES = 10;

/** The symbols under which jest-circus keeps a file's state in the global object. */
const circusKeys = /^(JEST_STATE_SYMBOL|EVENT_HANDLERS|TEST_TIMEOUT_SYMBOL|RETRY_\w+|\w+_BEFORE_RETRY)$/;

const usedStorages = new Set();
const { run } = AsyncLocalStorage.prototype;
function runTracked(...args) {
  usedStorages.add(this);
  return run.apply(this, args);
}

/** jest-circus leaves a storage enabled for each file. Before Node 24, every later promise of the worker gets a field for each. */
function disableStorages() {
  for (const storage of usedStorages) storage.disable();
  usedStorages.clear();
}

/** Tells the waits of e2e-support when the running test or hook times out, and explains a timeout. */
function handleTestEvent({ name, hook, test, error }, { testTimeout }) {
  // A pending file call or socket distinguishes a slow machine from a promise that nothing will settle.
  if (typeof error === "string" && error.startsWith("Exceeded timeout"))
    test?.errors.unshift(`Active resources of the process: ${process.getActiveResourcesInfo().join(", ")}`);
  if (name !== "hook_start" && name !== "test_fn_start") return;
  this.global.testDeadlineMs = performance.now() + ((hook ?? test).timeout ?? testTimeout);
}

class Sandbox extends TestEnvironment {
  handleTestEvent = handleTestEvent;

  constructor(config, context) {
    super(config, context);
    // V8 reports coverage by positions in the unwrapped source.
    if (!config.globalConfig.collectCoverage) require("./jest-compile-once.cjs");
  }

  async setup() {
    await super.setup();
    this.global.Error.stackTraceLimit = STACK_FRAMES;
    // Each read of a sandbox's global passes an interceptor and a proxy. A lexical binding is found before them.
    runInContext(`const { ${constantGlobals} } = globalThis;`, this.getVmContext());
  }

  async teardown() {
    disableStorages();
    await super.teardown();
  }
}

/** Runs a spec with the worker's own globals, and then restores those that Jest or the product's commands replace. */
class WorkerGlobals {
  global = globalThis;
  moduleMocker = new ModuleMocker(globalThis);
  handleTestEvent = handleTestEvent;
  #conditions;
  #console = console;
  #env = { ...process.env };
  #process = { exit: process.exit, exitCode: process.exitCode, getBuiltinModule: process.getBuiltinModule };

  constructor({ projectConfig }) {
    this.#conditions = projectConfig.testEnvironmentOptions.customExportConditions;
  }

  exportConditions() {
    return this.#conditions;
  }

  getVmContext() {
    return null;
  }

  async setup() {
    Error.stackTraceLimit = STACK_FRAMES;
    if (process.getBuiltinModule) process.getBuiltinModule = this.#process.getBuiltinModule;
  }

  async teardown() {
    disableStorages();
    for (const key of Object.getOwnPropertySymbols(globalThis))
      if (circusKeys.test(key.description)) delete globalThis[key];
    delete globalThis.testDeadlineMs;
    globalThis.console = this.#console;
    Object.assign(process, { exit: this.#process.exit, exitCode: this.#process.exitCode });
    for (const name of Object.keys(process.env)) if (!(name in this.#env)) delete process.env[name];
    Object.assign(process.env, this.#env);
  }
}

function Environment(config, context) {
  AsyncLocalStorage.prototype.run = runTracked;
  // Jest counts Babel's coverage, and notices changed files, only in modules that its own loader has loaded.
  const { collectCoverage, coverageProvider, watch, watchAll, rootDir } = config.globalConfig;
  const isInstrumented = collectCoverage && coverageProvider !== "v8";
  const needsSandbox = isInstrumented || watch || watchAll || isIsolated(context.testPath, rootDir);
  return needsSandbox ? new Sandbox(config, context) : new WorkerGlobals(config);
}

// .ci/full shows with this variable that no result depends on the changes above.
module.exports = process.env.JEST_UNPATCHED ? TestEnvironment : Environment;
