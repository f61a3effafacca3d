// The watched server: `moldau up` in one process, with the probe inside.
import { once } from "node:events";
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { buildSync } from "esbuild";
import { anonymousMb } from "../bench/figures/memory";
import { Program, startLocalCluster } from "../../support/cluster";
import type { Probed } from "./probe";

export interface Sample extends Probed {
  /** Unit: bytes. */
  anonymous: number;
  descriptors: number;
  series: number;
}

export interface WatchedServer {
  readonly bootstrap: string[];
  sample(): Promise<Sample>;
  stop(): Promise<void>;
}

export async function startServer(options: {
  program: string;
  directory: string;
  config: Readonly<Record<string, number>>;
}): Promise<WatchedServer> {
  const { program, directory, config } = options;
  // Compiled beforehand: a TypeScript loader in the server would count as its memory.
  const probe = join(directory, "probe.cjs");
  buildSync({ entryPoints: [join(__dirname, "probe.ts")], outfile: probe, format: "cjs", platform: "node" });
  const cluster = await startLocalCluster({
    data: join(directory, "data"),
    config,
    launch: (args) =>
      Program.node(["--require", probe, program, ...args], { stdio: ["ignore", "pipe", "pipe", "ipc"] }),
  });
  const { child } = cluster.program;
  const ended = new AbortController();
  void cluster.program.ended.then(() =>
    ended.abort(new Error(`the server has ended: ${cluster.program.output.slice(-2000)}`)),
  );
  return {
    bootstrap: cluster.bootstrap,
    stop: async () => void (await cluster.stop("SIGKILL")),
    async sample() {
      ended.signal.throwIfAborted();
      const metrics = await (await fetch(`${cluster.adminUrl}/metrics`)).text();
      child.send({});
      const [probed] = (await once(child, "message", { signal: ended.signal })) as [Probed];
      const descriptors = readdirSync(`/proc/${child.pid}/fd`).length;
      return {
        ...probed,
        anonymous: 1e6 * anonymousMb(child.pid!),
        descriptors,
        series: metrics.match(/^[a-z]/gm)!.length,
      };
    },
  };
}
