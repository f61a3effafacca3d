import type { MirrorOptions, TenantDescription } from "@moldau/extensions";
import { imageOf, type MetadataRecord, record, storedDocuments } from "@moldau/metadata";
import { offerRecords } from "@moldau/tenants";
import { planOffers } from "./offer-plan";

const OFFER = { owner: "shop", topic: "orders", reader: "billing" };
const ALIAS = { ...OFFER, name: "sales" };
const topicId = `${"B".repeat(21)}A`;
const tenant = (name: string) => ({ name, prefix: `${name}.`, limits: {} });
const copiedTopic = storedDocuments.mirroredTopic.state.record(
  { mirror: "m", sourceClusterId: "source", sourceTopicId: topicId, state: "copying", completeAtMs: 0 },
  topicId,
);
const localAlias = (topic: string) =>
  storedDocuments.topicAliases.alias.record({ ...ALIAS, topic }, "billing", "sales");

function imageWith(local: MetadataRecord[]) {
  const tenants = ["shop", "billing"].map((name) => storedDocuments.tenants.tenant.record(tenant(name), name));
  const topic = record("TopicRecord", { name: "shop.orders", topicId });
  return imageOf([...tenants, topic, ...local], { offset: 1, epoch: 1 });
}

function planned(local: MetadataRecord[], { isOffered = true, isFailback = false, topics = ["*"], prefix = "shop." }) {
  const image = imageWith(local);
  const empty = { topics: 0, partitions: 0, users: [], offers: [], aliases: [] };
  const atSource: TenantDescription[] = [
    { ...empty, ...tenant("shop"), prefix },
    { ...empty, ...tenant("billing"), ...(isOffered && { offers: [OFFER], aliases: [{ ...ALIAS, isOffered }] }) },
  ];
  const options = { topics, excludedTopics: [], schemaTopic: null } as unknown as MirrorOptions;
  const { changes, conflicts } = planOffers(image, { name: "m", options, isFailback }, atSource);
  return [...changes.map(({ action }) => action), ...conflicts.map(() => "conflict")];
}

it("offers only a copied topic of the same owner, to a selected reader", () => {
  expect(planned([copiedTopic], {})).toEqual(["offer", "accept"]);
  expect(planned([], {})).toEqual(["accept"]);
  expect(planned([copiedTopic], { topics: ["shop.*"] })).toEqual([]);
  expect(planned([copiedTopic], { prefix: "other." })).toEqual([]);
});

it("leaves this cluster's own offers and aliases alone, except in a failback", () => {
  const own = [copiedTopic, ...offerRecords(imageWith([]), OFFER), localAlias("orders")];
  expect(planned(own, { isOffered: false })).toEqual([]);
  expect(planned(own, { isOffered: false, isFailback: true })).toEqual(["revoke", "remove-alias"]);
  expect(planned([localAlias("stock")], {})).toEqual(["conflict"]);
});
