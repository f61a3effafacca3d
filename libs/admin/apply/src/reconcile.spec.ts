// A model test. Seeded edits of files and of the cluster; each run is interrupted before and after each of its writes.
import { deepStrictEqual } from "node:assert";
import fc from "fast-check";
import type { Driver, Target } from "./cluster/driver";
import {
  type Consent,
  keyOf,
  type Ownership,
  type Resource,
  RESOURCE_TYPES,
  type ResourceType,
} from "./planner/resource";
import { checkChanges, executeChanges, planChanges } from "./reconcile";

type Stored = { fields: Record<string, string>; id?: string; secret?: string };
const warn = () => undefined;
const DEFAULT_RETENTION = "2";

class MemoryCluster {
  resources = new Map<string, Stored>();
  records = new Map<string, Ownership>();
  /** Each write has two points: before it takes effect, and before its response. */
  points = 0;
  private lastId = 0;

  copy(): MemoryCluster {
    return Object.assign(new MemoryCluster(), {
      resources: new Map(this.resources),
      records: new Map(this.records),
      lastId: this.lastId,
    });
  }

  create(key: string, fields: Stored["fields"] = {}): void {
    this.resources.set(key, { fields, id: key.startsWith("topic") ? `id-${++this.lastId}` : undefined });
  }

  async apply(
    files: readonly Resource[],
    { owner = "ours", prune = true, stopAt = Infinity, consents = ["data-loss"] as Consent[] } = {},
  ): Promise<void> {
    this.points = 0;
    const pass = () => {
      if (++this.points >= stopAt) throw new Error("killed");
    };
    const write = async (effect: () => unknown) => {
      pass();
      effect();
      pass();
    };
    const driver = (type: ResourceType): Driver => ({
      list: async () => [],
      check: async () => undefined,
      read: async (name) => {
        const found = this.resources.get(`${type} ${name}`);
        return (
          found && {
            fields: found.fields,
            id: found.id,
            inherited: { "retention.ms": DEFAULT_RETENTION },
            hidesSecret: type === "user",
          }
        );
      },
      write: ({ name, action, differences, declared }) =>
        write(() => {
          const key = `${type} ${name}`;
          if (action === "create") this.create(key);
          const {
            id,
            fields: { ...fields },
          } = this.resources.get(key)!;
          for (const { key: field, to } of type === "user" ? [] : differences) {
            if (to === undefined) delete fields[field];
            else fields[field] = to;
          }
          this.resources.set(key, { id, fields, secret: declared?.secret });
          if (type === "quota" ? Object.keys(fields).length === 0 : action === "delete") this.resources.delete(key);
        }),
    });
    const target: Target = {
      drivers: Object.fromEntries(RESOURCE_TYPES.map((type) => [type, driver(type)])) as Target["drivers"],
      ownerships: {
        read: async () => new Map(this.records),
        write: (key, record) => write(() => (record ? this.records.set(key, record) : this.records.delete(key))),
      },
      timeoutMs: 0,
    };
    const plan = await planChanges(files, target, { owner, prune, warn });
    await checkChanges(plan, target, consents);
    await executeChanges(plan, target, { warn });
  }
}

function resource(key: string, fields: Stored["fields"] = {}, secret?: string): Resource {
  const [type, name] = key.split(" ") as [ResourceType, string];
  return {
    type,
    name,
    fields: { ...fields },
    secret,
    fingerprint: secret && `hash-${secret}`,
    at: { file: "f", line: 1 },
  };
}

const value = fc.constantFrom("1", "2", "3");
const settings = (minKeys: number) =>
  fc.dictionary(fc.constantFrom("retention.ms", "a", "b"), value, { minKeys, maxKeys: 2 });
const choices = [
  ...["topic x", "topic y", "quota q", "connector c"].map((key) =>
    settings(Number(key === "quota q")).map((fields) => [resource(key, fields)]),
  ),
  value.map((secret) => [resource("user u", {}, secret)]),
  fc.constant([resource("acl allow"), resource("acl deny")]),
];
const round = fc.record({
  files: fc.tuple(...choices.map((each) => fc.oneof(each, each, fc.constant([])))).map((parts) => parts.flat()),
  prune: fc.boolean(),
  event: fc.constantFrom("none", "set by hand", "set by hand", "deleted", "recreated", "records lost"),
  subject: fc.constantFrom("topic x", "topic y", "quota q", "connector c"),
});

/** What each resource should be afterwards. `owned` has the keys that earlier files have set, and is updated. */
function expectation(
  { resources }: MemoryCluster,
  owned: Map<string, string[]>,
  files: readonly Resource[],
  prune: boolean,
) {
  const expected = contents(resources);
  const foreignFields = (key: string) =>
    Object.fromEntries(
      Object.entries(expected[key]?.fields ?? {}).filter(([field]) => !owned.get(key)?.includes(field)),
    );
  for (const key of prune ? [...owned.keys()] : []) {
    if (files.some((each) => keyOf(each) === key)) continue;
    if (key === "quota q" && Object.keys(foreignFields(key)).length > 0)
      expected[key] = { fields: foreignFields(key), secret: undefined };
    else delete expected[key];
    owned.delete(key);
  }
  for (const each of files) {
    expected[keyOf(each)] = { fields: { ...foreignFields(keyOf(each)), ...each.fields }, secret: each.secret };
    owned.set(keyOf(each), Object.keys(each.fields));
  }
  return expected;
}

const contents = (resources: ReadonlyMap<string, Stored>) =>
  Object.fromEntries([...resources].map(([key, { fields, secret }]) => [key, { fields, secret }]));
const retentionOf = (topic: Stored | undefined) =>
  topic ? Number(topic.fields["retention.ms"] ?? DEFAULT_RETENTION) : 0;

test("a run that is interrupted at any write can be repeated or rolled back, and touches only what it owns", async () => {
  let interruptions = 0;
  const property = fc.asyncProperty(fc.array(round, { minLength: 3, maxLength: 6 }), async (rounds) => {
    const cluster = new MemoryCluster();
    cluster.create("topic manual", { a: "1" });
    await cluster.apply([resource("topic foreign")], { owner: "theirs" });
    const owned = new Map<string, string[]>();
    let former: readonly Resource[] = [];
    for (const { files, prune, event, subject } of rounds) {
      const stored = cluster.resources.get(subject);
      if (event === "set by hand" && stored)
        cluster.resources.set(subject, { ...stored, fields: { ...stored.fields, a: "9", manual: "1" } });
      if (event === "deleted") cluster.resources.delete(subject);
      if (event === "recreated") {
        cluster.create("topic x", { b: "9" });
        owned.delete("topic x");
      }
      if (event === "records lost") for (const map of [cluster.records, owned]) map.clear();
      const before = cluster.copy();
      const expected = expectation(before, owned, files, prune);

      const cautious = before.copy();
      const losesRecords = ["topic x", "topic y"].some(
        (key) => retentionOf(expected[key]) < retentionOf(before.resources.get(key)),
      );
      const isRejected = await cautious.apply(files, { prune, consents: [] }).then(
        () => false,
        () => cautious.points === 0,
      );
      expect(isRejected).toBe(losesRecords);

      await cluster.apply(files, { prune });
      deepStrictEqual(contents(cluster.resources), expected);
      for (let stopAt = 1; stopAt <= cluster.points; stopAt++, interruptions++) {
        const repeated = before.copy();
        await expect(repeated.apply(files, { prune, stopAt })).rejects.toThrow("repeat the command");
        if (repeated.resources.has("acl allow")) expect(repeated.resources.has("acl deny")).toBe(true);
        const rolledBack = repeated.copy();
        await repeated.apply(files, { prune });
        deepStrictEqual(contents(repeated.resources), expected);
        deepStrictEqual([...repeated.records.keys()].sort(), [...cluster.records.keys()].sort());
        await repeated.apply(files, { prune, stopAt: 1 });

        await rolledBack.apply(former);
        for (const each of former) {
          const { fields, secret } = rolledBack.resources.get(keyOf(each))!;
          deepStrictEqual([{ ...fields, ...each.fields }, secret], [fields, each.secret]);
          const earlier = { ...before.resources.get(keyOf(each))?.fields, ...each.fields };
          deepStrictEqual(
            Object.keys(fields).filter((key) => !(key in earlier)),
            [],
          );
        }
      }
      former = files;
    }
  });
  await fc.assert(property, { numRuns: Number(process.env.APPLY_SEEDS ?? 5) });
  if (process.env.APPLY_SEEDS) console.log(`${interruptions} interruptions`);
}, 600_000);

test("another owner's resource is rejected, and an unconfirmed creation is never pruned", async () => {
  const cluster = new MemoryCluster();
  await expect(cluster.apply([resource("acl allow")], { stopAt: 3 })).rejects.toThrow("killed");
  cluster.create("acl allow");
  await cluster.apply([resource("topic x")]);
  expect([...cluster.resources.keys()]).toEqual(["acl allow", "topic x"]);
  await expect(cluster.apply([resource("topic x")], { owner: "theirs" })).rejects.toThrow(
    "f:1: topic x: it belongs to the owner ours",
  );
});

test.each([
  resource("sql S", { statement: "CREATE STREAM S WITH (KAFKA_TOPIC = 'x');" }),
  resource("connector c", { topics: "w, x" }),
])("a topic is not pruned while a declared $type uses it", async (user) => {
  const cluster = new MemoryCluster();
  await cluster.apply([resource("topic x"), user]);
  await expect(cluster.apply([user])).rejects.toThrow(`topic x: ${keyOf(user)} still uses it`);
});
