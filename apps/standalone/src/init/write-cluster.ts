// Creates a cluster's folder, or adds nodes to it. Existing keys, configurations and data are never replaced, and a run that
// fails removes what it has created.
import { chmodSync, existsSync, mkdirSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { basename, join, resolve } from "node:path";
import { randomUuid } from "@moldau/base";
import { isSharedKey, loadConfig, NODE_FILE, readConfigFile, readersOf } from "@moldau/config";
import { nodeCertificateFiles, type RoleName, systemEnvironment, UsageError } from "@moldau/host";
import { certifyKey } from "@moldau/tls";
import { readAuthority, readCertificate, writePem } from "../cert/certificate-folder";
import { issueInto, nodeRequest } from "../cert/issue";
import { addFirstAccount } from "../up/secure/first-account";
import { ADMINISTRATOR, keepingAdministrator, newPassword } from "../up/secure/secured-settings";
import { savedProfileOf, writeProfiles } from "./admin-profile";
import { ADMIN_FOLDER, type Inventory, readInventory, writeInventory } from "./cluster-folder";
import { withEditedPorts } from "./edited-ports";
import {
  clusterSettings,
  configurationText,
  METADATA_FOLDER,
  ownSettings,
  type Settings,
  unitName,
  unitText,
} from "./node-files";
import { knownNodes, type PlannedNode, planNodes, ROLES, withRole } from "./plan-nodes";

export interface InitRequest {
  readonly folder: string;
  readonly hosts: Partial<Record<RoleName, readonly string[]>>;
  readonly names: readonly string[];
  /** The settings that replace or add to those of a new cluster. */
  readonly settings: Settings;
  /** The name of the saved profile, or false for none. By default, it stays, or is the name of the folder. */
  readonly profile?: string | false | undefined;
}

export interface InitResult {
  readonly isNew: boolean;
  readonly profile: string | undefined;
  /** All nodes that are not removed. */
  readonly nodes: readonly PlannedNode[];
  /** The existing nodes whose folders are elsewhere. */
  readonly absent: readonly PlannedNode[];
  readonly added: readonly PlannedNode[];
  /** The existing gateways whose certificates have gained names. */
  readonly recertified: readonly PlannedNode[];
}

/** @throws UsageError, or a ConfigError for a wrong setting */
export async function writeCluster(request: InitRequest): Promise<InitResult> {
  const { folder } = request;
  const before = readInventory(folder);
  const existing = (before?.nodes ?? []).map((node) => withEditedPorts(folder, node));
  const known = knownNodes(existing);
  const absent = known.current.filter((node) => !hasFolder(folder, node));
  const added = planNodes(request.hosts, known);
  const nodes = [...known.current, ...added];
  const profile = request.profile ?? (before ? before.profile : basename(resolve(folder)));
  const inventory: Inventory = {
    clusterId: before?.clusterId ?? randomUuid(systemEnvironment.random),
    profile: profile === false ? undefined : profile,
    names: [...new Set([...(before?.names ?? []), ...request.names])],
    nodes: [...existing, ...added],
  };
  const settings = before
    ? settingsOfExisting(request, known.current, added)
    : settingsOfNew(request, nodes, inventory.clusterId);
  savedProfileOf(inventory);
  const hasNewNames = inventory.names.length > (before?.names.length ?? 0);
  const recertified = hasNewNames ? withRole(known.current, "gateway") : [];
  const lacking = recertified.find((gateway) => absent.includes(gateway));
  if (lacking !== undefined)
    throw new UsageError(
      `--names changes the certificate in ${join(folder, lacking.name)}; copy that folder back from ${lacking.host}`,
    );

  const password = before ? undefined : newPassword();
  mkdirSync(folder, { recursive: true });
  const entries = readdirSync(folder);
  try {
    if (!before) chmodSync(folder, 0o700);
    for (const node of added) await writeNode(folder, node, { inventory, nodes, settings });
    if (password !== undefined) await writeAdministrator(folder, inventory, password);
    writeProfiles(folder, inventory, { password, former: before?.nodes });
  } catch (error) {
    for (const name of readdirSync(folder))
      if (!entries.includes(name)) rmSync(join(folder, name), { recursive: true, force: true });
    throw error;
  }
  for (const gateway of recertified) recertify(folder, gateway, inventory);
  writeInventory(folder, inventory);
  return { isNew: !before, profile: inventory.profile, nodes, absent, added, recertified };
}

const hasFolder = (folder: string, { name }: PlannedNode): boolean => existsSync(join(folder, name));

function settingsOfNew({ folder, settings }: InitRequest, nodes: readonly PlannedNode[], clusterId: string): Settings {
  const missing = ROLES.filter((role) => withRole(nodes, role).length === 0).map((role) => `--${role}s`);
  if (missing.length > 0) {
    throw new UsageError(
      `a new cluster also needs ${missing.join(", ")}; roles may share a host. ` +
        `To add nodes to a cluster, name its folder with --dir, because ${folder} has none`,
    );
  }
  if (existsSync(folder) && readdirSync(folder).length > 0)
    throw new UsageError(`${folder} is not empty, and has no cluster of moldau init; choose another folder with --dir`);
  const all = new Map([...clusterSettings(nodes, clusterId), ...keepingAdministrator(settings)]);
  loadConfig({ overrides: all });
  rejectMissingReplicas(settings, withRole(nodes, "broker").length);
  const own = ownSettings(nodes[0]!, nodes);
  for (const key of settings.keys()) {
    const { roles } = readersOf(key);
    const isOfControllers = !own.has(key) && roles.length === 1 && roles[0] === "controller";
    if (isOfControllers || isSharedKey(key) || ACL_KEYS.includes(key)) continue;
    throw new UsageError(
      `-o ${key}: the controllers cannot set this for the cluster; add it to ${NODE_FILE} of each node that needs it`,
    );
  }
  return all;
}

/** Topics, groups or transactions would fail only at their first use, after the folders have been copied to the hosts. */
function rejectMissingReplicas(settings: Settings, brokers: number): void {
  for (const [key, value] of settings) {
    if (/(replication\.factor|min\.isr|min\.insync\.replicas)$/.test(key) && Number(value) > brokers)
      throw new UsageError(
        `-o ${key}=${value} needs ${value} brokers, but --brokers has ${brokers}; add hosts, or lower the value`,
      );
  }
}

/** The controllers pass these on as their ACL policy. */
const ACL_KEYS = ["super.users", "allow.everyone.if.no.acl.found"];

/** Returns the cluster's settings from the file of a controller, so that a further one gets the user's changes too. */
function settingsOfExisting(
  { folder, settings }: InitRequest,
  current: readonly PlannedNode[],
  added: readonly PlannedNode[],
): Settings {
  if (settings.size > 0)
    throw new UsageError(
      `-o is for a new cluster; change the settings of ${folder} in ${NODE_FILE} of each controller`,
    );
  // Without its key, issuing a certificate would create a second CA.
  readAuthority(folder);
  const controller = withRole(current, "controller").find((node) => hasFolder(folder, node));
  if (controller === undefined)
    throw new UsageError(`${folder} has no folder of a controller; copy it back from its host, without its data`);
  if (withRole([...current, ...added], "gateway").length === 0)
    throw new UsageError(`all gateways of ${folder} are removed; add one with --gateways`);
  const taken = added.map(({ name }) => join(folder, name)).find((path) => existsSync(path));
  if (taken !== undefined) throw new UsageError(`${taken} exists, but is not a node of this cluster; move it away`);
  const own = ownSettings(controller, current);
  const { entries } = readConfigFile(join(folder, controller.name, NODE_FILE));
  const isOfHost = (key: string) => own.has(key) || key === "moldau.admin.hosts";
  return new Map(entries.filter(({ key }) => !isOfHost(key)).map(({ key, value }) => [key, value]));
}

/** A gateway shows its node certificate to clients too, which check the host's name in it. */
function certificateRequest({ role, nodeId, host }: PlannedNode, { clusterId, names }: Inventory) {
  const local = host === "127.0.0.1" ? ["localhost"] : [];
  const hosts = new Set([host, ...local, ...(role === "gateway" ? names : [])]);
  return nodeRequest({ clusterId, roles: [role], nodeId }, [...hosts]);
}

async function writeNode(
  folder: string,
  node: PlannedNode,
  { inventory, nodes, settings }: { inventory: Inventory; nodes: readonly PlannedNode[]; settings: Settings },
): Promise<void> {
  const path = await issueInto(folder, node.name, certificateRequest(node, inventory));
  chmodSync(path, 0o700);
  // Users add secrets to this file.
  writeFileSync(join(path, NODE_FILE), configurationText(node, ownSettings(node, nodes), settings), { mode: 0o600 });
  writeFileSync(join(path, `${unitName(node)}.service`), unitText(node));
}

/** Formats only the first controllers: a formatted directory may create a cluster, which a later controller must not do. */
async function writeAdministrator(folder: string, { clusterId, nodes }: Inventory, password: string): Promise<void> {
  const controllers = withRole(nodes, "controller").map(({ name, role, nodeId }) => ({
    role,
    nodeId: nodeId!,
    config: new Map([["metadata.log.dir", resolve(folder, name, METADATA_FOLDER)]]),
  }));
  await addFirstAccount(folder, controllers, { clusterId, name: ADMINISTRATOR, password });
  const monitor = nodeRequest({ clusterId, roles: ["monitor"], nodeId: undefined }, []);
  chmodSync(await issueInto(folder, ADMIN_FOLDER, monitor), 0o700);
}

/** Issues a certificate with the current names for the key that a gateway has. */
function recertify(folder: string, gateway: PlannedNode, inventory: Inventory): void {
  const path = join(folder, gateway.name);
  const request = certificateRequest(gateway, inventory);
  const certificate = certifyKey(readAuthority(folder), readCertificate(path).publicKey, request);
  writePem(join(path, nodeCertificateFiles.certificate), certificate);
}
