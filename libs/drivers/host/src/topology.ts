import { join } from "node:path";
import { joinDirectories } from "@moldau/config";
import { formatOnce } from "@moldau/container";

/** The shape of a local cluster: how many nodes of each role, in one process or many, and where. */
export interface ClusterShape {
  split: boolean;
  controllers: number;
  brokers: number;
  coordinators: number;
  gateways: number;
  dataDir: string;
  /** Bootstrap port; 0 lets the system choose. */
  port: number;
  /**
   * With `self`, each broker is also a gateway. With `ports`, separate gateways serve the clients, with one port for each
   * broker.
   */
  advertise: "self" | "ports";
  /** Name of the listeners for clients, also their security protocol. Default: PLAINTEXT. */
  clientListener?: string;
  /** `broker.rack` of the brokers and of standalone gateways, in rotation; none if empty. */
  racks?: readonly string[];
  /** The user's configuration, by key. It overrides the topology's. */
  overrides: ReadonlyMap<string, string>;
}

export type RoleName = "controller" | "broker" | "coordinator" | "gateway";

/** One node of the cluster: an id, its roles, and the configuration that the topology implies. */
export interface NodePlan {
  /** The role that names its pid and log files. */
  role: RoleName;
  nodeId: number;
  roles: RoleName[];
  config: Map<string, string>;
}

/** Keys that describe one node and its place among others. A local cluster has its own values, whatever a node's file says. */
export const keysOfOneNode: ReadonlySet<string> = new Set([
  "process.roles",
  "node.id",
  "broker.id",
  "controller.quorum.voters",
  "controller.quorum.bootstrap.servers",
  "moldau.controller.initial.voters",
]);

/** Node ids of the first coordinator, controller and gateway; brokers count from 1. */
const firstIds = { coordinator: 101, controller: 201, gateway: 301 } as const;
/** Distance between the port ranges of two gateways under the `ports` policy. All node ids are below it. */
const portsPerGateway = 200;
/** Added to the bootstrap port for RPC ports. */
const rpcPortOffset = 10_000;
const host = "127.0.0.1";

export class TopologyError extends Error {
  override name = "TopologyError";
}

/**
 * The nodes of a local cluster and their configuration. Node ids, ports and directories depend on the options only, and a node
 * keeps them when the cluster's shape changes, so that a later start finds the same data.
 */
export function planTopology(options: ClusterShape): NodePlan[] {
  check(options);
  const { dataDir, split } = options;
  const given = options.overrides.get("listeners");
  // Listeners that the user sets for clients do not replace the RPC listener.
  const forClients = given !== undefined && !/(^|,)\s*RPC:/i.test(given) ? given : undefined;
  const overrides = [...options.overrides].filter(
    ([key]) => !keysOfOneNode.has(key) && !(key === "listeners" && forClients !== undefined),
  );
  const rpcPort = (nodeId: number) => (options.port === 0 ? 0 : options.port + rpcPortOffset + nodeId);
  const voters = range(options.controllers).map((i) => {
    const id = firstIds.controller + i;
    return `${id}@${host}:${rpcPort(id)}`;
  });
  const shared: [string, string][] = [
    ["controller.quorum.voters", voters.join(",")],
    ["moldau.advertise", options.advertise],
  ];
  const node = (
    role: RoleName,
    nodeId: number,
    roles: RoleName[],
    own: [string, string][],
    kafkaPort?: number,
  ): NodePlan => {
    const listeners = [
      ...(kafkaPort === undefined
        ? []
        : [forClients ?? `${options.clientListener ?? "PLAINTEXT"}://${host}:${kafkaPort}`]),
      ...(split && role !== "gateway" ? [`RPC://${host}:${rpcPort(nodeId)}`] : []),
    ];
    return {
      role,
      nodeId,
      roles,
      config: new Map([
        ["node.id", String(nodeId)],
        ["process.roles", roles.join(",")],
        ...shared,
        ["listeners", listeners.join(",")],
        ...own,
        ...overrides,
      ]),
    };
  };
  const { racks = [] } = options;
  const rackOf = (i: number): [string, string][] =>
    racks.length > 0 ? [["broker.rack", racks[i % racks.length]!]] : [];
  const plans: NodePlan[] = [];
  for (const i of range(options.controllers)) {
    const id = firstIds.controller + i;
    plans.push(node("controller", id, ["controller"], [["metadata.log.dir", join(dataDir, `controller-${id}`)]]));
  }
  // In one process a coordinator shares a broker's node, so that tools see one broker for one process.
  const shareNode = !split;
  for (const i of range(options.brokers)) {
    const id = 1 + i;
    const self = options.advertise === "self";
    const roles: RoleName[] = ["broker"];
    if (shareNode && i < options.coordinators) roles.push("coordinator");
    if (self) roles.push("gateway");
    const own: [string, string][] = [["log.dirs", joinDirectories([join(dataDir, `broker-${id}`)])]];
    own.push(...rackOf(i));
    const port = options.port === 0 ? 0 : options.port + i;
    plans.push(node("broker", id, roles, own, self ? port : undefined));
  }
  for (const i of range(options.coordinators)) {
    if (shareNode && i < options.brokers) continue;
    plans.push(node("coordinator", firstIds.coordinator + i, ["coordinator"], []));
  }
  if (options.advertise === "ports") {
    for (const i of range(options.gateways)) {
      const port = options.port === 0 ? 0 : options.port + i * portsPerGateway;
      plans.push(node("gateway", firstIds.gateway + i, ["gateway"], rackOf(i), port));
    }
  }
  return plans;
}

/** Lets the controllers of a new local cluster create it. A single controller needs no formatting. */
export function formatControllers(plans: readonly Pick<NodePlan, "role" | "config">[]): void {
  const controllers = plans.filter(({ role }) => role === "controller");
  if (controllers.length > 1) formatOnce(controllers.map(({ config }) => config.get("metadata.log.dir")!));
}

function check(options: ClusterShape): void {
  const ownGateways = options.advertise === "self" ? options.brokers : 1;
  const hasFixedPort = /:0*[1-9]\d*\s*(,|$)/.test(options.overrides.get("listeners") ?? "");
  if (ownGateways > 1 && hasFixedPort) {
    throw new TopologyError(
      `listeners: ${ownGateways} brokers cannot share ports; ` +
        "omit the key, and each broker gets a port counted from --port",
    );
  }
  if (options.brokers > 1 && (options.overrides.has("log.dirs") || options.overrides.has("log.dir"))) {
    throw new TopologyError(
      `log.dirs: ${options.brokers} brokers cannot share directories; ` +
        "omit the key, and each broker gets a directory under --data",
    );
  }
  if (![1, 3, 5].includes(options.controllers)) {
    throw new TopologyError(`--controllers ${options.controllers}: a quorum has 1, 3 or 5 controllers`);
  }
  if (options.advertise === "ports" && options.gateways < 1) {
    throw new TopologyError("--advertise ports needs at least one gateway: --gateways 1");
  }
  if (options.port + rpcPortOffset + firstIds.gateway > 65_535) {
    throw new TopologyError(
      `--port ${options.port}: the cluster's other ports are up to ${rpcPortOffset + firstIds.gateway} above it; ` +
        `choose one below ${65_535 - rpcPortOffset - firstIds.gateway}`,
    );
  }
}

function range(count: number): number[] {
  return Array.from({ length: count }, (_, i) => i);
}
