import type { RegisterNodeRequest } from "@moldau/contracts";
import { imageOf, record, storedDocuments, TENANT_FEATURE } from "@moldau/metadata";
import { admitNodeWithoutTenants, admitOlderNode, lacksTenants } from "./admit-older-node";

const level = (featureLevel: number) => record("FeatureLevelRecord", { name: "share.version", featureLevel });
const stateTopic = record("TopicRecord", { name: "__share_group_state", topicId: "c2hhcmVTdGF0ZUFBQUFBQQ" });
const position = { offset: 1, epoch: 1 };

it("an older node disables streams groups, also if share groups are disabled already", () => {
  const streams = (featureLevel: number) => record("FeatureLevelRecord", { name: "streams.version", featureLevel });
  expect(admitOlderNode(imageOf([level(2), streams(1)], position), { nodeId: 1 }).records).toEqual([
    level(0),
    streams(0),
  ]);
  expect(admitOlderNode(imageOf([streams(1)], position), { nodeId: 1 }).records).toEqual([streams(0)]);
  expect(admitOlderNode(imageOf([streams(1)], position), { nodeId: 1, shareVersion: 2 }).records).toEqual([]);
});

it("an older node disables share groups while they are unused, and is rejected once they are in use", () => {
  const [unused, used] = [imageOf([level(2)], position), imageOf([level(2), stateTopic], position)];
  expect(admitOlderNode(unused, { nodeId: 1 })).toEqual({ records: [level(0)], reply: undefined });
  expect(admitOlderNode(used, { nodeId: 1 })).toEqual({ records: [], reply: expect.stringContaining("node 1") });
  expect(admitOlderNode(used, { nodeId: 1, shareVersion: 2 })).toEqual({ records: [], reply: undefined });
});

it("an older node is also rejected if share groups were disabled after their use", () => {
  const disabled = imageOf([level(2), stateTopic, level(0)], position);
  expect(admitOlderNode(disabled, { nodeId: 1 })).toEqual({ records: [], reply: expect.stringContaining("node 1") });
});

it("a node without tenants disables them while there are none, and is rejected even by a deleted one", () => {
  const tenants = (featureLevel: number) => record("FeatureLevelRecord", { name: TENANT_FEATURE, featureLevel });
  const unused = imageOf([tenants(1)], position);
  const lacks = (tenantVersion?: number) => lacksTenants(unused, { tenantVersion } as RegisterNodeRequest);
  expect([lacks(), lacks(1)]).toEqual([true, false]);
  expect(admitNodeWithoutTenants(unused, 7)).toEqual({ records: [tenants(0)], reply: undefined });
  const shop = storedDocuments.tenants.tenant.record(
    { name: "shop", prefix: "shop.", limits: {}, isDeleted: true },
    "shop",
  );
  expect(admitNodeWithoutTenants(imageOf([tenants(1), shop], position), 7)).toEqual({
    records: [],
    reply: expect.stringContaining("node 7 must be upgraded"),
  });
});
