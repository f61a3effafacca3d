import type { Admin } from "@moldau/client";
import { withReplicaCount } from "../planner/replicas";
import type { Change, Resource } from "../planner/resource";
import { aclDriver, quotaDriver, userDriver } from "./access";
import { brokerCount, brokersForNewReplicas } from "./brokers";

const admin = {
  authorizedOperations: async () => ({ cluster: ["alter"] }),
  describeNodes: async () => ({
    nodes: [1, 2, 3, 4].map((nodeId) => ({
      nodeId,
      rack: null,
      roles: ["broker"],
      state: nodeId === 2 ? "down" : "up",
    })),
  }),
  describeBalancer: async () => ({ brokers: [{ nodeId: 3, decommission: "draining" }] }),
} as unknown as Admin;

test("a broker that is down or draining counts, but gets no replica", async () => {
  expect(await brokerCount(admin)).toBe(4);
  expect(withReplicaCount([{ replicas: [1], isr: [1] }], 2, await brokersForNewReplicas(admin))).toEqual([[1, 4]]);
});

test.each([
  [aclDriver, "allow user:bob read topic literal orders *", "write User:bob"],
  [aclDriver, 'allow "User:bob " read topic literal orders *', "ends with a space"],
  [aclDriver, "allow User:bob read topic literal ord* *", "prefix pattern"],
  [userDriver, "bob  (SCRAM-SHA-512)", "ends with a space"],
  [quotaDriver, "user User:bob", "written as a principal"],
])("a resource that could have no effect is not created, but can be deleted (%#)", async (driverOf, name, mistake) => {
  const driver = driverOf({ ...admin, alterClientQuotas: async () => {} }, { bootstrap: [] }, new Map());
  const check = (action: Change["action"]) => driver.check({ name, action, differences: [] } as unknown as Change, []);
  await expect(check("create")).rejects.toThrow(mistake);
  await check("delete");
});

test("a run does not remove its own access", async () => {
  const client = { bootstrap: [], sasl: { mechanism: "PLAIN", username: "ci", password: "x" } } as const;
  const remove = (driver: typeof userDriver, name: string) =>
    driver(admin, client, new Map()).check({ name, action: "delete" } as Change, []);
  await expect(remove(userDriver, "ci (SCRAM-SHA-512)")).rejects.toThrow("another user");
  await expect(remove(aclDriver, "allow User:ci all cluster literal kafka-cluster *")).rejects.toThrow("another user");
  await expect(remove(aclDriver, "allow User:ci write topic prefixed _moldau *")).rejects.toThrow("another user");
  await remove(aclDriver, "allow User:ci write topic literal orders *");
  await remove(aclDriver, "allow User:app all cluster literal kafka-cluster *");
});

test.each([
  [[], ["SCRAM-SHA-256", "SCRAM-SHA-512"]],
  [["user ada (SCRAM-SHA-256)"], ["SCRAM-SHA-512"]],
])("with the further declarations %j, a new password is set for %j", async (keys, mechanisms) => {
  const credentials = [{ mechanism: "SCRAM-SHA-256" }, { mechanism: "SCRAM-SHA-512" }];
  const accounts = {
    describeUserScramCredentials: async () => [{ user: "ada", credentials }],
    alterUserScramCredentials: jest.fn(async () => []),
  };
  const driver = userDriver(
    accounts as unknown as Admin,
    { bootstrap: [] },
    new Map(keys.map((key) => [key, {} as Resource])),
  );
  await driver.write({ name: "ada (SCRAM-SHA-512)", action: "update", declared: { secret: "new" } } as Change);
  expect(accounts.alterUserScramCredentials.mock.calls.flat(2)).toEqual(
    mechanisms.map((mechanism) => ({ user: "ada", mechanism, password: "new" })),
  );
});
