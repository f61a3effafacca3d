import { KafkaError } from "@moldau/base";
import { record, storedDocuments } from "@moldau/metadata";
import { describeTenants, tenantsOf } from "@moldau/tenants";
import { alterClientQuotas, type QuotaRequester } from "../configuration/alter-client-quotas";
import { World } from "../testing/world";
import { restrictLenientTenants } from "./lenient-tenants";
import { quotaRecords } from "./tenant-quotas";

type Entity = { user?: string | null; "client-id"?: string | null };

const shop: QuotaRequester = { name: "shop" };
const ada = { user: "ada" };
let world: World;
beforeEach(() => (world = new World()));

/** Returns whether the change is accepted. Null removes the quota. */
function set(names: Entity, value: number | null, requester?: QuotaRequester): boolean {
  const entity = Object.entries(names).map(([entityType, entityName]) => ({ entityType, entityName }));
  const ops = [{ key: "request_percentage", value: value ?? 0, remove: value === null }];
  const request = { entries: [{ entity, ops }], validateOnly: false };
  return world.decide(alterClientQuotas(world.image, request, () => true, requester))[0]!.errorCode === KafkaError.NONE;
}

const values = () => [...world.image.clientQuotas.values()].flatMap((quota) => [...quota.values.values()]).sort();

function createShop(isStrict: boolean): void {
  world.apply([
    storedDocuments.tenants.tenant.record({ name: "shop", prefix: "shop.", limits: {}, isStrict }, "shop"),
    storedDocuments.tenantMembers.member.record({ tenant: "shop", admin: true }, "User:ada"),
  ]);
}

describe.each<[Entity, Entity, number, boolean]>([
  [{ user: null }, ada, 25, true],
  [{ user: null }, ada, 26, false],
  [{ "client-id": "app" }, ada, 26, false],
  [{ "client-id": "app" }, { ...ada, "client-id": "other" }, 26, true],
  [{ "client-id": null }, { ...ada, "client-id": "app" }, 25, true],
  [ada, { ...ada, "client-id": null }, 1, false],
  [{ user: "bob" }, ada, 26, true],
])("under the cluster's quota of 25 for %j, a tenant has %j at %d: %s", (ofCluster, entity, value, isAllowed) => {
  const expected = (isAllowed ? [25, value] : [25]).sort();

  it("if the tenant sets it later", () => {
    set(ofCluster, 25);
    expect([set(entity, value, shop), values()]).toEqual([isAllowed, expected]);
  });

  it("if the tenant has set it first", () => {
    createShop(true);
    expect([set(entity, value, shop), set(ofCluster, 25), values()]).toEqual([true, true, expected]);
  });

  it("if an earlier release has let the tenant set it", () => {
    set(ofCluster, 25);
    createShop(false);
    storeUnchecked(entity, value);
    expect(values()).toEqual([25, value].sort());
    expect([migrate()[0]!.removedQuotas.length, values()]).toEqual([isAllowed ? 0 : 1, expected]);
  });
});

function storeUnchecked(names: Entity, value: number): void {
  const change = { entity: new Map(Object.entries(names)), key: "request_percentage", value };
  world.apply(quotaRecords(world.image, change, { isByTenant: true }));
}

const migrate = () => world.decide(restrictLenientTenants(world.image));

it("makes a lenient tenant strict once, brings back the cluster's value, and reports what the tenant loses", () => {
  createShop(false);
  set(ada, 25);
  storeUnchecked(ada, 30);
  const deny = { principal: "User:*", resourceType: 2, patternType: 4, host: "*", operation: 6, permissionType: 2 };
  world.apply(
    ["shop.audit", "bank."].map((resourceName, index) =>
      record("AccessControlEntryRecord", { ...deny, resourceName, id: `${index}A`.padStart(22, "C") }),
    ),
  );
  expect(migrate()).toEqual([
    {
      tenant: "shop",
      removedQuotas: ["request_percentage of ClientQuotaEntity(entries={user=ada}): 30"],
      bindingAcls: ["Delete on Topic shop.audit*"],
    },
  ]);
  expect([values(), migrate()]).toEqual([[25], []]);
  // The nodes and mirrors of 0.7 read this flag.
  expect(describeTenants(world.image, [...tenantsOf(world.image).values()])).toMatchObject([{ isStrict: true }]);
});

it("migrates a tenant with very many quotas in several decisions", () => {
  createShop(false);
  set(ada, 25);
  for (let id = 0; id < 1_001; id++) storeUnchecked({ ...ada, "client-id": `client-${id}` }, 30);
  const removed = [migrate(), migrate(), migrate()].map((each) => each[0]?.removedQuotas.length);
  expect([removed, values()]).toEqual([[1_000, 1, undefined], [25]]);
});

it("lets a tenant change its own quota freely, and only lower the cluster's", () => {
  expect([5, 50, null, 10].map((value) => set(ada, value, shop))).toEqual([true, true, true, true]);
  // The same value becomes the cluster's.
  set(ada, 10);
  expect([10, 11, null].map((value) => set(ada, value, shop))).toEqual([true, false, false]);
  expect([5, 9, 11].map((value) => set(ada, value, shop))).toEqual([true, true, false]);
  expect([set(ada, null, shop), values()]).toEqual([true, [10]]);
  expect([set(ada, null, shop), set(ada, 5, shop)]).toEqual([false, true]);
  set(ada, null);
  expect([...world.image.configuredResources()]).toEqual([]);
});

it("bounds the quotas of a tenant by its limit on users", () => {
  world.apply([storedDocuments.tenants.tenant.record({ name: "shop", prefix: "shop.", limits: { users: 1 } }, "shop")]);
  const ofClient = (id: number) => ({ user: "shop.app", "client-id": `client-${id}` });
  expect(Array.from({ length: 101 }, (_, id) => set(ofClient(id), 5, shop)).indexOf(false)).toBe(100);
  expect([set(ofClient(0), 6, shop), set(ofClient(200), 5)]).toEqual([true, true]);
});
