// npm run verify -- client-tests: runs the specs of the project's own client against Apache Kafka.
//   npm run verify -- client-tests client-admin -t "hide uncommitted"      arguments are those of jest
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { prepareReference, referenceVersion } from "../../support/apache-kafka/reference.mjs";
import { Clusters } from "./clusters.mjs";

const here = dirname(fileURLToPath(import.meta.url));
const root = join(here, "../../..");
const say = (line) => process.stderr.write(`${line}\n`);
const leftOut = JSON.parse(readFileSync(join(here, "left-out.json"), "utf8"));

const missing = prepareReference(say);
if (missing) {
  say(`SKIPPED: the client's specs against Apache Kafka ${referenceVersion}: ${missing}`);
  process.exit(0);
}

const dir = mkdtempSync(join(tmpdir(), "moldau-client-tests-"));
const report = join(dir, "report.json");
const clusters = new Clusters({ dir, say });
const args = process.argv.slice(2);
const isPartial = args.length > 0;
const names = Object.keys(leftOut.tests);
const escaped = names.map(RegExp.escape);
const jest = spawn(
  process.execPath,
  [
    join(root, "node_modules/jest/bin/jest.js"),
    ...["--config", join(here, "jest.config.cjs"), "--runInBand", "--forceExit", "--json", "--outputFile", report],
    ...(args.some((arg) => /^(-t|--testNamePattern)/.test(arg)) ? [] : ["-t", `^(?!(${escaped.join("|")})$)`]),
    ...args,
  ],
  {
    cwd: root,
    stdio: ["ignore", "ignore", "inherit"],
    env: { ...process.env, CLIENT_TESTS_CLUSTERS: await clusters.open() },
  },
);
for (const signal of ["SIGINT", "SIGTERM"]) process.on(signal, () => jest.kill(signal));
const [code] = await once(jest, "exit");
let isGood = code === 0;
if (isGood && !isPartial) {
  const { testResults } = JSON.parse(readFileSync(report, "utf8"));
  const known = new Set(
    testResults.flatMap(({ assertionResults }) => assertionResults.map(({ fullName }) => fullName)),
  );
  for (const [name, why] of Object.entries(leftOut.specs)) say(`left out: ${name}.spec.ts: ${why}`);
  for (const name of names) {
    if (known.has(name)) say(`left out: ${name}: ${leftOut.tests[name]}`);
    else say(`left-out.json names a test that does not exist: ${name}`);
    isGood &&= known.has(name);
  }
}
await clusters.close();
rmSync(dir, { recursive: true, force: true });
process.exit(isGood ? 0 : 1);
