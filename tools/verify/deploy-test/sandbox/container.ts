// Runs an image as a container runtime would, apart from cgroups and seccomp: as process 1, without root, on a read-only file system.
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { appendFileSync, chownSync, closeSync, existsSync, mkdirSync, openSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { sh } from "../../chaos/cluster/machine";
import type { Place } from "./network";
import type { Task } from "./sandbox";

export interface ContainerOptions {
  readonly hostname: string;
  readonly place: Place;
  /** Default: the image's entrypoint. */
  readonly command?: readonly string[] | undefined;
  /** For the image's entrypoint. Default: the image's own. */
  readonly args?: readonly string[] | undefined;
  readonly env?: Readonly<Record<string, string>>;
  readonly mounts: readonly { source: string; target: string; readOnly?: boolean | undefined }[];
  /** Default: the image's. */
  readonly user?: number;
  /** Called with its last line if it ends by itself or fails to stop; returns whether that is expected. */
  mayEnd?(lastLine: string): boolean;
}

export interface Container {
  readonly pid: number;
  /** Its exit status. */
  readonly ended: Promise<unknown>;
  /** Runs a command beside it, as `kubectl exec` does. */
  exec(...command: string[]): Promise<string>;
  /** SIGTERM, then SIGKILL after the grace period. @throws unless it ends with status 0 */
  stop(graceSeconds: number): Promise<void>;
}

const sharedFiles = ["/etc/hosts", "/dev/null", "/dev/urandom"];
const quoted = (word: string) => `'${word.replaceAll("'", "'\\''")}'`;

/** A container that ends without having been stopped fails the test, with the end of its log. */
export async function startContainer({ image, directory }: Task, options: ContainerOptions): Promise<Container> {
  const { root, config } = image;
  const { hostname, place, mounts, args = config.Cmd, user = parseInt(config.User) } = options;
  for (const folder of ["dev", "proc", ...mounts.map(({ target }) => target)])
    mkdirSync(join(root, folder), { recursive: true });
  for (const file of sharedFiles) appendFileSync(join(root, file), "");
  const env = ["-i", ...config.Env, ...Object.entries(options.env ?? {}).map(([name, value]) => `${name}=${value}`)];
  const asUser = [`--setuid=${user}`, `--setgid=${user}`];
  const steps = [
    ["hostname", hostname],
    ["mount", "-o", "bind,ro", root, root],
    ["mount", "-t", "proc", "proc", join(root, "proc")],
    ...sharedFiles.map((file) => ["mount", "--bind", file, join(root, file)]),
    ...mounts.map(({ source, target, readOnly }) => [
      "mount",
      "-o",
      readOnly ? "bind,ro" : "bind",
      source,
      join(root, target),
    ]),
    [
      "exec",
      "env",
      ...env,
      "unshare",
      `--root=${root}`,
      `--wd=${config.WorkingDir}`,
      ...asUser,
      ...(options.command ?? config.Entrypoint),
      ...args,
    ],
  ];
  const tellPid = "read pid rest < /proc/self/stat; echo $pid >&3; exec 3>&-";
  const script = [tellPid, ...steps.map((words) => words.map(quoted).join(" "))].join("\n");

  const logFile = join(directory, "logs", `${hostname}.log`);
  const log = openSync(logFile, "a");
  const namespaces = [`--net=${place.namespace}`, "unshare", "--mount", "--uts", "--pid", "--fork"];
  // In a session of its own, as with any runtime: Linux then shares the cores between containers, not between their threads.
  const child = spawn("nsenter", [...namespaces, "sh", "-ec", script], {
    detached: true,
    stdio: ["ignore", log, log, "pipe"],
  });
  closeSync(log);
  let isStopping = false;
  const ended = once(child, "exit").then(([status, signal]) => {
    const lastLines = readFileSync(logFile, "utf8").slice(-2_000);
    if (options.mayEnd?.(lastLines.trim().split("\n").pop()!)) return status;
    assert(isStopping && status === 0, `${hostname} has ended with ${status ?? signal}:\n${lastLines}`);
    return status;
  });
  const pid = parseInt(String(await once(child.stdio[3]!, "data")));
  return {
    pid,
    ended,
    exec: (...command) =>
      sh("env", ...env, "nsenter", `--target=${pid}`, "-m", "-u", "-n", "-p", "-r", "-w", ...asUser, ...command),
    async stop(graceSeconds) {
      isStopping = true;
      if (!existsSync(`/proc/${pid}`)) return;
      process.kill(pid, "SIGTERM");
      const timer = setTimeout(() => process.kill(pid, "SIGKILL"), 1000 * graceSeconds);
      await ended.finally(() => clearTimeout(timer));
    },
  };
}

/** A folder for a container's data, which is empty at its first use. */
export function volume({ directory, image }: Task, name: string, user = parseInt(image.config.User)): string {
  const path = join(directory, "volumes", name);
  mkdirSync(path, { recursive: true });
  chownSync(path, user, user);
  return path;
}
