import { type ChildProcess, spawn } from "node:child_process";
import { subscribe } from "node:diagnostics_channel";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

export interface Cleanup extends AsyncDisposable {
  /** Sends SIGTERM to the command if this process dies before it. */
  include(command: ChildProcess): void;
}

const REMOVAL = { recursive: true, force: true, maxRetries: 10 };
/** In a container without an init process, a process that has exited seems to exist forever. */
const CHILDREN_WAIT_MS = 30_000;
/**
 * The script of the cleaner process. The last line of its input has the pids of the running command and of all running children.
 * A node can create its directories again until it notices that its parent is gone, so the script repeats the removal until then.
 */
const CLEAN_AT_END_OF_INPUT = `let input = "";
const signal = (pid, name) => {
  try {
    return process.kill(pid, name);
  } catch {
    return false;
  }
};
process.stdin.on("data", (text) => (input += text)).on("close", () => {
  const { command, children = [] } = JSON.parse(input.split("\\n").at(-2) ?? "{}");
  if (command) signal(command, "SIGTERM");
  const deadlineMs = performance.now() + ${CHILDREN_WAIT_MS};
  const remove = () => {
    const isLast = !children.some((pid) => signal(pid, 0)) || performance.now() > deadlineMs;
    require("node:fs").rm(process.env.FOLDER, ${JSON.stringify(REMOVAL)}, () => isLast || setTimeout(remove, 50));
  };
  remove();
})`;

/**
 * Creates the folder for all temporary files of this process and its children. Tests often end a process, or its whole group, with
 * SIGKILL, so a small process in a group of its own cleans up if this one cannot.
 */
export function prepareCleanup(): Cleanup {
  const folder = mkdtempSync(join(tmpdir(), "moldau-test-cluster-"));
  const cleaner = spawn(process.execPath, ["-e", CLEAN_AT_END_OF_INPUT], {
    // Preloaded modules and additional CA certificates would only slow its start.
    env: { ...process.env, NODE_OPTIONS: undefined, NODE_EXTRA_CA_CERTS: undefined, FOLDER: folder },
    stdio: ["pipe", "ignore", "ignore"],
    detached: true,
    windowsHide: true,
  });
  const exited = once(cleaner, "exit").catch(() => undefined);
  cleaner.stdin.on("error", () => undefined);
  Object.assign(process.env, { TMPDIR: folder, TEMP: folder, TMP: folder });

  const children = new Set<ChildProcess>();
  let command: ChildProcess | undefined;
  const report = (): void => {
    const pids = { command: command?.pid, children: [...children].map(({ pid }) => pid) };
    cleaner.stdin.write(`${JSON.stringify(pids)}\n`);
  };
  subscribe("child_process", (message) => {
    const child = (message as { process: ChildProcess }).process;
    child.once("spawn", () => {
      children.add(child);
      report();
    });
    // The pid is withdrawn, because the system may reuse it.
    child.once("exit", () => {
      children.delete(child);
      if (child === command) command = undefined;
      report();
    });
  });

  return {
    include(child) {
      command = child;
      report();
    },
    async [Symbol.asyncDispose]() {
      rmSync(folder, REMOVAL);
      cleaner.kill("SIGKILL");
      await exited;
    },
  };
}
