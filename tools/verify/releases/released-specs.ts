// Runs a release's own specs of the client, the testkit, Connect and `moldau query` against this checkout.
import { spawnSync } from "node:child_process";
import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { createRequire } from "node:module";
import { basename, dirname, join, relative, sep } from "node:path";
import type { Comparison } from "./comparison";
import { root, type Tree } from "./releases";

/** Specs also take Kafka's error codes from `base`, record metrics with `telemetry`, and wait with `e2e-support`. */
const publicImport =
  /^(node:.*|kafkajs|\.\/(start-cluster|index)|@moldau\/(client|serdes|testkit|base|telemetry|e2e-support))$/;
/** A spec of a library qualifies if it uses only what packages export. */
const exportedImport = /^([^.].*|\.\/index)$/;

interface JestReport {
  testResults: {
    name: string;
    message: string;
    assertionResults: { fullName: string; status: string; failureMessages: string[] }[];
  }[];
}

interface Run {
  readonly release: Tree;
  readonly current: Tree;
  readonly scratch: string;
  readonly brief: boolean;
  readonly env?: Record<string, string> | undefined;
}

/** A new folder with the layout of a repository, in which packages, the command and test support are those of this checkout. */
export function specsFolder(scratch: string): string {
  const directory = mkdtempSync(join(scratch, "specs-"));
  for (const path of ["apps/cli", "tools/support"]) {
    mkdirSync(dirname(join(directory, path)));
    symlinkSync(join(root, path), join(directory, path), "junction");
  }
  return directory;
}

/** With `brief`, only the main specs run. */
export function runClientSpecs(run: Run): Comparison {
  const { release, brief } = run;
  const from = join(release.packages.get("@moldau/app-client-e2e") ?? release.packages.get("@moldau/testkit")!, "src");
  const directory = specsFolder(run.scratch);
  for (const name of ["start-cluster.ts", "index.ts"])
    writeFileSync(join(directory, name), 'export * from "@moldau/testkit";\n');
  for (const name of specsIn(from, publicImport))
    if (!brief || /^(client|transactional-producer)\./.test(name)) cpSync(join(from, name), join(directory, name));
  return runJest(directory, run);
}

/** The specs of the packages whose folders match. With `brief`, those with a cluster are left out. */
export function runProductSpecs(folders: RegExp, run: Run): Comparison {
  const { release, brief } = run;
  const directory = specsFolder(run.scratch);
  for (const [name, path] of release.packages) {
    const folder = relative(release.directory, path).replaceAll(sep, "/");
    if (!folders.test(folder)) continue;
    const [from, to] = [join(path, "src"), join(directory, folder, "src")];
    if (name.endsWith("-e2e")) {
      if (!brief) cpSync(from, to, { recursive: true });
      continue;
    }
    for (const spec of specsIn(from, exportedImport)) {
      cpSync(join(from, spec), join(to, spec));
      writeFileSync(join(to, "index.ts"), `export * from "${name}";\n`);
    }
  }
  return runJest(directory, run);
}

function specsIn(folder: string, allowedImport: RegExp): string[] {
  return readdirSync(folder).filter((name) => {
    if (!name.endsWith(".spec.ts")) return false;
    const imports = readFileSync(join(folder, name), "utf8").matchAll(/^(?:import .*|\}) from "(.+)";$/gm);
    return [...imports].every(([, path]) => allowedImport.test(path!));
  });
}

function runJest(directory: string, { current, env }: Run): Comparison {
  const shared = createRequire(__filename)(join(root, "jest.config.cjs")) as { moduleNameMapper: object };
  // One spec removes a member from its group with a request that the client does not export.
  const moduleNameMapper = {
    ...shared.moduleNameMapper,
    "/client/src/(.*)$": join(current.packages.get("@moldau/client")!, "src/$1"),
  };
  const config = JSON.stringify({
    ...shared,
    moduleNameMapper,
    rootDir: root,
    roots: [directory],
    reporters: ["summary"],
  });
  const report = join(directory, "report.json");
  const args = ["--config", config, "--silent", "--passWithNoTests", "--forceExit", "--json", "--outputFile", report];
  const run = spawnSync(process.execPath, [join(root, "node_modules/jest/bin/jest.js"), ...args], {
    encoding: "utf8",
    env: { ...process.env, ...env },
  });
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
