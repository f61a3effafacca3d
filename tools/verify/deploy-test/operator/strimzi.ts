// What installing Strimzi after Moldau does to the definitions that both have.
import assert from "node:assert/strict";
import { type Addressable, pathOf } from "../kubernetes/control-plane";
import type { Release } from "../kubernetes/release";

const DESCRIPTION = "Strimzi's definition";
const OPEN = { type: "object", "x-kubernetes-preserve-unknown-fields": true };

const [applied, replaced, replacedEarlier] = ["KafkaTopic", "KafkaUser", "KafkaConnector"].map((kind) => {
  const plural = `${kind.toLowerCase()}s`;
  const schema = {
    openAPIV3Schema: { type: "object", description: DESCRIPTION, properties: { spec: OPEN, status: OPEN } },
  };
  const versions = ["v1", "v1beta2"].map((name) => ({
    name,
    served: true,
    storage: name === "v1beta2",
    subresources: { status: {} },
    schema,
  }));
  return {
    apiVersion: "apiextensions.k8s.io/v1",
    kind: "CustomResourceDefinition",
    metadata: { name: `${plural}.kafka.strimzi.io`, labels: { app: "strimzi" } },
    spec: {
      group: "kafka.strimzi.io",
      scope: "Namespaced",
      names: { kind, plural, categories: ["strimzi"] },
      versions,
    },
  };
});

/** `kubectl apply` keeps the chart's annotations, and `kubectl replace` removes them. */
export async function replaceDefinitions(release: Release): Promise<void> {
  await release.plane.apply(applied!, "strimzi");
  await replace(release, replaced!);
}

/** Strimzi replaces this one while the last release's chart is installed. */
export function replaceEarlierDefinition(release: Release): Promise<void> {
  return replace(release, replacedEarlier!);
}

async function replace({ plane }: Release, definition: Addressable): Promise<void> {
  const { resourceVersion } = (await plane.read(pathOf(definition))).metadata;
  await plane.call(pathOf(definition), {
    method: "PUT",
    body: { ...definition, metadata: { ...definition.metadata, resourceVersion } },
  });
}

export async function strimziKeepsItsDefinitions({ plane }: Release): Promise<void> {
  for (const definition of [applied!, replaced!, replacedEarlier!]) {
    const text = await plane.call(pathOf(definition));
    assert(text.includes(DESCRIPTION) && !text.includes("deletionTimestamp"), text);
  }
}
