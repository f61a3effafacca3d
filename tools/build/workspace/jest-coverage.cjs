// Collects V8's coverage for both module loaders. Jest starts and stops the counters for each spec, so it would not count a
// shared module that an earlier spec has loaded. Here they run for the worker's life, and each spec takes their increase.
const { Session } = require("node:inspector/promises");
const { fileURLToPath } = require("node:url");

let session;
/** Whether a script belongs in the report, by URL, for each script that this worker has seen. */
const isReported = new Map();

/** Returns a subclass of Jest's runtime. */
exports.withWorkerCoverage = (Runtime) =>
  class extends Runtime {
    #config;
    #transformer;
    #scripts = [];

    constructor(config, environment, resolver, transformer, ...others) {
      super(config, environment, resolver, transformer, ...others);
      this.#config = config;
      this.#transformer = transformer;
    }

    async collectV8Coverage() {
      if (session !== undefined) return;
      session = new Session();
      session.connect();
      await session.post("Profiler.enable");
      await session.post("Profiler.startPreciseCoverage", { callCount: true, detailed: true });
    }

    async stopCollectingV8Coverage() {
      this.#scripts = (await session.post("Profiler.takePreciseCoverage")).result;
    }

    /** A module's code is sent only once, because `jest-coverage-merger.cjs` keeps only its first result. */
    getAllV8CoverageInfoCopy() {
      const options = this._getFullTransformationOptions();
      return this.#scripts.flatMap((script) => {
        if (!script.url.startsWith("file://")) return [];
        const file = fileURLToPath(script.url);
        const isNew = !isReported.has(script.url);
        if (isNew) isReported.set(script.url, Runtime.shouldInstrument(file, options, this.#config));
        if (!isReported.get(script.url)) return [];
        const codeTransformResult = isNew ? this.#transformer.transform(file, options) : undefined;
        return { codeTransformResult, result: { ...script, url: file } };
      });
    }
  };
