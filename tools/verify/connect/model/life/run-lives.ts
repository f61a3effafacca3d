// Starts the cluster on which the seeds of `life.ts` run.
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createAdmin } from "@moldau/client";
import { freePorts, startLocalCluster, until } from "../../../../support/cluster";
import { ConnectApi } from "../../../../support/connect/connect-api";
import type { Options } from "../scenario";
import { Life, type Stage } from "./life";

const CONFIG = {
  "group.initial.rebalance.delay.ms": 0,
  "log.cleaner.backoff.ms": 300,
};

export async function runLives(
  server: string,
  { dialect, subject }: Options,
  { seeds, isExactlyOnce, traces }: { seeds: readonly number[]; isExactlyOnce: boolean; traces: boolean },
): Promise<boolean> {
  const [port, connectPort, registryPort] = (await freePorts(3)) as [number, number, number];
  const data = mkdtempSync(join(tmpdir(), "moldau-life-"));
  const args = ["--connect-port", `${connectPort}`, "--registry-port", `${registryPort}`, "--no-sql", "--no-rest"];
  const workerKeys = join(data, "worker.properties");
  writeFileSync(workerKeys, isExactlyOnce ? "exactly.once.source.support=enabled" : "");
  args.push("--connect-config", workerKeys);
  const start = () => startLocalCluster({ args, port, data: join(data, "cluster"), config: CONFIG });
  let cluster = await start();
  const { bootstrap } = cluster;
  const api = new ConnectApi(`http://127.0.0.1:${connectPort}`);
  const stage: Stage = {
    bootstrap,
    api,
    dialect,
    subject,
    admin: createAdmin({ bootstrap }),
    registryUrl: `http://127.0.0.1:${registryPort}`,
    async crash() {
      await cluster.stop("SIGKILL");
      cluster = await start();
      await until("the worker is back", () => api.isHealthy(), { intervalMs: 200 });
    },
  };
  const sums = { passed: 0, checks: 0, rows: 0, marks: 0 };
  try {
    for (const seed of seeds) {
      const life = new Life(stage, seed);
      const error = await life.run().then(
        () => undefined,
        (error: Error) => error,
      );
      if (traces)
        console.log(
          life.trace.map((line) => line.slice(0, 300)).join("\n"),
          error ? cluster.program.output.slice(-4000) : "",
          error ?? "",
        );
      if (error)
        console.log(
          `FAILED ${error.message}\n  npm run verify -- capture-model ${server} --life --first=${seed} --seeds=1 --trace${isExactlyOnce ? " --exactly-once" : ""}`,
        );
      else sums.passed++;
      for (const key of ["checks", "rows", "marks"] as const) sums[key] += life.totals[key];
    }
  } finally {
    await stage.admin.close();
    await cluster.stop("SIGKILL");
    rmSync(data, { recursive: true, force: true });
  }
  console.log(
    `${server}: ${sums.passed} of ${seeds.length} lives passed; ${sums.checks} new readers found ${sums.rows} rows; ${sums.marks} marks lie at commits`,
  );
  return sums.passed === seeds.length;
}
