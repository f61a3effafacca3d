/** These packages have only ES modules, or call `import()`, which Jest's sandbox lacks. */
const transformed = "(commander|fast-check|jose|hyparquet|hyparquet-writer|otlp-(grpc-)?exporter-base)";

/** @type {import("jest").Config} */
module.exports = {
  roots: ["<rootDir>/libs", "<rootDir>/apps", "<rootDir>/tools"],
  testMatch: ["**/*.spec.ts", "**/*.spec.mjs"],
  testPathIgnorePatterns: ["/node_modules/", "/dist/"],
  modulePathIgnorePatterns: ["/dist/"],
  transform: {
    [`^.+\\.(ts|mjs)$|[\\\\/]${transformed}[\\\\/].+\\.c?js$`]: [
      "@swc/jest",
      { jsc: { parser: { syntax: "typescript" }, target: "esnext" }, module: { type: "commonjs" } },
    ],
  },
  transformIgnorePatterns: [`/node_modules/(?!(@[^/]+/)?${transformed}/)`],
  // TypeScript requires the extension of the compiled file in `import()`.
  moduleNameMapper: { "^(\\.{1,2}/.*)\\.js$": ["$1.js", "$1"] },
  moduleFileExtensions: ["ts", "js", "mjs", "json", "node"],
  testEnvironment: "<rootDir>/tools/build/workspace/jest-environment.cjs",
  testEnvironmentOptions: { customExportConditions: ["@moldau/source", "node", "node-addons"] },
  setupFilesAfterEnv: ["<rootDir>/tools/build/workspace/jest-property-seed.cjs"],
  testSequencer: "<rootDir>/tools/build/workspace/jest-sequencer.cjs",
  reporters: [
    "default",
    "<rootDir>/tools/build/workspace/jest-summary-reporter.cjs",
    "<rootDir>/tools/build/workspace/jest-coverage-merger.cjs",
  ],
  // For `npm run coverage`. Code that runs only in child processes, such as the programs of `apps`, counts as not covered.
  collectCoverageFrom: ["{libs,apps}/**/src/**/*.ts", "!**/{generated,testing,console-ui,e2e}/**", "!**/*.d.ts"],
  coverageReporters: ["html", require.resolve("./tools/build/workspace/coverage-by-product.cjs")],
  // One more than a small machine has cores, because end-to-end specs often wait.
  maxWorkers: 3,
  // Files leave garbage that cannot be collected, and a large heap slows the tests after them.
  workerIdleMemoryLimit: "700MB",
  // Ends only what hangs: a busy machine may be many times slower than an idle one.
  testTimeout: 60_000,
};
