/**
 * A reporter that merges V8's coverage after each spec. Jest keeps every spec's counts until the end, each with the code of all
 * its modules, which exceeds the heap.
 */
module.exports = class CoverageMerger {
  #byUrl = new Map();

  onTestResult(_test, { v8Coverage }) {
    if (v8Coverage === undefined) return;
    const { mergeScriptCovs } = require("@bcoe/v8-coverage");
    // Jest keeps this array. A module stays only in that of the first spec that has loaded it.
    for (const script of v8Coverage.splice(0)) {
      const first = this.#byUrl.get(script.result.url);
      if (first !== undefined) {
        first.result = mergeScriptCovs([first.result, script.result]);
        continue;
      }
      this.#byUrl.set(script.result.url, script);
      v8Coverage.push(script);
    }
  }
};
