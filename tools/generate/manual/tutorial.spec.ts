// Follows the tutorial with the real command, on free ports, and compares the output with the page.
import { execFile } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { launcher, Program, startLocalCluster } from "../../support/cluster";
import { type Command, missingLine, stepsOf } from "../../verify/how-to/page";
import { readPage } from "./markdown-files";

const withPosixShell = process.platform === "win32" ? it.skip : it;

withPosixShell(
  "prints what the tutorial shows, and serves only metrics that the reference lists",
  async () => {
    const [up, ...commands] = stepsOf(readPage("docs/tutorial.md")) as [Command, ...Command[]];
    const cwd = mkdtempSync(join(tmpdir(), "moldau-tutorial-"));
    const env = { PATH: process.env.PATH, HOME: cwd };
    const cluster = await startLocalCluster({
      args: up.line.split(" ").slice("npx moldau up".split(" ").length),
      config: { "group.initial.rebalance.delay.ms": 0 },
      launch: (args) => Program.node([launcher, ...args], { cwd, env }),
    });
    try {
      expect(missingLine(up.shown, cluster.program.output)).toBeUndefined();
      const bootstrap = cluster.bootstrap.join();
      for (const { line, shown } of commands) {
        const script = line
          .replace("npx moldau", `"${process.execPath}" "${launcher}"`)
          .replace("127.0.0.1:9092", bootstrap);
        const options = { cwd, env: { ...env, MOLDAU_BOOTSTRAP: bootstrap } };
        const { stdout } = await promisify(execFile)("sh", ["-c", script], options);
        expect({ line, stdout, missing: missingLine(shown, stdout) }).toEqual({ line, stdout, missing: undefined });
      }

      const scraped = await (await fetch(`${cluster.adminUrl}/metrics`)).text();
      const served = scraped.match(/(?<=^# TYPE )(kafka|moldau)_.*/gm)!.map((line) => line.split(" "));
      const reference = readPage("docs/reference/metrics.md");
      expect(served.filter(([name, type]) => !reference.includes(`| \`${name}\` | ${type} |`))).toEqual([]);
    } finally {
      await cluster.stop();
      rmSync(cwd, { recursive: true, force: true });
    }
  },
  120_000,
);
