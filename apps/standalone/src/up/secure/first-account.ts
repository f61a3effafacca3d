import { randomBytes } from "node:crypto";
import { existsSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { Writable } from "node:stream";
import { formatProperties, randomUuid } from "@moldau/base";
import { joinDirectories } from "@moldau/config";
import { clusterIdIn, type NodePlan, systemEnvironment } from "@moldau/host";
import { storageCommand } from "@moldau/offline";

const META = "meta.properties";

type Node = Pick<NodePlan, "role" | "nodeId" | "config">;

const controllersOf = (plans: readonly Node[]) => plans.filter(({ role }) => role === "controller");
const directoryOf = ({ config }: Node): string => config.get("metadata.log.dir")!;

/** Returns the cluster id that the controllers have stored. A new cluster gets the configured id, or else a random one. */
export function clusterIdOf(plans: readonly NodePlan[]): string {
  const known = controllersOf(plans).map(directoryOf).map(clusterIdIn).find(Boolean);
  return known || plans[0]!.config.get("moldau.cluster.id") || randomUuid(systemEnvironment.random);
}

/**
 * Puts an account into the first records of a new cluster, as `kafka-storage format --add-scram` does on each controller: without
 * it no client could authenticate to create one. Controllers that have a directory already are left alone.
 */
export async function addFirstAccount(
  folder: string,
  plans: readonly Node[],
  { clusterId, name, password }: { clusterId: string; name: string; password: string },
): Promise<void> {
  const quiet = new Writable({ write: (_chunk, _encoding, done) => done() });
  const file = join(folder, "first-account");
  try {
    for (const plan of controllersOf(plans)) {
      const directory = directoryOf(plan);
      if (existsSync(join(directory, META))) continue;
      writeFileSync(
        file,
        formatProperties([
          ["node.id", String(plan.nodeId)],
          ["log.dirs", joinDirectories([directory])],
          ["metadata.log.dir", directory],
        ]),
        { mode: 0o600 },
      );
      const accounts = ["SCRAM-SHA-256", "SCRAM-SHA-512"].map(
        (mechanism) => `${mechanism}=[name=${name},password=${password}]`,
      );
      await storageCommand(["format", "-c", file, "-t", clusterId, ...accounts.flatMap((account) => ["-S", account])], {
        out: quiet,
        err: quiet,
        newUuid: () => randomUuid(systemEnvironment.random),
        randomBytes,
        nowMs: () => Date.now(),
      });
    }
  } finally {
    rmSync(file, { force: true });
  }
}
