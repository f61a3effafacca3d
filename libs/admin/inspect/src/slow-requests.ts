// Groups the slow and failed requests in traces by their cause, for `moldau trace --slow` and the console. A gateway names the
// cause on a request's span, and keeps one trace for many similar requests.
import type { RequestCause, SlowGroup } from "@moldau/console-api";
import type { Span } from "./span";
import { type Part, topicsOf, type Trace } from "./trace";

const SIMILAR = "moldau.similar_requests";

/** Each gets the responsible node's id after a space, or an empty text if none is known. */
const texts: Record<Exclude<RequestCause, "error" | "unavailable">, (node: string) => string> = {
  follower: (node) => `waited for follower${node}`,
  disk: (node) => `waited for the disk of broker${node}`,
  bucket: (node) => `waited for tiered storage at broker${node}`,
  quota: (node) => `were throttled by a quota at gateway${node}`,
  shard_load: (node) => `waited for coordinator${node} to load its shards`,
  election: (node) => `waited for the election of ${node === "" ? "a controller" : `controller${node}`}`,
  quorum: (node) => `waited for the metadata quorum of controller${node}`,
  mirror: (node) => `waited for a mirror at gateway${node}`,
  client: (node) => `waited for their client to read the response from gateway${node}`,
  blocked_gateway: (node) => `waited for gateway${node}, whose event loop was blocked`,
  gateway: (node) => `waited in gateway${node}`,
  broker: (node) => `waited for broker${node}`,
  coordinator: (node) => `waited for coordinator${node}`,
  controller: (node) => `waited for controller${node}`,
};

export interface GatewayAge {
  nodeId: number;
  uptimeMs: number;
}

/**
 * Takes out the spans in which each process that has responded names its nodes and the cluster's gateways. `warning` names the
 * gateways for which no process has responded. `youngest` is the gateway that has started last, and so has the shortest history.
 */
export function missingGatewaysOf(all: readonly Span[]): {
  spans: Span[];
  warning: string | undefined;
  youngest: GatewayAge | undefined;
} {
  const isList = ({ attributes }: Span) => "moldau.gateways" in attributes;
  const lists = all.filter(isList);
  const idsIn = (key: string) =>
    new Set(lists.flatMap(({ attributes }) => String(attributes[key]).match(/\d+/g) ?? []));
  const answered = idsIn("moldau.nodes");
  const missing = [...idsIn("moldau.gateways")].filter((id) => !answered.has(id));
  const warning =
    `the requests of ${missing.length === 1 ? "gateway" : "gateways"} ${missing.join(", ")} are missing: ` +
    "a gateway must respond, run this release, and have an RPC listener or be given to moldau trace with --admin";
  const gateways = idsIn("moldau.gateways");
  const [youngest] = lists
    .flatMap(({ attributes: { "moldau.nodes": nodes, "moldau.uptime_ms": uptimeMs } }) => {
      const id = String(nodes)
        .split(",")
        .find((each) => gateways.has(each));
      return id === undefined || uptimeMs === undefined ? [] : { nodeId: Number(id), uptimeMs: Number(uptimeMs) };
    })
    .sort((a, b) => a.uptimeMs - b.uptimeMs);
  return { youngest, spans: all.filter((span) => !isList(span)), warning: missing.length > 0 ? warning : undefined };
}

/** The causes of the requests that have ended since `sinceMs`, the most frequent first. */
export function slowGroupsOf(traces: readonly Trace[], sinceMs = 0): SlowGroup[] {
  const requests = traces
    .flatMap(({ parts }) => parts)
    .filter(({ attributes, startMs, durationMs }) => SIMILAR in attributes && startMs + durationMs >= sinceMs);
  const total = countOf(requests);
  return [...Map.groupBy(requests, textOf)]
    .map(([text, parts]): SlowGroup => {
      const slowest = parts.reduce((a, b) => (delayOf(b) > delayOf(a) ? b : a));
      const cause = slowest.attributes["moldau.cause"] as RequestCause;
      return {
        cause,
        nodeId: nodeOf(slowest),
        error: cause === "error" || cause === "unavailable" ? String(slowest.attributes["error.type"]) : null,
        host: hostOf(slowest),
        text,
        requests: countOf(parts),
        share: countOf(parts) / total,
        delayMs: delayOf(slowest),
        apis: byFrequency(parts, ({ name }) => [name.replace(/^kafka\./, "")]),
        clients: byFrequency(parts, clientsOf),
        topics: byFrequency(parts, topicsOf),
        groups: byFrequency(parts, ({ attributes }) => [String(attributes["messaging.consumer.group.name"] ?? "")]),
        transactionalIds: byFrequency(parts, ({ attributes }) => [
          String(attributes["messaging.kafka.transactional.id"] ?? ""),
        ]),
        traceId: slowest.traceId,
      };
    })
    .sort((a, b) => b.requests - a.requests || b.delayMs - a.delayMs);
}

function textOf(request: Part): string {
  const { "moldau.cause": cause, "error.type": error } = request.attributes;
  const nodeId = nodeOf(request);
  if (cause === "error") return `failed with ${error}${nodeId === null ? "" : ` at node ${nodeId}`}`;
  if (cause === "unavailable")
    return `failed with ${error}, because ${nodeId === null ? "no node was available" : `node ${nodeId} was unavailable`}`;
  // A newer gateway may know further causes.
  const text = texts[cause as keyof typeof texts] ?? ((node) => `had the cause ${cause} at node${node}`);
  return text(nodeId === null ? "" : ` ${nodeId}`);
}

function nodeOf({ attributes }: Part): number | null {
  const nodeId = attributes["moldau.cause.node.id"];
  return nodeId === undefined ? null : Number(nodeId);
}

function hostOf(request: Part): string | null {
  const { "moldau.node.id": gatewayId, "host.name": host } = request.attributes;
  return host !== undefined && gatewayId === nodeOf(request) ? String(host) : null;
}

function delayOf({ attributes }: Part): number {
  return Number(attributes["moldau.delay_ms"]);
}

function countOf(requests: readonly Part[]): number {
  return requests.reduce((sum, { attributes }) => sum + Number(attributes[SIMILAR]), 0);
}

/** `shop (User:alice, 10.0.0.7)`, without the parts that the reader may not see. */
function clientsOf({ attributes }: Part): string[] {
  const { "messaging.client.id": id = "", "user.name": principal, "client.address": address } = attributes;
  const details = [principal === "User:ANONYMOUS" ? undefined : principal, address].filter(Boolean).join(", ");
  return [id === "" || details === "" ? `${id}${details}` : `${id} (${details})`];
}

function byFrequency(requests: readonly Part[], namesOf: (request: Part) => string[]): string[] {
  const counts = new Map<string, number>();
  for (const request of requests)
    for (const name of namesOf(request)) counts.set(name, (counts.get(name) ?? 0) + countOf([request]));
  counts.delete("");
  return [...counts].sort(([, a], [, b]) => b - a).map(([name]) => name);
}
