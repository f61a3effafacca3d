// A model test. Seeded edits of files and of the cluster; each run is interrupted before and after each of its writes.
import { deepStrictEqual } from "node:assert";
import * as fc from "fast-check";
import type { Driver, Target } from "./cluster/driver";
import type { Plan } from "./planner/plan";
import {
  type Consent,
  keyOf,
  type Ownership,
  type Resource,
  RESOURCE_TYPES,
  type ResourceType,
} from "./planner/resource";
import { Failures } from "./problems";
import { checkChanges, executeChanges, planChanges } from "./reconcile";

type Stored = { fields: Record<string, string>; id?: string; origin?: string; revision?: string; secret?: string };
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
    {
      owner = "ours",
      prune = true,
      exact = false,
      prunesRewritten = false,
      isOwnerShared = false,
      keepGoing = false,
      stopAt = Infinity,
      consents = ["data-loss"] as Consent[],
    } = {},
  ): Promise<Plan> {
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
      list: async () =>
        [...this.resources.keys()].flatMap((key) => (key.startsWith(`${type} `) ? key.slice(type.length + 1) : [])),
      async check({ declared }) {
        if (declared?.fields.invalid) throw new Error("rejected");
      },
      read: async (name) => {
        const found = this.resources.get(`${type} ${name}`);
        return (
          found && {
            fields: found.fields,
            id: found.id,
            origin: found.origin,
            revision: found.revision,
            inherited: { "retention.ms": DEFAULT_RETENTION },
            hidesSecret: type === "user",
          }
        );
      },
      write: ({ name, action, differences, declared }) =>
        write(() => {
          const key = `${type} ${name}`;
          if (action === "create") this.create(key, declared!.implied);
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
    const failures = keepGoing ? new Failures() : undefined;
    const plan = await planChanges(files, target, {
      owner,
      prune,
      exact,
      prunesRewritten,
      isOwnerShared,
      warn,
      failures,
    });
    await checkChanges(plan, target, consents, failures);
    await executeChanges(plan, target, { warn, failures });
    return plan;
  }
}

function resource(key: string, fields: Stored["fields"] = {}, secret?: string): Resource {
  const [type, name] = key.split(/ (.*)/) as [ResourceType, string];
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
  const property = fc.property(fc.array(round, { minLength: 3, maxLength: 6 }), async (rounds) => {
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

const deadLettersIn = (topic: string) => ({ "errors.deadletterqueue.topic.name": topic });

test.each([
  ["dlq.mail", resource("queue mail")],
  ["failed", resource("queue mail")],
  ["failed", resource("group mail", deadLettersIn("failed"))],
])("the dead-letter topic %s is not pruned while another owner uses it (%#)", async (topic, user) => {
  const cluster = new MemoryCluster();
  await cluster.apply([resource(`topic ${topic}`), resource("topic other")], { owner: "a" });
  await cluster.apply([user], { owner: "b" });
  cluster.create("group mail", deadLettersIn(topic));
  await expect(cluster.apply([], { owner: "a" })).rejects.toThrow(
    `topic ${topic}: ${keyOf(user)} of the owner b still uses it`,
  );
  await cluster.apply([resource(`topic ${topic}`)], { owner: "a" });
  expect(cluster.resources.has("topic other")).toBe(false);
  await cluster.apply([], { owner: "b" });
  await cluster.apply([], { owner: "a" });
  expect(cluster.resources.has(`topic ${topic}`)).toBe(false);
});

test("a queue's dead-letter topic is pruned only once the files name another one", async () => {
  const cluster = new MemoryCluster();
  const queue = resource("queue mail");
  await cluster.apply([resource("topic dlq.mail"), queue]);
  await expect(cluster.apply([queue])).rejects.toThrow("topic dlq.mail: queue mail still uses it");
  await cluster.apply([queue, resource("group mail", deadLettersIn("failed"))]);
  expect(cluster.resources.has("topic dlq.mail")).toBe(false);
});

const ACCESS = [
  "user ada (SCRAM-SHA-256)",
  "acl allow User:ada read topic literal x *",
  "acl deny User:ada write topic literal y *",
];
const ofAda = (each: Resource): Resource => ({ ...each, document: "KafkaUser ada" });
const fileSet = fc
  .tuple(
    round.map(({ files }) => files.map((each) => (each.name === "y" ? { ...each, implied: { b: "1" } } : each))),
    value.map((secret) => ofAda(resource("user ada (SCRAM-SHA-512)", {}, secret))),
    fc.subarray(ACCESS).map((keys) => keys.map((key) => ofAda(resource(key)))),
  )
  .map((parts) => parts.flat());

test("A and then B equals B in an empty cluster, or the plan names each difference and --exact removes it", async () => {
  const edits = fc.array(fc.tuple(fc.constantFrom("topic x", "topic y", "connector c"), settings(1)), { maxLength: 3 });
  const additions = fc.subarray([...ACCESS, "quota user ada"]);
  const property = fc.property(fileSet, edits, additions, fileSet, async (first, edited, added, second) => {
    const [used, fresh] = [new MemoryCluster(), new MemoryCluster()];
    for (const each of [used, fresh]) each.create("acl allow User:bob read topic literal other *");
    await fresh.apply(second);
    await used.apply(first);
    for (const [key, fields] of edited) Object.assign(used.resources.get(key)?.fields ?? {}, fields);
    for (const key of added) used.create(key, key.startsWith("quota") ? { rate: "1" } : {});
    const exact = used.copy();

    const { extras } = await used.apply(second);
    const [actual, expected] = [contents(used.resources), contents(fresh.resources)];
    const differing = Object.keys({ ...actual, ...expected }).flatMap((key) => {
      const [has, wants] = [actual[key], expected[key]];
      if (!has || !wants || has.secret !== wants.secret) return key;
      return Object.keys({ ...has.fields, ...wants.fields }).flatMap((field) =>
        has.fields[field] === wants.fields[field] ? [] : `${key} ${field}`,
      );
    });
    const named = extras.flatMap((each) =>
      each.differences.length > 0 ? each.differences.map(({ key }) => `${keyOf(each)} ${key}`) : keyOf(each),
    );
    expect(named.sort()).toEqual(differing.sort());

    await exact.apply(second, { exact: true });
    deepStrictEqual(contents(exact.resources), expected);
    expect(await exact.apply(second)).toMatchObject({ changes: [], extras: [] });
  });
  await fc.assert(property, { numRuns: Number(process.env.APPLY_SEEDS ?? 100) });
});

test("--exact spares the permissions of other owners, and those on a topic without declared ACLs", async () => {
  const cluster = new MemoryCluster();
  const acl = (user: string, topic: string) => `acl allow User:${user} read topic literal ${topic} *`;
  await cluster.apply([resource(acl("ada", "z"))], { owner: "theirs" });
  for (const topic of ["x", "y"]) cluster.create(acl("bob", topic));
  const { changes } = await cluster.apply(
    [resource("topic x"), resource("topic y"), ofAda(resource(acl("ada", "x")))],
    { exact: true },
  );
  expect(changes.filter(({ action }) => action === "delete").map(keyOf)).toEqual([acl("bob", "x")]);
});

test("a query that was recreated by hand is not pruned", async () => {
  const cluster = new MemoryCluster();
  const files = ["sql A", "sql B"].map((key) => resource(key, { statement: "" }));
  for (const each of files) cluster.resources.set(keyOf(each), { fields: each.fields, origin: "1" });
  await cluster.apply(files);
  cluster.resources.get("sql B")!.origin = "2";
  await cluster.apply([]);
  expect([...cluster.resources.keys()]).toEqual(["sql B"]);
});

test("a recreated connector is spared until it is applied again", async () => {
  const cluster = new MemoryCluster();
  const files = ["connector a", "connector b"].map((key) => resource(key));
  for (const each of files) cluster.resources.set(keyOf(each), { fields: {}, revision: "1" });
  await cluster.apply(files);
  cluster.resources.get("connector b")!.revision = "2";
  const pruned = async (prunesRewritten = false) =>
    (await cluster.copy().apply([], { prunesRewritten })).changes.map(
      ({ action, name, warning }) => `${action} ${name}${warning ? "!" : ""}`,
    );
  expect(await pruned()).toEqual(["forget b!", "delete a"]);
  expect(await pruned(true)).toEqual(["delete b", "delete a"]);
  await cluster.apply(files);
  expect(await pruned()).toEqual(["delete b", "delete a"]);
});

test("files without an owner do not prune those of another folder", async () => {
  const cluster = new MemoryCluster();
  await cluster.apply([resource("user shop")], { isOwnerShared: true });
  await expect(cluster.apply([resource("user bank")], { isOwnerShared: true })).rejects.toThrow("--owner");
  expect([...cluster.resources.keys()]).toEqual(["user shop"]);
});

test("with --keep-going, an invalid resource stops only deletions and what may depend on it", async () => {
  const cluster = new MemoryCluster();
  await cluster.apply([resource("topic old")]);
  const files = [
    ...["topic x", "acl deny"].map((key) => resource(key, { invalid: "1" })),
    ...["topic y", "queue x", "acl allow"].map((key) => resource(key)),
    ...["x", "y"].map((topics) => resource(`connector ${topics}`, { topics })),
  ];
  await expect(cluster.apply(files, { keepGoing: true })).rejects.toThrow(
    /topic x: rejected[^]*queue x: skipped because of topic x/,
  );
  expect([...cluster.resources.keys()]).toEqual(["topic old", "topic y", "connector y"]);
});
