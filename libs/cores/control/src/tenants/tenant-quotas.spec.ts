import { KafkaError } from "@moldau/base";
import { storedDocuments } from "@moldau/metadata";
import { alterClientQuotas, type QuotaRequester } from "../configuration/alter-client-quotas";
import { noError } from "../decision";
import { World } from "../testing/world";
import { changeTenant } from "./change-tenant";

type Entity = { user?: string | null; "client-id"?: string | null };

const strict: QuotaRequester = { name: "shop", isStrict: true, onLifted: () => undefined };
const lenient: QuotaRequester = { name: "shop", onLifted: () => undefined };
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
])(
  "under the cluster's quota of 25 for %j, a strict tenant has %j at %d: %s",
  (ofCluster, entity, value, isAllowed) => {
    const expected = (isAllowed ? [25, value] : [25]).sort();

    it("if the tenant sets it later", () => {
      set(ofCluster, 25);
      expect([set(entity, value, strict), values()]).toEqual([isAllowed, expected]);
    });

    it("if the tenant has set it first", () => {
      createShop(true);
      expect([set(entity, value, strict), set(ofCluster, 25), values()]).toEqual([true, true, expected]);
    });

    it("if the tenant becomes strict later", () => {
      createShop(false);
      set(entity, value, lenient);
      set(ofCluster, 25);
      expect(values()).toEqual([25, value].sort());
      expect(becomeStrict()).toEqual(expected);
    });
  },
);

function becomeStrict(): number[] {
  expect(
    world.decide(changeTenant(world.image, { action: "alter", name: "shop", limits: {}, isStrict: true })),
  ).toEqual(noError);
  return values();
}

it("brings back the cluster's value that a tenant has raised before it became strict", () => {
  createShop(false);
  set(ada, 25);
  set(ada, 30, lenient);
  expect([values(), becomeStrict()]).toEqual([[30], [25]]);
});

it("lets a strict tenant change its own quota freely, and only lower the cluster's", () => {
  expect([5, 50, null, 10].map((value) => set(ada, value, strict))).toEqual([true, true, true, true]);
  // The same value becomes the cluster's.
  set(ada, 10);
  expect([10, 11, null].map((value) => set(ada, value, strict))).toEqual([true, false, false]);
  expect([5, 9, 11].map((value) => set(ada, value, strict))).toEqual([true, true, false]);
  expect([set(ada, null, strict), values()]).toEqual([true, [10]]);
  expect([set(ada, null, strict), set(ada, 5, strict)]).toEqual([false, true]);
  set(ada, null);
  expect([...world.image.configuredResources()]).toEqual([]);
});

it("accepts and reports the same from another tenant", () => {
  const onLifted = jest.fn();
  set({ user: null }, 25);
  expect([20, 30].map((value) => set(ada, value, { name: "shop", onLifted }))).toEqual([true, true]);
  expect(onLifted.mock.calls).toEqual([[expect.stringContaining("limited request_percentage to 25")]]);
});

it("bounds the quotas of a tenant by its limit on users", () => {
  world.apply([storedDocuments.tenants.tenant.record({ name: "shop", prefix: "shop.", limits: { users: 1 } }, "shop")]);
  const ofClient = (id: number) => ({ user: "shop.app", "client-id": `client-${id}` });
  expect(Array.from({ length: 101 }, (_, id) => set(ofClient(id), 5, strict)).indexOf(false)).toBe(100);
  expect([set(ofClient(0), 6, strict), set(ofClient(200), 5)]).toEqual([true, true]);
});
