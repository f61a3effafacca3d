import { ConfigResourceType, imageOf, record, storedDocuments } from "@moldau/metadata";
import { withGroupConfigLimit } from "./group-config-limit";

const { GROUP, TOPIC } = ConfigResourceType;
const image = imageOf(
  [
    storedDocuments.tenants.tenant.record({ name: "shop", prefix: "shop.", limits: { groups: 2 } }, "shop"),
    ...["shop.a", "bank.a"].map((resourceName) =>
      record("ConfigRecord", { resourceType: GROUP, resourceName, name: "share.auto.offset.reset", value: "earliest" }),
    ),
  ],
  { offset: 1, epoch: 1 },
);

it.each([
  ["shop", ["shop.c"]],
  [undefined, []],
])("rejects further configured groups for the tenant %s", (tenant, rejected) => {
  const refusalOf = withGroupConfigLimit(image, tenant, () => undefined);
  const names = ["shop.b", "shop.c", "shop.a"];
  expect(names.filter((resourceName) => refusalOf({ resourceType: GROUP, resourceName }))).toEqual(rejected);
  expect(refusalOf({ resourceType: TOPIC, resourceName: "shop.c" })).toBeUndefined();
});
