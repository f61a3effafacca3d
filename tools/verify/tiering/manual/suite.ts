// Runs the commands of docs/operations/tiered-storage.md on free ports, and compares their output with the page.
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { eventually, launcher, type LocalCluster, Program, startLocalCluster } from "../../../support/cluster";
import { includesLong } from "../../../support/suites";
import { missingLine, stepsOf } from "../../how-to/page";
import { Bucket } from "../../../support/minio/bucket";
import { describeWithMinio } from "../with-minio";

const PAGE = join(__dirname, "../../../../docs/operations/tiered-storage.md");
const DIRECTORY_URL = "file://$PWD/bucket";
/** These commands show the results of uploads in the background, so a reader may have to repeat them too. */
const REPEATABLE = /^moldau (cluster storage|topic describe|bucket preview)/;

async function followPage(url: string, variables: Record<string, string>, page = PAGE): Promise<void> {
  const cwd = mkdtempSync(join(tmpdir(), "moldau-tiering-manual-"));
  const shell = { cwd, env: { PATH: process.env.PATH, HOME: cwd, ...variables } };
  let cluster: LocalCluster | undefined;
  try {
    for (const step of stepsOf(readFileSync(page, "utf8"))) {
      if ("event" in step) {
        assert.equal(step.event, "the machine is lost");
        await cluster!.stop("SIGKILL");
        continue;
      }
      const { line, shown } = step;
      const check = (output: string): void => {
        const missing = missingLine(shown, output);
        assert.equal(missing, undefined, `${line}\ndid not print "${missing}":\n${output}`);
      };
      const run = async (): Promise<void> => {
        const script = line.replace(DIRECTORY_URL, url).replace("127.0.0.1:9644", cluster?.adminUrl ?? "");
        const moldau = `moldau() { "${process.execPath}" "${launcher}" "$@"; }`;
        const env = { ...shell.env, MOLDAU_BOOTSTRAP: cluster?.bootstrap.join() };
        check((await promisify(execFile)("sh", ["-c", `${moldau}\n${script}`], { cwd, env, timeout: 120_000 })).stdout);
      };
      if (line.startsWith("moldau up ")) {
        const args = line.split(" ").slice(2);
        const launch = (all: string[]) => Program.node([launcher, ...all], shell);
        const started = await startLocalCluster({
          args,
          data: "data",
          config: { "group.initial.rebalance.delay.ms": 0 },
          launch,
        });
        if (args.includes("--read-only")) await started.stop();
        else cluster = started;
        check(started.program.output);
      } else await (REPEATABLE.test(line) ? eventually(run, { timeoutMs: 60_000, intervalMs: 500 }) : run());
      console.log(`ok  ${line.split("\n")[0]}`);
    }
  } finally {
    await cluster?.stop();
    rmSync(cwd, { recursive: true, force: true });
  }
}

test("the page works with a directory", () => followPage(DIRECTORY_URL, {}));

if (includesLong) {
  test("the page on tasks works", () => followPage(DIRECTORY_URL, {}, join(PAGE, "../bucket-tasks.md")));
  test("the page on failures works", () => followPage(DIRECTORY_URL, {}, join(PAGE, "../bucket-failures.md")));

  describeWithMinio("with MinIO", (minio) => {
    test("the page works", () => followPage(new Bucket(minio(), "prod").url, minio().env));
  });
}
