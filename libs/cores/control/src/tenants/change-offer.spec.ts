import { kafkaErrorName } from "@moldau/base";
import { type OfferChange, offerStatesOf, type TenantChange } from "@moldau/extensions";
import { record, storedDocuments } from "@moldau/metadata";
import { aliasTableOf, describeTenants, tenantsOf } from "@moldau/tenants";
import { World } from "../testing/world";
import { deleteTopics } from "../topics/delete-topics";
import { changeTenant } from "./change-tenant";
import { tenantCollision } from "./partition-limits";

const ORDERS = { owner: "shop", topic: "orders", reader: "billing" };

function twoTenants() {
  const world = new World();
  const topics = ["shop.orders", "shop.stock", "billing.bills", "rates", "__consumer_offsets"];
  world.apply([
    ...["shop", "billing"].map((name) =>
      storedDocuments.tenants.tenant.record({ name, prefix: `${name}.`, limits: {} }, name),
    ),
    ...topics.map((name, at) => record("TopicRecord", { name, topicId: `${"B".repeat(20)}${at}A` })),
  ]);
  const change = (wanted: OfferChange | TenantChange) => {
    const { errorCode, errorMessage } = world.decide(changeTenant(world.image, wanted));
    return `${kafkaErrorName(errorCode)} ${errorMessage ?? ""}`.trim();
  };
  const states = () =>
    offerStatesOf(describeTenants(world.image, [...tenantsOf(world.image).values()])).map(({ state }) => state);
  return { world, change, states };
}

function accepted() {
  const site = twoTenants();
  site.change({ action: "offer", ...ORDERS });
  expect(site.change({ action: "accept", name: "sales", ...ORDERS })).toBe("NONE");
  return site;
}

it("takes no name of the reader before it accepts, and reserves the alias afterwards", () => {
  const { world, change, states } = twoTenants();
  expect(change({ action: "offer", ...ORDERS })).toBe("NONE");
  expect([states(), tenantCollision(world.image, "billing.orders")]).toEqual([["offered"], undefined]);
  change({ action: "accept", name: "orders", ...ORDERS });
  expect(tenantCollision(world.image, "billing.orders")?.errorMessage).toMatch(/alias/);
  expect([...aliasTableOf(world.image, "billing").topics]).toEqual([["orders", "shop.orders"]]);
});

it("tells the owner that its offer was accepted, but not under which name", () => {
  const { world, change } = accepted();
  const seenByOwner = () => offerStatesOf(describeTenants(world.image, [tenantsOf(world.image).get("shop")!]));
  expect(seenByOwner()).toEqual([{ ...ORDERS, state: "accepted" }]);
  change({ action: "remove-alias", reader: "billing", name: "sales" });
  expect(seenByOwner()).toEqual([{ ...ORDERS, state: "offered" }]);
});

it("does not tell a reader whether a topic or its owner exists", () => {
  const { change } = twoTenants();
  const results = [ORDERS, { ...ORDERS, topic: "absent" }, { ...ORDERS, owner: "none" }].map((offer) =>
    change({ action: "accept", name: "a", ...offer }).replace(/\w+\/\w+/, "TOPIC"),
  );
  expect(new Set(results)).toEqual(new Set([expect.stringMatching(/^RESOURCE_NOT_FOUND .*not offered/)]));
});

it.each<[OfferChange, RegExp]>([
  [{ action: "offer", ...ORDERS, reader: "shop" }, /to itself/],
  [{ action: "offer", ...ORDERS, topic: "absent" }, /^RESOURCE_NOT_FOUND The topic shop\/absent does not exist/],
  [{ action: "offer", topic: "shop.orders", reader: "billing" }, /Name it as shop\/orders/],
  [{ action: "offer", topic: "__consumer_offsets", reader: "billing" }, /cannot be offered/],
  [{ action: "offer", owner: "billing", topic: "sales", reader: "shop" }, /is an alias/],
  [{ action: "accept", ...ORDERS, name: "again" }, /^DUPLICATE_RESOURCE/],
  [{ action: "accept", ...ORDERS, topic: "stock", name: "sales", withoutOffer: true }, /^DUPLICATE_RESOURCE/],
  [{ action: "accept", ...ORDERS, topic: "stock", name: "bills", withoutOffer: true }, /^TOPIC_ALREADY_EXISTS/],
  [{ action: "accept", ...ORDERS, name: "_schemas" }, /underscore/],
  [{ action: "accept", ...ORDERS, name: "a".repeat(242) }, /at most 241/],
  [{ action: "accept", ...ORDERS, name: "sales" }, /^NONE/],
])("decides %j", (wanted, expected) => {
  expect(accepted().change(wanted)).toMatch(expected);
});

it("ends an offer with its topic, and keeps the alias", () => {
  const { world, states } = accepted();
  const request = { topicNames: ["shop.orders"], topics: [], timeoutMs: 0 };
  world.decide(deleteTopics(world.image, { deleteTopicEnabled: true }, request, () => true));
  expect(states()).toEqual(["revoked"]);
});

it.each([
  ["shop", ["revoked"]],
  ["billing", []],
])("ends an offer with the tenant %s", (name, expected) => {
  const { world, change, states } = accepted();
  expect(change({ action: "delete", name, keepTopics: true })).toBe("NONE");
  expect([states(), aliasTableOf(world.image, "billing").topics.size]).toEqual([expected, 0]);
});

const recreated = (name: string) => [
  storedDocuments.tenants.tenant.record({ name, prefix: `${name}.`, limits: {} }, name),
];

it.each([
  [
    "topic",
    [
      record("RemoveTopicRecord", { topicId: `${"B".repeat(20)}0A` }),
      record("TopicRecord", { name: "shop.orders", topicId: `${"C".repeat(21)}A` }),
    ],
  ],
  ["owner", recreated("shop")],
  ["reader", recreated("billing")],
])(
  "voids an offer whose %s was recreated by a release that keeps offers, until it is made again",
  (_party, records) => {
    const { world, change, states } = accepted();
    change({ action: "alter", name: "shop", limits: { groups: 1 } });
    expect(states()).toEqual(["accepted"]);
    world.apply(records);
    expect(states()).toEqual(["revoked"]);
    change({ action: "offer", ...ORDERS, topic: "stock" });
    expect(states().sort()).toEqual(["offered", "revoked"]);
    change({ action: "offer", ...ORDERS });
    expect(states().sort()).toEqual(["accepted", "offered"]);
  },
);
