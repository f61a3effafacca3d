import { KafkaError } from "@moldau/base";
import { type Admin, KafkaClientError } from "@moldau/client";
import { readSettings } from "./read-settings";

const failing = (code: number) => () => Promise.reject(new KafkaClientError("failed", code));
const adminWith = (given: Partial<Record<keyof Admin, unknown>>) => {
  const methods = { describeCluster: () => Promise.resolve({ nodes: [] }), ...given };
  return new Proxy(given, { get: (_, name: keyof Admin) => methods[name] ?? (() => Promise.resolve([])) }) as Admin;
};

it("fails on a missing permission instead of saving an incomplete backup, unless the part is excluded", async () => {
  const admin = adminWith({ describeAcls: failing(KafkaError.CLUSTER_AUTHORIZATION_FAILED) });
  await expect(readSettings(admin, {})).rejects.toThrow(/not authorized to read the cluster's acls.*--without acls/);
  expect(await readSettings(admin, { without: ["acls"] })).toMatchObject({ acls: [], users: [] });
});

it("saves a feature that the cluster lacks as empty, but hides no other error", async () => {
  const old = adminWith({
    describeAcls: failing(KafkaError.SECURITY_DISABLED),
    describeClientQuotas: failing(KafkaError.UNSUPPORTED_VERSION),
  });
  expect(await readSettings(old, {})).toMatchObject({ acls: [], quotas: [] });
  const unavailable = adminWith({ describeClientQuotas: failing(KafkaError.REQUEST_TIMED_OUT) });
  await expect(readSettings(unavailable, {})).rejects.toMatchObject({ code: KafkaError.REQUEST_TIMED_OUT });
});

it("saves the committed offsets of groups, and the start offsets of share groups", async () => {
  const at = { topic: "orders", metadata: "" };
  const groups = [
    { groupId: "jobs", type: "Share" },
    { groupId: "billing", type: "classic" },
  ];
  const committed = { ...at, partition: 0, offset: 5 };
  const admin = adminWith({
    listGroups: () => Promise.resolve(groups),
    committedOffsets: () => Promise.resolve([committed, { ...at, partition: 1, offset: -1 }]),
    describeShareGroupOffsets: () =>
      Promise.resolve([7, -1].map((startOffset, partition) => ({ ...at, partition, startOffset, error: null }))),
  });
  const settings = await readSettings(admin, {});
  expect(settings.groups).toEqual([{ groupId: "billing", offsets: [committed] }]);
  expect(settings.shareGroups).toEqual([{ groupId: "jobs", offsets: [{ ...at, partition: 0, offset: 7 }] }]);
});
