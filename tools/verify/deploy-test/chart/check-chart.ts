// The checks that need no running cluster.
import assert from "node:assert/strict";
import { execFileSync, spawnSync } from "node:child_process";
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { check, describeUnless } from "../../../support/suites";
import { sh } from "../../chaos/cluster/machine";
import { missing, root } from "../check";
import type { Manifest, Objects } from "../kubernetes/objects";
import { checkConsistency } from "./consistency";
import { goldenOf } from "./golden";
import { chart, NAMESPACE, RELEASE, render, supported, valuesOf } from "./render";

/** Values, and what their refusal has to say. */
const refused: Record<string, RegExp> = {
  "image.repository=": /build the image/,
  "broker.replica=4": /replica/,
  "controller.replicas=2": /controller.replicas/,
  "broker.memory=4GB": /broker.memory/,
  "config.listeners=x": /chooses listeners itself/,
  "external.type=LoadBalancer": /external.host is not set/,
  "external.type=TLSRoute,external.host=a.example": /a Gateway in external.parentRefs/,
  "external.type=LoadBalancer,external.host=a.example,security.enabled=false": /without logins/,
  "external.proxyProtocolFrom={10.0.0.1}": /set external.type/,
  "tieredStorage.url=s3://kafka/prod": /a restore would lack all users/,
  "tieredStorage.restore=true": /bucket in tieredStorage.url/,
  "external.pool=batch": /not one of gatewayPools/,
  "gatewayPools.batch.preStopSeconds=60": /gatewayPools.batch.gracePeriodSeconds must be/,
  "gatewayPools.a.servicePerPod=true,gatewayPools.a-1.cpu=1": /name of the pool a-1/,
  "security.certificates=operator": /needs operator.enabled/,
  "security.clientCertificates=true": /needs security.enabled and operator.enabled/,
  "operator.namespaces.a.prefixes={shop},operator.namespaces.b.prefixes={shop-eu}": /overlaps the prefix shop of a/,
  "operator.namespaces.a.prefixes={d}": /overlaps the prefix dlq/,
  "operator.namespaces.a.sql=true": /needs prefixes, or tenant/,
  "operator.namespaces.a.tenant=true,operator.namespaces.a.sql=true": /cannot have connectors or sql/,
  "operator.selected.tenant=true": /namespaceSelector, which is not set/,
  "pods.cpuLimit=500m": /limit below the request/,
  "broker.podPatch.containers=1": /podPatch/,
  "broker.podPatch.spec.affinity.$patch=merge": /is not supported/,
  "sql.enabled=true,sql.storage.className=fast": /needs a size/,
  "gateway.preStopSeconds=60": /at least 5 more/,
  "pods.env[0].name=UV_THREADPOOL_SIZE,pods.env[0].value=8": /UV_THREADPOOL_SIZE in quotes/,
};

export function checkChart(work: string, { update }: { update: boolean }): void {
  const cases = readdirSync(join(__dirname, "cases")).map((file) => basename(file, ".yaml"));
  const renders = new Map<string, Objects>();
  check("lint and render", async () => {
    for (const name of cases) {
      const values = ["--values", valuesOf(name), "--set", "security.certificates=secrets"];
      await sh("helm", "lint", "--strict", "--kube-version", supported[0], chart, ...values);
      renders.set(name, await render(name));
    }
    const { version } = JSON.parse(readFileSync(join(root, "package.json"), "utf8")) as { version: string };
    assert(
      readFileSync(join(chart, "Chart.yaml"), "utf8").includes(`appVersion: ${version}\n`),
      `appVersion is not ${version}`,
    );
    return cases.join(", ");
  });
  check("golden renders", async () => {
    for (const name of cases) {
      const file = join(__dirname, "goldens", `${name}.txt`);
      const golden = goldenOf(renders.get(name)!, name === "default" ? undefined : renders.get("default"));
      if (update) writeFileSync(file, golden);
      if (golden === readFileSync(file, "utf8")) continue;
      assert.fail(
        `${spawnSync("diff", ["-u", file, "-"], { input: golden }).stdout}If this is meant, run with --update.`,
      );
    }
  });
  check("selectors, ports, policies and configuration fit", async () => renders.forEach(checkConsistency));
  check("Services prefer the client's zone where Kubernetes can", async () => {
    for (const [version, value] of Object.entries({ "1.31": "PreferClose", [supported[1]]: "PreferSameZone" })) {
      const services = (await render("load-balancer", "--kube-version", version)).all("Service");
      assert.equal(
        services.filter(({ spec }) => "trafficDistribution" in spec && spec.trafficDistribution === value).length,
        2,
      );
    }
  });
  check("with servicePerPod, each gateway that the autoscaler may add has a Service and a certificate", async () => {
    const values = "gatewayPools.partners.servicePerPod=true,gatewayPools.partners.autoscaling.maxReplicas=5";
    const objects = await render("pools", "--set", values);
    const pods = objects
      .all("Service")
      .flatMap(({ metadata: { name } }) => /(gateway|partners)-\d+$/.exec(name)?.[0] ?? []);
    assert.deepEqual(
      pods,
      [0, 1, 2, 3, 4].map((ordinal) => `partners-${ordinal}`),
    );
    assert(
      objects.named("Certificate", `${RELEASE}-wildcard`)!.spec.dnsNames!.includes(`*.${NAMESPACE}.svc.cluster.local`),
    );
  });
  check("the operator changes no pod template, and has its defaults with the values of an earlier chart", async () => {
    const adopted = await render("default", "--set", "operator.enabled=true");
    const templates = (objects: Objects) => objects.all("StatefulSet").map(({ spec }) => spec.template);
    assert.deepEqual(templates(adopted), templates(renders.get("default")!));
    const unset = ["cpu", "memory", "patienceSeconds", "resyncSeconds", "egress"].map((key) => `operator.${key}=null`);
    assert.equal(goldenOf(await render("default", "--set", ["operator.enabled=true", ...unset].join()), adopted), "");
  });
  check("wrong values are refused", async () => {
    for (const [values, message] of Object.entries(refused)) {
      const said = await render("default", "--set", values).then(() => "accepted", String);
      assert.match(said.replace(values, ""), message);
    }
    const rounded = join(work, "rounded.yaml");
    writeFileSync(rounded, "config: { log.retention.ms: 9223372036854775807 }");
    await assert.rejects(render("default", "--values", rounded), /rounds the value of log.retention.ms/);
  });
  describeUnless(missing("kubernetes-validate"))("kubernetes-validate", () => {
    check(`strict validation for Kubernetes ${supported.join(" and ")}`, async () => {
      const isBuiltIn = ({ apiVersion }: Manifest) => !/^(cert-manager|gateway|monitoring)\./.test(apiVersion);
      const manifests = [...renders.values()].flatMap((objects) => objects.list().filter(isBuiltIn));
      const distinct = [...new Set(manifests.map((manifest) => JSON.stringify(manifest)))];
      const file = join(work, "manifests.yaml");
      writeFileSync(file, distinct.join("\n---\n"));
      const versions = supported.flatMap((version) => ["-k", version]);
      execFileSync("kubernetes-validate", ["--strict", "--quiet", ...versions, file], { stdio: "inherit" });
      return `${distinct.length} objects`;
    });
  });
}
