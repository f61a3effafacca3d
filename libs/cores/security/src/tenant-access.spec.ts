import { applyRecords, imageOf, type MetadataRecord, record, storedDocuments } from "@moldau/metadata";
import { offerRecords, offerRemoval } from "@moldau/tenants";
import { AclAccess } from "./acl-access";
import { AclOperation, AclPatternType, AclPermission, AclResourceType, CLUSTER_NAME } from "./acl-codes";
import { TenantAccess } from "./tenant-access";

const { ALL, READ, ALTER, CLUSTER_ACTION, CREATE_TOKENS } = AclOperation;
const { TOPIC, GROUP, CLUSTER, USER } = AclResourceType;
const { tenant } = storedDocuments.tenants;
const { member } = storedDocuments.tenantMembers;

const acl = (principal: string, resourceType: number, name: string, permissionType: number = AclPermission.ALLOW) =>
  record("AccessControlEntryRecord", {
    id: `${principal} ${resourceType} ${name}`,
    resourceType,
    resourceName: name,
    patternType: name.endsWith(".") ? AclPatternType.PREFIXED : AclPatternType.LITERAL,
    principal,
    host: "*",
    operation: ALL,
    permissionType,
  });

function accessWith(records: MetadataRecord[], { superUsers = [] as string[], opensUncovered = false } = {}) {
  let image = imageOf(
    [
      tenant.record({ name: "shop", prefix: "shop.", limits: {} }, "shop"),
      tenant.record({ name: "bank", prefix: "bank.", limits: {} }, "bank"),
      member.record({ tenant: "shop", admin: true }, "User:ada"),
      member.record({ tenant: "shop", admin: false }, "User:bob"),
      ...records,
    ],
    { offset: 1, epoch: 1 },
  );
  const onDenied = () => undefined;
  const acls = new AclAccess({ superUsers: new Set(superUsers), opensUncovered, image: () => image, onDenied });
  const access = new TenantAccess(acls, () => image, onDenied);
  return {
    allows: (user: string, operation: AclOperation, type: AclResourceType, name: string, confinedTo?: string) =>
      access.allows({ principal: `User:${user}`, host: "10.0.0.1", tenant: confinedTo }, operation, type, name),
    apply: (...more: MetadataRecord[]) => (image = applyRecords(image, more, image).image),
  };
}

it("lets no ACL and no setting take a user out of its tenant", () => {
  const everything = [TOPIC, GROUP, USER].map((type) => acl("User:*", type, "*"));
  const { allows } = accessWith([...everything, acl("User:*", CLUSTER, CLUSTER_NAME)], {
    superUsers: ["User:ada", "User:bob"],
    opensUncovered: true,
  });
  for (const user of ["ada", "bob", "shop.eve"]) {
    expect(allows(user, READ, TOPIC, "shop.orders")).toBe(true);
    for (const name of ["bank.orders", "orders", "shop.", ""])
      expect(allows(user, READ, TOPIC, name, "shop")).toBe(false);
    expect(allows(user, READ, GROUP, "bank.app", "shop")).toBe(false);
    expect(allows(user, ALTER, CLUSTER, CLUSTER_NAME)).toBe(false);
    expect(allows(user, CLUSTER_ACTION, CLUSTER, CLUSTER_NAME, "shop")).toBe(false);
    for (const owner of ["User:root", "User:bank.eve"])
      expect(allows(user, CREATE_TOKENS, USER, owner, "shop")).toBe(false);
  }
});

it("gives permissions on the cluster only to a request that a gateway has confined to the tenant", () => {
  const { allows } = accessWith([
    acl("User:bob", CLUSTER, `shop.${CLUSTER_NAME}`),
    acl("User:shop.eve", CLUSTER, CLUSTER_NAME),
  ]);
  const mayAlter = (user: string) =>
    ["shop", "bank", undefined].map((to) => allows(user, ALTER, CLUSTER, CLUSTER_NAME, to));
  expect(["ada", "bob", "shop.eve"].map(mayAlter)).toEqual([
    [true, false, false],
    [true, false, false],
    [false, false, false],
  ]);
});

it("needs ACLs for the other users, even if uncovered resources are open to the cluster's users", () => {
  const { allows } = accessWith([], { opensUncovered: true });
  expect(["ada", "bob", "carl"].map((user) => allows(user, READ, TOPIC, "shop.orders"))).toEqual([true, false, true]);
});

it("applies an ACL for all users of a tenant to those only, and only while they belong to it", () => {
  const { allows, apply } = accessWith([
    acl("Tenant:shop", TOPIC, "shop."),
    acl("User:bob", CLUSTER, `shop.${CLUSTER_NAME}`),
  ]);
  const readers = () =>
    ["bob", "shop.eve", "carl", "bank.eve"].filter((user) => allows(user, READ, TOPIC, "shop.orders"));
  expect(readers()).toEqual(["bob", "shop.eve"]);
  apply(member.record(undefined, "User:bob"));
  expect(readers()).toEqual(["shop.eve"]);
  expect(allows("bob", ALTER, CLUSTER, CLUSTER_NAME)).toBe(false);
});

it("allows the users of a deleted tenant nothing", () => {
  const { allows, apply } = accessWith([acl("User:*", TOPIC, "*")]);
  apply(tenant.record({ name: "shop", prefix: "shop.", limits: {}, isDeleted: true }, "shop"));
  expect(["ada", "shop.eve"].map((user) => allows(user, READ, TOPIC, "shop.orders", "shop"))).toEqual([false, false]);
});

it("binds an administrator by a DENY that names it, and by those for all users", () => {
  const denied = { "shop.a": "User:ada", "shop.b": "User:*", "shop.c": "Tenant:shop", "shop.d": "User:bob" };
  const { allows, apply } = accessWith(
    Object.entries(denied).map(([name, who]) => acl(who, TOPIC, name, AclPermission.DENY)),
  );
  const readable = () => Object.keys(denied).filter((name) => allows("ada", READ, TOPIC, name));
  expect(readable()).toEqual(["shop.d"]);
  apply(record("RemoveAccessControlEntryRecord", { id: `User:ada ${TOPIC} shop.a` }));
  expect(readable()).toEqual(["shop.a", "shop.d"]);
  apply(acl("User:ada", TOPIC, "*", AclPermission.DENY));
  expect(readable()).toEqual([]);
});

it("lets a tenant only read an offered topic, with the ACLs of its alias", () => {
  const offer = { owner: "bank", topic: "rates", reader: "shop" };
  const alias = storedDocuments.topicAliases.alias.record({ ...offer, name: "fx" }, "shop", "fx");
  const { allows, apply } = accessWith([acl("User:bob", TOPIC, "bank.rates")]);
  apply(...offerRecords(apply(record("TopicRecord", { name: "bank.rates", topicId: `${"B".repeat(21)}A` })), offer));
  const readers = () => ["ada", "bob"].filter((user) => allows(user, READ, TOPIC, "bank.rates", "shop"));
  expect(readers()).toEqual([]);
  apply(alias);
  expect(readers()).toEqual(["ada"]);
  apply(acl("User:bob", TOPIC, "shop.fx"));
  expect(readers()).toEqual(["ada", "bob"]);
  const { WRITE, DELETE, CREATE, ALTER_CONFIGS } = AclOperation;
  for (const operation of [WRITE, DELETE, CREATE, ALTER, ALTER_CONFIGS])
    expect(allows("ada", operation, TOPIC, "bank.rates", "shop")).toBe(false);
  expect(allows("ada", WRITE, TOPIC, "shop.fx", "shop")).toBe(false);
  apply(acl("User:bob", TOPIC, "bank.", AclPermission.DENY));
  expect(readers()).toEqual(["ada"]);
  apply(offerRemoval(offer));
  expect(readers()).toEqual([]);
});
