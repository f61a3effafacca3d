// Two teams, shop and bank, keep their resources in their own namespaces.
import assert from "node:assert/strict";
import { eventually } from "../../../support/cluster";
import { NAMESPACE, RELEASE } from "../chart/render";
import { pathOf } from "../kubernetes/control-plane";
import type { Release } from "../kubernetes/release";
import { clientOf, expectStatus, namespaceOf, resource, user } from "./declarations";
import { apiRequests, eventSays, operatorMetrics, WITH_OPERATOR } from "./observe";

export async function declare(release: Release): Promise<void> {
  for (const name of ["shop", "bank", "other"]) await release.plane.apply(namespaceOf(name));
  const grants = ["shop", "bank"].map((name) => `operator.namespaces.${name}.prefixes={${name}-}`);
  await release.upgrade("--set", ["security.clientCertificates=true", ...grants].join());
  await expectStatus(
    release,
    [resource("KafkaTopic", "shop/shop-typo", { config: { "retention.mss": 1 } }), /did you mean retention.ms/],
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
  await listedPermissions(release);
}

/** With `operator.namespaces` alone, the operator cannot list Secrets, or reach another namespace. */
export async function listedPermissions(release: Release): Promise<void> {
  const headers = { authorization: `Bearer ${await release.plane.tokenOf(`${RELEASE}-operator`)}` };
  for (const path of [
    "other/secrets/any",
    "shop/secrets",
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

export async function idle(
  release: Release,
  { namespace, count }: { namespace: string; count: number },
): Promise<string> {
  if (!release.task.brief) await release.upgrade("--set", "operator.watchSecrets=true");
  const many = Array.from({ length: count }, (_, index) => {
    const name = `${namespace}-${index}`;
    const path = `${namespace}/${name}`;
    if (index < count / 10) return user(path, name, { type: index % 2 ? "tls" : "scram-sha-512" });
    if (index < (3 * count) / 10) return resource("KafkaTopic", path, { config: { "retention.ms": 86_400_000 } });
    const acls = [{ resource: { type: "group", name }, operations: ["Read"] }];
    return resource("KafkaAcl", path, { principal: `User:${namespace}-app`, acls });
  });
  await expectStatus(release, ...many);
  // Each change of the cluster begins with a record in this topic.
  const ownerships = () =>
    release.withAdmin((admin) => admin.listOffsets([{ topic: "_moldau-apply", partition: 0 }], "latest"));
  const pattern = new RegExp(
    `^moldau_operator_passes_total{loop="the namespace ${namespace}",outcome="ok"} (\\d+)`,
    "m",
  );
  const passes = async () => Number(pattern.exec(await operatorMetrics(release))![1]);
  const [first, before, start, startMs] = [
    await passes(),
    await ownerships(),
    apiRequests(release).length,
    performance.now(),
  ];
  await eventually(async () => assert((await passes()) >= first + 3, "two passes are not over"), { intervalMs: 1_000 });
  const requests = apiRequests(release).slice(start);
  // What remains is the lease, and the release's own certificates.
  const isExpected = ({ verb, objectRef }: (typeof requests)[number]) =>
    objectRef?.resource === "leases" || verb === "watch" || (verb === "get" && objectRef?.namespace === NAMESPACE);
  assert.deepEqual(
    requests.filter((each) => !isExpected(each)),
    [],
  );
  assert.deepEqual(await ownerships(), before);
  if (!release.task.brief) await release.upgrade("--set", "operator.resyncSeconds=300");
  return `${requests.length} requests in ${Math.round((performance.now() - startMs) / 1000)} s, none in a team's namespace`;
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
