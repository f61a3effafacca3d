// Jest's environment for Node, which also tells e2e-support when a test times out, and whether all tests of a file run.
const { TestEnvironment } = require("jest-environment-node");
require("./no-cloud-credentials.cjs");

/** Jest's limit is 100, and each `expect` captures two stack traces even if it passes. */
const STACK_FRAMES = 10;

module.exports = class Environment extends TestEnvironment {
  async setup() {
    await super.setup();
    this.global.Error.stackTraceLimit = STACK_FRAMES;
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
