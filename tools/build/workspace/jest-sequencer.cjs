const { createHash } = require("node:crypto");
const { relative } = require("node:path");
const Sequencer = require("@jest/test-sequencer").default;

/** Jest's `--randomize` shuffles only the tests within each file. This sequencer shuffles the files too, by the same seed. */
module.exports = class RandomizingSequencer extends Sequencer {
  #config;

  constructor(options) {
    super(options);
    this.#config = options.globalConfig;
  }

  sort(files) {
    const { randomize, seed, rootDir } = this.#config;
    if (!randomize) return super.sort(files);
    const keyOf = ({ path }) =>
      createHash("sha256")
        .update(`${seed} ${relative(rootDir, path)}`)
        .digest("hex");
    const keys = new Map(files.map((file) => [file, keyOf(file)]));
    return files.toSorted((a, b) => keys.get(a).localeCompare(keys.get(b)));
  }
};
