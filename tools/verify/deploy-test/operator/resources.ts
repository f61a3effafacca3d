// Two teams, shop and bank, keep their resources in their own namespaces.
import assert from "node:assert/strict";
import { type ClientOptions, createProducer, optionsFromProperties } from "@moldau/client";
import { eventually } from "../../../support/cluster";
import { NAMESPACE, RELEASE } from "../chart/render";
import { type Addressable, pathOf } from "../kubernetes/control-plane";
import type { Of } from "../kubernetes/objects";
import type { Release } from "../kubernetes/release";
import { apiRequests, eventSays, WITH_OPERATOR } from "./observe";

type Stored = {
  metadata: { generation: number };
  status?: { observedGeneration: number; conditions: [{ message?: string }] };
};

const namespaceOf = (name: string) => ({ apiVersion: "v1", kind: "Namespace", metadata: { name } });

/** `path` is NAMESPACE/NAME. */
function resource(kind: string, path: string, spec: object = {}, allow?: string) {
  const [namespace, name] = path.split("/") as [string, string];
  const apiVersion = /Topic|User|Connector/.test(kind) ? "kafka.strimzi.io/v1beta2" : "moldau.dev/v1";
  const annotations = allow ? { "moldau.dev/allow": allow } : {};
  return {
    apiVersion,
    kind,
    metadata: { name, namespace, labels: { "strimzi.io/cluster": RELEASE }, annotations },
    spec,
  };
}

function user(path: string, topic: string, authentication: object = { type: "scram-sha-512" }) {
  const acls = [{ resource: { type: "topic", name: topic, patternType: "prefix" }, operations: ["Write"] }];
  return resource("KafkaUser", path, { authentication, authorization: { type: "simple", acls } });
}

/** Applies the resources, and waits until each is ready or has the given problem. */
async function expectStatus({ plane }: Release, ...cases: (Addressable | [Addressable, RegExp])[]): Promise<void> {
  const pairs = cases.map((each) => (Array.isArray(each) ? each : ([each, /^ready$/] as const)));
  for (const [object] of pairs) await plane.apply(object);
  for (const [object, expected] of pairs) {
    await eventually(async () => {
      const { metadata, status } = await plane.read<Stored>(pathOf(object));
      assert.equal(status?.observedGeneration, metadata.generation, pathOf(object));
      assert.match(status.conditions[0].message ?? "ready", expected);
    });
  }
}

/** A client has nothing but the user's Secret. */
async function clientOf({ plane }: Release, path: string): Promise<(topic: string) => Promise<unknown>> {
  const { data } = await plane.read<Of<"Secret">>(`/api/v1/namespaces/${path.replace("/", "/secrets/")}`);
  const options = (await optionsFromProperties(atob(data["client.properties"]!))) as ClientOptions;
  return (topic) => {
    const producer = createProducer(options);
    return producer.send({ topic, value: `from ${path}` }).finally(() => producer.close().catch(() => undefined));
  };
}

export async function declare(release: Release): Promise<void> {
  for (const name of ["shop", "bank", "other"]) await release.plane.apply(namespaceOf(name));
  const grants = ["shop", "bank"].map((name) => `operator.namespaces.${name}.prefixes={${name}-}`);
  await release.upgrade("--set", ["security.clientCertificates=true", ...grants].join());
  await expectStatus(
    release,
    [resource("KafkaTopic", "shop/shop-typo", { partitons: 1 }), /did you mean partitions/],
    [resource("KafkaTopic", "shop/shop-wide", { replicas: 9 }), /replication factor/i],
    resource("KafkaTopic", "shop/shop-orders", { partitions: 1 }),
    resource("KafkaTopic", "shop/shop-scratch", {}, "deletion"),
    resource("KafkaQueue", "shop/shop-mail", { partitions: 1 }),
    resource("KafkaTopic", "bank/bank-ledger"),
    user("shop/shop-app", "shop-"),
    user("shop/shop-device", "shop-", { type: "tls" }),
    user("bank/bank-app", "bank-"),
    // An ACL for the operator's own user must not block the revocations when the namespace is deleted.
    resource("KafkaAcl", "shop/for-admin", {
      principal: "User:admin",
      acls: [{ resource: { type: "topic", name: "shop-orders" }, operations: ["Describe"] }],
    }),
  );
  for (const name of ["shop/shop-app", "shop/shop-device"]) await (await clientOf(release, name))("shop-orders");
  await expectStatus(release, [resource("KafkaTopic", "shop/shop-orders", { partitions: 2 }), /allow: key-remap/]);
  await expectStatus(release, resource("KafkaTopic", "shop/shop-orders", { partitions: 2 }, "key-remap"));
}

export async function isolation(release: Release): Promise<void> {
  const withPassword = (name: string, valueFrom: object) =>
    user(`shop/${name}`, "shop-", { type: "scram-sha-512", password: { valueFrom } });
  await expectStatus(
    release,
    [resource("KafkaTopic", "shop/shop-alias", { topicName: "bank-ledger" }, "deletion"), /outside this namespace/],
    [user("shop/shop-reader", "bank-"), /outside this namespace/],
    [user("shop/bank-app", "shop-", { type: "tls" }), /outside this namespace/],
    [withPassword("shop-a", { secretKeyRef: { name: "bank-app", key: "password" } }), /has no Secret bank-app/],
    [
      withPassword("shop-b", { secretKeyRef: { name: "../../bank/secrets/bank-app", key: "password" } }),
      /not a valid name/,
    ],
    [withPassword("shop-c", { file: "/etc/moldau/client/password" }), /must come from a secretKeyRef/],
    [resource("KafkaSql", "shop/shop-copy", { sql: "" }), /needs sql: true/],
  );
  await assert.rejects((await clientOf(release, "shop/shop-app"))("bank-ledger"), /authoriz/i);
  const headers = { authorization: `Bearer ${await release.plane.tokenOf(`${RELEASE}-operator`)}` };
  for (const path of [
    "other/secrets/any",
    "bank/secrets",
    `${NAMESPACE}/secrets/sh.helm.release.v1.${RELEASE}.v1`,
    "shop/pods",
  ])
    await assert.rejects(release.plane.call(`/api/v1/namespaces/${path}`, { headers }), /: 403/);
}

export async function deletion(release: Release): Promise<void> {
  const { plane } = release;
  const clients = [await clientOf(release, "shop/shop-app"), await clientOf(release, "shop/shop-device")];
  await plane.delete(namespaceOf("shop"));
  await eventually(() => assert.rejects(plane.call(pathOf(namespaceOf("shop"))), /: 404/));
  await release.withAdmin((admin) =>
    eventually(async () => {
      const names = (await admin.listTopics()).map(({ name }) => name).filter((name) => /^(shop|bank)-/.test(name));
      assert.deepEqual(names.sort(), ["bank-ledger", "shop-mail", "shop-orders"]);
    }),
  );
  for (const send of clients) await eventually(() => assert.rejects(send("shop-orders"), /authenticat|authoriz/i));
  await plane.apply(namespaceOf("shop"));
  await eventSays(release, /shop: the operator's Role is missing/);
  await release.upgrade();
  await expectStatus(release, resource("KafkaTopic", "shop/shop-orders", { partitions: 2 }));
  assert.match(await release.moldau("consume", "shop-orders", "--offset=beginning", "-e"), /from shop\/shop-device/);
}

export async function idle(release: Release): Promise<string> {
  const many = Array.from({ length: 1_000 }, (_, index) => {
    const name = `bank-${index}`;
    if (index < 100) return user(`bank/${name}`, name, { type: index % 2 ? "tls" : "scram-sha-512" });
    if (index < 300) return resource("KafkaTopic", `bank/${name}`, { config: { "retention.ms": 86_400_000 } });
    const acls = [{ resource: { type: "group", name }, operations: ["Read"] }];
    return resource("KafkaAcl", `bank/${name}`, { principal: "User:bank-app", acls });
  });
  await expectStatus(release, ...many);
  // Each change of the cluster begins with a record in this topic.
  const ownerships = () =>
    release.withAdmin((admin) => admin.listOffsets([{ topic: "_moldau-apply", partition: 0 }], "latest"));
  const [before, start] = [await ownerships(), apiRequests(release).length];
  const requests = await eventually(
    () => {
      const since = apiRequests(release).slice(start);
      assert(since.filter(({ objectRef }) => objectRef?.name === "bank-0").length > 2, "two passes are not over");
      return since;
    },
    { intervalMs: 2_000 },
  );
  assert.deepEqual(
    requests.filter(({ verb, objectRef }) => !/get|list/.test(verb) && objectRef?.resource !== "leases"),
    [],
  );
  assert.deepEqual(await ownerships(), before);
  await release.upgrade("--set", "operator.resyncSeconds=300");
  return `${requests.length} requests, and no write except the lease's`;
}

/** For a release with the registry, SQL and Connect. */
export async function servicesAsResources(release: Release): Promise<void> {
  await release.plane.apply(namespaceOf("data"));
  const grant = { data: { prefixes: ["data-"], connectors: true, sql: true } };
  await release.upgrade("--set", WITH_OPERATOR, "--set-json", `operator.namespaces=${JSON.stringify(grant)}`);
  const config = { "kafka.topic": "data-views", quickstart: "pageviews", iterations: 5 };
  await expectStatus(
    release,
    [resource("KafkaSql", "data/typo", { sql: "CREATE STREEM a;" }), /STREEM/],
    resource("KafkaTopic", "data/data-views"),
    resource("KafkaSchema", "data/data-other-value", { schema: '"int"' }),
    resource("KafkaSql", "data/views", {
      sql: "CREATE STREAM data_views (userid STRING) WITH (KAFKA_TOPIC='data-views', VALUE_FORMAT='JSON');",
    }),
    resource("KafkaConnector", "data/data-source", { class: "DatagenConnector", config }),
  );
  await eventually(async () =>
    assert.match(await release.moldau("consume", "data-views", "--offset=beginning", "-e"), /userid/),
  );
}
