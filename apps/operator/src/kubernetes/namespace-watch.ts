// Watches the custom resources (KafkaTopic and others) and the Secrets of one namespace, or of all. The operator reads them
// from here in each pass, which is one reconciliation of a namespace.
//
// Deleting a CustomResourceDefinition deletes all of its resources, which must not be mistaken for a user's wish to delete
// topics. After any deletion, `resourcesIn` therefore checks that Kubernetes still serves each kind.
import { CUSTOM_KINDS } from "@moldau/apply";
import { type CustomResource, isTerminating, type KubeObject, type Reference, type Secret } from "../core/objects";
import type { OperatorSettings } from "../core/release";
import { ApiError, coreKind, type Kind, type KubernetesApi } from "./api";
import type { SecretApi } from "./secrets";
import { Watched } from "./watched";

const GROUPS = [...new Set(CUSTOM_KINDS.map(({ group }) => group))];

/** Returns a function that lists the kinds that Kubernetes currently serves. Concurrent callers share the requests. */
export function kindFinder(api: KubernetesApi): () => Promise<Kind[]> {
  let underWay: Promise<Kind[]> | undefined;
  const find = async () => (await Promise.all(GROUPS.map((group) => api.servedKinds(group)))).flat();
  return () => (underWay ??= find().finally(() => (underWay = undefined)));
}

export interface NamespaceWatchOptions {
  readonly api: KubernetesApi;
  readonly settings: OperatorSettings;
  readonly servedKinds: () => Promise<Kind[]>;
  /** Undefined for all namespaces. */
  readonly namespace: string | undefined;
  readonly watchesSecrets: boolean;
  /** Called when a resource has changed in more than its status, or a Secret that was read has changed. */
  readonly onChange: (namespace: string) => void;
}

export class NamespaceWatch {
  private readonly kinds: { kind: string; watched: Watched<CustomResource> }[];
  private readonly secretVersions: Watched<KubeObject> | undefined;
  /** The Secrets that were read, by namespace and name. */
  private readonly secretsRead = new Map<string, Map<string, Secret | undefined>>();
  /** The namespaces whose resources may have been deleted with their definition, since `resourcesIn` last checked that. */
  private readonly namespacesWithDeletions = new Set<string>();

  constructor(private readonly options: NamespaceWatchOptions) {
    const { api, namespace, servedKinds, onChange } = options;
    this.kinds = CUSTOM_KINDS.map(({ kind }) => ({
      kind,
      watched: new Watched<CustomResource>({
        api,
        // Strimzi can replace a definition by one with other versions.
        async collection() {
          const served = (await servedKinds()).find((each) => each.kind === kind);
          if (served === undefined) throw new ApiError(404, `${kind} has no definition`);
          return { ...served, namespace };
        },
        onChange: ({ before, after }) => {
          const where = (before ?? after)!.metadata.namespace!;
          if (!after || isTerminating(after)) this.namespacesWithDeletions.add(where);
          if (declarationOf(before) !== declarationOf(after)) onChange(where);
        },
      }),
    }));
    if (!options.watchesSecrets) return;
    this.secretVersions = new Watched({
      api,
      collection: () => ({ ...coreKind("Secret"), namespace, isMetadataOnly: true }),
      // Annotations can repeat the data of a Secret.
      trim: (secret) => ({ ...secret, metadata: { ...secret.metadata, annotations: undefined, labels: undefined } }),
      onChange: ({ before, after }) => {
        const { name, namespace: where = "" } = (before ?? after)!.metadata;
        const read = this.secretsRead.get(where);
        if (read?.has(name) && read.get(name)?.metadata.resourceVersion !== after?.metadata.resourceVersion)
          onChange(where);
      },
    });
  }

  /**
   * Lists a namespace's resources. The oldest resource is first, because it wins a conflict. `unlistedKinds` could not be listed,
   * so their resources must not be treated as deleted.
   */
  async resourcesIn(namespace: string): Promise<{ resources: CustomResource[]; unlistedKinds: string[] }> {
    const lists = await Promise.all(
      this.kinds.map(({ watched }) =>
        watched.in(namespace).catch((error: unknown) => {
          if (!(error instanceof ApiError) || ![403, 404].includes(error.status)) throw error;
          if (error.status === 404) return undefined;
          throw new Error("the operator's Role is missing; upgrade the release to create it", { cause: error });
        }),
      ),
    );
    const resources = lists
      .flatMap((list) => [...(list?.values() ?? [])])
      .filter((resource) => !isTerminating(resource))
      .sort((a, b) => Date.parse(a.metadata.creationTimestamp) - Date.parse(b.metadata.creationTimestamp));
    let served: Kind[] | undefined;
    if (this.namespacesWithDeletions.delete(namespace)) {
      try {
        served = await this.options.servedKinds();
      } finally {
        if (!this.kinds.every(({ kind }) => served?.some((each) => each.kind === kind)))
          this.namespacesWithDeletions.add(namespace);
      }
    }
    const unlisted = this.kinds.filter(
      ({ kind }, index) => !lists[index] || served?.every((each) => each.kind !== kind),
    );
    return { resources, unlistedKinds: unlisted.map(({ kind }) => kind) };
  }

  /**
   * Returns the API for a namespace's Secrets, which is valid for one pass. A Secret is requested only if it has
   * changed since the former pass, or if that is unknown.
   */
  secretsIn(namespace: string): SecretApi {
    const { api } = this.options;
    const { secretVersions } = this;
    if (secretVersions === undefined) return api;
    const former = this.secretsRead.get(namespace);
    const read = new Map<string, Secret | undefined>();
    this.secretsRead.set(namespace, read);
    return {
      async get(reference: Reference) {
        const { name } = reference.metadata;
        const known = read.get(name) ?? former?.get(name);
        const version = (await secretVersions.in(namespace)).get(name)?.metadata.resourceVersion;
        read.set(name, known);
        if (!known || known.metadata.resourceVersion !== version) read.set(name, await api.get<Secret>(reference));
        return read.get(name);
      },
      async save(secret: Reference) {
        const saved = await api.save(secret);
        read.set(saved.metadata.name, saved);
        return saved;
      },
    } as SecretApi;
  }

  forget(namespace: string): void {
    this.secretsRead.delete(namespace);
    this.namespacesWithDeletions.delete(namespace);
  }

  stop(): void {
    for (const { watched } of this.kinds) watched.stop();
    this.secretVersions?.stop();
  }
}

/** A text that changes with everything that a user can change in a resource, but not with its status. */
function declarationOf(resource: CustomResource | undefined): string {
  const { uid, generation, labels, annotations, deletionTimestamp } = resource?.metadata ?? {};
  return JSON.stringify([uid, generation, labels, annotations, deletionTimestamp]);
}
