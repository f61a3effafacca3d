import { spawn } from "node:child_process";
import { setImmediate as nextTurn } from "node:timers/promises";
import { writeStandard } from "@moldau/telemetry";

export const READY_LINE = "moldau ready:";

/**
 * Runs `moldau up` in a process that outlives this one, and passes its output on until it is ready. If it exits before
 * that, this process gets its exit status.
 */
export async function detach(args: readonly string[]): Promise<void> {
  const rest = args.filter((arg) => arg !== "--detach" && arg !== "-d");
  const child = spawn(process.execPath, [...process.execArgv, process.argv[1]!, "up", ...rest], {
    detached: true,
    stdio: ["ignore", "pipe", "pipe"],
    windowsHide: true,
  });
  let isInterrupted = false;
  for (const signal of ["SIGINT", "SIGTERM"] as const) {
    process.on(signal, () => {
      isInterrupted = true;
      child.kill("SIGTERM");
    });
  }
  child.stderr.setEncoding("utf8").on("data", (text: string) => writeStandard(2, text));
  process.exitCode = await new Promise<number>((resolve, reject) => {
    let output = "\n";
    child.stdout.setEncoding("utf8").on("data", (text: string) => {
      writeStandard(1, text);
      output += text;
      if (output.includes(`\n${READY_LINE}`) && output.endsWith("\n") && !isInterrupted) resolve(0);
    });
    child.on("error", reject).on("close", (code) => resolve(code || 1));
  });
  // What the cluster wrote to standard error before the ready line may be read only in the next event-loop iteration.
  await nextTurn();
  await nextTurn();
  child.stdout.destroy();
  child.stderr.destroy();
  child.unref();
}
