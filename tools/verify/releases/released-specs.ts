// Runs a release's own specs of the client and the testkit against this checkout.
import { spawnSync } from "node:child_process";
import { cpSync, existsSync, mkdtempSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { basename, join } from "node:path";
import type { Comparison } from "./comparison";
import { root, type Tree } from "./releases";

/** Specs also take Kafka's error codes from `base`, record metrics with `telemetry`, and wait with `e2e-support`. */
const publicImport =
  /^(node:.*|kafkajs|\.\/(start-cluster|index)|@moldau\/(client|serdes|testkit|base|telemetry|e2e-support))$/;

interface JestReport {
  testResults: {
    name: string;
    message: string;
    assertionResults: { fullName: string; status: string; failureMessages: string[] }[];
  }[];
}

/** With `brief`, only the main specs of the client run. */
export function runReleasedSpecs(release: Tree, current: Tree, scratch: string, brief: boolean): Comparison {
  const from = join(release.packages.get("@moldau/app-client-e2e") ?? release.packages.get("@moldau/testkit")!, "src");
  // Below `scratch`, packages resolve to those of this checkout.
  const directory = mkdtempSync(join(scratch, "specs-"));
  for (const name of ["start-cluster.ts", "index.ts"])
    writeFileSync(join(directory, name), 'export * from "@moldau/testkit";\n');
  for (const name of readdirSync(from).filter((file) => file.endsWith(".spec.ts"))) {
    const text = readFileSync(join(from, name), "utf8");
    const imports = [...text.matchAll(/^(?:import .*|\}) from "(.+)";$/gm)].map((match) => match[1]!);
    if (brief && !/^(client|transactional-producer)\./.test(name)) continue;
    if (imports.every((path) => publicImport.test(path))) cpSync(join(from, name), join(directory, name));
  }
  const shared = createRequire(__filename)(join(root, "jest.config.cjs")) as object;
  // One spec removes a member from its group with a request that the client does not export.
  const moduleNameMapper = { "/client/src/(.*)$": join(current.packages.get("@moldau/client")!, "src/$1") };
  const config = JSON.stringify({
    ...shared,
    moduleNameMapper,
    rootDir: root,
    roots: [directory],
    reporters: ["summary"],
  });
  const report = join(directory, "report.json");
  const args = ["--config", config, "--silent", "--passWithNoTests", "--forceExit", "--json", "--outputFile", report];
  const run = spawnSync(process.execPath, [join(root, "node_modules/jest/bin/jest.js"), ...args], { encoding: "utf8" });
  if (!existsSync(report)) throw new Error(`Jest wrote no report:\n${run.stderr}`);
  return readReport(JSON.parse(readFileSync(report, "utf8")) as JestReport);
}

function readReport({ testResults }: JestReport): Comparison {
  const summary = (message: string) =>
    message
      .split(/\n\s+at /)[0]!
      .replace(/\s+/g, " ")
      .slice(0, 400);
  return {
    checked: testResults.reduce((sum, { assertionResults }) => sum + assertionResults.length, 0),
    breaks: testResults.flatMap(({ name, message, assertionResults }) =>
      assertionResults.length === 0
        ? [`${basename(name)}: ${summary(message)}`]
        : assertionResults
            .filter(({ status }) => status === "failed")
            .map(({ fullName, failureMessages }) => `${basename(name)}: ${fullName}: ${summary(failureMessages[0]!)}`),
    ),
  };
}
