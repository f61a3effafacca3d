import { missingGatewaysOf, slowGroupsOf } from "./slow-requests";
import type { Span } from "./span";
import { tracesOf } from "./trace";

function request(traceId: string, startMs: number, attributes: Span["attributes"]): Span {
  const place = { traceId, spanId: traceId, parentSpanId: "", service: "moldau-gateway", nodeId: 301 };
  return { name: "kafka.Produce", kind: "server", startMs, durationMs: 1, attributes, ...place };
}

const slow = (count: number, delayMs: number, clientId: string) => ({
  "moldau.cause": "follower",
  "moldau.cause.node.id": 3,
  "moldau.similar_requests": count,
  "moldau.delay_ms": delayMs,
  "messaging.client.id": clientId,
});

const traces = tracesOf([
  request("a", 0, { ...slow(4, 2_500, "till"), "moldau.topics": "sales,orders" }),
  request("b", 50, { ...slow(90, 1_200, "shop"), "messaging.destination.name": "orders", "user.name": "User:ann" }),
  request("c", 90, { ...slow(6, 0, "old"), "moldau.cause": "error", "error.type": "MESSAGE_TOO_LARGE" }),
  request("sampled", 90, { "messaging.client.id": "shop" }),
]);

it("groups requests by cause, with the slowest trace and the most affected names first", () => {
  expect(slowGroupsOf(traces)).toMatchObject([
    {
      text: "waited for follower 3",
      share: 0.94,
      traceId: "a",
      clients: ["shop (User:ann)", "till"],
      topics: ["orders", "sales"],
    },
    { text: "failed with MESSAGE_TOO_LARGE at node 3", requests: 6 },
  ]);
});

it("leaves out earlier requests", () => {
  expect(slowGroupsOf(traces, 60).map(({ cause, share }) => [cause, share])).toEqual([["error", 1]]);
});

it("names the gateways for which no process has responded", () => {
  const list = (nodes: string) => request("", 0, { "moldau.gateways": "301,302,303", "moldau.nodes": nodes });
  const other = request("a", 0, {});
  const { spans, warning } = missingGatewaysOf([list("1,101"), other, list("302")]);
  expect([spans, warning]).toEqual([[other], expect.stringContaining("gateways 301, 303 are missing")]);
  expect(missingGatewaysOf([list("301,302"), list("303")]).warning).toBeUndefined();
});

it("finds the gateway with the shortest history", () => {
  const list = (nodes: string, uptimeMs: number) =>
    request("", 0, { "moldau.gateways": "301,302", "moldau.nodes": nodes, "moldau.uptime_ms": uptimeMs });
  const { youngest } = missingGatewaysOf([list("1", 10), list("301", 900), list("2,302", 50)]);
  expect(youngest).toEqual({ nodeId: 302, uptimeMs: 50 });
});
