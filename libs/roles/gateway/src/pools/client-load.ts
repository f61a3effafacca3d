/**
 * Measures the load that clients put on a standalone gateway, so that the controller can balance the gateways. The unit is
 * one request. The load is summed by *route*: the connections of one share of the clients (a hash of client id and host) to
 * one broker. A route is what the controller moves to another gateway.
 */
import type { ClientLoadRequest, RouteLoad } from "@moldau/contracts";
import { routeKey } from "@moldau/metadata";
import { ApiKey } from "@moldau/protocol";
import { followsMetadata } from "../handover/client-families";
import type { Call, ResponseFrame } from "../requests/call";
import type { ClientAddresses, Origin } from "./client-addresses";

/** This many bytes cost a gateway about as much as a request. */
const BYTES_PER_REQUEST = 65_536;

/** A move causes these requests. If they counted, its target would look overloaded, and the next plan would move the clients away again. */
const RECONNECTION_APIS: ReadonlySet<number> = new Set([
  ApiKey.ApiVersions,
  ApiKey.SaslHandshake,
  ApiKey.SaslAuthenticate,
  ApiKey.Metadata,
]);

export function countLoad(
  { apiKey, body, client }: Pick<Call, "apiKey" | "body" | "client">,
  response: ResponseFrame,
): void {
  if (RECONNECTION_APIS.has(apiKey)) return;
  let bytes = body.length;
  if (response !== null) for (const piece of response) bytes += piece.length;
  client.load = (client.load ?? 0) + 1 + bytes / BYTES_PER_REQUEST;
  client.carriesRecords ||= apiKey === ApiKey.Produce || apiKey === ApiKey.Fetch || apiKey === ApiKey.ShareFetch;
}

/**
 * Returns the load of the last `seconds`, and resets the counts. `balanced` are the listeners behind a load balancer.
 *
 * Only connections with records are sent away. But kafkajs then replaces all connections that it has with that broker, also the
 * one for its group. The route's load includes all of them, because a plan that underestimated it would move it back and forth.
 */
export function takeLoad(
  origins: Iterable<Origin>,
  { addresses, balanced, seconds }: { addresses: ClientAddresses; balanced: readonly string[]; seconds: number },
): Omit<ClientLoadRequest, "nodeId" | "sharedAddress"> {
  const sums = { total: 0, shared: 0, connections: 0 };
  const routes = new Map<string, RouteLoad & { following: number }>();
  for (const origin of origins) {
    const { client, listener, targetNode: brokerId } = origin;
    const load = (client.load ?? 0) / seconds;
    client.load = 0;
    sums.total += load;
    const { carriesRecords = false } = client;
    if (carriesRecords) sums.connections++;
    else if (load === 0 || !followsMetadata(client)) continue;
    if (balanced.includes(listener)) sums.shared += carriesRecords ? load : 0;
    else if (brokerId !== undefined && !addresses.isElsewhere(origin)) {
      const route = { share: client.share!, brokerId, load: 0, connections: 0, following: 0 };
      const sum = routes.get(routeKey(route)) ?? route;
      routes.set(routeKey(route), sum);
      sum.load += load;
      if (!carriesRecords) continue;
      sum.connections++;
      if (followsMetadata(client)) sum.following++;
    }
  }
  return { routes: [...routes.values()].filter(({ connections }) => connections > 0), ...sums };
}
