// The fields of Kubernetes' objects that the operator reads.

/** The group of Moldau's own kinds, and the prefix of its annotations. */
export const GROUP = "moldau.dev";

/** The annotation in which a resource lists its consents: the risky changes that its author has confirmed. */
export const ALLOW = `${GROUP}/allow`;

/** The label that names the release of a resource. */
export const CLUSTER_LABEL = "strimzi.io/cluster";

type Texts = Readonly<Record<string, string>>;

export interface Reference {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: { readonly name: string; readonly namespace?: string; readonly uid?: string };
}

export interface KubeObject extends Reference {
  readonly metadata: Reference["metadata"] & {
    readonly uid: string;
    readonly resourceVersion: string;
    readonly generation?: number;
    readonly creationTimestamp: string;
    readonly deletionTimestamp?: string;
    readonly labels?: Texts;
    readonly annotations?: Texts;
    readonly ownerReferences?: readonly { kind: string; name: string; uid: string }[];
  };
}

export interface Condition {
  readonly type: string;
  readonly status: string;
  readonly reason?: string;
  readonly message?: string;
  readonly lastTransitionTime?: string;
}

export interface Pod extends KubeObject {
  readonly spec: {
    readonly nodeName?: string;
    readonly volumes?: readonly { persistentVolumeClaim?: { claimName: string } }[];
  };
  readonly status: {
    readonly conditions?: readonly Condition[];
    readonly containerStatuses?: readonly { name: string; started?: boolean; state?: { running?: object } }[];
  };
}

interface ClaimSpec {
  readonly resources: { readonly requests: { readonly storage: string } };
}

export interface Claim extends KubeObject {
  readonly spec: ClaimSpec;
  readonly status: {
    readonly phase?: string;
    readonly capacity?: { readonly storage: string };
    readonly conditions?: readonly Condition[];
  };
}

export interface StatefulSet extends KubeObject {
  readonly spec: {
    readonly replicas: number;
    readonly updateStrategy: { readonly type: string };
    readonly volumeClaimTemplates?: readonly { spec: ClaimSpec }[];
  };
  readonly status: {
    readonly observedGeneration?: number;
    readonly updateRevision?: string;
    readonly updatedReplicas?: number;
    readonly readyReplicas?: number;
  };
}

export interface Secret extends KubeObject {
  /** The values, in base64. */
  readonly data?: Texts;
}

export interface CustomResource extends KubeObject {
  readonly spec?: unknown;
  readonly status?: { readonly observedGeneration?: number; readonly conditions?: readonly Condition[] };
}

export function named<T extends Reference>(objects: readonly T[], name: string): T | undefined {
  return objects.find(({ metadata }) => metadata.name === name);
}

export function conditionOf({ status }: Pod | Claim | CustomResource, type: string): Condition | undefined {
  return status?.conditions?.find((each) => each.type === type);
}

export const isReady = (pod: Pod): boolean => conditionOf(pod, "Ready")?.status === "True";
export const isTerminating = ({ metadata }: KubeObject): boolean => metadata.deletionTimestamp !== undefined;

/** A quantity such as 1.5Ti. Kubernetes may return it in another unit than it was given in. */
export function bytesOf(quantity: string): number {
  const [, prefix, binary] = /([mkKMGTPE])(i?)$/.exec(quantity) ?? [];
  let exponent = 0;
  if (prefix === "m") exponent = -1;
  else if (prefix !== undefined) exponent = "KMGTPE".indexOf(prefix.toUpperCase()) + 1;
  return Math.round(parseFloat(quantity) * (binary ? 1024 : 1000) ** exponent);
}
