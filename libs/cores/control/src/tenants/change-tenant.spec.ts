import { KafkaError, kafkaErrorName } from "@moldau/base";
import type { TenantChange } from "@moldau/extensions";
import { aclPolicyRecord, record } from "@moldau/metadata";
import { describeTenants, tenantOf, tenantsOf } from "@moldau/tenants";
import { World } from "../testing/world";
import { createPartitions } from "../topics/create-partitions";
import { changeTenant } from "./change-tenant";

function secured({ securityProtocol = 2, hasAuthorizer = true } = {}) {
  const world = new World();
  world.node(1);
  const endPoints = [{ name: "CLIENTS", host: "gateway", port: 9092, securityProtocol }];
  const gateway = { brokerId: 9, incarnationId: "A".repeat(22), brokerEpoch: -1, endPoints, rack: null, logDirs: [] };
  world.apply([
    record("RegisterBrokerRecord", { ...gateway, fenced: false, inControlledShutdown: false }),
    record("NodeRolesRecord", { nodeId: 9, roles: ["gateway"] }),
    aclPolicyRecord(hasAuthorizer ? { superUsers: ["User:ops-root"], opensUncovered: false } : undefined),
  ]);
  /** The error and its message, or "NONE". */
  const change = (wanted: TenantChange) => {
    const { errorCode, errorMessage } = world.decide(changeTenant(world.image, wanted));
    return `${kafkaErrorName(errorCode)} ${errorMessage ?? ""}`.trim();
  };
  return { world, change, tenantOf: (user: string) => tenantOf(world.image, `User:${user}`) };
}

const bytes = new Uint8Array(1);
const password = (name: string) =>
  record("UserScramCredentialRecord", {
    name,
    mechanism: 2,
    salt: bytes,
    storedKey: bytes,
    serverKey: bytes,
    iterations: 4096,
  });
let acls = 0;
const acl = (user: string, resourceName: string, type = "User") =>
  record("AccessControlEntryRecord", {
    id: `${++acls}A`.padStart(22, "C"),
    principal: `${type}:${user}`,
    resourceName,
    ...{ resourceType: 2, patternType: 4, host: "*", operation: 3, permissionType: 3 },
  });
const aclsOf = ({ image }: World) => [...image.acls.values()].map((each) => `${each.principal} ${each.resourceName}`);

it.each([
  [{ securityProtocol: 0 }, /^SECURITY_DISABLED Tenants need authentication/],
  [{ hasAuthorizer: false }, /^SECURITY_DISABLED .*authorizer.class.name/],
])("rejects a tenant in a cluster with %j", (options, error) => {
  expect(secured(options).change({ action: "create", name: "shop" })).toMatch(error);
});

it.each([
  ["shop", undefined, /^DUPLICATE_RESOURCE/],
  ["a.b", undefined, /A tenant's name has/],
  ["other", "_", /begins with a letter/],
  ["other", "__consumer_", /begins with a letter/],
  ["other", "ad", /ends with/],
  ["other", "connect-", /the cluster's services/],
  ["other", "shop.eu.", /overlaps the prefix shop\./],
  ["other", "shop_", /overlaps the prefix shop\./],
  ["shop_eu", undefined, /overlaps the prefix shop\./],
  ["other", "fin-", /overlaps the prefix fin-eu-/],
  ["other", "ops-", /super user User:ops-root/],
  ["other", "mail.", /User:mail.ada belongs to the tenant shop/],
  ["logs", undefined, /The topic logs_web could collide/],
  ["team", undefined, /User:team.app would belong to the tenant by its name.*--adopt-users/],
  ["shop-eu", undefined, /^NONE$/],
])("judges the new tenant %s with the prefix %s", (name, prefix, outcome) => {
  const { world, change } = secured();
  world.create({ name: "logs_web" });
  world.apply([password("team.app")]);
  change({ action: "create", name: "shop" });
  change({ action: "create", name: "bank", prefix: "fin-eu-" });
  change({ action: "assign", name: "shop", principal: "User:mail.ada" });
  expect(change({ action: "create", name, prefix })).toMatch(outcome);
});

it("adopts the topics and users of a prefix, and changes only the given limits", () => {
  const { world, change } = secured();
  world.create({ name: "fin-ledger", numPartitions: 3 }, { name: "finance" });
  world.apply([password("fin-app")]);
  const limits = { partitions: 5, connections: 7 };
  change({ action: "create", name: "bank", prefix: "fin-", adoptUsers: true, limits });
  change({ action: "alter", name: "bank", limits: { connections: null, produceRate: 9 } });
  expect(describeTenants(world.image, [...tenantsOf(world.image).values()])).toStrictEqual([
    {
      name: "bank",
      prefix: "fin-",
      isStrict: true,
      offers: [],
      aliases: [],
      limits: { partitions: 5, produceRate: 9 },
      topics: 1,
      usage: { partitions: 3, users: 1, acls: 0 },
      partitions: 3,
      users: [{ principal: "User:fin-app", admin: false, isAssigned: false }],
    },
  ]);
});

it("gives a principal at most one tenant", () => {
  const { change, tenantOf } = secured();
  for (const name of ["shop", "bank"]) change({ action: "create", name });
  const assign = (name: string, principal: string) => change({ action: "assign", name, principal, admin: true });
  expect(assign("shop", "User:CN=ada")).toBe("NONE");
  expect(assign("bank", "User:CN=ada")).toMatch("belongs to the tenant shop");
  expect(assign("bank", "User:shop.bob")).toMatch("by its name");
  for (const principal of ["User:ANONYMOUS", "User:*", "User:", "ada", "User:ops-root"])
    expect(assign("shop", principal)).toMatch(/^INVALID_REQUEST/);
  expect(assign("none", "User:eve")).toMatch(/^RESOURCE_NOT_FOUND/);
  expect(tenantOf("CN=ada")).toEqual({ name: "shop", prefix: "shop.", admin: true });
});

it("takes the password and the tenant's ACLs from a released user", () => {
  const { world, change, tenantOf } = secured();
  change({ action: "create", name: "shop" });
  change({ action: "assign", name: "shop", principal: "User:ada" });
  world.apply([password("ada"), acl("ada", "shop."), acl("ada", "public"), acl("shop.bob", "shop.a")]);
  expect(change({ action: "release", name: "shop", principal: "User:shop.bob" })).toMatch("by its name");
  expect(change({ action: "release", name: "shop", principal: "User:ada" })).toBe("NONE");
  expect(world.image.scramCredentials.size).toBe(0);
  expect([tenantOf("ada"), aclsOf(world)]).toEqual([undefined, ["User:ada public", "User:shop.bob shop.a"]]);
});

it("takes the password and the former tenant's ACLs from a blocked user who joins another tenant", () => {
  const { world, change, tenantOf } = secured();
  for (const name of ["shop", "bank"]) change({ action: "create", name });
  const assign = (name: string, isBlocked?: true) =>
    change({ action: "assign", name, principal: "User:ada", isBlocked });
  assign("shop");
  world.apply([password("ada"), acl("ada", "shop."), acl("ada", "bank.")]);
  for (const isBlocked of [true, undefined, true] as const) assign("shop", isBlocked);
  expect(world.image.scramCredentials.size).toBe(1);
  expect(assign("bank")).toBe("NONE");
  expect(world.image.scramCredentials.size).toBe(0);
  expect([tenantOf("ada")?.name, aclsOf(world)]).toEqual(["bank", ["User:ada bank."]]);
});

it("blocks the users of a deleted tenant until it is forgotten", () => {
  const { world, change, tenantOf } = secured();
  change({ action: "create", name: "shop" });
  change({ action: "assign", name: "shop", principal: "User:ada", admin: true });
  world.create({ name: "shop.orders" });
  const entity = [{ entityType: "user", entityName: "shop.bob" }];
  world.apply([
    ...["ada", "shop.bob", "eve"].map(password),
    ...[
      acl("ada", "shop."),
      acl("*", "shop.a"),
      acl("shop", "shop.b", "Tenant"),
      acl("*", "public"),
      acl("eve", "shop."),
    ],
    record("ClientQuotaRecord", { entity, key: "producer_byte_rate", value: 1, remove: false }),
  ]);
  expect(change({ action: "forget", name: "shop" })).toMatch("is not deleted");
  expect(change({ action: "delete", name: "shop" })).toMatch("has 1 topic.");
  expect(change({ action: "delete", name: "shop", keepTopics: true })).toBe("NONE");
  expect([...world.image.scramCredentials.keys(), ...world.image.clientQuotas.keys(), ...aclsOf(world)]).toEqual([
    "eve",
    "User:* public",
    "User:eve shop.",
  ]);
  const blocked = { name: "shop", prefix: "shop.", admin: false, isBlocked: true };
  expect([tenantOf("ada"), tenantOf("shop.certificate")]).toEqual([blocked, blocked]);
  expect(change({ action: "create", name: "other", prefix: "shop." })).toMatch("moldau tenant forget shop");
  expect(change({ action: "create", name: "shop", prefix: "new." })).toMatch("moldau tenant forget shop");

  expect(change({ action: "create", name: "shop" })).toBe("NONE");
  expect(tenantOf("ada")).toEqual(blocked);
  change({ action: "delete", name: "shop", keepTopics: true });
  change({ action: "forget", name: "shop" });
});

it("limits a tenant's partitions within and across requests", () => {
  const { world, change } = secured();
  const { NONE, POLICY_VIOLATION, INVALID_TOPIC_EXCEPTION } = KafkaError;
  change({ action: "create", name: "shop", limits: { partitions: 6 } });
  const sizes = { "shop.a": 2, "shop.b": 5, "shop.c": 2, other: 9, shop_d: 1 };
  const created = world.create(...Object.entries(sizes).map(([name, numPartitions]) => ({ name, numPartitions })));
  expect(created.map(({ errorCode }) => errorCode)).toEqual([
    NONE,
    POLICY_VIOLATION,
    NONE,
    NONE,
    INVALID_TOPIC_EXCEPTION,
  ]);
  expect(created[1]!.errorMessage).toMatch("has 2 of at most 6 partitions, so it cannot get 5 more");

  const topics = ["shop.a", "shop.c"].map((name) => ({ name, count: 4, assignments: null }));
  const request = { topics, timeoutMs: 0, validateOnly: false };
  const extended = world.decide(createPartitions(world.image, request, world.random, world.admit));
  expect(extended.map(({ errorCode }) => errorCode)).toEqual([NONE, POLICY_VIOLATION]);
  expect(world.create({ name: "shop.e" })[0]!.errorCode).toBe(POLICY_VIOLATION);
});

it("stops an assignment that would end permissions outside the tenant, until it is confirmed", () => {
  const { world, change, tenantOf } = secured();
  change({ action: "create", name: "billing", prefix: "fin-" });
  world.apply([acl("invoicing", "fin-"), acl("invoicing", "customers"), acl("ledger", "fin-ledger")]);
  const assign = (user: string, more = {}) =>
    change({ action: "assign", name: "billing", principal: `User:${user}`, ...more });
  expect(assign("invoicing")).toMatch(/^INVALID_REQUEST .*"fin-": Read on Topic customers\*\. .*--adopt-users/);
  expect(tenantOf("invoicing")).toBeUndefined();
  expect([assign("ledger"), assign("invoicing", { adoptUsers: true })]).toEqual(["NONE", "NONE"]);
  // A member has nothing more to lose.
  expect(assign("invoicing", { admin: true })).toBe("NONE");
});

it("stores a new tenant so that the nodes of 0.7 treat it as strict", () => {
  const { world, change } = secured();
  change({ action: "create", name: "shop" });
  change({ action: "alter", name: "shop", limits: { partitions: 5 } });
  expect(tenantsOf(world.image).get("shop")).toMatchObject({ isStrict: true, limits: { partitions: 5 } });
});
