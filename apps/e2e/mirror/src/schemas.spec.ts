// The target has a leader and a follower of the registry, with authentication. They run before the mirror exists.
import type { NewMirror } from "@moldau/extensions";
import { type Admin, createAdmin, createProducer } from "@moldau/client";
import { type Ask, callerOf, eventually, story, until, useStallFreeTime } from "@moldau/e2e-support";
import { type RunningRegistry, startRegistry } from "@moldau/schema-registry";
import { startCluster, type TestCluster } from "@moldau/testkit";

useStallFreeTime();

let source: TestCluster, target: TestCluster;
let admin: Admin;
let mirror: NewMirror;
let there: Ask;
const registries: RunningRegistry[] = [];
const nodes: Ask[] = [];

beforeAll(async () => {
  const config = { "moldau.mirror.sync.interval.ms": "100", "group.min.session.timeout.ms": "1000" };
  [source, target] = await Promise.all([startCluster({ registry: true }), startCluster({ config, sasl: true })]);
  there = callerOf(source.registryUrl!);
  admin = createAdmin(target.client);
  mirror = { name: "old", source: { bootstrap: [...source.bootstrap] } };
  const { client } = target;
  for (const isEligible of [true, false]) {
    const timing = { heartbeatIntervalMs: 100, sessionTimeoutMs: 3_000 };
    const registry = await startRegistry({ client, host: "127.0.0.1", port: 0, isEligible, ...timing });
    registries.push(registry);
    nodes.push(callerOf(registry.url, { auth: `admin:${client.sasl!.password}` }));
  }
});

afterAll(async () => {
  await Promise.all([admin?.close(), ...registries.map((registry) => registry.close())]);
  await Promise.all([source?.stop(), target?.stop()]);
});

const register = (node: Ask, subject: string, type: string) =>
  node(`POST /subjects/${subject}/versions`, { schema: `"${type}"` });

async function expectSchemas(types: Record<number, string>): Promise<void> {
  for (const node of nodes) {
    await eventually(async () => {
      const { body } = await node<{ id: number; schema: string }[]>("GET /schemas");
      expect(Object.fromEntries(body.map(({ id, schema }) => [id, JSON.parse(schema)]))).toEqual(types);
    });
  }
}

async function schemaNotes(more?: Partial<NewMirror>) {
  const { preview } = await admin.mirror({ action: "preview", ...mirror, ...more });
  return preview!.notes.filter(({ kind }) => kind === "schema").map(({ level, message }) => `${level}: ${message}`);
}

const step = story("the schemas of a mirror, from its creation to a failback");

step("does not replace a topic that has schemas", async () => {
  await there("PUT /mode", { mode: "IMPORT" });
  await there("POST /subjects/orders-value/versions", { schema: '"int"', id: 41, version: 1 });
  await there("PUT /mode", { mode: "READWRITE" });
  expect((await register(nodes[1]!, "own-value", "bytes")).body).toMatchObject({ id: 1 });
  expect(await schemaNotes()).toEqual([expect.stringMatching(/^problem: .* has schemas.*--no-schemas/)]);
  await expect(admin.mirror({ action: "create", ...mirror })).rejects.toThrow("has schemas");
  expect(await schemaNotes({ options: { schemaTopic: null } })).toEqual([]);
  await nodes[0]!("DELETE /subjects/own-value");
  await nodes[0]!("DELETE /subjects/own-value?permanent=true");
  await nodes[0]!("PUT /config", { compatibility: "NONE" });
  expect(await schemaNotes()).toEqual([expect.stringMatching(/^info: .* has no schemas, and is replaced/)]);
});

step("serves the source's schemas with their ids, and forgets its own settings", async () => {
  await admin.mirror({ action: "create", ...mirror });
  await expectSchemas({ 41: "int" });
  expect((await register(there, "payments-value", "long")).body).toMatchObject({ id: 42 });
  await expectSchemas({ 41: "int", 42: "long" });
  for (const node of nodes) expect((await node("GET /config")).body).toEqual((await there("GET /config")).body);
});

step("lets serializers register a known schema, and explains why it rejects a change", async () => {
  for (const node of nodes) {
    expect((await register(node, "orders-value", "int")).body).toMatchObject({ id: 41 });
    for (const { status, text } of [await register(node, "new", "string"), await node("DELETE /subjects/orders-value")])
      expect([status, text]).toEqual([422, expect.stringContaining("read-only, because a mirror copies _schemas")]);
  }
});

step("starts empty when the mirror is deleted with its topics, and follows another mirror", async () => {
  await admin.mirror({ action: "delete", name: "old", deletesTopics: true });
  await expectSchemas({});
  await eventually(async () => expect((await register(nodes[1]!, "own", "bytes")).body).toMatchObject({ id: 1 }));
  await nodes[0]!("DELETE /subjects/own");
  await nodes[0]!("DELETE /subjects/own?permanent=true");
  await admin.mirror({ action: "create", ...mirror });
  await expectSchemas({ 41: "int", 42: "long" });
});

step("validates records with the copied schemas after the promotion, and continues with the next id", async () => {
  await admin.mirror({ action: "promote", name: "old", quietMs: 0 });
  await until(async () => (await admin.mirror({ action: "describe" })).mirrors[0]!.phase === "promoted");
  await eventually(async () => expect((await register(nodes[1]!, "new", "string")).body).toMatchObject({ id: 43 }));
  await expectSchemas({ 41: "int", 42: "long", 43: "string" });
  await target.createTopics({ orders: { configs: { "confluent.value.schema.validation": "true" } } });
  await using producer = createProducer(target.client);
  const send = (id: number) => producer.send({ topic: "orders", value: Uint8Array.of(0, 0, 0, 0, id, 2) });
  await expect(send(41)).resolves.toMatchObject({ offset: 0 });
  await expect(send(1)).rejects.toThrow(/schema/);
});

step("lets a failback replace the former source's schemas only if this cluster has taken them over", async () => {
  await using former = createAdmin(source.client);
  const { mechanism, username, password } = target.client.sasl!;
  const properties = {
    "security.protocol": "SASL_PLAINTEXT",
    "sasl.mechanism": mechanism,
    "sasl.username": username,
    "sasl.password": password,
  };
  const back = { name: "back", source: { bootstrap: [...target.bootstrap], properties }, isFailback: true };
  const problems = async () =>
    (await former.mirror({ action: "preview", ...back })).preview!.notes.filter(({ level }) => level === "problem");
  await eventually(async () => expect(await problems()).toEqual([]));
  await admin.mirror({ action: "delete", name: "old" });
  await eventually(async () => expect(await problems()).toMatchObject([{ kind: "schema", subject: "_schemas" }]));
});
