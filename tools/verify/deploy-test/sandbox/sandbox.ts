import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import type { Image } from "../containers/build-image";

export interface Task {
  readonly part:
    | "image"
    | "terminal"
    | "compose"
    | "systemd"
    | "kubernetes"
    | "upgrades"
    | "operator"
    | "teams"
    | "kubelets";
  readonly image: Image;
  readonly brief: boolean;
  /** The part `kubernetes` runs only the steps with this text in their names. */
  readonly step: string;
  /** For the part `kubelets`: the archives of its images, and the cgroups below which its machines run. */
  readonly machines?: { readonly archives: readonly string[]; readonly cgroups: readonly string[] };
  /** For the part `operator`: the tree of the last release, which cannot be built without a network. */
  readonly previous?: string;
  /** For its files and logs. */
  readonly directory: string;
}

/**
 * Runs a part in namespaces of its own for network, mounts and processes. It reaches no other host and no cluster of the user, may use
 * any port, and the kernel ends all that it has started when it ends.
 */
export async function inSandbox(task: Task): Promise<void> {
  rmSync(task.directory, { recursive: true, force: true });
  mkdirSync(join(task.directory, "logs"), { recursive: true });
  const program = [process.execPath, ...process.execArgv, join(__dirname, "main.ts"), JSON.stringify(task)];
  const child = spawn("unshare", ["--net", "--pid", "--mount-proc", "--kill-child", ...program], {
    stdio: "inherit",
    // Ctrl-C reaches this process only, which ends the sandbox as a whole.
    detached: true,
    env: { PATH: `${process.env.PATH}:/usr/sbin:/sbin`, HOME: task.directory },
  });
  process.prependListener("exit", () => child.kill("SIGKILL"));
  const [status] = (await once(child, "exit")) as [number | null];
  if (status !== 0) throw new Error(`${task.part} has failed; --keep DIR keeps its logs`);
}
