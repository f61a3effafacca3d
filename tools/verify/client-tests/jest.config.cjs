// The specs of the project's own client with Apache Kafka in place of Moldau; started by run.mjs.
const base = require("../../../jest.config.cjs");
const { specs } = require("./left-out.json");

/** @type {import("jest").Config} */
module.exports = {
  ...base,
  rootDir: "../../..",
  roots: ["<rootDir>/apps/e2e/client", "<rootDir>/apps/e2e/cluster"],
  testMatch: ["**/client*.spec.ts", "**/transactional-producer.spec.ts"],
  testPathIgnorePatterns: Object.keys(specs).map((name) => `/${name}\\.spec\\.ts$`),
  moduleNameMapper: { "^@moldau/testkit$": "<rootDir>/tools/verify/client-tests/start-cluster.ts" },
  reporters: ["default"],
  // Apache Kafka starts and stops slowly, and the specs share it.
  testTimeout: 240_000,
  maxWorkers: 1,
};
