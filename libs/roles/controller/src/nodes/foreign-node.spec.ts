import type { RegisterNodeRequest } from "@moldau/contracts";
import { bucketClaimRecords, emptyImage, historyRecords, imageOf, record } from "@moldau/metadata";
import { historyObjection } from "./foreign-node";

const records = [record("ClusterIdRecord", { clusterId: "c" }), ...historyRecords(emptyImage(), () => "new")];
const position = { offset: 5, epoch: 1 };
const image = imageOf(records, position);
const requestOf = (fields: Partial<RegisterNodeRequest>) =>
  ({ nodeId: 1, clusterId: "c", ...fields }) as RegisterNodeRequest;
const broker = requestOf({ appliedMetadata: { offset: 3, historyId: "old" } });

it("rejects a node whose files or memory have followed another history, and names both", () => {
  expect(historyObjection(image, broker)).toMatch(/history old .* history new\. Its files are kept/);
  expect(historyObjection(image, requestOf({ historyId: "old" }))).toMatch(/history old .* start this node again/);
});

it("accepts its own history, a node of an earlier release, and a broker after a restore", () => {
  expect(
    historyObjection(image, requestOf({ historyId: "new", appliedMetadata: { offset: 3, historyId: "new" } })),
  ).toBeUndefined();
  expect(historyObjection(image, requestOf({ appliedMetadata: { offset: 3 } }))).toBeUndefined();
  const restored = imageOf([...records, ...bucketClaimRecords({ generation: 1, id: "claim" })], position);
  expect(historyObjection(restored, broker)).toBeUndefined();
});
