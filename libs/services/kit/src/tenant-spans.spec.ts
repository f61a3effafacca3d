import { spansOfTenant } from "./tenant-spans";

const TOPIC = "messaging.destination.name";
const span = (spanId: string, parentSpanId: string, attributes: Record<string, string> = {}, nodeId = 1) => ({
  ...{ spanId, parentSpanId, attributes, nodeId },
  name: TOPIC in attributes ? `wait in ${attributes[TOPIC]}` : spanId,
});
const request = (tenant?: string) => ({ "messaging.client.id": "app", ...(tenant && { "moldau.tenant": tenant }) });

it("keeps the spans of a tenant's requests, in its names", () => {
  const spans = [
    span("own", "client", { ...request("shop"), [TOPIC]: "shop.orders" }),
    span("hop", "own"),
    span("internal", "hop", { [TOPIC]: "__consumer_offsets" }),
    span("shared", "hop", { [TOPIC]: "bank.orders" }),
    span("service", "own", {}, -1),
    span("auditor", "own", { ...request(), [TOPIC]: "shop.orders" }),
    span("other", "client", request("bank")),
    span("below other", "other"),
    span("loop", "loop"),
  ];
  const visible = spansOfTenant(spans, { name: "shop", prefix: "shop." });
  expect(visible.map(({ spanId }) => spanId)).toEqual(["own", "hop", "internal"]);
  expect(visible[0]).toMatchObject({ name: "wait in orders", attributes: { [TOPIC]: "orders" } });
  expect(visible[2]!.attributes).toEqual({});
});

it("does not show the full name of an offered topic", () => {
  const spans = [span("delivery", "producer", { ...request("shop"), [TOPIC]: "bank.rates" })];
  const visible = spansOfTenant(spans, { name: "shop", prefix: "shop." });
  expect(visible).toHaveLength(1);
  expect(JSON.stringify(visible)).not.toContain("bank.");
});

it("shows a request's topics in the tenant's names, and no machine of the cluster", () => {
  const attributes = { ...request("shop"), "moldau.topics": "shop.a,bank.rates,shop.b", "host.name": "node-1" };
  const [visible] = spansOfTenant([span("own", "", attributes)], { name: "shop", prefix: "shop." });
  expect(visible!.attributes).toEqual({ ...request("shop"), "moldau.topics": "a,b" });
});
