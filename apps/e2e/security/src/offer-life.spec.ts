// Offers of topics and their aliases in files, backups and mirrors, and their revocation.
import { execFile } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { KafkaError } from "@moldau/base";
import {
  type Admin,
  createAdmin,
  createConsumer,
  createProducer,
  createWorker,
  RejectedJobError,
} from "@moldau/client";
import { eventually, until } from "@moldau/e2e-support";
import { offerStatesOf } from "@moldau/extensions";
import { startCluster } from "@moldau/testkit";

jest.setTimeout(180_000);

const launcher = join(__dirname, "../../../cli/bin/moldau.cjs");
const folder = mkdtempSync(join(tmpdir(), "moldau-offer-life-"));
afterAll(() => rmSync(folder, { recursive: true }));

const USERS = { root: "root-secret", shop: "shop-secret", billing: "billing-secret" };
type User = keyof typeof USERS;
const ORDERS = { owner: "shop", topic: "orders", reader: "billing" };

const document = (kind: string, name: string, spec: string) =>
  `---\napiVersion: moldau/v1\nkind: ${kind}\nmetadata: { name: ${name} }\nspec: ${spec}\n`;
const TENANTS = ["shop", "billing"]
  .map((name) => document("KafkaTenant", name, `{ users: [{ name: ${name}, admin: true }] }`))
  .join("");
const TOPICS = ["shop.orders", "rates"].map((name) => document("KafkaTopic", name, "{ partitions: 1 }")).join("");
const PLATFORM = [
  document("KafkaTopicAlias", "sales", "{ tenant: billing, owner: shop, topic: orders }"),
  document("KafkaTopicAlias", "rates", "{ tenant: billing, topic: rates }"),
  document("KafkaTopicOffer", "orders", "{ owner: shop, readers: [billing] }"),
  document("KafkaTopicOffer", "rates", "{ readers: [billing, shop] }"),
  TOPICS,
  TENANTS,
].join("");

const loginOf = (user: User) => ({
  "security.protocol": "SASL_PLAINTEXT",
  "sasl.mechanism": "SCRAM-SHA-512",
  "sasl.jaas.config": `ScramLoginModule required username="${user}" password="${USERS[user]}";`,
});

async function startSite() {
  const cluster = await startCluster({
    sasl: { users: USERS },
    config: {
      "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
      "super.users": "User:root;User:admin",
      "moldau.mirror.sync.interval.ms": "100",
    },
  });
  const { bootstrap } = cluster;
  const clientOf = (username: User) =>
    ({ bootstrap, sasl: { mechanism: "SCRAM-SHA-512", username, password: USERS[username] } }) as const;
  const admins = new Map<User, Admin>();
  const as = (user: User) => admins.get(user) ?? admins.set(user, createAdmin(clientOf(user))).get(user)!;

  /** Resolves with the exit status and all output. */
  function moldau(user: User, line: string): Promise<string> {
    const lines = Object.entries(loginOf(user)).map(([key, value]) => `${key}=${value}\n`);
    writeFileSync(join(folder, "client.properties"), lines.join(""));
    const args = [launcher, ...line.split(" "), "--command-config", "client.properties"];
    const options = { cwd: folder, env: { MOLDAU_BOOTSTRAP: bootstrap.join() } };
    return new Promise((resolve) =>
      execFile(process.execPath, args, options, (error, out, err) => resolve(`${error?.code ?? 0} ${out}${err}`)),
    );
  }
  return {
    bootstrap,
    clientOf,
    as,
    moldau,
    apply(user: User, text: string, flags = "") {
      writeFileSync(join(folder, "files.yaml"), text);
      return moldau(user, `apply -f files.yaml --yes${flags}`);
    },
    async states() {
      const states = offerStatesOf(await as("root").listTenants());
      return states.map(({ topic, reader, name = "-", state }) => `${topic} ${reader} ${name} ${state}`);
    },
    async produce(topic: string, value: string) {
      await using producer = createProducer(clientOf("root"));
      await producer.send({ topic, value });
    },
    async read(user: User, topic: string) {
      const { records } = await as(user).readRecords({ topic, partition: 0, offset: 0 }, { bytesMax: 1e5 });
      return Array.from(records, ({ value }) => String(value));
    },
    async [Symbol.asyncDispose]() {
      await Promise.all(Array.from(admins.values(), (admin) => admin.close()));
      await cluster.stop();
    },
  };
}

const ALL = ["rates billing rates accepted", "rates shop - offered", "orders billing sales accepted"];

it("applies, compares, exports and prunes the platform's offers", async () => {
  await using site = await startSite();
  expect(await site.apply("root", PLATFORM)).toMatch(
    /^0 [^]*\+ offer shop\/orders to billing[^]*\+ alias billing\/sales/,
  );
  expect(await site.states()).toEqual(ALL);
  await site.as("shop").revokeTopicOffer(ORDERS);
  expect(await site.moldau("root", "diff -f files.yaml")).toMatch(/^1 [^]*\+ offer shop\/orders to billing/);

  const exported = await site.moldau("root", "export tenants topics offers aliases");
  await using copy = await startSite();
  expect(await copy.apply("root", exported.slice("0 ".length))).toMatch(/^0 /);
  expect(await copy.states()).toEqual([ALL[0], ALL[1], "orders billing sales revoked"]);

  expect(await site.apply("root", TOPICS + TENANTS, " --owner default --prune")).toMatch(/^0 /);
  expect(await site.states()).toEqual([]);
});

it("lets each tenant apply, back up and restore its own side", async () => {
  await using site = await startSite();
  await site.apply("root", TENANTS);
  const alias = document("KafkaTopicAlias", "sales", "{ owner: shop, topic: orders }");
  expect(await site.apply("billing", alias)).toMatch(/^[^0] [^]*not offered/);
  const offer = document("KafkaTopicOffer", "orders", "{ readers: [billing] }");
  expect(await site.apply("shop", offer + document("KafkaTopic", "orders", "{}"))).toMatch(/^0 /);
  expect(await site.apply("billing", alias)).toMatch(/^0 /);
  await site.produce("shop.orders", "tea");
  expect(await site.read("billing", "sales")).toEqual(["tea"]);
  expect(await site.moldau("shop", "backup of-shop")).toMatch(/^0 /);
  expect(await site.moldau("billing", "backup of-billing")).toMatch(/^0 [^]*offered topics are left out: sales/);

  await using restored = await startSite();
  await restored.apply("root", TENANTS);
  expect(await restored.moldau("shop", "restore of-shop")).toMatch(/^0 /);
  expect(await restored.moldau("billing", "restore of-billing")).toMatch(/^0 /);
  expect(await restored.read("billing", "sales")).toEqual(["tea"]);
});

it("stops the reader's application after the reader's own restore, which has no offsets for the alias", async () => {
  await using site = await startSite();
  await site.apply("root", PLATFORM);
  const billing = site.as("billing");
  for (const name of ["sums-n-repartition", "sums-n-changelog"]) await billing.createTopic({ name });
  await site.produce("billing.sums-n-changelog", "1");
  const offsets = ["sales", "sums-n-repartition"].map((topic) => ({ topic, partition: 0, offset: 0 }));
  await billing.commitOffsets("sums", offsets);
  expect(await site.moldau("billing", "backup of-reader")).toMatch(/^0 /);
  await billing.deleteGroup("sums");
  for (const name of ["sums-n-repartition", "sums-n-changelog"]) await billing.deleteTopic(name);
  expect(await site.moldau("billing", "restore of-reader")).toMatch(
    /^0 [^]*application sums is stopped, because .* without its offsets in sales/,
  );
  expect(await site.moldau("billing", "cluster health")).toMatch(/tenants cannot see the free space/);
});

it("sends the dead letters of a reader's queue only to a topic of the reader", async () => {
  await using site = await startSite();
  await site.apply("root", PLATFORM);
  const queue = await site.as("billing").createQueue({ name: "sales" });
  await site.as("billing").createTopic({ name: "again" });
  await site.produce("shop.orders", "tea");
  const done = new AbortController();
  const worker = createWorker({
    ...site.clientOf("billing"),
    ...queue,
    signal: done.signal,
    onFailure: () => done.abort(),
  });
  await worker.run(() => Promise.reject(new RejectedJobError("no tea")));
  await eventually(async () => expect(await site.read("billing", "dlq.sales")).toEqual(["tea"]));
  expect(await site.moldau("billing", "group redrive sales --execute")).toMatch(/^1 [^]*records to another one/);
  expect(await site.moldau("billing", "group redrive sales --execute --to again")).toMatch(/^0 /);
  expect(await site.read("billing", "again")).toEqual(["tea"]);
});

it("restores them with the readers' offsets, and follows them with a mirror", async () => {
  await using origin = await startSite();
  await origin.apply("root", PLATFORM);
  await origin.produce("shop.orders", "tea");
  await origin.as("billing").commitOffsets("ledger", [{ topic: "sales", partition: 0, offset: 1 }]);
  expect(await origin.moldau("root", "backup whole")).toMatch(/^0 /);
  {
    await using restored = await startSite();
    expect(await restored.moldau("root", "restore whole")).toMatch(/^0 /);
    expect(await restored.states()).toEqual(ALL);
    expect(await restored.as("billing").committedOffsets("ledger")).toMatchObject([{ topic: "sales", offset: 1 }]);
  }

  await using standby = await startSite();
  const source = { bootstrap: [...origin.bootstrap], properties: loginOf("root") };
  await standby
    .as("root")
    .mirror({ action: "create", name: "m", source, options: { topics: ["*"], schemaTopic: null } });
  await eventually(async () => expect(await standby.states()).toEqual(ALL));
  await eventually(async () => expect(await standby.read("billing", "sales")).toEqual(["tea"]));
  await origin.as("shop").revokeTopicOffer(ORDERS);
  await origin.as("billing").removeTopicAlias({ reader: "billing", name: "rates" });
  await eventually(async () => expect(await standby.states()).toEqual(await origin.states()));
  await expect(standby.read("billing", "sales")).rejects.toMatchObject({ code: KafkaError.TOPIC_AUTHORIZATION_FAILED });
});

it("denies a fetch that was waiting when the offer was revoked", async () => {
  await using site = await startSite();
  await site.apply("root", PLATFORM);
  await using consumer = createConsumer({ ...site.clientOf("billing"), maxWaitMs: 20_000 });
  await consumer.assign([{ topic: "sales", partition: 0, offset: 0 }]);
  await site.produce("shop.orders", "tea");
  await until(async () => (await consumer.poll(100)).length > 0);
  expect(await consumer.poll(200)).toEqual([]);
  await site.as("shop").revokeTopicOffer(ORDERS);
  await site.produce("shop.orders", "secret");
  await expect(consumer.poll(30_000)).rejects.toMatchObject({ code: KafkaError.TOPIC_AUTHORIZATION_FAILED });
});
