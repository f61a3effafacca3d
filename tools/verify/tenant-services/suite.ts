// npm run verify -- tenant-services: two tenants use the cluster's registry, REST proxy and console.
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { type Admin, createAdmin, createConsumer, createProducer } from "@moldau/client";
import { callerOf, eventually, freePort } from "@moldau/e2e-support";
import { createRegistryClient, type RegistryClient } from "@moldau/serdes";
import { launcher, Program } from "../../support/cluster";
import { argumentsOf, check, describeUnless } from "../../support/suites";
import { drivers, prepare, runDriver } from "../conformance/services/serializers/drivers";
import type { Task } from "../conformance/services/serializers/job";
import { orderDescriptors, orders } from "../conformance/services/serializers/orders";
import { throughTopic } from "../conformance/services/serializers/serializers";
import { findChromium, Tester } from "../console-test/browser";
import { PASSWORD, type SecuredCluster, startSecuredCluster } from "../tenant-administration/secured-cluster";

argumentsOf(
  `Two tenants use one schema registry with Confluent's serializers, the REST proxy and the console.

Examples:
  npm run verify -- tenant-services
  npm run verify -- tenant-services --only console`,
  {},
);

const TENANTS = ["shop", "bank"] as const;
type Tenant = (typeof TENANTS)[number];

let cluster: SecuredCluster;
let root: Admin;
let registryAddress: string;
let sqlAddress: string;
let connectAddress: string;
const programs: Program[] = [];
const registries = new Map<Tenant, RegistryClient>();

const registryOf = (tenant: Tenant): RegistryClient => registries.get(tenant)!;
const urlFor = (tenant: Tenant) => `http://${tenant}:${encodeURIComponent(PASSWORD)}@${registryAddress}`;
const basic = (tenant: Tenant) => `Basic ${btoa(`${tenant}:${PASSWORD}`)}`;
const recordOf = (field: string) =>
  JSON.stringify({ type: "record", name: "Note", fields: [{ name: field, type: "string" }] });

function startService(user: string, ...args: string[]): Program {
  const program = Program.node([launcher, ...args, "--command-config", cluster.fileOf(user)]);
  programs.push(program);
  return program;
}

beforeAll(async () => {
  [registryAddress, sqlAddress] = [`127.0.0.1:${await freePort()}`, `127.0.0.1:${await freePort()}`];
  connectAddress = `127.0.0.1:${await freePort()}`;
  const ownServices = `moldau.console.tenant.urls=shop:sql=http://${sqlAddress},shop:connect=http://${connectAddress}`;
  cluster = await startSecuredCluster("--serve-tenants", "--no-sql", "--no-connect", "-o", ownServices);
  root = createAdmin(cluster.root);
  for (const name of TENANTS) {
    await root.createTenant(name);
    await root.assignTenantUser(name, `User:${name}`, { admin: true });
    await root.alterUserScramCredentials([{ user: name, mechanism: "SCRAM-SHA-512", password: PASSWORD }]);
    registries.set(name, createRegistryClient({ url: `http://${registryAddress}`, auth: { header: basic(name) } }));
  }
  // The serializers use a second node. The node of moldau up starts with its first request, and so becomes the follower.
  const node = startService("admin", "registry", "--serve-tenants", "--listen", registryAddress);
  for (const name of TENANTS) {
    const configure = () => registryOf(name).request("PUT", "/config", { normalize: true });
    await eventually(configure, { timeoutMs: 60_000 }).catch((cause: unknown) => {
      throw new Error(node.output, { cause });
    });
  }
  // New ids follow the highest one, so they must not follow those of the owner that a test imports.
  await importSchema("bank", 2_100_000_000);
});

afterAll(async () => {
  for (const registry of registries.values()) registry.close();
  await Promise.all(programs.map((program) => program.stop()));
  await root.close();
  await cluster.stop();
});

async function share(topic: string, name: string) {
  const offer = { owner: "shop", topic, reader: "bank" };
  await root.offerTopic(offer);
  await root.acceptTopicOffer({ name, ...offer });
  return offer;
}

/** Reads the first record of a topic as the tenant. */
async function firstRecord(tenant: Tenant, topic: string): Promise<Pick<Task, "topic" | "bytes" | "header">> {
  await using consumer = createConsumer(cluster.clientOf(tenant));
  await consumer.assign([{ topic, partition: 0, offset: "earliest" }]);
  const [record] = await consumer.poll(60_000);
  const [bytes, header] = [record!.value, record!.headers[0]?.value].map(
    (each) => each && Buffer.from(each).toString("base64"),
  );
  return { topic, bytes: bytes!, header };
}

/** Gives the tenant another schema under the id of a record, as its own registry could have done. */
async function collideWith(tenant: Tenant, bytes: string): Promise<void> {
  const id = Buffer.from(bytes, "base64").readInt32BE(1);
  const own = await registryOf(tenant).request<{ id: number }[]>("GET", "/schemas?shared=false");
  if (!own.some((each) => each.id === id)) await importSchema(tenant, id);
}

async function importSchema(tenant: Tenant, id: number): Promise<void> {
  const registry = registryOf(tenant);
  const subject = `imported${id}-value`;
  await registry.request("PUT", `/mode/${subject}`, { mode: "IMPORT" });
  await registry.request("POST", `/subjects/${subject}/versions`, { id, schema: recordOf("wrong") });
}

for (const driver of drivers.filter(({ name }) => name === "python" || name === "javascript")) {
  check(`${driver.maker} in two tenants, and across a shared topic`, async () => {
    assert.equal(await prepare(driver, true), undefined);
    const descriptors = orderDescriptors();
    const run = (tenant: Tenant, tasks: Task[]) => runDriver(driver, { url: urlFor(tenant), descriptors, tasks });
    const read = async (tenant: Tenant, tasks: readonly Task[]) => {
      const outcomes = await run(
        tenant,
        tasks.map((task) => ({ ...task, value: undefined })),
      );
      assert.deepEqual(
        outcomes,
        tasks.map(({ value }) => ({ value })),
      );
    };
    const written = new Map<Tenant, Task[]>();
    for (const tenant of TENANTS) {
      const examples = await orders(registryOf(tenant));
      const tasks = [false, true].flatMap((inHeader) =>
        examples.map((each) => ({ ...each, inHeader, topic: `${driver.name}-${each.schema.schemaType}-${inHeader}` })),
      );
      const outcomes = await run(tenant, tasks);
      const stored: Task[] = [];
      for (const [i, task] of tasks.entries()) {
        assert.equal(outcomes[i]!.error, undefined);
        const outcome = await throughTopic(cluster.clientOf(tenant), { ...task, ...outcomes[i] });
        assert.equal(outcome.error, undefined);
        stored.push({ ...task, ...outcome });
      }
      await read(tenant, stored);
      written.set(tenant, stored);
    }

    const [ofShop] = written.get("shop")!;
    const [foreign] = await run("bank", [{ ...ofShop!, value: undefined }]);
    assert.notDeepEqual(foreign!.value, ofShop!.value);
    await using producer = createProducer(cluster.clientOf("bank"));
    await assert.rejects(
      producer.send({ topic: ofShop!.topic, value: Buffer.from(ofShop!.bytes!, "base64") }),
      /schema/,
    );

    const shared: Task[] = [];
    for (const task of written.get("shop")!) {
      await share(task.topic, `from-shop-${task.topic}`);
      shared.push({ ...task, ...(await firstRecord("bank", `from-shop-${task.topic}`)) });
      if (!task.inHeader) await collideWith("bank", task.bytes!);
    }
    await read("bank", [...written.get("bank")!, ...shared]);
    for (const { topic } of written.get("shop")!) await root.revokeTopicOffer({ owner: "shop", topic, reader: "bank" });
    const [revoked] = await run("bank", [{ ...shared[0]!, value: undefined }]);
    assert.match(revoked!.error ?? "", /does not offer/);
    return `${2 * shared.length} records were validated and read in their tenants, and ${shared.length} by the other one`;
  });
}

/** Each tenant writes a record to the topic through the REST proxy, with a field that has the tenant's name. */
async function writeNotes(topic: string): Promise<void> {
  const rest = await cluster.service("rest");
  for (const tenant of TENANTS) {
    await root.createTopic({ name: `${tenant}.${topic}`, configs: { "moldau.value.schema.validation": "true" } });
    const headers = { authorization: basic(tenant), "content-type": "application/vnd.kafka.avro.v2+json" };
    const body = { value_schema: recordOf(tenant), records: [{ value: { [tenant]: `written by ${tenant}` } }] };
    const { status, text } = await rest(`POST /topics/${topic}`, body, headers);
    assert(status === 200 && text.includes('"offset":0'), text);
  }
}

test("the REST proxy registers schemas in the caller's tenant", async () => {
  await writeNotes("memos");
  for (const tenant of TENANTS)
    assert.equal((await registryOf(tenant).version("memos-value")).schema, recordOf(tenant));
});

test("health takes the registry in a tenant's group for the cluster's", async () => {
  await registryOf("shop").request("PUT", "/config", { normalize: true });
  await using shop = createAdmin(cluster.clientOf("shop"));
  assert.equal((await shop.describeGroups(["schema-registry"]))[0]!.members.length, 1);
  for (const admin of [root, shop]) {
    const { findings } = (await admin.describePipeline())!;
    assert.deepEqual(
      findings.filter(({ id }) => id === "service-unreported"),
      [],
    );
  }
});

test("the REST proxy decodes a shared topic with its owner's schema, until the offer is revoked", async () => {
  await writeNotes("letters");
  const offer = await share("letters", "shop-letters");
  await collideWith("bank", (await firstRecord("bank", "shop-letters")).bytes!);
  const rest = await cluster.service("rest");
  const headers = { authorization: basic("bank"), "content-type": "application/vnd.kafka.v2+json" };
  const instance = "/consumers/readers/instances/one";
  await rest("POST /consumers/readers", { name: "one", format: "avro", "auto.offset.reset": "earliest" }, headers);
  const partitions = ["letters", "shop-letters"].map((topic) => ({ topic, partition: 0 }));
  assert.equal((await rest(`POST ${instance}/assignments`, { partitions }, headers)).status, 204);
  const read = () =>
    rest(`GET ${instance}/records`, undefined, {
      authorization: basic("bank"),
      accept: "application/vnd.kafka.avro.v2+json",
    });
  const values: Record<string, unknown> = {};
  await eventually(async () => {
    const { status, text } = await read();
    assert.equal(status, 200, text);
    for (const { topic, value } of JSON.parse(text) as { topic: string; value: unknown }[]) values[topic] = value;
    assert.deepEqual(values, { letters: { bank: "written by bank" }, "shop-letters": { shop: "written by shop" } });
  });
  await root.revokeTopicOffer(offer);
  await eventually(async () => assert.equal((await read()).status, 403));
  await rest(`DELETE ${instance}`, undefined, headers);
});

describeUnless(!findChromium() && "chromium is not on PATH")("the console", () => {
  let tester: Tester;
  let site: { url: string };
  beforeAll(async () => {
    tester = await Tester.launch(findChromium()!, undefined);
    site = { url: `${cluster.adminUrl}/console/` };
  });
  afterAll(() => tester.close());

  const shown = () => tester.page.locator("main").innerText();
  async function openAs(user: string, path: string): Promise<void> {
    await tester.open(site, path);
    await tester.page.evaluate("localStorage.clear()");
    await tester.open(site, path);
    await tester.fill({ user, password: PASSWORD });
    await tester.page.keyboard.press("Enter");
  }

  test("shows each tenant its own schemas, records and SQL server", async () => {
    await writeNotes("notes");
    const offer = await share("notes", "shop-notes");
    const sql = startService(
      "shop",
      "sql",
      "server",
      "--listen",
      sqlAddress,
      "--state-dir",
      join(cluster.data, "shop-sql"),
    );
    await tester.check("a reader sees its own subjects and records, and those of a shared topic", async () => {
      await openAs("bank", "schemas");
      await tester.sees("notes-value");
      await tester.open(site, "topics/notes");
      await tester.sees("written by bank");
      await tester.open(site, "topics/shop-notes");
      await tester.sees(/"shop": ?"written by shop"/);
      await tester.open(site, "schemas/shop-notes-value");
      await tester.sees("Schema id");
      assert.match(await shown(), /"shop"/);
      await tester.open(site, "sql");
      await tester.sees("moldau.console.tenant.urls");
    });
    await tester.check("after the revocation it sees neither", async () => {
      await root.revokeTopicOffer(offer);
      await tester.open(site, "tenants/offers");
      await tester.sees("revoked", tester.rows.filter({ hasText: "shop-notes" }));
      await tester.open(site, "schemas/shop-notes-value");
      await tester.sees("does not offer");
      assert.doesNotMatch(await shown(), /"shop"/);
      await tester.open(site, "topics/shop-notes");
      assert.doesNotMatch(await shown(), /written by/);
    });
    await tester.check("the owner sees nothing of the reader, and queries its own SQL server", async () => {
      await eventually(() => assert.match(sql.output, /ready/), { timeoutMs: 60_000 });
      await openAs("shop", "schemas/notes-value");
      await tester.sees("Schema id");
      assert.doesNotMatch(await shown(), /bank/);
      await tester.open(site, "sql");
      await tester.page.getByLabel("SQL script").fill("SHOW TOPICS;");
      await tester.press("Run");
      await tester.sees("notes", tester.rows);
    });
  });

  test("shows a tenant its own Connect worker", async () => {
    const file = join(cluster.data, "worker.properties");
    const topics = ["config", "offset", "status"].map((each) => `${each}.storage.topic=connect-${each}\n`);
    writeFileSync(file, `group.id=connect\n${topics.join("")}`);
    startService("shop", "connect", "worker", file, "--listen", connectAddress);
    const config = { "connector.class": "Datagen", "kafka.topic": "views", quickstart: "pageviews", iterations: "1" };
    await eventually(
      async () => {
        const { status, text } = await callerOf(`http://${connectAddress}`)(
          "PUT /connectors/shop-views/config",
          config,
          { authorization: basic("shop") },
        );
        assert(status < 300, text);
      },
      { timeoutMs: 60_000 },
    );
    await tester.check("the team sees its connector, and the other team does not", async () => {
      await openAs("shop", "connectors");
      await tester.sees("shop-views", tester.rows);
      await openAs("bank", "connectors");
      await tester.sees("moldau.console.tenant.urls");
      assert.doesNotMatch(await shown(), /shop-views/);
    });
  });

  test("shows the use beside each limit", async () => {
    const limits = {
      partitions: 901,
      storedBytes: 2 ** 30,
      groups: 902,
      transactionalIds: 903,
      users: 904,
      acls: 905,
      connections: 906,
    };
    await root.alterTenant("shop", limits);
    await root.alterUserScramCredentials([{ user: "shop.app", mechanism: "SCRAM-SHA-512", password: PASSWORD }]);
    await using producer = createProducer(cluster.clientOf("shop"));
    await producer.send({ topic: "log", value: "stored" });
    await eventually(async () => {
      const { usage } = (await root.describeTenant("shop"))!;
      // The transactional ids are those of the Connect worker and of its source.
      assert(
        usage?.storedBytes && usage.connections && usage.groups && usage.transactionalIds === 2,
        JSON.stringify(usage),
      );
    });
    const { usage } = (await root.describeTenant("shop"))!;
    const rows = {
      "--max-partitions": `${usage!.partitions} 901`,
      "--max-stored-bytes": "[1-9][\\d.]* \\w*B 1 GiB",
      "--max-groups": `${usage!.groups} 902`,
      "--max-transactional-ids": "2 903",
      "--max-users": "2 904",
      "--max-acls": "0 905",
      "--max-connections": "[1-9]\\d* 906",
    };
    for (const user of ["shop", "shop.app"]) {
      await tester.check(`${user} sees those of its tenant only`, async () => {
        await openAs(user, "tenants");
        await tester.sees("--max-acls", tester.rows);
        const text = (await tester.rows.allInnerTexts()).join(" ").replace(/\s+/g, " ");
        for (const [option, figures] of Object.entries(rows)) assert.match(text, new RegExp(`${option} ${figures} `));
        assert.doesNotMatch(text, /bank/);
        await tester.look("tenants");
      });
    }
  });
});
