import { execFile } from "node:child_process";
import { join } from "node:path";
import type { TestCluster } from "@moldau/testkit";

const launcher = join(__dirname, "../../../../cli/bin/moldau.cjs");

/** Runs the `moldau` command against a cluster. The arguments in `more` may contain spaces. */
export function runMoldau(
  cluster: TestCluster,
  line: string,
  ...more: string[]
): Promise<{ isSuccess: boolean; output: string }> {
  const env = { ...process.env, MOLDAU_BOOTSTRAP: cluster.bootstrap.join() };
  return new Promise((resolve) => {
    execFile(process.execPath, [launcher, ...line.split(" "), ...more], { env }, (error, stdout, stderr) =>
      resolve({ isSuccess: error === null, output: stdout + stderr }),
    );
  });
}
