// The administrator's profile contains its certificates, so that it works on any machine to which it is copied. It is written to
// the cluster's folder, and among the user's profiles.
import { existsSync, mkdirSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { ADMIN_PORT_KEYS, parseProperties, profilePath } from "@moldau/admin-kit";
import { formatAddress, formatProperties } from "@moldau/base";
import { nodeCertificateFiles, UsageError } from "@moldau/host";
import { scramLogin } from "../up/secure/client-files";
import { ADMINISTRATOR } from "../up/secure/secured-settings";
import { ADMIN_FOLDER, type Inventory, writePrivate } from "./cluster-folder";
import { clientPortOf, knownNodes, type PlannedNode, ROLES, withRole } from "./plan-nodes";

const BOOTSTRAP = "bootstrap.servers";
const CLUSTER_ID = "moldau.cluster.id";

export const profileIn = (folder: string): string => join(folder, ADMIN_FOLDER, "client.properties");

/** Returns the path of the saved profile, if the cluster has one. @throws UsageError if that is the profile of another cluster */
export function savedProfileOf({ profile, clusterId }: Pick<Inventory, "profile" | "clusterId">): string | undefined {
  if (profile === undefined) return undefined;
  if (!/^\w[\w.-]*$/.test(profile))
    throw new UsageError(`${profile} cannot name a profile; give --profile a name of letters, digits, -, _ and dots`);
  const path = profilePath(process, profile);
  if (!existsSync(path) || settingsIn(path).get(CLUSTER_ID) === clusterId) return path;
  throw new UsageError(
    `the profile ${profile} belongs to another cluster; give moldau init another name with --profile, or run moldau profile delete ${profile}`,
  );
}

/**
 * Writes the current addresses and certificates into both copies of the profile. The user's changes stay, such as a password or
 * the address of a load balancer. `password` is that of a new cluster. `former` are the nodes as the previous run knew them, whose
 * addresses are not changes of the user.
 */
export function writeProfiles(
  folder: string,
  inventory: Inventory,
  { password, former = [] }: { password?: string | undefined; former?: readonly PlannedNode[] | undefined } = {},
): void {
  const { current } = knownNodes(inventory.nodes);
  const pem = (name: string) => readFileSync(join(folder, ADMIN_FOLDER, name), "utf8");
  const gatewaysOf = (nodes: readonly PlannedNode[]) =>
    withRole(nodes, "gateway").map((node) => formatAddress(node.host, clientPortOf(node)));
  // `moldau trace` asks the first node that responds, and a controller does not ask the other nodes for their spans.
  const adminPorts = ROLES.toReversed()
    .flatMap((role) => withRole(current, role))
    .map(({ host, adminPort }) => formatAddress(host, adminPort));
  const generated: [string, string][] = [
    ...(password === undefined ? [] : scramLogin({ username: ADMINISTRATOR, password })),
    [CLUSTER_ID, inventory.clusterId],
    [ADMIN_PORT_KEYS.servers, adminPorts.join()],
    ["ssl.truststore.type", "PEM"],
    ["ssl.truststore.certificates", pem(nodeCertificateFiles.authorities)],
    [ADMIN_PORT_KEYS.ca, pem(nodeCertificateFiles.authorities)],
    [ADMIN_PORT_KEYS.certificate, pem(nodeCertificateFiles.certificate)],
    [ADMIN_PORT_KEYS.key, pem(nodeCertificateFiles.key)],
  ];
  const paths = [profileIn(folder), savedProfileOf(inventory)].filter((path) => path !== undefined);
  // A missing copy gets the credentials of the other one.
  const existing = paths.find((path) => existsSync(path));
  for (const path of paths) {
    const source = existsSync(path) ? path : existing;
    const settings = new Map(source === undefined ? [] : settingsIn(source));
    const servers = settings.get(BOOTSTRAP)?.split(",") ?? [];
    if (servers.every((server) => gatewaysOf([...former, ...inventory.nodes]).includes(server)))
      settings.set(BOOTSTRAP, gatewaysOf(current).join());
    mkdirSync(dirname(path), { recursive: true, mode: 0o700 });
    writePrivate(path, formatProperties(new Map([...settings, ...generated])));
  }
}

function settingsIn(path: string): ReadonlyMap<string, string> {
  return parseProperties(readFileSync(path, "utf8"));
}
