import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

export interface Cleanup extends AsyncDisposable {
  /** Sends SIGTERM to the command if this process dies before it. */
  include(command: ChildProcess): void;
}

/** The retries outlast the nodes' processes, which may write a last file after this one has died. */
const REMOVAL = { recursive: true, force: true, maxRetries: 10 };
/** The script of the cleaner process. The last line of its input is the pid of the running command, or empty. */
const CLEAN_AT_END_OF_INPUT = `let input = "";
process.stdin.on("data", (text) => (input += text)).on("close", () => {
  const id = Number(input.split("\\n").at(-1));
  try {
    if (id > 0) process.kill(id);
  } finally {
    require("node:fs").rmSync(process.env.FOLDER, ${JSON.stringify(REMOVAL)});
  }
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
  return {
    include(command) {
      cleaner.stdin.write(String(command.pid ?? ""));
      // The empty line withdraws the pid, because the system may reuse it.
      command.once("exit", () => cleaner.stdin.write("\n"));
    },
    async [Symbol.asyncDispose]() {
      rmSync(folder, REMOVAL);
      cleaner.kill("SIGKILL");
      await exited;
    },
  };
}
