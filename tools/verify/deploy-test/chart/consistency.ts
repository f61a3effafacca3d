// What schemas cannot see: whether the objects of a render fit each other, and the configuration that the product reads from them.
import assert from "node:assert/strict";
import { parseProperties } from "@moldau/base";
import { type Config, loadConfig } from "@moldau/config";
import { parseListeners, parseVoters } from "@moldau/host";
import {
  allowedPorts,
  type Labels,
  type Objects,
  type PodSpec,
  portOf,
  type Selector,
  selects,
} from "../kubernetes/objects";

interface Pod {
  readonly name: string;
  readonly labels: Labels;
  readonly spec: PodSpec;
  /** Undefined for the HTTP services. */
  readonly config: Config | undefined;
}

/** @throws AssertionError, ConfigError */
export function checkConsistency(objects: Objects): void {
  const pods = podsOf(objects);
  const selected = (selector: Selector) => {
    const found = pods.filter(({ labels }) => selects(selector, labels));
    assert(found.length > 0, `${JSON.stringify(selector)} selects no pod`);
    return found;
  };
  const others = [...objects.all("Job"), ...objects.all("Deployment")].map(({ spec }) => spec.template.metadata.labels);
  for (const { spec } of objects.all("NetworkPolicy"))
    if (!others.some((labels) => selects(spec.podSelector, labels))) selected(spec.podSelector);
  for (const { spec } of objects.all("HorizontalPodAutoscaler"))
    assert(objects.named("StatefulSet", spec.scaleTargetRef.name));
  for (const { spec } of objects.all("StatefulSet")) assert(objects.named("Service", spec.serviceName));
  for (const { spec } of objects.all("PodMonitor")) {
    for (const pod of selected(spec.selector)) assert(portOf(pod.spec, spec.podMetricsEndpoints[0].port));
  }
  for (const { metadata, spec } of objects.all("Service")) {
    for (const pod of selected({ matchLabels: spec.selector })) {
      for (const { targetPort } of spec.ports ?? []) {
        const port = portOf(pod.spec, targetPort)!;
        assert(openPorts(pod, pods).includes(port), `${metadata.name}: ${pod.name} does not listen at ${targetPort}`);
        const from = targetPort === "rpc" ? pod.labels : { kafka: "client" };
        assert(reaches(objects, from, pod, port), `${metadata.name}: a policy closes ${targetPort}`);
      }
    }
  }
  for (const pod of pods) checkPod(objects, pod, pods);
  checkNodes(objects, pods);
}

function podsOf(objects: Objects): Pod[] {
  return objects.all("StatefulSet").flatMap(({ metadata, spec: { replicas = 1, template } }) =>
    Array.from({ length: replicas }, (_, ordinal) => {
      const name = `${metadata.name}-${ordinal}`;
      const text = objects.named("ConfigMap", metadata.name)?.data["server.properties"];
      const overrides = new Map(parseProperties(text ?? "").map(({ key, value }) => [key, value]));
      const env = Object.fromEntries(
        template.spec.containers[0].env.map((each) => [
          each.name,
          each.value ??
            (each.name === "POD_NAME" ? name : /KEY/.test(each.name) ? "a value from a Secret" : "192.0.2.9"),
        ]),
      );
      return {
        name,
        labels: { ...template.metadata.labels, "statefulset.kubernetes.io/pod-name": name },
        spec: template.spec,
        config: text === undefined ? undefined : loadConfig({ overrides, env, hostName: name, strict: true }),
      };
    }),
  );
}

/** The ports at which the pod's program listens, by its own configuration. */
function openPorts({ config, spec }: Pod, pods: readonly Pod[]): number[] {
  const portIn = (address: string) => Number(address.split(":").pop());
  if (config === undefined) return spec.containers[0].args.filter((arg) => arg.startsWith("--listen=")).map(portIn);
  const listed = pods.filter((pod) => ["broker", "coordinator"].includes(pod.spec.containers[0].name));
  const ports = parseListeners("listeners", config.list("listeners")).flatMap(({ name, port }) =>
    name === "RPC" || config.list("moldau.advertise.map").includes(`${name}:sni`)
      ? [port]
      : [port, ...listed.map((pod) => port + pod.config!.number("node.id"))],
  );
  return [...ports, portIn(config.string("moldau.admin.listener"))];
}

function reaches(objects: Objects, from: Labels, to: Pod, port: number): boolean {
  return allowedPorts(objects, { from, to: to.labels }).some(([first, last]) => first <= port && port <= last);
}

function checkPod(objects: Objects, pod: Pod, pods: readonly Pod[]): void {
  const { name, labels, spec, config } = pod;
  const { startupProbe, livenessProbe, readinessProbe, lifecycle, ports } = spec.containers[0];
  const open = openPorts(pod, pods);
  for (const { httpGet } of [startupProbe, livenessProbe, readinessProbe]) {
    assert(open.includes(portOf(spec, httpGet.port)!), `${name} does not listen for ${httpGet.path}`);
  }
  const known = objects.all("Service").flatMap((service) => service.spec.ports?.map((each) => each.targetPort) ?? []);
  known.push(...ports.map(({ containerPort }) => containerPort));
  for (const port of open) assert(known.includes(port), `no Service leads to port ${port} of ${name}`);
  const budgets = objects.all("PodDisruptionBudget").filter((budget) => selects(budget.spec.selector, labels));
  assert.equal(budgets.length, 1, `${name} needs exactly one budget`);
  const stopMs = (config?.number("moldau.shutdown.timeout.ms") ?? 0) + 1000 * (lifecycle?.preStop.sleep.seconds ?? 0);
  assert(stopMs <= 1000 * spec.terminationGracePeriodSeconds, `${name} would be killed during its stop`);
  const issued = objects.all("Certificate").map((certificate) => certificate.spec.secretName);
  for (const { configMap, secret } of spec.volumes ?? []) {
    if (configMap) assert(objects.named("ConfigMap", configMap.name), `${name} lacks ${configMap.name}`);
    if (secret === undefined || issued.length === 0) continue;
    assert(
      issued.includes(secret.secretName) || objects.named("Secret", secret.secretName),
      `${name} lacks ${secret.secretName}`,
    );
  }
}

function checkNodes(objects: Objects, pods: readonly Pod[]): void {
  const nodes = pods.filter(({ config }) => config !== undefined);
  const withId = nodes.filter(({ config }) => config!.string("moldau.gateway.pool") === "");
  const names = new Map(withId.map(({ name, config }) => [config!.number("node.id"), name]));
  assert.equal(names.size, withId.length, "two pods have one node id");
  for (const node of nodes) {
    for (const { id, host } of parseVoters(node.config!.list("controller.quorum.voters"))) {
      const service = objects.named("Service", host.split(".")[0]!);
      assert.equal(service?.spec.selector["statefulset.kubernetes.io/pod-name"], names.get(id) ?? "a controller");
    }
    const rpc = portOf(node.spec, "rpc")!;
    for (const other of nodes)
      assert(reaches(objects, other.labels, node, rpc), `${other.name} cannot call ${node.name}`);
    if (objects.all("NetworkPolicy").length === 0) continue;
    for (const port of [rpc, portOf(node.spec, "admin")!]) {
      assert(!reaches(objects, { kafka: "client" }, node, port), `clients reach port ${port} of ${node.name}`);
    }
  }
}
