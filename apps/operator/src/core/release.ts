// What the chart reports about a release. templates/_release.tpl writes it.

export interface PodSet {
  /** The name of the StatefulSet. */
  readonly name: string;
  /** The role is also the name of the container. */
  readonly role: string;
  /** The node id of pod 0. Pools and HTTP services have none. */
  readonly firstId?: number;
  /** The size that the volumes should have, and the size in the StatefulSet's template. */
  readonly size?: string;
  readonly templateSize?: string;
}

/** What an upgrade is compared with. Later releases read it from a ConfigMap, so it only gains fields. */
export interface Topology {
  readonly controllers: number;
  readonly brokers: number;
  readonly isSecured: boolean;
}

export interface Release extends Topology {
  readonly name: string;
  readonly namespace: string;
  readonly bootstrap: string;
  readonly sets: readonly PodSet[];
}

/** What the resources of a namespace may name and use. */
export interface Grant {
  /** An empty prefix grants everything. */
  readonly prefixes: readonly string[];
  readonly connectors?: boolean;
  readonly sql?: boolean;
  /** The namespace is the tenant with its name. The fields are those of a KafkaTenant. */
  readonly tenant?: boolean | { readonly limits?: object; readonly adoptUsers?: boolean };
}

export interface LabelSelector {
  readonly matchLabels?: Readonly<Record<string, string>>;
  readonly matchExpressions?: readonly {
    readonly key: string;
    readonly operator: "In" | "NotIn" | "Exists" | "DoesNotExist";
    readonly values?: readonly string[];
  }[];
}

/** The fields of cert-manager's Certificate that the chart uses. */
export interface WantedCertificate {
  readonly commonName?: string;
  readonly dnsNames?: readonly string[];
  readonly ipAddresses?: readonly string[];
  readonly uris?: readonly string[];
}

export interface OperatorSettings extends Release {
  readonly patienceSeconds: number;
  readonly resyncSeconds: number;
  /** The certificates, by the name of the Secret. Empty unless the operator issues them. */
  readonly certificates: Readonly<Record<string, WantedCertificate>>;
  /** The address of the listener for client certificates, if there is one. */
  readonly mutualTlsBootstrap?: string;
  readonly services: Readonly<Record<string, string>>;
  readonly namespaces: Readonly<Record<string, Grant>>;
  /** The namespaces that this upgrade has removed from `namespaces`. The operator may still write statuses there. */
  readonly formerNamespaces?: readonly string[];
  /** Selects further namespaces by label. If it is set, the operator has its permissions in all namespaces. */
  readonly namespaceSelector?: LabelSelector;
  /** The grant of each namespace that `namespaceSelector` selects. */
  readonly selected?: Omit<Grant, "prefixes">;
  readonly watchSecrets?: boolean;
  /** Principals, such as User:admin. */
  readonly superUsers: readonly string[];
}

export interface RoleConfiguration {
  readonly set: string;
  readonly role: string;
  readonly properties: string;
  /** Kubernetes provides the variables without a value when the pod starts. */
  readonly env: readonly { name: string; value?: string }[];
}

export interface UpgradeSettings extends Release {
  /** Each step has its own Job. */
  readonly step: "start" | "await-drain" | "release-claims";
  readonly configurations: readonly RoleConfiguration[];
  /** The number of brokers that Helm has found. It is used if the installed chart has not stored its topology. */
  readonly installedBrokers?: number;
}
