import { KafkaError } from "@moldau/base";
import { type Admin, KafkaClientError } from "@moldau/client";
import type { Snapshot } from "../format/snapshot";
import type { StoredFiles } from "../format/stored-files";
import { checkRestore } from "./plan";

const empty = { clusterId: "source", number: 1, topics: [], groups: [], shareGroups: [], acls: [], configs: [] };
const check = (plan: object, admin: object) =>
  checkRestore(
    { listTopics: () => Promise.resolve([]), ...admin } as unknown as Admin,
    {} as StoredFiles,
    { ...empty, ...plan } as unknown as Snapshot,
    {},
  );

it("rejects offsets for a group with members, but not for an empty one", async () => {
  const states = { active: "Stable", idle: "Empty", unrelated: "Stable" };
  const admin = {
    listGroups: () =>
      Promise.resolve(Object.entries(states).map(([groupId, state]) => ({ groupId, state, type: "classic" }))),
  };
  const groups = (...ids: string[]) => ({ groups: ids.map((groupId) => ({ groupId, offsets: [] })) });
  await expect(check(groups("active", "idle"), admin)).rejects.toThrow("cannot get offsets: active; stop them");
  expect(await check(groups("idle"), admin)).toEqual({ hasBegun: false, missing: [], liveTopics: [] });
});

it("rejects ACLs that the cluster would not enforce", async () => {
  const admin = { describeAcls: () => Promise.reject(new KafkaClientError("off", KafkaError.SECURITY_DISABLED)) };
  await expect(check({ acls: [{}] }, admin)).rejects.toThrow("set authorizer.class.name, or pass --without acls");
});

it("rejects a share group that the cluster could not create", async () => {
  const plan = { shareGroups: [{ groupId: "jobs", offsets: [] }] };
  const admin = (type: string, level: number) => ({
    listGroups: () => Promise.resolve([{ groupId: "jobs", state: "Empty", type }]),
    describeFeatures: () => Promise.resolve({ finalized: [{ name: "share.version", min: level, max: level }] }),
  });
  await expect(check(plan, admin("consumer", 1))).rejects.toThrow("groups of another type than the backup: jobs");
  await expect(check(plan, admin("share", 0))).rejects.toThrow("has not enabled share.version");
  expect(await check(plan, admin("share", 1))).toEqual({ hasBegun: false, missing: [], liveTopics: [] });
});
