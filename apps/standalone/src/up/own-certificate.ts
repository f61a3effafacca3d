import { existsSync } from "node:fs";
import { join } from "node:path";
import type { NodePlan } from "@moldau/host";

const KEY = "moldau.cluster.certificates";

/**
 * Selects the node's own certificate directory, if the key names its parent. The key may name the directory of `moldau
 * cert`, which has a directory for each node. That gives each role only its own permissions.
 */
export function useOwnCertificate({ nodeId, config }: NodePlan): void {
  const given = config.get(KEY);
  if (given === undefined || given === "" || existsSync(join(given, "tls.crt"))) return;
  const own = join(given, `node-${nodeId}`);
  if (existsSync(own)) config.set(KEY, own);
}
