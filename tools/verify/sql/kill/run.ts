// Exact aggregates under kill -9, with one SQL server and with three.
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { type ClusterKind, clusterKinds, startCluster } from "../deployment/clusters";
import { runScenario } from "./scenario";

async function runOn(kind: ClusterKind, kills: number): Promise<void> {
  const folder = mkdtempSync(join(tmpdir(), "moldau-sql-kill-"));
  const cluster = await startCluster(kind, folder);
  try {
    if (typeof cluster === "string") return console.log(`SKIPPED ${kind}: ${cluster}`);
    for (const serverCount of [1, 3]) {
      const payments = await runScenario({ bootstrap: cluster.bootstrap, folder, serverCount, kills });
      console.log(`ok ${kind}: servers ${serverCount}, kills ${kills}, exact results for ${payments} payments`);
    }
  } finally {
    if (typeof cluster !== "string") await cluster.stop();
    rmSync(folder, { recursive: true, force: true });
  }
}

async function main(): Promise<void> {
  const { brief, cluster } = parseArgs({ options: { brief: { type: "boolean" }, cluster: { type: "string" } } }).values;
  const named = cluster ?? (brief ? "split" : undefined);
  const kinds = clusterKinds.filter((kind) => named === undefined || kind === named);
  if (kinds.length === 0) throw new Error(`--cluster must be one of ${clusterKinds.join(", ")}`);
  for (const kind of kinds) await runOn(kind, brief ? 1 : 4);
}

main().catch((error: Error) => {
  console.error(error.message);
  process.exitCode = 1;
});
