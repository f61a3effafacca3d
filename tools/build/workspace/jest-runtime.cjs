// Jest's module loader, and one that loads the product's modules once in each worker: see README.md.
const { isBuiltin } = require("node:module");
const { dirname, relative } = require("node:path");
const { compileFunction } = require("node:vm");
const { withWorkerCoverage } = require("./jest-coverage.cjs");

const JestRuntime = withWorkerCoverage(require("jest-runtime").default);

/** Specs and their helpers may register hooks when they load, so each spec loads them again. */
const testCode = /^tools|\.spec\.|[\\/]src[\\/](.+[\\/])?testing[\\/]|^apps[\\/]e2e[\\/]/;

const sharedModules = new Map();
const sourceMaps = new Map();
/** The runtime of the latest spec. A shared module outlives the runtime that loaded it, and may import others later. */
let current;

/** Property tests have the same inputs in every run, unless PROPERTY_SEED selects others. */
function withSeed(name, exports) {
  if (name !== "fast-check") return exports;
  const seed = Number(process.env.PROPERTY_SEED ?? 1);
  if (!Number.isInteger(seed)) throw new Error(`PROPERTY_SEED must be an integer, not ${process.env.PROPERTY_SEED}`);
  exports.configureGlobal({ seed });
  return exports;
}

class IsolatingRuntime extends JestRuntime {
  requireModuleOrMock(from, name) {
    return withSeed(name, super.requireModuleOrMock(from, name));
  }
}

class SharingRuntime extends JestRuntime {
  #testModules = new Map();
  #rootDir;
  #resolver;
  #resolveOptions;
  #transformer;

  constructor(config, environment, resolver, transformer, ...others) {
    super(config, environment, resolver, transformer, ...others);
    this.#rootDir = config.rootDir;
    this.#resolver = resolver;
    this.#resolveOptions = { conditions: ["require", "default", ...environment.exportConditions()] };
    this.#transformer = transformer;
    current = this;
  }

  /** Loads jest-circus, which starts with an empty state each time. It must see the same `Error` and `Map` as the spec. */
  requireInternalModule(file) {
    delete require.cache[file];
    const exports = require(file);
    module.children.pop();
    return exports;
  }

  /** Loads the spec. */
  requireModule(file) {
    globalThis.jest = this.requireModuleOrMock(file, "@jest/globals").jest;
    return this.#load(file);
  }

  getSourceMaps() {
    return sourceMaps;
  }

  #load(file) {
    const modules = testCode.test(relative(this.#rootDir, file)) ? this.#testModules : sharedModules;
    if (modules.has(file)) return modules.get(file).exports;
    if (!this.#transformer.shouldTransform(file)) return require(file);
    const { code, sourceMapPath } = this.#transformer.transform(file, this._getFullTransformationOptions());
    sourceMaps.set(file, sourceMapPath);
    const loaded = { exports: {} };
    const scope = {
      module: loaded,
      exports: loaded.exports,
      require: SharingRuntime.#requireFrom(file),
      __filename: file,
      __dirname: dirname(file),
    };
    modules.set(file, loaded);
    try {
      compileFunction(code, Object.keys(scope), { filename: file })(...Object.values(scope));
    } catch (error) {
      modules.delete(file);
      throw error;
    }
    return loaded.exports;
  }

  static #requireFrom(file) {
    const resolve = (name) => current.#resolver.resolveModule(file, name, current.#resolveOptions);
    const load = (name) => (isBuiltin(name) ? require(name) : withSeed(name, current.#load(resolve(name))));
    return Object.assign(load, { resolve });
  }
}

module.exports = function Runtime(config, environment, ...others) {
  return new (environment.global === globalThis ? SharingRuntime : IsolatingRuntime)(config, environment, ...others);
};
