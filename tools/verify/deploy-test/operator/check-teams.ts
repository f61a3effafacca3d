// A small release in a Kubernetes cluster that it shares with teams and with Strimzi.
import assert from "node:assert/strict";
import { X509Certificate } from "node:crypto";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { eventually } from "../../../support/cluster";
import { sh } from "../../chaos/cluster/machine";
import { lacksRelease } from "../../releases/releases";
import { chart, RELEASE } from "../chart/render";
import { chartOf, check } from "../check";
import { ControlPlane, pathOf } from "../kubernetes/control-plane";
import type { Of } from "../kubernetes/objects";
import { Release } from "../kubernetes/release";
import type { Network } from "../sandbox/network";
import type { Task } from "../sandbox/sandbox";
import { clientOf, expectStatus, namespaceOf, resource, secretPath, user } from "./declarations";
import { abandonedUpgrade, volumeThatCannotGrow } from "./failed-upgrades";
import { operatorMetrics } from "./observe";
import { idle, listedPermissions } from "./resources";
import { replaceDefinitions, replaceEarlierDefinition, strimziKeepsItsDefinitions } from "./strimzi";

const orders = (spec: object) => resource("KafkaTopic", "shop/shop-orders", spec);
const leftBehind = resource("KafkaTopic", "old/old-orders");

export async function checkTeams(task: Task, network: Network): Promise<void> {
  const release = new Release(task, network, await ControlPlane.start(task.directory));
  const step = (name: string, run: (release: Release) => Promise<string | void>) =>
    check(`teams: ${name}`, () => run(release));
  await step("the chart of the last release is installed, and teams declare resources", install);
  await step("helm upgrade keeps them, and a namespace that it removes is no longer ready", upgrade);
  await step("Kubernetes validates the resources, and its roles cover them", definitions);
  await step("a user's Secret follows its template, and a password that was changed by hand is restored", users);
  await step("Strimzi replaces two definitions, and the next upgrade leaves them", async () => {
    await replaceDefinitions(release);
    const selection = "operator.namespaceSelector.matchLabels.kafka=yes,operator.selected.tenant.limits.partitions=20";
    await release.upgrade("--set", selection);
    await strimziKeepsItsDefinitions(release);
  });
  await step("a labelled namespace is a tenant until it is deleted", tenant);
  await step("a namespace loses its label, and its users end with it", unlabelled);
  await step("a namespace whose tenant cannot be set up reports that", conflictingTenant);
  const count = task.brief ? 20 : 1_000;
  await step(`an idle operator makes almost no requests for ${count} resources`, () =>
    idle(release, { namespace: "shop", count }),
  );
  if (task.brief) return;
  await step("a namespace becomes a tenant and ceases to be one, without keeping permissions", changeMode);
  await step("the Job of an abandoned upgrade never acts", abandonedUpgrade);
  await step("a volume that cannot grow fails the upgrade", volumeThatCannotGrow);
  await step("Strimzi's definitions outlast further upgrades", strimziKeepsItsDefinitions);
}

/** With this checkout's image, as after an upgrade of the image alone. */
async function install(release: Release): Promise<void> {
  const previous = lacksRelease() ? undefined : await chartOf(release.task.directory);
  if (!previous) console.log(`SKIPPED the chart of the last release: ${lacksRelease()}`);
  for (const name of ["shop", "old", "other"]) await release.plane.apply(namespaceOf(name));
  const values = ["--values", join(__dirname, "teams-values.yaml"), "--set", "operator.namespaces.old.prefixes={old-}"];
  await sh("helm", "install", RELEASE, previous ?? chart, ...values);
  await release.settled();
  const config = { "retention.ms": 86_400_000 };
  await expectStatus(release, orders({ config }), user("shop/shop-app", "shop-"), leftBehind);
}

async function upgrade(release: Release): Promise<void> {
  const send = await clientOf(release, "shop/shop-app");
  const start = release.kubelet.events.length;
  await replaceEarlierDefinition(release);
  await release.upgrade();
  // The last release's chart has other replication settings, and formats no volume, so each pod may restart once.
  const restarts = release.kubelet.events.slice(start);
  assert.deepEqual(restarts, [...new Set(restarts)]);
  const values = ["--reset-values", "--values", join(__dirname, "teams-values.yaml")];
  await release.upgrade(...values);
  assert.deepEqual(release.kubelet.events.slice(start), restarts);
  await send("shop-orders");
  await listedPermissions(release);
  // The brokers' retention is longer, so this needs no consent.
  await expectStatus(release, orders({}), [leftBehind, /does not watch this namespace/]);
  const unseen = await release.plane.apply(resource("KafkaTopic", "other/orders"));
  assert.match(await release.plane.call(pathOf(unseen)), /no operator has seen/);
}

async function definitions({ plane }: Release): Promise<void> {
  await assert.rejects(plane.apply(orders({ partitons: 1 })), /partitons/);
  await assert.rejects(plane.apply(orders({ partitions: 0 })), /greater than or equal to 1/);
  await assert.rejects(plane.apply(resource("KafkaAcl", "shop/shop-acl", { acls: [] })), /principal: Required/);
  const misspelled = { typ: "deny", resource: { type: "topic", name: "shop-orders" }, operations: ["Read"] };
  const acl = await plane.apply(resource("KafkaAcl", "other/acl", { principal: "User:app", acls: [misspelled] }));
  assert.match(await plane.call(pathOf(acl)), /"typ":\s*"deny"/);
  await eventually(async () => assert.match(await plane.call("/openapi/v3/apis/moldau.dev/v1"), /Attempts of a job/));
  const allowed = async (role: string, resourceAttributes: object) => {
    const body = {
      spec: {
        user: role,
        resourceAttributes: {
          namespace: "shop",
          group: "kafka.strimzi.io",
          resource: "kafkatopics",
          ...resourceAttributes,
        },
      },
    };
    return /"allowed":\s*true/.test(await plane.call("/apis/authorization.k8s.io/v1/subjectaccessreviews", { body }));
  };
  for (const name of ["admin", "edit", "view"]) {
    const apiGroup = "rbac.authorization.k8s.io";
    await plane.apply({
      ...{ apiVersion: `${apiGroup}/v1`, kind: "RoleBinding", metadata: { name, namespace: "shop" } },
      roleRef: { apiGroup, kind: "ClusterRole", name },
      subjects: [{ apiGroup, kind: "User", name }],
    });
    const requests = [{ verb: "list" }, { verb: "create" }, { verb: "patch", subresource: "status" }];
    await eventually(async () =>
      assert.deepEqual(await Promise.all(requests.map((each) => allowed(name, each))), [true, name !== "view", false]),
    );
  }
}

async function users(release: Release): Promise<void> {
  const secretOf = (path: string) => release.plane.read<Of<"Secret">>(secretPath(path));
  const device = (labels: object) =>
    resource("KafkaUser", "shop/shop-device", {
      authentication: { type: "tls", validityDays: 30 },
      template: { secret: { metadata: { labels } } },
    });
  await expectStatus(release, device({ team: "shop", tier: "edge" }));
  await expectStatus(release, device({ team: "shop" }));
  const { metadata, data } = await secretOf("shop/shop-device");
  assert.deepEqual(metadata.labels, { team: "shop" });
  const { validFrom, validTo } = new X509Certificate(atob(data["user.crt"]!));
  assert.equal(Math.round((Date.parse(validTo) - Date.parse(validFrom)) / 86_400_000), 30);

  const send = await clientOf(release, "shop/shop-app");
  const [result] = await release.withAdmin((admin) =>
    admin.alterUserScramCredentials([{ user: "shop-app", mechanism: "SCRAM-SHA-512", password: "by hand" }]),
  );
  assert.equal(result!.error, null);
  await eventually(() => send("shop-orders"), { intervalMs: 1_000 });
  assert.match(await operatorMetrics(release), /resources{resource_namespace="shop",kind="KafkaUser",ready="True"} 2/);
}

async function tenant(release: Release): Promise<void> {
  const { plane } = release;
  const topic = resource("KafkaTopic", "bank/ledger", { partitions: 1 });
  await plane.apply(namespaceOf("bank"));
  await expectStatus(release, [topic, /give it the labels/]);
  await plane.apply(namespaceOf("bank", { kafka: "yes" }));
  await expectStatus(
    release,
    topic,
    resource("KafkaQueue", "bank/mail", { partitions: 1 }),
    user("bank/app", "led"),
    user("bank/device", "led", { type: "tls" }),
    [resource("KafkaTopic", "bank/wide", { partitions: 50 }), /partitions/],
    [resource("KafkaSchema", "bank/schema", { schema: '"int"' }), /do not serve tenants/],
  );
  const clients = [await clientOf(release, "bank/app"), await clientOf(release, "bank/device")];
  for (const send of clients) await send("ledger");
  const topics = () =>
    release.withAdmin(async (admin) =>
      (await admin.listTopics())
        .map(({ name }) => name)
        .filter((name) => name.includes("bank"))
        .sort(),
    );
  const expected = ["bank._moldau-apply", "bank.dlq.mail", "bank.ledger", "bank.mail"];
  assert.deepEqual(await topics(), expected);

  const before = await plane.read<Of<"Secret">>(secretPath("bank/app"));
  await plane.call(secretPath("bank/app"), { method: "DELETE" });
  const after = await eventually(() => plane.read<Of<"Secret">>(secretPath("bank/app")));
  assert.notEqual(after.data.password, before.data.password);
  await (
    await clientOf(release, "bank/app")
  )("ledger");

  await plane.delete(namespaceOf("bank"));
  await release.withAdmin((admin) =>
    eventually(async () => {
      assert.deepEqual(
        (await admin.describeUserScramCredentials()).filter((each) => each.user.startsWith("bank")),
        [],
      );
      const certified = (await admin.describeTenant("bank"))?.users.find(({ principal }) => principal.includes("CN="));
      assert.equal(certified?.isBlocked, true);
    }),
  );
  assert.deepEqual(await topics(), expected);
}

async function unlabelled(release: Release): Promise<void> {
  const app = user("gone/app", "orders");
  await release.plane.apply(namespaceOf("gone", { kafka: "yes" }));
  await expectStatus(release, app);
  await release.plane.apply(namespaceOf("gone", { kafka: "no" }));
  await expectStatus(release, [app, /give it the labels/]);
  await release.plane.delete(namespaceOf("gone"));
  await release.withAdmin((admin) =>
    eventually(async () =>
      assert(!(await admin.describeUserScramCredentials()).some((each) => each.user === "gone.app")),
    ),
  );
}

async function changeMode(release: Release): Promise<void> {
  // With --reuse-values, Helm would merge each grant into the former one.
  const values = join(release.task.directory, "values.yaml");
  writeFileSync(values, await sh("helm", "get", "values", RELEASE, "--output=yaml"));
  async function expectPrincipal(grant: object, principal: string): Promise<void> {
    await release.upgrade(
      "--reset-values",
      "--values",
      values,
      "--set-json",
      `operator.namespaces.moved=${JSON.stringify(grant)}`,
    );
    await expectStatus(release, user("moved/moved-app", "moved-"));
    await release.withAdmin((admin) =>
      eventually(async () => {
        const principals = (await admin.describeAcls()).map((acl) => acl.principal);
        assert.deepEqual(
          principals.filter((each) => each.includes("moved")),
          [principal],
        );
      }),
    );
  }
  await release.plane.apply(namespaceOf("moved"));
  await expectPrincipal({ prefixes: ["moved-"] }, "User:moved-app");
  await expectPrincipal({ tenant: true }, "User:moved.moved-app");
  await expectPrincipal({ prefixes: ["moved-"] }, "User:moved-app");
}

async function conflictingTenant(release: Release): Promise<void> {
  const topic = resource("KafkaTopic", "billing/invoices");
  await release.withAdmin((admin) => admin.createTenant("billing", { prefix: "fin-" }));
  await release.plane.apply(namespaceOf("billing"));
  await expectStatus(release, [topic, /give it the labels/]);
  await release.plane.apply(namespaceOf("billing", { kafka: "yes" }));
  await expectStatus(release, [topic, /prefix cannot change/]);
  // The operator would repeat the attempt, and report each one.
  await release.plane.apply(namespaceOf("billing", { kafka: "no" }));
  await expectStatus(release, [topic, /give it the labels/]);
}
