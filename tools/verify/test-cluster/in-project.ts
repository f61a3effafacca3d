// The guide as a reader follows it, in a project in which `npx moldau` works.
import { spawn } from "node:child_process";
import { mkdtempSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { Program, until } from "../../support/cluster";
import { describeUnless, includesLong } from "../../support/suites";
import { declareExamples, installPytest, missing, pytest } from "./examples";
import { newFolder, saveFromGuide } from "./guide";

const WAITING_TEST = "import time\ndef test_waits():\n    print('running', flush=True)\n    time.sleep(3600)\n";
/** What `npm run` adds would make npx look into this repository. */
const environment = Object.fromEntries(
  Object.entries(process.env).filter(([name]) => !/^npm_(?!config_(registry|userconfig|cache)$)/.test(name)),
);

/** `nodeModules` returns the project's folder of that name. It is called only while a test runs. */
export function declareGuide(nodeModules: () => string): void {
  const projects = new Set<string>();
  const start = ([program, ...args]: readonly string[], cwd: string, variables = {}): Program => {
    if (!projects.has(cwd)) symlinkSync(nodeModules(), join(cwd, "node_modules"));
    projects.add(cwd);
    // npx must never install another package of this name.
    const env = { ...environment, npm_config_yes: "false", ...variables };
    return new Program(spawn(program!, args, { cwd, env, stdio: ["ignore", "pipe", "pipe"] }));
  };
  const testCluster = ["npx", "moldau", "test-cluster", "--"];

  declareExamples((command, folder) => start([...testCluster, ...command], folder));

  describeUnless(missing(["curl", "--version"]))("the guide's shell script", () => {
    test("counts two failed requests", async () => {
      const folder = newFolder();
      saveFromGuide(folder, "faults.sh");
      const script = start([...testCluster, "sh", "faults.sh"], folder);
      expect({ status: await script.ended, output: script.output }).toEqual({ status: 0, output: "2\n" });
    });
  });

  describeUnless(process.platform === "linux" ? missing(["python3", "--version"]) : "needs /proc")("pytest", () => {
    beforeAll(installPytest);

    test("starts its own cluster with the guide's conftest.py", async () => {
      const folder = newFolder();
      for (const name of ["conftest.py", "test_orders.py"]) saveFromGuide(folder, name);
      const runner = start(pytest, folder);
      await runner.ended;
      expect(runner.output).toContain("1 passed");
    });

    const cases = [
      { killed: "pytest", signal: "SIGKILL" },
      { killed: "pytest", signal: "SIGTERM" },
      { killed: "the shell that runs npx", signal: "SIGKILL" },
    ] as const;
    test.each(cases.slice(0, includesLong ? undefined : 1))(
      "leaves no process and no file when $killed gets $signal",
      async ({ killed, signal }) => {
        const folder = newFolder();
        const temporary = mkdtempSync(join(folder, "tmp-"));
        writeFileSync(join(folder, "test_waits.py"), WAITING_TEST);
        if (killed === "pytest") saveFromGuide(folder, "conftest.py");
        const wrapper = killed === "pytest" ? [] : ["sh", "-c", '"$@"; exit', "sh", ...testCluster];
        const variables = { TMPDIR: temporary, MARKER: folder, NODE_DISABLE_COMPILE_CACHE: "1" };
        const runner = start([...wrapper, ...pytest, "--capture=no"], folder, variables);
        await runner.printed(/running/);
        const remaining = () => [...readdirSync(temporary), ...processesWith(`MARKER=${folder}`)];
        expect(remaining().join("\n")).toMatch(/^moldau-test-cluster-.*moldau test-cluster/s);
        runner.child.kill(signal);
        await until(
          () => `these are gone: ${remaining().join(", ")}`,
          () => remaining().length === 0,
        );
      },
    );
  });
}

/** The command lines of the processes that have inherited a variable. */
function processesWith(variable: string): string[] {
  return readdirSync("/proc").flatMap((id) => {
    try {
      if (!readFileSync(`/proc/${id}/environ`, "utf8").includes(variable)) return [];
      return readFileSync(`/proc/${id}/cmdline`, "utf8").replaceAll("\0", " ");
    } catch {
      return [];
    }
  });
}
