// Joins the reports of all processes into one description of the cluster's clients.
import type { Clock } from "@moldau/base";
import type { ClientDescription, NodeActivity, TopicTraffic } from "@moldau/extensions";
import { type ActivityReport, type GatewayClients, LoopTurn, type RoleContext } from "@moldau/host";
import { clientKey } from "./client-table";
import { addRates, noRates, rounded } from "./recent-counts";

type Activity = NonNullable<RoleContext["activity"]>;
type KnownNode = Awaited<ReturnType<Activity["nodes"]>>[number];

export interface GatheredClients {
  /** Each client once, with the sums over its gateways. */
  clients: ClientDescription[];
  gateways: GatewayClients[];
  gaps: string[];
  nodes: NodeActivity[];
  /** The groups whose lag has been measured. */
  lags: Map<string, { lag: number; lagSeconds: number }>;
}

export async function gatherClients(
  activity: Pick<Activity, "nodes" | "reports">,
  clock: Pick<Clock, "monotonicMs">,
): Promise<GatheredClients> {
  const [nodes, reports] = await Promise.all([activity.nodes(), activity.reports("clients")]);
  const gateways = reports.flatMap((report) => report.gateways ?? []);
  const merged = new Map<string, ClientDescription>();
  const turn = new LoopTurn(clock);
  for (const { clients } of gateways.toSorted((a, b) => a.nodeId - b.nodeId)) {
    for (const client of clients) {
      const key = clientKey(client);
      const earlier = merged.get(key);
      merged.set(key, earlier === undefined ? client : joined(earlier, client));
      if (turn.isOver()) await turn.next();
    }
  }
  const seconds = new Map(reports.flatMap(({ groups }) => groups));
  const lags = reports.flatMap((report) => report.lags ?? []);
  return {
    clients: [...merged.values()],
    gateways,
    gaps: nodes.flatMap((node) => gapsOf(node, gateways, reports)),
    nodes: reports.map((report) => nodeActivity(report, nodes)).sort((a, b) => a.nodeIds[0]! - b.nodeIds[0]!),
    lags: new Map(lags.map(([group, lag]) => [group, { lag, lagSeconds: seconds.get(group) ?? 0 }])),
  };
}

function joined(a: ClientDescription, b: ClientDescription): ClientDescription {
  const topics = new Map<string, TopicTraffic>();
  for (const topic of [...a.topics, ...b.topics]) {
    const sum = topics.get(topic.name);
    if (sum === undefined) topics.set(topic.name, { ...topic });
    else addTraffic(sum, topic);
  }
  return Object.assign(addRates({ ...a }, b), {
    software: a.software ?? b.software,
    softwareVersion: a.softwareVersion ?? b.softwareVersion,
    gateways: [...new Set([...a.gateways, ...b.gateways])],
    connections: a.connections + b.connections,
    groups: [...new Set([...a.groups, ...b.groups])],
    topics: [...topics.values()],
    lastError: b.errors > a.errors ? b.lastError : (a.lastError ?? b.lastError),
  });
}

export function addTraffic(sum: TopicTraffic, { bytesIn, bytesOut, errors }: TopicTraffic): void {
  sum.bytesIn = rounded(sum.bytesIn + bytesIn);
  sum.bytesOut = rounded(sum.bytesOut + bytesOut);
  sum.errors = rounded(sum.errors + errors);
}

function gapsOf(node: KnownNode, gateways: readonly GatewayClients[], reports: readonly ActivityReport[]): string[] {
  const { nodeId, roles, state } = node;
  if (!roles.includes("gateway") || state === "fenced") return [];
  const name = `gateway ${node.name ?? nodeId}`;
  const own = gateways.find((each) => each.nodeId === nodeId);
  if (own === undefined) {
    const version = reports.find(({ nodeIds }) => nodeIds.includes(nodeId))?.version;
    const cause = version === undefined ? "has not responded" : `has not reported them (release ${version})`;
    return [`The clients of ${name} are missing, because it ${cause}.`];
  }
  const gaps = own.omitsTopics ? [`Some topics are missing, because ${name} has reached its limit for them.`] : [];
  if (own.omitted > 0) gaps.push(`${own.omitted} less busy clients of ${name} are missing. Give it an RPC listener.`);
  return gaps;
}

function nodeActivity(report: ActivityReport, all: readonly KnownNode[]): NodeActivity {
  const { nodeIds, memoryBytes, gateways = [] } = report;
  const nodes = all.filter(({ nodeId }) => nodeIds.includes(nodeId));
  const sample = report.load.at(-1);
  const clients = gateways.flatMap((each) => each.clients);
  const rates = gateways.length > 0 ? clients.reduce(addRates, noRates()) : undefined;
  return {
    nodeIds,
    name: nodes[0]?.name ?? null,
    roles: [...new Set(nodes.flatMap(({ roles }) => roles))],
    busy: sample?.busy ?? null,
    memoryBytes,
    connections: rates ? clients.reduce((sum, { connections }) => sum + connections, 0) : null,
    requests: rates?.requests ?? null,
    errors: rates?.errors ?? null,
    bytesIn: (rates ?? sample)?.bytesIn ?? 0,
    bytesOut: (rates ?? sample)?.bytesOut ?? 0,
  };
}
