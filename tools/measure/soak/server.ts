// The watched server: `moldau up` in one process, with the probe inside.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { buildSync } from "esbuild";
import type { Probed } from "./probe";

export interface Sample extends Probed {
  descriptors: number;
  series: number;
}

export interface WatchedServer {
  readonly bootstrap: string[];
  sample(): Promise<Sample>;
  stop(): Promise<void>;
}

const READY_MS = 120_000;

export async function startServer(options: {
  program: string;
  directory: string;
  config: Readonly<Record<string, number>>;
}): Promise<WatchedServer> {
  const { program, directory, config } = options;
  // Compiled beforehand: a TypeScript loader in the server would count as its memory.
  const probe = join(directory, "probe.cjs");
  buildSync({ entryPoints: [join(__dirname, "probe.ts")], outfile: probe, format: "cjs", platform: "node" });
  const child = spawn(
    process.execPath,
    [
      ...["--require", probe, program, "up", "--port", "0", "--admin-port", "0", "--data", join(directory, "data")],
      ...Object.entries(config).flatMap(([key, value]) => ["-o", `${key}=${value}`]),
    ],
    { stdio: ["ignore", "pipe", "pipe", "ipc"] },
  );
  let [output, log] = ["", ""];
  child.stdout!.on("data", (chunk) => (output += String(chunk)));
  child.stderr!.on("data", (chunk) => (log = (log + String(chunk)).slice(-2000)));
  const ended = new AbortController();
  const exit = once(child, "exit").then(() => ended.abort(new Error(`the server has ended: ${log}`)));
  const stop = (): Promise<void> => (child.kill("SIGKILL"), exit);

  const deadlineMs = performance.now() + READY_MS;
  let ready;
  while (!(ready = /^moldau ready: bootstrap=(\S+) admin=(\S+)/m.exec(output))) {
    if (performance.now() > deadlineMs) await stop();
    ended.signal.throwIfAborted();
    await delay(50);
  }
  const [, bootstrap, admin] = ready;
  return {
    bootstrap: bootstrap!.split(","),
    stop,
    async sample() {
      ended.signal.throwIfAborted();
      const metrics = await (await fetch(`${admin}/metrics`)).text();
      child.send({});
      const [probed] = (await once(child, "message", { signal: ended.signal })) as [Probed];
      const descriptors = readdirSync(`/proc/${child.pid}/fd`).length;
      return { ...probed, descriptors, series: metrics.match(/^[a-z]/gm)!.length };
    },
  };
}
