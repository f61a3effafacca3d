// Applies a caller's permissions and its query to the clients of the cluster.
import {
  type ClientDescription,
  type ClientList,
  type ClientQuery,
  CLIENTS_LISTED_MAX,
  type GroupActivity,
  type TopicTraffic,
} from "@moldau/extensions";
import { addTraffic, type GatheredClients } from "./gather-clients";
import { addRates, noRates, rounded } from "./recent-counts";

/** What a caller may see. */
export interface Viewer {
  readonly seesNodes: boolean;
  seesClientsOf(principal: string): boolean;
  seesTopic(name: string): boolean;
  seesGroup(name: string): boolean;
}

export function selectClients(gathered: GatheredClients, query: ClientQuery, viewer: Viewer): ClientList {
  const { offset = 0, limit = CLIENTS_LISTED_MAX, sort = "bytes" } = query;
  const matching = candidates(gathered, query, viewer).filter(matcherOf(query, viewer));
  const totals = { ...noRates(), connections: 0 };
  for (const client of matching) addRates(totals, client).connections += client.connections;
  const hasGaps = gathered.gaps.length > 0 && !viewer.seesNodes;
  return {
    clients: matching
      .sort(orderOf(sort))
      .slice(offset, offset + limit)
      .map((client) => ({
        ...client,
        gateways: viewer.seesNodes ? client.gateways : [],
        groups: client.groups.filter((name) => viewer.seesGroup(name)).sort(),
        topics: client.topics.filter(({ name }) => viewer.seesTopic(name)).sort(byTraffic),
      })),
    total: matching.length,
    totals,
    gaps: hasGaps ? ["Some clients may be missing, because a gateway has not reported all of them."] : gathered.gaps,
    activity: query.activity
      ? {
          topics: topicsOf(matching, viewer).slice(0, limit),
          groups: groupsOf(matching, gathered.lags, viewer, isFiltered(query)).slice(0, limit),
          nodes: viewer.seesNodes ? gathered.nodes : [],
        }
      : undefined,
  };
}

function candidates({ clients, gateways }: GatheredClients, { gateway }: ClientQuery, viewer: Viewer) {
  if (gateway === undefined) return clients;
  return viewer.seesNodes ? gateways.flatMap((each) => (each.nodeId === gateway ? each.clients : [])) : [];
}

function isFiltered({ search, principal, clientId, address, gateway, topic, group }: ClientQuery): boolean {
  return [search, principal, clientId, address, gateway, topic, group].some((filter) => filter !== undefined);
}

function matcherOf(query: ClientQuery, viewer: Viewer): (client: ClientDescription) => boolean {
  const { principal, clientId, address, topic, group } = query;
  // A filter must not reveal who uses a topic or group that the caller may not describe.
  if (topic !== undefined && !viewer.seesTopic(topic)) return () => false;
  if (group !== undefined && !viewer.seesGroup(group)) return () => false;
  const search = query.search?.toLowerCase();
  const tests = [(client: ClientDescription) => viewer.seesClientsOf(client.principal)];
  if (principal !== undefined) tests.push((client) => client.principal === principal);
  if (clientId !== undefined) tests.push((client) => client.clientId === clientId);
  if (address !== undefined) tests.push((client) => client.address === address);
  if (topic !== undefined) tests.push((client) => client.topics.some(({ name }) => name === topic));
  if (group !== undefined) tests.push((client) => client.groups.includes(group));
  if (search !== undefined) tests.push((client) => searchedText(client).includes(search));
  return (client) => tests.every((test) => test(client));
}

function searchedText({ clientId, principal, address, software, softwareVersion, lastError }: ClientDescription) {
  return [clientId, principal, address, software, softwareVersion, lastError].join(" ").toLowerCase();
}

function orderOf(sort: NonNullable<ClientQuery["sort"]>): (a: ClientDescription, b: ClientDescription) => number {
  const byName = (a: ClientDescription, b: ClientDescription) =>
    compare(a.clientId ?? "", b.clientId ?? "") || compare(a.principal, b.principal) || compare(a.address, b.address);
  if (sort === "name") return byName;
  if (sort === "bytes") return (a, b) => b.bytesIn + b.bytesOut - (a.bytesIn + a.bytesOut) || byName(a, b);
  return (a, b) => b[sort] - a[sort] || byName(a, b);
}

function compare(a: string, b: string): number {
  return a < b ? -1 : Number(a > b);
}

function byTraffic(a: TopicTraffic, b: TopicTraffic): number {
  return b.bytesIn + b.bytesOut - (a.bytesIn + a.bytesOut) || b.errors - a.errors || compare(a.name, b.name);
}

function topicsOf(clients: readonly ClientDescription[], viewer: Viewer) {
  const sums = new Map<string, TopicTraffic & { clients: number }>();
  for (const { topics, connections } of clients) {
    for (const topic of topics) {
      const { name } = topic;
      const sum = sums.get(name) ?? { name, bytesIn: 0, bytesOut: 0, errors: 0, clients: 0 };
      sums.set(name, sum);
      addTraffic(sum, topic);
      if (connections > 0) sum.clients++;
    }
  }
  return [...sums.values()].filter(({ name }) => viewer.seesTopic(name)).sort(byTraffic);
}

/** Without a filter, groups that have lag are listed even if they have no clients. */
function groupsOf(
  clients: readonly ClientDescription[],
  lags: GatheredClients["lags"],
  viewer: Viewer,
  onlyOfClients: boolean,
): GroupActivity[] {
  const sums = new Map<string, GroupActivity>();
  const sumOf = (name: string): GroupActivity => {
    const sum = sums.get(name) ?? { name, clients: 0, bytesOut: 0, lag: null, lagSeconds: null, ...lags.get(name) };
    sums.set(name, sum);
    return sum;
  };
  for (const { groups, connections, bytesOut } of clients) {
    for (const sum of groups.map(sumOf)) {
      sum.bytesOut = rounded(sum.bytesOut + bytesOut);
      if (connections > 0) sum.clients++;
    }
  }
  if (!onlyOfClients) for (const [name, { lag }] of lags) if (lag > 0) sumOf(name);
  return [...sums.values()]
    .filter(({ name }) => viewer.seesGroup(name))
    .sort((a, b) => b.bytesOut - a.bytesOut || (b.lag ?? 0) - (a.lag ?? 0) || compare(a.name, b.name));
}
