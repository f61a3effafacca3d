import type { TenantDescription, TenantUser } from "@moldau/extensions";
import { imageOf, type MetadataRecord, storedDocuments } from "@moldau/metadata";
import { AclOperation, AclPatternType, AclPermission, AclResourceType } from "@moldau/security";
import { DEFAULT_OPTIONS } from "./selection";
import { planPolicies, planTenants, withoutUnconfinedAcls } from "./tenant-plan";

const { tenants, tenantMembers, topicPolicies, mirroredTenancy: copies } = storedDocuments;
const mirror = { name: "m", options: DEFAULT_OPTIONS, isFailback: false };
const ofShop = { ...mirror, options: { ...DEFAULT_OPTIONS, topics: ["shop.*"] } };
const ada: TenantUser = { principal: "User:ada", admin: false, isAssigned: true };

const image = (...records: MetadataRecord[][]) => imageOf(records.flat(), { offset: 0, epoch: 1 });
const own = (name: string) => [tenants.tenant.record({ name, prefix: `${name}.`, limits: {} }, name)];
const copied = (name: string) => [...own(name), copies.tenant.record(true, "m", name)];
const adaIn = (tenant: string) => [
  tenantMembers.member.record({ tenant, admin: false }, ada.principal),
  copies.member.record(true, "m", ada.principal),
];

function source(name: string, more: Partial<TenantDescription> = {}): TenantDescription {
  return { name, prefix: `${name}.`, limits: {}, topics: 0, partitions: 0, users: [], ...more };
}

it("copies only the tenants whose topics it may select", () => {
  expect(planTenants(image(), ofShop, [source("bank"), source("shop", { users: [ada] })]).changes).toMatchObject([
    { action: "create", name: "shop" },
    { action: "assign", name: "shop", principal: "User:ada" },
  ]);
});

it("never releases a member that has moved, or whose tenant the source has forgotten", () => {
  const local = image(copied("shop"), copied("bank"), adaIn("shop"));
  expect(planTenants(local, mirror, [source("bank", { users: [ada] }), source("shop")]).changes).toMatchObject([
    { action: "assign", name: "shop", isBlocked: true },
    { action: "assign", name: "bank", isBlocked: undefined },
  ]);
  expect(planTenants(local, mirror, [source("bank")]).changes).toEqual([
    { action: "delete", name: "shop", keepTopics: true },
  ]);
  expect(planTenants(local, mirror, [source("bank"), source("shop")]).changes).toMatchObject([{ action: "release" }]);
});

it("changes this cluster's own tenants and policies only in a failback", () => {
  const policy = { name: "p", partitions: { max: 1 } };
  const local = image(own("shop"), [topicPolicies.policy.record({ ...policy, warnOnly: true }, "p")]);
  const limited = [source("shop", { limits: { partitions: 5 } })];
  expect(planTenants(local, mirror, limited)).toEqual({ changes: [], conflicts: [] });
  expect(planTenants(local, mirror, [source("shop", { isDeleted: true })])).toEqual({
    changes: [],
    conflicts: ["shop"],
  });
  expect(planPolicies(local, mirror, [policy])).toEqual({ changes: [], conflicts: ["p"] });
  const failback = { ...mirror, isFailback: true };
  expect(planTenants(local, failback, limited).changes).toMatchObject([{ action: "alter", limits: { partitions: 5 } }]);
  expect(planPolicies(local, failback, [policy]).changes).toEqual([{ name: "p", policy }]);
});

it("copies a policy for the whole cluster only with all topics", () => {
  const policies = [{ name: "all" }, { name: "logs", prefix: "logs." }, { name: "shop", tenant: "shop" }];
  const names = (of: typeof mirror) =>
    planPolicies(image(copied("shop")), of, policies).changes.map(({ name }) => name);
  expect([names(mirror), names(ofShop)]).toEqual([["all", "logs", "shop"], ["shop"]]);
});

it("withholds the permissions of users that this cluster would not confine", () => {
  const acls = ["User:ada", "User:shop.app", "User:*", "User:other"].map((principal) => ({
    resourceType: AclResourceType.TOPIC,
    resourceName: "shop.orders",
    patternType: AclPatternType.LITERAL,
    principal,
    host: "*",
    operation: AclOperation.READ,
    permissionType: AclPermission.ALLOW,
  }));
  const kept = (...records: MetadataRecord[][]) =>
    withoutUnconfinedAcls(image(...records), acls, [source("shop", { users: [ada] })]).map(
      ({ principal }) => principal,
    );
  expect(kept()).toEqual(["User:other"]);
  expect(kept(copied("shop"))).toEqual(["User:shop.app", "User:*", "User:other"]);
  expect(kept(copied("shop"), adaIn("shop"))).toHaveLength(4);
});
