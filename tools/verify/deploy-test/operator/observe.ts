// What the scenarios of the operator have in common.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { eventually } from "../../../support/cluster";
import { RELEASE } from "../chart/render";
import type { HelmRelease } from "../kubernetes/helm-release";
import type { Of } from "../kubernetes/objects";
import type { Release } from "../kubernetes/release";
import { ask } from "../sandbox/http";

export const VALUES = join(__dirname, "values.yaml");
export const PATIENCE_SECONDS = 10;
export const WITH_OPERATOR = `operator.enabled=true,operator.patienceSeconds=${PATIENCE_SECONDS},operator.resyncSeconds=10`;

export const isOperator = (pod: string): boolean => pod.startsWith(`${RELEASE}-operator`);

export function operatorMetrics({ plane }: HelmRelease): Promise<string> {
  const pod = plane.objects.all("Pod").find(({ metadata }) => isOperator(metadata.name) && !metadata.deletionTimestamp);
  return ask(`http://${pod?.status.podIP}:9644/metrics`);
}

export async function eventSays({ plane }: Release, pattern: RegExp): Promise<void> {
  await eventually(() =>
    assert(
      plane.objects.all("Event").some(({ message }) => pattern.test(message)),
      `no Event says ${pattern}`,
    ),
  );
}

export function claimOf({ plane }: Release, pod: string): Of<"PersistentVolumeClaim"> | undefined {
  return plane.objects.named("PersistentVolumeClaim", `data-${RELEASE}-${pod}`);
}

export function claimIds({ plane }: Release): string[] {
  const claims = plane.objects.all("PersistentVolumeClaim");
  return claims.flatMap(({ metadata }) => (metadata.deletionTimestamp ? [] : metadata.uid)).sort();
}

export interface ApiRequest {
  readonly verb: string;
  readonly objectRef?: { readonly resource: string; readonly name?: string; readonly namespace?: string };
}

/** The requests of the chart's pods, from the API server's audit log. */
export function apiRequests({ task }: Release): ApiRequest[] {
  const lines = readFileSync(join(task.directory, "logs/audit.log"), "utf8").split("\n");
  return lines.slice(0, -1).map((line) => JSON.parse(line) as ApiRequest);
}
