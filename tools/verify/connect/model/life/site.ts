// A cluster with its registry and its Connect worker, in one process.
import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { createAdmin } from "@moldau/client";
import { freePorts, launcher, Program, startLocalCluster, until } from "../../../../support/cluster";
import { ConnectApi } from "../../../../support/connect/connect-api";

const CONFIG = {
  "group.initial.rebalance.delay.ms": 0,
  "log.cleaner.backoff.ms": 300,
};

export type Site = Awaited<ReturnType<typeof startSite>>;

export async function startSite({
  isExactlyOnce,
  checkout,
}: {
  isExactlyOnce: boolean;
  checkout?: string | undefined;
}) {
  const command = checkout ? resolve(checkout, "apps/cli/bin/moldau.cjs") : launcher;
  const launch = (words: readonly string[]) => Program.node([command, ...words]);
  const [port, connectPort, registryPort] = (await freePorts(3)) as [number, number, number];
  const data = mkdtempSync(join(tmpdir(), "moldau-life-"));
  const args = ["--connect-port", `${connectPort}`, "--registry-port", `${registryPort}`, "--no-sql", "--no-rest"];
  const workerKeys = join(data, "worker.properties");
  writeFileSync(workerKeys, isExactlyOnce ? "" : "exactly.once.source.support=disabled");
  args.push("--connect-config", workerKeys);
  const start = () => startLocalCluster({ args, port, data: join(data, "cluster"), config: CONFIG, launch });
  let cluster = await start();
  const { bootstrap } = cluster;
  const [api, admin] = [new ConnectApi(`http://127.0.0.1:${connectPort}`), createAdmin({ bootstrap })];
  return {
    clients: { bootstrap, api, admin, registryUrl: `http://127.0.0.1:${registryPort}` },
    url: `http://127.0.0.1:${connectPort}`,
    output: () => cluster.program.output,
    async moldau(...words: string[]): Promise<void> {
      const program = launch(["--bootstrap", bootstrap.join(), ...words]);
      assert.equal(await program.ended, 0, program.output);
    },
    async crash(): Promise<void> {
      await cluster.stop("SIGKILL");
      cluster = await start();
      await until("the worker is back", () => api.isHealthy(), { intervalMs: 200 });
    },
    async kill(): Promise<void> {
      await cluster.stop("SIGKILL");
      await admin.close();
      rmSync(data, { recursive: true, force: true });
    },
  };
}
