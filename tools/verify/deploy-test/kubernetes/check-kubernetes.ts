// The life of a release, as docs/kubernetes.md describes it.
import assert from "node:assert/strict";
import { X509Certificate } from "node:crypto";
import { once } from "node:events";
import { join } from "node:path";
import { connect } from "node:tls";
import { createAdmin } from "@moldau/client";
import { eventually } from "../../../support/cluster";
import { delay, sh } from "../../chaos/cluster/machine";
import { RELEASE, render, valuesOf } from "../chart/render";
import { check } from "../check";
import { moldauOf } from "../containers/build-image";
import { generateAndCount, produceWithSchema } from "../containers/http-services";
import { ask } from "../sandbox/http";
import { type Network, ROUTER } from "../sandbox/network";
import type { Task } from "../sandbox/sandbox";
import { clientOptions } from "./clients";
import { ControlPlane, CORE } from "./control-plane";
import { OUTSIDE } from "./helm-release";
import { underLoad } from "./load";
import { Release } from "./release";
import { ZONE } from "./routing";

export async function checkKubernetes(task: Task, network: Network): Promise<void> {
  // A hosts file has no wildcards.
  for (const name of ["", ...[1, 2, 3, 4, 401, 402].map((id) => `node-${id}.`)]) network.name(name + OUTSIDE, ROUTER);
  const release = new Release(task, network, await ControlPlane.start(task.directory));
  const step = (name: string, run: (release: Release) => Promise<string | void>) =>
    name.includes(task.step) ? check(`kubernetes: ${name}`, () => run(release)) : undefined;
  await check("kubernetes: helm install of a secured cluster", () => install(release));
  await step("each broker has a port at the load balancer, and its zone as rack", eachBrokerAnswers);
  await step("other pods reach the clients' port only", policiesHold);
  await step("renewed certificates are used without a restart", renewCertificates);
  await step("all roles roll under load", roll);
  await step("the HTTP services and the console serve users who authenticate", httpServices);
  if (task.brief) return;
  await step("a broker with a new disk holds up evictions until it is in sync", replaceDisk);
  await step("volumes grow and a broker joins, without a restart", grow);
  await step("changes that would break the cluster are refused", refusals);
  await step("each broker has a name at a TLS route", async () => {
    await release.upgrade("--set", "external.type=TLSRoute");
    return eachBrokerAnswers(release);
  });
  await step("all roles roll under load behind the TLS route", () =>
    roll(release, "--set", "gateway.connectionMaxAgeSeconds=30"),
  );
  await step("a new gateway gets clients", addGateway);
  await step("helm uninstall keeps data and password for the next installation", reinstall);
  await step("the values for a laptop", laptop);
}

async function install(release: Release): Promise<string> {
  await release.applySecrets();
  await release.upgrade("--values", join(__dirname, "values.yaml"));
  assert.match(await release.moldau("cluster", "health"), /Status: +healthy/);
  // cert-manager does not run here; it is asked for the names with which these pods work.
  for (const { metadata, spec } of (await render("tls-route")).all("Certificate").filter((each) => !each.spec.isCA)) {
    const used = new X509Certificate(release.secret(spec.secretName.slice(RELEASE.length + 1), "tls.crt"));
    const asked = [...spec.dnsNames!.map((name) => `DNS:${name}`), ...(spec.uris ?? []).map((uri) => `URI:${uri}`)];
    assert.deepEqual(asked.sort(), used.subjectAltName!.split(", ").sort(), metadata.name);
  }
  return `${release.kubelet.pods.size} pods, ${(await sh("kube-apiserver", "--version")).trim()}`;
}

/** DescribeLogDirs names no broker: only the port or the host name tells a gateway which one is meant. */
async function eachBrokerAnswers(release: Release): Promise<string> {
  const admin = createAdmin(clientOptions(release.access.outside));
  const { nodes: brokers } = await admin.describeCluster();
  assert.deepEqual(new Set(brokers.map(({ rack }) => rack)), new Set(["a", "b", "c"]));
  const name = `one-each-${brokers.length}`;
  await admin.createTopic({ name, assignments: brokers.map(({ nodeId }) => [nodeId]) });
  await eventually(async () => {
    const answers = await admin.describeLogDirs(brokers.map(({ nodeId }) => nodeId));
    const held = answers.map(({ dirs }) => dirs[0]!.replicas.find(({ topic }) => topic === name)?.partition);
    assert.deepEqual(held, [...brokers.keys()]);
  });
  await admin.close();
  return brokers.map(({ host, port }) => `${host}:${port}`).join(" ");
}

async function policiesHold(release: Release): Promise<void> {
  const { address, namespace } = await release.network.add();
  release.routing.add(address, { app: "shop" });
  const dial = (host: string, port: number) =>
    sh("nsenter", `--net=${namespace}`, "bash", "-c", `: < /dev/tcp/${host}/${port}`);
  await dial(`${RELEASE}.${ZONE}`, 9092);
  for (const port of [19092, 9644]) await assert.rejects(dial(release.pod("broker-0").address, port), /refused/);
}

async function renewCertificates(release: Release): Promise<void> {
  const before = release.secret("rest-tls", "tls.crt");
  await moldauOf(release.task.image)("cert", "renew", "--dir", release.certs);
  await release.applySecrets();
  await eventually(() => assert.notEqual(release.secret("rest-tls", "tls.crt"), before));
  const places = {
    external: { host: OUTSIDE, port: 9092 },
    internal: { host: `${RELEASE}.${ZONE}`, port: 9092 },
    registry: { host: `${RELEASE}-registry.${ZONE}`, port: 8081 },
    broker: { host: release.pod("broker-0").address, port: 9644, servername: "moldau" },
  };
  for (const [name, place] of Object.entries(places)) {
    await eventually(async () => {
      const socket = connect({ ...place, ca: release.secret("internal-tls", "ca.crt") });
      await once(socket, "secureConnect");
      const shown = socket.getPeerX509Certificate()!.serialNumber;
      socket.destroy();
      assert.equal(shown, new X509Certificate(release.secret(`${name}-tls`, "tls.crt")).serialNumber, name);
    });
  }
  assert.match(await scrape(release, "gateway-0"), /^moldau_event_loop_utilization\b/m);
}

/** As the PodMonitor tells Prometheus to. */
function scrape(release: Release, pod: string): Promise<string> {
  const [ca, cert, key] = ["ca.crt", "tls.crt", "tls.key"].map((file) => release.secret("monitor-tls", file));
  return ask(`https://${release.pod(pod).address}:9644/metrics`, { ca, cert, key, servername: "moldau" });
}

/** A new image: Kubernetes rolls all StatefulSets at the same time, each from its last pod to its first. */
function roll(release: Release, ...options: string[]): Promise<string> {
  return underLoad(release.access, async () => {
    const { events } = release.kubelet;
    const start = events.length;
    await release.upgrade("--set", `image.tag=v${start}`, ...options);
    for (const { metadata, spec } of release.plane.objects.all("StatefulSet")) {
      const pods = Array.from({ length: spec.replicas }, (_, ordinal) => `${metadata.name}-${ordinal}`).reverse();
      const seen = events.slice(start).filter((event) => event.includes(metadata.name));
      assert.deepEqual(
        seen,
        pods.flatMap((pod) => [`-${pod}`, `+${pod}`]),
      );
    }
  });
}

async function httpServices(release: Release): Promise<void> {
  const ca = release.secret("internal-tls", "ca.crt");
  const login = { ca, auth: `admin:${release.secret("admin", "password")}` };
  const [registry, rest] = [`https://${RELEASE}-registry.${ZONE}:8081`, `https://${RELEASE}-rest.${ZONE}:8082`];
  for (const url of [`${registry}/subjects`, `${rest}/topics`]) await assert.rejects(ask(url, { ca }), /: 401/);
  await release.moldau("topic", "create", "orders");
  await produceWithSchema({ rest, registry, topic: "orders" }, login);
  // One of the two has to forward the change to the other.
  for (const pod of [`${RELEASE}-registry-0`, `${RELEASE}-registry-1`]) {
    const url = `https://${pod}.${RELEASE}-registry-pods.${ZONE}:8081/subjects/${pod}/versions`;
    await ask(url, { body: { schema: '"int"' }, ...login });
  }
  for (const n of [0, 1]) {
    const urlOf = (role: string, port: number) =>
      `https://${RELEASE}-${role}-${n}.${RELEASE}-${role}-pods.${ZONE}:${port}`;
    await generateAndCount({ connect: urlOf("connect", 8083), sql: urlOf("sql", 8088) }, login);
    await ask(`${urlOf("sql", 8088)}/ksql`, {
      body: { ksql: `CREATE STREAM visits_${n} AS SELECT * FROM visits;` },
      ...login,
    });
  }
  const body = { user: "admin", password: release.secret("admin", "password") };
  await ask(`https://${release.pod("gateway-0").address}:9644/console/api/login`, { body, ca, servername: "moldau" });
}

async function replaceDisk(release: Release): Promise<void> {
  const { plane } = release;
  release.isolate("broker-2");
  await plane.call(`${CORE}/persistentvolumeclaims/data-${RELEASE}-broker-2`, { method: "DELETE" });
  await plane.evict(`${RELEASE}-broker-2`);
  await eventually(() => assert.match(release.pod("broker-2").notReady, /replicas are not in sync/));
  await assert.rejects(plane.evict(`${RELEASE}-broker-1`, "?dryRun=All"), /disruption budget/);
  release.isolate();
  await release.settled();
  await eventually(() => plane.evict(`${RELEASE}-broker-1`, "?dryRun=All"));
}

async function grow(release: Release): Promise<void> {
  const { kubelet, plane } = release;
  const start = kubelet.events.length;
  await release.upgrade("--set", "broker.replicas=4");
  await release.upgrade("--set", "controller.storage.size=150Gi");
  // The StatefulSet has made the claim of the new disk, so Helm 4 has to take its size over.
  const isHelm3 = (await sh("helm", "version", "--short")).startsWith("v3");
  await release.upgrade("--set", "broker.storage.size=150Gi", ...(isHelm3 ? [] : ["--force-conflicts"]));
  const sizes = () => plane.objects.all("PersistentVolumeClaim").map(({ spec }) => spec.resources.requests.storage);
  await eventually(() => assert.deepEqual(sizes(), Array(7).fill("150Gi")));
  await assert.rejects(release.upgrade("--set", "broker.storage.size=50Gi,image.tag=smaller"), /cannot shrink/);
  assert.deepEqual(kubelet.events.slice(start), [`+${RELEASE}-broker-3`]);
}

async function refusals(release: Release): Promise<void> {
  await assert.rejects(release.upgrade("--set", "controller.replicas=5"), /must stay 3/);
  await assert.rejects(release.upgrade("--set", "security.enabled=false,external.type=None"), /cannot change/);
  await assert.rejects(release.upgrade("--set", "security.certificates=cert-manager"), /is not installed/);
}

async function addGateway(release: Release): Promise<string> {
  const figures = await underLoad(release.access, async () => {
    await release.upgrade("--set", "gateway.replicas=3");
    await eventually(async () => {
      await delay(1_000);
      assert.match(await scrape(release, "gateway-2"), /request="Produce".*} [1-9]/);
    });
    await release.upgrade("--set", "gateway.replicas=2");
  });
  await release.moldau("kafka-cluster", "unregister", "--bootstrap-server", `${RELEASE}.${ZONE}:9092`, "--id", "2003");
  return figures;
}

async function reinstall(release: Release): Promise<void> {
  await release.uninstall();
  const grown = "broker.replicas=4,broker.storage.size=150Gi,controller.storage.size=150Gi";
  await release.upgrade("--values", join(__dirname, "values.yaml"), "--set", grown);
  assert.match(await release.moldau("consume", "orders", "--offset=beginning", "-e"), /tea/);
}

async function laptop(release: Release): Promise<void> {
  await release.uninstall();
  await release.plane.call(`${CORE}/persistentvolumeclaims`, { method: "DELETE" });
  await eventually(() => assert.equal(release.plane.objects.all("PersistentVolumeClaim").length, 0));
  await release.upgrade("--values", valuesOf("laptop"));
  assert.match(await release.moldau("cluster", "health"), /Status: +healthy/);
}
