// The npm package of Confluent's client contains its end-to-end tests. They run as they are, with two changes around them: the addresses, and
// KafkaJS in place of Confluent's Kafka client, which has the same interface but needs a compiler.
import { execFileSync } from "node:child_process";
import { cpSync, existsSync, mkdirSync, realpathSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type Result, skipped } from "../results";
import type { Stage } from "../stage";
import { NO_JOIN_DELAY, runSuite } from "../foreign-suite";

const PACKAGE = "@confluentinc/schemaregistry";
const VERSION = "1.10.1";
/** The tests use matchers that later releases lack. */
const JEST = "jest@29.7.0";

export async function confluentJavascript(stage: Stage): Promise<Result[]> {
  const dir = join(__dirname, "../../.work", `schemaregistry-${VERSION}`);
  const installed = join(dir, "node_modules", PACKAGE, "dist");
  if (!existsSync(installed)) {
    if (!stage.options.install) return skipped(PACKAGE, "not installed");
    console.error(`  installing ${PACKAGE} …`);
    mkdirSync(dir, { recursive: true });
    execFileSync("npm", ["install", "--prefix", dir, "--ignore-scripts", "--no-audit", `${PACKAGE}@${VERSION}`, JEST]);
  }
  // Jest finds no tests below node_modules.
  const rootDir = join(realpathSync(dir), "suite");
  cpSync(installed, rootDir, { recursive: true });
  const own = join(__dirname, "javascript");
  const config = {
    rootDir,
    roots: ["<rootDir>/e2e", own],
    testRegex: ["e2e/.*\\.spec\\.js$", "\\.check\\.cjs$"],
    transform: {},
    testTimeout: 60_000,
    setupFiles: [join(own, "surroundings.cjs")],
    moduleNameMapper: {
      "^@confluentinc/kafka-javascript$": join(own, "surroundings.cjs"),
      [`^${PACKAGE}/dist/(.*)`]: "<rootDir>/$1",
    },
  };
  const file = join(stage.dir, "jest.json");
  writeFileSync(file, JSON.stringify(config));
  const command = `node "${join(dir, "node_modules/jest/bin/jest.js")}" -i --forceExit -c "${file}" --json --outputFile "$REPORT"`;
  return runSuite(stage, "confluent-javascript", { command, config: [NO_JOIN_DELAY] });
}
