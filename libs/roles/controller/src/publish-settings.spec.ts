import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { eventually, quietPeriod, until } from "@moldau/e2e-support";
import { storedAclPolicy, storedDocuments } from "@moldau/metadata";
import { Follower, RoleCluster } from "./testing/role-cluster";

const directory = mkdtempSync(join(tmpdir(), "moldau-acl-policy-"));
const cluster = new RoleCluster([1, 2, 3], directory);
const secured = { "authorizer.class.name": "kafka.security.authorizer.AclAuthorizer", "super.users": "User:admin" };
const policy = { superUsers: ["User:admin"], opensUncovered: false };

afterEach(() => cluster.stopAll());
afterAll(() => rmSync(directory, { recursive: true }));

it("keeps ACLs on until every controller runs without an authorizer", async () => {
  for (const id of [1, 2, 3]) await cluster.start(id, secured);
  const first = new Follower((await cluster.active()).service);
  await until(() => storedAclPolicy(first.image));
  await cluster.stopAll();

  for (const id of [1, 2]) await cluster.start(id);
  const follower = new Follower((await cluster.active()).service);
  await until(() => storedAclPolicy(follower.image));
  await cluster.start(3, secured);
  await quietPeriod(1_500);
  expect(storedAclPolicy(follower.image)).toEqual(policy);

  await cluster.stop(3);
  await cluster.start(3);
  await eventually(() => expect(storedAclPolicy(follower.image)).toBeUndefined());
});

it("stores the settings for the other roles as the controllers have them", async () => {
  const expectStored = async (settings: Record<string, string>, expected: object | undefined) => {
    for (const id of [1, 2, 3]) await cluster.start(id, settings);
    const follower = new Follower((await cluster.active()).service);
    await until(() => follower.image.clusterId !== "");
    await eventually(() => expect(storedDocuments.sharedSettings.byKey.read(follower.image)).toEqual(expected));
    await cluster.stopAll();
  };
  const retention = { "log.retention.hours": "5" };
  await expectStored({ "moldau.settings.from.controllers": "true", ...retention }, retention);
  await expectStored(retention, undefined);
});
