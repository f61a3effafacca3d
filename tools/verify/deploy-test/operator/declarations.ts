// What a team does with kubectl, and what its applications do with a Secret.
import assert from "node:assert/strict";
import { type ClientOptions, createProducer, optionsFromProperties } from "@moldau/client";
import { eventually } from "../../../support/cluster";
import { RELEASE } from "../chart/render";
import { type Addressable, pathOf } from "../kubernetes/control-plane";
import type { HelmRelease } from "../kubernetes/helm-release";
import type { Of } from "../kubernetes/objects";

type Stored = {
  metadata: { generation: number };
  status?: { observedGeneration: number; conditions: [{ message?: string }] };
};

export const namespaceOf = (name: string, labels = {}) => ({
  apiVersion: "v1",
  kind: "Namespace",
  metadata: { name, labels },
});

/** `path` is NAMESPACE/NAME. */
export function resource(kind: string, path: string, spec: object = {}, allow?: string) {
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

export function user(path: string, topic: string, authentication: object = { type: "scram-sha-512" }) {
  const acls = [{ resource: { type: "topic", name: topic, patternType: "prefix" }, operations: ["Write"] }];
  return resource("KafkaUser", path, { authentication, authorization: { type: "simple", acls } });
}

/** Applies the resources, and waits until each is ready or has the given problem. */
export async function expectStatus(
  { plane }: HelmRelease,
  ...cases: (Addressable | [Addressable, RegExp])[]
): Promise<void> {
  const pairs = cases.map((each) => (Array.isArray(each) ? each : ([each, /^ready$/] as const)));
  for (const [object] of pairs) await plane.apply(object);
  for (const [object, expected] of pairs) {
    await eventually(async () => {
      const { metadata, status } = await plane.read<Stored>(pathOf(object));
      assert.equal(status?.observedGeneration, metadata.generation, pathOf(object));
      assert.match(
        status.conditions[0].message ?? "ready",
        expected,
        `${pathOf(object)}: ${status.conditions[0].message}`,
      );
    });
  }
}

export const secretPath = (path: string): string => `/api/v1/namespaces/${path.replace("/", "/secrets/")}`;

/** A client has nothing but the user's Secret. */
export async function clientOf({ plane }: HelmRelease, path: string): Promise<(topic: string) => Promise<unknown>> {
  const { data } = await plane.read<Of<"Secret">>(secretPath(path));
  const options = (await optionsFromProperties(atob(data["client.properties"]!))) as ClientOptions;
  return (topic) => {
    const producer = createProducer(options);
    return producer.send({ topic, value: `from ${path}` }).finally(() => producer.close().catch(() => undefined));
  };
}
