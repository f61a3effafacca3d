import type { Claim, Condition, Pod } from "../objects";
import type { ClusterView, Observation, PartitionView, Step } from "../steps";

export const LONG_AGO = "2030-01-01T00:00:00Z";
export const NOW = "2030-01-01T01:00:00Z";

const objectNamed = (name: string, metadata = {}) => ({
  apiVersion: "v1",
  kind: "",
  metadata: { name, uid: name, resourceVersion: "1", creationTimestamp: LONG_AGO, ...metadata },
});

/** A pod is ready and current unless it has these words: old, unready, starting, crashed, pending, stopping, overdue, fresh. */
function podOf(name: string, role: string, words: string): Pod {
  const has = (pattern: RegExp) => pattern.test(words);
  const isReady = !has(/unready|starting|crashed|pending/);
  const container = { name: role, started: !has(/starting|crashed/), state: has(/crashed/) ? {} : { running: {} } };
  return {
    ...objectNamed(name, {
      labels: { "controller-revision-hash": has(/old/) ? "old" : "new" },
      ...(has(/stopping/) && { deletionTimestamp: NOW }),
      ...(has(/fresh/) && { creationTimestamp: "2030-01-01T00:30:00Z" }),
    }),
    spec: {
      nodeName: has(/pending/) ? undefined : "a",
      volumes: [{ persistentVolumeClaim: { claimName: `data-${name}` } }],
    },
    status: {
      conditions: [
        { type: "Ready", status: isReady ? "True" : "False", lastTransitionTime: has(/overdue/) ? LONG_AGO : NOW },
      ],
      containerStatuses: has(/pending/) ? [] : [container],
    },
  };
}

export interface ClaimOptions {
  storage?: string;
  clusterId?: string;
  replace?: "true";
  deletionTimestamp?: string;
  conditions?: Condition[];
}

function claimOf(name: string, options: ClaimOptions): Claim {
  const { storage = "1Gi", clusterId = "c", replace, deletionTimestamp, conditions } = options;
  const annotations = { "moldau.dev/cluster-id": clusterId || undefined, "moldau.dev/replace": replace };
  return {
    ...objectNamed(name, { annotations, deletionTimestamp }),
    spec: { resources: { requests: { storage } } },
    status: { phase: "Bound", conditions },
  };
}

export function clusterWith(partition: Partial<PartitionView> = {}, rest: Partial<ClusterView> = {}): ClusterView {
  return {
    clusterId: "c",
    controllerId: 1003,
    nodes: [],
    voters: [1001, 1002, 1003].map((id) => ({ id, lastCaughtUpTimestamp: 60_000 })),
    partitions: [{ name: "orders-0", leader: 1, replicas: [1, 2, 3], isr: [1, 2, 3], minIsr: 2, ...partition }],
    ...rest,
  };
}

/** A StatefulSet of three, named after its role. */
export function observe(
  role: "broker" | "controller" | "gateway",
  pods: readonly string[],
  { claims = [{}, {}, {}], ...rest }: { claims?: ClaimOptions[]; cluster?: Observation["cluster"] } = {},
): Observation {
  const spec = { replicas: 3, updateStrategy: { type: role === "gateway" ? "RollingUpdate" : "OnDelete" } };
  const firstId = { broker: 1, controller: 1001, gateway: 2001 }[role];
  return {
    nowMs: Date.parse(NOW),
    patienceMs: 300_000,
    sets: [
      {
        name: role,
        role,
        firstId,
        size: "1024Mi",
        object: { ...objectNamed(role), spec, status: { updateRevision: "new" } },
      },
    ],
    pods: pods.map((words, ordinal) => podOf(`${role}-${ordinal}`, role, words)),
    claims: claims.map((options, ordinal) => claimOf(`data-${role}-${ordinal}`, options)),
    cluster: clusterWith(),
    ...rest,
  };
}

export function textOf(steps: readonly Step[]): string {
  const lines = steps.map((step) => {
    if (step.action === "inspect") return step.action;
    return step.action === "wait" ? `wait: ${step.message}` : `${step.action} ${step.object.metadata.name}`;
  });
  return lines.join() || "nothing";
}
