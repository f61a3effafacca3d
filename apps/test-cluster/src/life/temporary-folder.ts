import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

/** The retries outlast the nodes' processes, which may write a last file after this one has died. */
const REMOVAL = { recursive: true, force: true, maxRetries: 10 };
const REMOVE_AT_END_OF_INPUT = `process.stdin.resume().on("close", () =>
  require("node:fs").rmSync(process.env.FOLDER, ${JSON.stringify(REMOVAL)}))`;

/**
 * Creates the folder for all temporary files of this process and its children. Tests often end a process, or its whole group, with
 * SIGKILL, so a small process in a group of its own removes the folder if this one cannot.
 */
export function useTemporaryFolder(): AsyncDisposable {
  const folder = mkdtempSync(join(tmpdir(), "moldau-test-cluster-"));
  const remover = spawn(process.execPath, ["-e", REMOVE_AT_END_OF_INPUT], {
    // Preloaded modules and additional CA certificates would only slow its start.
    env: { ...process.env, NODE_OPTIONS: undefined, NODE_EXTRA_CA_CERTS: undefined, FOLDER: folder },
    stdio: ["pipe", "ignore", "ignore"],
    detached: true,
    windowsHide: true,
  });
  const exited = once(remover, "exit").catch(() => undefined);
  Object.assign(process.env, { TMPDIR: folder, TEMP: folder, TMP: folder });
  return {
    async [Symbol.asyncDispose]() {
      rmSync(folder, REMOVAL);
      remover.kill("SIGKILL");
      await exited;
    },
  };
}
