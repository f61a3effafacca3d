const { relative } = require("node:path");

/** Prints the skipped tests and `N passed, N failed, N skipped` for CI. */
module.exports = class SummaryReporter {
  constructor(config) {
    this.config = config;
  }

  onRunComplete(_contexts, results) {
    const { testNamePattern } = this.config;
    if (!testNamePattern) this.printSkipped(results.testResults);
    const failed = results.numFailedTests + results.numRuntimeErrorTestSuites;
    const skipped = results.numPendingTests + results.numTodoTests;
    console.log(`${results.numPassedTests} passed, ${failed} failed, ${skipped} skipped`);
    if (testNamePattern && results.numPassedTests + failed === 0) {
      this.error = new Error(`No test's name matches ${testNamePattern}.`);
      console.error(this.error.message);
    }
  }

  /** Makes Jest fail. */
  getLastError() {
    return this.error;
  }

  printSkipped(files) {
    for (const { testFilePath, testResults } of files) {
      for (const { status, fullName } of testResults) {
        if (status !== "passed" && status !== "failed")
          console.log(`SKIPPED ${this.pathOf(testFilePath)}: ${fullName}`);
      }
    }
  }

  pathOf(file) {
    return relative(this.config.rootDir, file).replaceAll("\\", "/");
  }
};
