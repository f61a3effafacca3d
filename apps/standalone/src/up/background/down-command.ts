import { statSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import type { Command } from "commander";
import { errnoOf, isProcessAlive } from "@moldau/disk";
import { reportWaiting, UsageError } from "@moldau/host";
import { parseCommand } from "@moldau/offline";
import { clusterCommand, clusterPidOf, dataDirOf } from "./find-cluster";

const POLL_MS = 25;
/** Several times the default of `moldau.shutdown.timeout.ms`, after which a cluster without progress exits on its own. */
const STOP_MS = 60_000;

export function downDefinition(): Command {
  return clusterCommand("down")
    .description("Stops a local cluster cleanly, and waits until it has exited. The data is kept.")
    .addHelpText(
      "after",
      `
Examples:
  moldau down                     the cluster in ./data; succeeds if none is running
  moldau down --data /tmp/kafka   the cluster in another directory`,
    );
}

export async function downCommand(args: readonly string[]): Promise<void> {
  const command = downDefinition();
  if (!parseCommand(command, args, (message) => new UsageError(message))) return;
  const dataDir = dataDirOf(command);
  const pid = await clusterPidOf(dataDir);
  if (pid === undefined) return void process.stdout.write(`no cluster is running in ${dataDir}\n`);
  terminate(pid);
  reportWaiting({
    notReady: () => [`process ${pid} is shutting down`],
    report: (text) => process.stderr.write(`${text}\n`),
  });
  for (const deadlineMs = performance.now() + STOP_MS; isProcessAlive(pid); await delay(POLL_MS)) {
    const progressMs = statSync(join(dataDir, "run"), { throwIfNoEntry: false })?.mtimeMs ?? 0;
    if (performance.now() < deadlineMs || Math.abs(Date.now() - progressMs) < STOP_MS) continue;
    process.stderr.write(`moldau: process ${pid} is still running; see the logs in ${dataDir}, or kill it\n`);
    return void (process.exitCode = 1);
  }
  process.stdout.write(`stopped the cluster in ${dataDir}\n`);
}

function terminate(pid: number): void {
  try {
    process.kill(pid, "SIGTERM");
  } catch (error) {
    if (errnoOf(error) === "EPERM")
      throw new UsageError(`process ${pid} belongs to another user; run this as that user`);
    if (errnoOf(error) !== "ESRCH") throw error;
  }
}
