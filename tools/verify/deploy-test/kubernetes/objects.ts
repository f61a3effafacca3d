// The fields of Kubernetes' objects that this test reads, and what selectors and network policies mean.
export type Labels = Record<string, string>;

export interface Selector {
  matchLabels?: Labels;
  matchExpressions?: { key: string; operator: "In"; values: string[] }[];
}

export interface Metadata {
  name: string;
  namespace: string;
  uid: string;
  generation: number;
  resourceVersion: string;
  labels: Labels;
  annotations?: Labels;
  deletionTimestamp?: string;
}

export interface Probe {
  httpGet: { path: string; port: string; scheme?: string };
  periodSeconds: number;
  failureThreshold: number;
}

export interface ContainerSpec {
  name: string;
  image: string;
  command?: string[];
  args: string[];
  env: {
    name: string;
    value?: string;
    valueFrom?: { fieldRef?: { fieldPath: string }; configMapKeyRef?: { name: string; key: string } };
  }[];
  ports: { name: string; containerPort: number }[];
  volumeMounts?: { name: string; mountPath: string; readOnly?: boolean }[];
  startupProbe: Probe;
  livenessProbe: Probe;
  readinessProbe: Probe;
  lifecycle?: { preStop: { sleep: { seconds: number } } };
}

export interface Volume {
  name: string;
  configMap?: { name: string; optional?: boolean };
  projected?: { sources: { configMap?: { name: string }; serviceAccountToken?: object }[] };
  emptyDir?: object;
  secret?: { secretName: string; optional?: boolean; items?: { key: string; path: string }[] };
  persistentVolumeClaim?: { claimName: string };
}

export interface PodSpec {
  nodeName?: string;
  subdomain?: string;
  serviceAccountName: string;
  restartPolicy: string;
  terminationGracePeriodSeconds: number;
  securityContext: { runAsUser: number };
  initContainers?: ContainerSpec[];
  containers: [ContainerSpec];
  volumes?: Volume[];
}

interface Peer {
  podSelector?: Selector;
  namespaceSelector?: Selector;
}

export interface PolicyRule {
  ports?: { port: number; endPort?: number }[];
  from?: Peer[];
  to?: Peer[];
}

interface Kinds {
  Pod: {
    spec: PodSpec;
    status: {
      phase?: string;
      podIP?: string;
      conditions?: { type: string; status: string }[];
      containerStatuses?: { name: string; state: object; restartCount: number }[];
    };
  };
  Job: { spec: { template: Of<"Pod"> } };
  Deployment: { spec: { template: Of<"Pod"> } };
  Event: { reason: string; message: string; involvedObject: { name: string } };
  StatefulSet: {
    spec: { replicas: number; serviceName: string; selector: Selector; template: Of<"Pod"> };
    status: { observedGeneration?: number; replicas: number; updatedReplicas?: number; readyReplicas?: number };
  };
  Service: {
    spec: {
      type?: string;
      clusterIP: string;
      selector: Labels;
      ports?: { name: string; port: number; targetPort: number | string }[];
    };
  };
  EndpointSlice: {
    endpoints: { addresses: [string]; hostname?: string; conditions: { ready: boolean } }[] | null;
    ports: { name: string; port: number }[] | null;
  };
  NetworkPolicy: { spec: { podSelector: Selector; ingress?: PolicyRule[]; egress?: PolicyRule[] } };
  PodDisruptionBudget: { spec: { selector: Selector } };
  PersistentVolumeClaim: { spec: { resources: { requests: { storage: string } } } };
  ConfigMap: { data: Record<string, string> };
  Secret: { data: Record<string, string> };
  Certificate: { spec: { secretName: string; isCA?: boolean; dnsNames?: string[]; uris?: string[] } };
  PodMonitor: { spec: { selector: Selector; podMetricsEndpoints: [{ port: string }] } };
  HorizontalPodAutoscaler: { spec: { scaleTargetRef: { name: string } } };
  TLSRoute: { spec: { hostnames: string[]; rules: [{ backendRefs: [{ name: string; port: number }] }] } };
}

export type Kind = keyof Kinds;
export type Manifest = { apiVersion: string; kind: string; metadata: Metadata };
export type Of<K extends Kind> = Manifest & Kinds[K];

/** The objects of a render, or of a namespace. */
export class Objects {
  constructor(readonly list: () => readonly Manifest[]) {}

  all<K extends Kind>(kind: K): Of<K>[] {
    return this.list().filter((each) => each.kind === kind) as Of<K>[];
  }

  named<K extends Kind>(kind: K, name: string): Of<K> | undefined {
    return this.all(kind).find(({ metadata }) => metadata.name === name);
  }
}

export function selects({ matchLabels = {}, matchExpressions = [] }: Selector, labels: Labels): boolean {
  return (
    Object.entries(matchLabels).every(([key, value]) => labels[key] === value) &&
    matchExpressions.every(({ key, values }) => values.includes(labels[key] ?? ""))
  );
}

export function portOf(pod: PodSpec, port: string | number): number | undefined {
  return typeof port === "number" ? port : pod.containers[0].ports.find(({ name }) => name === port)?.containerPort;
}

export type PortRange = readonly [first: number, last: number];
const EVERY_PORT: PortRange = [1, 65_535];

/** The ports at which one pod of the namespace may connect to another: what the egress of one and the ingress of the other both allow. */
export function allowedPorts(objects: Objects, { from, to }: { from: Labels; to: Labels }): PortRange[] {
  const allowed = (direction: "ingress" | "egress", own: Labels, other: Labels): PortRange[] => {
    const policies = objects
      .all("NetworkPolicy")
      .filter(({ spec }) => spec[direction] && selects(spec.podSelector, own));
    if (policies.length === 0) return [EVERY_PORT];
    const isOther = ({ podSelector, namespaceSelector }: Peer) =>
      !namespaceSelector && podSelector && selects(podSelector, other);
    return policies
      .flatMap(({ spec }) => spec[direction]!)
      .filter((rule) => (rule.from ?? rule.to)?.some(isOther) ?? true)
      .flatMap(({ ports }) => ports?.map(({ port, endPort = port }): PortRange => [port, endPort]) ?? [EVERY_PORT]);
  };
  const out = allowed("egress", from, to);
  return allowed("ingress", to, from)
    .flatMap((a) => out.map((b): PortRange => [Math.max(a[0], b[0]), Math.min(a[1], b[1])]))
    .filter(([first, last]) => first <= last);
}
