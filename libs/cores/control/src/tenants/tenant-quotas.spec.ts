import { KafkaError } from "@moldau/base";
import { storedDocuments } from "@moldau/metadata";
import { alterClientQuotas, type QuotaRequester } from "../configuration/alter-client-quotas";
import { World } from "../testing/world";

type Entity = { user?: string | null; "client-id"?: string | null };

const strict: QuotaRequester = { name: "shop", isStrict: true, onLifted: () => undefined };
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

it.each<[Entity, Entity, number, boolean]>([
  [{ user: null }, ada, 25, true],
  [{ user: null }, ada, 26, false],
  [{ "client-id": "app" }, ada, 26, false],
  [{ "client-id": "app" }, { ...ada, "client-id": "other" }, 26, true],
  [{ "client-id": null }, { ...ada, "client-id": "app" }, 25, true],
  [ada, { ...ada, "client-id": null }, 1, false],
  [{ user: "bob" }, ada, 26, true],
])(
  "under the cluster's quota of 25 for %j, a strict tenant sets %j to %d: %s",
  (ofCluster, entity, value, isAccepted) => {
    set(ofCluster, 25);
    expect(set(entity, value, strict)).toBe(isAccepted);
  },
);

it("lets a strict tenant change its own quota freely, and only lower the cluster's", () => {
  expect([5, 50, null, 10].map((value) => set(ada, value, strict))).toEqual([true, true, true, true]);
  // The same value becomes the cluster's.
  set(ada, 10);
  expect([10, 11, null, 9, 10, null].map((value) => set(ada, value, strict))).toEqual([
    true,
    false,
    false,
    true,
    false,
    false,
  ]);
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
