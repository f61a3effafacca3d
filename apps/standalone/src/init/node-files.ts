// The texts of the files in a node's folder.
import { isIP } from "node:net";
import { formatAddress, formatProperties } from "@moldau/base";
import { CONFIG_DIR, FROM_CONTROLLERS } from "@moldau/config";
import { securedClusterSettings } from "../up/secure/secured-settings";
import { isLoopbackHost } from "./hosts";
import { CLIENT_PORT, type PlannedNode, withRole } from "./plan-nodes";

export type Settings = ReadonlyMap<string, string>;

/** Where the systemd units expect the nodes' folders. */
export const STATE_ROOT = "/var/lib/moldau";
export const METADATA_FOLDER = "metadata";

/** The settings of a new cluster that only its controllers have. */
export function clusterSettings(nodes: readonly PlannedNode[], clusterId: string): Settings {
  const voters = withRole(nodes, "controller").map(
    (node) => `${node.nodeId}@${formatAddress(node.host, node.rpcPort)}`,
  );
  return new Map([
    ["moldau.cluster.id", clusterId],
    ["moldau.controller.initial.voters", voters.join()],
    ["controller.quorum.auto.join.enable", "true"],
    ...securedClusterSettings,
  ]);
}

/** The settings that describe one node. `nodes` are all nodes of its cluster. */
export function ownSettings(node: PlannedNode, nodes: readonly PlannedNode[]): Settings {
  const { role, host, nodeId } = node;
  // A host's public address need not be that of an interface, so a node listens on all of them.
  const bound = isLoopbackHost(host) ? host : "";
  const listeners = (at: string) =>
    [
      ...(role === "gateway" ? [`SASL_SSL://${formatAddress(at, CLIENT_PORT)}`] : []),
      `RPC://${formatAddress(at, node.rpcPort)}`,
    ].join();
  const controllers = withRole(nodes, "controller").map((each) => formatAddress(each.host, each.rpcPort));
  const settings = new Map<string, string>([["process.roles", role]]);
  if (nodeId !== undefined) settings.set("node.id", String(nodeId));
  settings
    .set("listeners", listeners(bound))
    .set("advertised.listeners", listeners(host))
    .set("moldau.admin.listener", formatAddress(bound, node.adminPort));
  if (isIP(host) === 0) settings.set("moldau.admin.hosts", host);
  settings.set("moldau.cluster.certificates", CONFIG_DIR);
  if (role === "gateway") settings.set("ssl.keystore.location", CONFIG_DIR);
  if (role === "broker") settings.set("log.dirs", `${CONFIG_DIR}/data`);
  if (role === "controller") settings.set("metadata.log.dir", `${CONFIG_DIR}/${METADATA_FOLDER}`);
  return settings.set("controller.quorum.bootstrap.servers", controllers.join()).set(FROM_CONTROLLERS, "true");
}

export function configurationText(node: PlannedNode, own: Settings, ofCluster: Settings): string {
  const head = `# ${node.name} on ${node.host}. Start it with: moldau server FOLDER\n${formatProperties(own)}`;
  if (node.role !== "controller") return `${head}# The settings of the whole cluster are in the controllers' files.\n`;
  return `${head}
# The settings of the whole cluster, also for the other roles. Keep them equal on all controllers.
${formatProperties(ofCluster)}`;
}

export const unitName = ({ name }: PlannedNode): string => `moldau-${name}`;

/** The unit has the restrictions of deploy/systemd/moldau@.service. */
export function unitText({ name }: PlannedNode): string {
  return `[Unit]
Description=Moldau ${name}
Wants=network-online.target
After=network-online.target

[Service]
Type=exec
User=moldau
ExecStart=moldau server ${STATE_ROOT}/${name}
# systemd gives the copied folder to the user.
StateDirectory=moldau/${name}
StateDirectoryMode=0700
LimitNOFILE=524288
Restart=on-failure
RestartSec=2
# Status 2 is a rejected configuration, port or data directory: another start would not help.
RestartPreventExitStatus=2
KillMode=mixed
Environment=MOLDAU_SHUTDOWN_TIMEOUT_MS=120000
TimeoutStopSec=120

NoNewPrivileges=yes
CapabilityBoundingSet=
ProtectSystem=strict
ProtectHome=yes
PrivateTmp=yes
PrivateDevices=yes
ProtectKernelTunables=yes
ProtectKernelModules=yes
ProtectControlGroups=yes
RestrictNamespaces=yes

[Install]
WantedBy=multi-user.target
`;
}
