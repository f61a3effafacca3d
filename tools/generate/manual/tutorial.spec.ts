// Follows the tutorial with the real command, on free ports, and compares the output with the page.
import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { promisify } from "node:util";
import { type Command, missingLine, stepsOf } from "../../verify/how-to/page";
import { root } from "./markdown";
import { readPage } from "./markdown-files";

const moldau = join(root, "apps/cli/bin/moldau.cjs");
const overrides = "--port 0 --admin-port 0 -o group.initial.rebalance.delay.ms=0";
const withPosixShell = process.platform === "win32" ? it.skip : it;

withPosixShell(
  "prints what the tutorial shows, and serves only metrics that the reference lists",
  async () => {
    const [up, ...commands] = stepsOf(readPage("docs/tutorial.md")) as [Command, ...Command[]];
    const cwd = mkdtempSync(join(tmpdir(), "moldau-tutorial-"));
    const env = { PATH: process.env.PATH, HOME: cwd };
    const args = `${up.line} ${overrides}`.split(" ").slice(2);
    const cluster = spawn(process.execPath, [moldau, ...args], { cwd, env });
    let stderr = "";
    cluster.stderr.on("data", (text: Buffer) => (stderr += text.toString()));
    const closed = once(cluster, "close");
    try {
      let ready = "";
      for await (ready of createInterface(cluster.stdout)) if (ready.startsWith("moldau ready")) break;
      if (missingLine(up.shown, ready) !== undefined) throw new Error(`the cluster did not start: ${stderr}`);
      const [, bootstrap, admin] = /bootstrap=(\S+) admin=(\S+)/.exec(ready)!;
      for (const { line, shown } of commands) {
        const script = line
          .replace("npx moldau", `"${process.execPath}" "${moldau}"`)
          .replace("127.0.0.1:9092", bootstrap!);
        const options = { cwd, env: { ...env, MOLDAU_BOOTSTRAP: bootstrap } };
        const { stdout } = await promisify(execFile)("sh", ["-c", script], options);
        expect({ line, stdout, missing: missingLine(shown, stdout) }).toEqual({ line, stdout, missing: undefined });
      }

      const scraped = await (await fetch(`${admin}/metrics`)).text();
      const served = scraped.match(/(?<=^# TYPE )(kafka|moldau)_.*/gm)!.map((line) => line.split(" "));
      const reference = readPage("docs/reference/metrics.md");
      expect(served.filter(([name, type]) => !reference.includes(`| \`${name}\` | ${type} |`))).toEqual([]);
    } finally {
      cluster.kill();
      await closed;
      rmSync(cwd, { recursive: true, force: true });
    }
  },
  120_000,
);
