// The guide's tests in Python, Go and Java. Each must pass as it is printed, and fail without the line that is marked as the fix.
import { execFileSync, spawnSync } from "node:child_process";
import { existsSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Program } from "../../support/cluster";
import { describeUnless } from "../../support/suites";
import { newFolder, saveFromGuide } from "./guide";

/** Starts a command in a folder, with the variables of a new test cluster. */
export type WithCluster = (command: readonly string[], folder: string) => Program;

interface Example {
  readonly name: string;
  /** This command fails if the language's tools are not installed. */
  readonly probe: readonly [string, ...string[]];
  readonly testFile: string;
  readonly otherFiles: readonly string[];
  /** Downloads what the test needs, because it may run without a network. */
  download(folder: string): void;
  readonly command: readonly string[];
  /** What the test runner prints with the fix, and without it. */
  readonly passed: RegExp;
  readonly failed: RegExp;
}

const environment = join(__dirname, ".work/python");
export const pytest = [join(environment, "bin/python"), "-m", "pytest"];
/** A short run spends most of its time in the optimizing compiler otherwise. */
const JVM_OPTIONS = "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC";
const maven = ["env", `MAVEN_OPTS=${JVM_OPTIONS}`, "mvn", "--batch-mode", "test", `-DargLine=${JVM_OPTIONS}`];

function run([program, ...args]: readonly string[], cwd?: string): void {
  execFileSync(program!, args, { cwd, encoding: "utf8", stdio: "pipe" });
}

export function installPytest(): void {
  const marker = join(environment, "installed");
  if (existsSync(marker)) return;
  run(["python3", "-m", "venv", environment]);
  run([pytest[0]!, "-m", "pip", "install", "pytest", "confluent-kafka"]);
  writeFileSync(marker, "");
}

export function missing([program, ...args]: readonly [string, ...string[]]): string | false {
  return spawnSync(program, args).status !== 0 && `${program} is not installed`;
}

const examples: readonly Example[] = [
  {
    name: "pytest",
    probe: ["python3", "--version"],
    testFile: "test_orders.py",
    otherFiles: [],
    download: installPytest,
    command: pytest,
    passed: /1 passed/,
    failed: /\['tea', 'tea'\] == \['tea'\]/,
  },
  {
    name: "Go",
    probe: ["go", "version"],
    testFile: "billing_test.go",
    otherFiles: ["go.mod"],
    download: (folder) => run(["go", "mod", "tidy"], folder),
    command: ["go", "test", "-vet=off"],
    passed: /^ok\s+billing/m,
    failed: /charged \[order-1 order-1\]/,
  },
  {
    name: "JUnit",
    probe: ["mvn", "--version"],
    testFile: "src/test/java/OrdersTest.java",
    otherFiles: ["pom.xml"],
    // Surefire downloads its provider for JUnit only when it runs.
    download: (folder) => run([...maven, "-Dgroups=none"], folder),
    command: [...maven, "--offline"],
    passed: /Tests run: 1, Failures: 0, Errors: 0, Skipped: 0/,
    failed: /ExecutionException to be thrown, but nothing was thrown/,
  },
];

/** Go does not compile a file with an unused import, so the import of the fix goes too. */
function withoutFix(text: string): string {
  return text.replace(/^.* the fix\n/m, "").replace('\t"slices"\n', "");
}

export function declareExamples(withCluster: WithCluster): void {
  for (const example of examples) {
    describeUnless(missing(example.probe))(`the guide's example for ${example.name}`, () => {
      let folder: string;
      beforeAll(() => {
        folder = newFolder();
        for (const name of [example.testFile, ...example.otherFiles]) saveFromGuide(folder, name);
        example.download(folder);
      });
      const outcome = async (change?: typeof withoutFix) => {
        saveFromGuide(folder, example.testFile, change);
        const program = withCluster(example.command, folder);
        return { status: await program.ended, output: program.output };
      };
      test("passes", async () => {
        expect(await outcome()).toEqual({ status: 0, output: expect.stringMatching(example.passed) });
      });
      test("fails without the fix", async () => {
        expect(await outcome(withoutFix)).toEqual({ status: 1, output: expect.stringMatching(example.failed) });
      });
    });
  }
}
