// Runs a suite outside Jest's sandbox: see README.md.
const { TestEnvironment } = require("jest-environment-node");
require("../../build/workspace/no-cloud-credentials.cjs");

const { prepareStackTrace } = Error;
const jestGlobals = ["describe", "test", "expect", "beforeAll", "beforeEach", "afterAll", "afterEach"];

module.exports = class extends TestEnvironment {
  async setup() {
    await super.setup();
    this.global.requireOutsideSandbox = (file) => {
      for (const name of jestGlobals) globalThis[name] = this.global[name];
      // Jest's stack traces do not use the source maps of tsx.
      Error.prepareStackTrace = prepareStackTrace;
      require(file);
    };
  }

  /** Shows progress, because Jest reports only at the end of a file. */
  handleTestEvent({ name, test }) {
    if (name === "test_fn_start") console.log(`${test.name} …`);
  }
};
