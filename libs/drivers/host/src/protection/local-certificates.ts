import { mkdir, rm, writeFile } from "node:fs/promises";
import { hostname } from "node:os";
import { join } from "node:path";
import { loadConfig, type LoadedConfig } from "@moldau/config";
import { identityUri } from "@moldau/rpc";
import { createAuthority, issueCertificate } from "@moldau/tls";
import { isOfKafka, nodeOfKafka } from "../kafka-node";
import type { NodePlan } from "../topology";
import { isClosed, isSecured } from "./decide";
import { nodeCertificateFiles } from "./node-certificate";

const KEY = "moldau.cluster.certificates";
const DAYS = 3_650;

/**
 * Gives node certificates to a secured local cluster of separate processes, whose ports would otherwise be open to every user of the
 * machine. They are new at each start of the cluster, and their CA's key is not kept. Changes the plans.
 */
export async function certifyLocalNodes(plans: readonly NodePlan[], dataDir: string): Promise<void> {
  const configs = plans.map(({ config }) => loadConfig({ overrides: config }));
  const isDecided = configs.some((config) => config.string(KEY) !== "" || config.boolean("moldau.cluster.insecure"));
  if (!isDecided && configs.some(isSecured)) await issueTo(plans, dataDir);
}

/**
 * Gives node certificates to the processes of `moldau server --processes`, if the first is a secured whole cluster that would not admit
 * the others. `config` of each node has its settings beyond the file, and gets the key.
 */
export async function certifySiblings(
  file: LoadedConfig,
  nodes: readonly Pick<NodePlan, "nodeId" | "config">[],
  directory: string,
): Promise<void> {
  if (!isClosed(isOfKafka(file) ? nodeOfKafka(file) : file, hostname())) return;
  await issueTo(
    nodes.map((node) => ({ ...node, roles: ["controller", "broker", "coordinator", "gateway"] })),
    directory,
  );
}

async function issueTo(plans: readonly Omit<NodePlan, "role">[], dataDir: string): Promise<void> {
  const root = join(dataDir, "node-certificates");
  await rm(root, { recursive: true, force: true });
  const authority = await createAuthority("Moldau local cluster");
  for (const { nodeId, roles, config } of plans) {
    const uris = [identityUri({ clusterId: undefined, roles, nodeId })];
    const issued = await issueCertificate(authority, { subject: `node ${nodeId}`, uris, days: DAYS });
    const folder = join(root, `node-${nodeId}`);
    await mkdir(folder, { recursive: true, mode: 0o700 });
    for (const [part, text] of Object.entries({ ...issued, authorities: authority.certificate })) {
      const name = nodeCertificateFiles[part as keyof typeof nodeCertificateFiles];
      await writeFile(join(folder, name), text, { mode: 0o600 });
    }
    config.set(KEY, folder);
  }
}
