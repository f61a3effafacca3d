import type { Config } from "@moldau/config";
import { createPeers, type OwnedPeers, type RoleName } from "@moldau/rpc";
import { controllersOf } from "./parse-listeners";
import { openClusterSecurity } from "./protection/cluster-security";

/** Connections of a command to the controllers, with the credentials of the node that `config` describes. The node may be running. */
export async function connectAsController(config: Config): Promise<Pick<OwnedPeers, "quorum" | "close">> {
  const nodeId = config.number("node.id");
  const ignore = (): undefined => undefined;
  const security = await openClusterSecurity({
    nodeId,
    config,
    roles: config.list("process.roles") as RoleName[],
    log: { warn: ignore, info: ignore },
    metrics: { gauge: ignore },
  });
  const controllers = controllersOf(config);
  const { tls, credentials } = security;
  const listeners = credentials && { ...credentials, brokerPortOf: ignore };
  const peers = createPeers({ nodeId, localNode: ignore, addressOf: ignore, controllers, tls, listeners });
  return {
    quorum: (id) => peers.quorum(id),
    close() {
      peers.close();
      security.close();
    },
  };
}
