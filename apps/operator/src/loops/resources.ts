// One pass over a namespace: applies its custom resources (KafkaTopic and others) to the cluster, and writes their status. The
// namespace's standing says whether it is served, deleted or ignored, and its grant says which names it may use. The cluster
// records what was applied under the owner `kubernetes-<namespace>`.
import {
  type ApplyAsOwner,
  applyDocuments,
  applyNamespace,
  type LiveDocument,
  type LiveResult,
  type LocalCluster,
  TenantError,
  type TenantMemory,
} from "@moldau/apply";
import { clientOptionsOf } from "../cluster-access";
import { objectionTo, prefixOf, type Standing } from "../core/grants";
import { ALLOW, CLUSTER_LABEL, type CustomResource } from "../core/objects";
import type { Grant } from "../core/release";
import { changedStatus, foreignStatus, type Outcome, unapplied } from "../core/status";
import { unlessStatus } from "../kubernetes/api";
import type { NamespaceWatch } from "../kubernetes/namespace-watch";
import type { Context } from "./loop";
import { userSecrets } from "./user-secrets";

/** A cache that saves work in the next pass. It is never needed for a correct result. */
export interface PassMemory extends TenantMemory {
  /** The slow hashes of the applied secrets, by owner. */
  readonly fingerprints: Map<string, Map<string, { secret: string; fingerprint: string }>>;
}

interface Pass {
  readonly namespace: string;
  readonly standing: Standing;
  /** Undefined if the namespace does not exist. */
  readonly watch: NamespaceWatch | undefined;
  readonly memory: PassMemory;
}

export const namespaceOfOwner = (owner: string): string | undefined =>
  /^kubernetes-([a-z0-9-]+)(\.tenant)?$/.exec(owner)?.[1];

export async function clusterOf({ settings }: Context): Promise<LocalCluster> {
  const remedy = (service: string) => `set ${service}.enabled in the chart`;
  return { client: await clientOptionsOf(settings), urls: settings.services, remedy };
}

/** Resolves with the problems that belong to no resource. */
export async function resourcePass(context: Context, pass: Pass): Promise<string[]> {
  const { namespace, standing, watch } = pass;
  const { resources, unlistedKinds } =
    watch && standing.state !== "deleted" ? await watch.resourcesIn(namespace) : { resources: [], unlistedKinds: [] };
  const isOwn = (resource: CustomResource) => isOfRelease(context, resource);
  if (standing.state === "ignored") {
    await writeStatuses(context, namespace, resources.filter(isOwn), () => unapplied(standing.reason));
    return [];
  }
  const { outcomes, problems } = await applyResources(context, {
    ...pass,
    resources,
    unlistedKinds,
    grant: standing.grant,
  }).catch(async (error: Error) => {
    // Resources that were applied earlier stay in effect. A resource that has changed since must show why the change was not applied.
    const isAffected = ({ status, metadata }: CustomResource) =>
      error instanceof TenantError || status?.observedGeneration !== metadata.generation;
    await writeStatuses(context, namespace, resources, (each) =>
      isAffected(each) ? unapplied(error.message) : undefined,
    );
    throw error;
  });
  await writeStatuses(context, namespace, resources, (_, index) => outcomes[index]);
  if (unlistedKinds.length === 0) return problems;
  return [
    ...problems,
    `there is no CustomResourceDefinition for ${unlistedKinds.join(", ")}; upgrade the release to create it`,
  ];
}

const isOfRelease = ({ settings }: Context, { metadata }: CustomResource) =>
  metadata.labels?.[CLUSTER_LABEL] === settings.name;

async function applyResources(
  context: Context,
  pass: Pass & { grant: Grant; resources: readonly CustomResource[]; unlistedKinds: readonly string[] },
): Promise<LiveResult> {
  const { namespace, grant, resources, unlistedKinds, memory, watch } = pass;
  const { api, settings } = context;
  const log = context.log.child({ namespace });
  const credentialsOf = userSecrets(context, watch?.secretsIn(namespace) ?? api);
  const documents = resources.map((resource): LiveDocument => {
    const { kind, spec } = resource;
    const { annotations = {} } = resource.metadata;
    // The names of users are global. In a tenant, the gateways add the prefix to all other names.
    const name = (grant.tenant && kind === "KafkaUser" ? prefixOf(namespace) : "") + resource.metadata.name;
    return {
      manifest: { kind, metadata: { name, annotations }, spec },
      isForeign: !isOfRelease(context, resource),
      consents: annotations[ALLOW]?.match(/[^\s,]+/g) ?? [],
      ...credentialsOf(resource, name),
    };
  });
  // The prefix of a selected namespace is derived from its name, and can overlap the prefix of a tenant.
  const hasDerivedPrefix = settings.isSecured && !grant.tenant && !Object.hasOwn(settings.namespaces, namespace);
  const apply: ApplyAsOwner = (some, cluster, { ownerSuffix = "", ...options } = {}) => {
    const owner = `kubernetes-${namespace}${ownerSuffix}`;
    if (!memory.fingerprints.has(owner)) memory.fingerprints.set(owner, new Map());
    return applyDocuments(some, cluster, {
      owner,
      objectionTo: (name) => objectionTo(name, grant, settings.superUsers),
      consentRemedy: (consent) => `confirm this with the annotation ${ALLOW}: ${consent}`,
      onChange: (text) => log.info(text),
      fingerprints: memory.fingerprints.get(owner),
      unlistedKinds,
      exclusivePrefix: hasDerivedPrefix ? prefixOf(namespace) : undefined,
      ...options,
    });
  };
  const cluster = await clusterOf(context);
  if (!settings.isSecured) return apply(documents, cluster);
  // The spec of the namespace's KafkaTenant is undefined if the namespace is not a tenant.
  const { limits, adoptUsers } = typeof grant.tenant === "object" ? grant.tenant : {};
  const spec = grant.tenant ? { ...(limits && { limits }), ...(adoptUsers && { adoptUsers }) } : undefined;
  const isDeleted = pass.standing.state === "deleted";
  return applyNamespace({ name: namespace, spec, isDeleted, documents, unlistedKinds, cluster, memory, apply });
}

async function writeStatuses(
  context: Context,
  namespace: string,
  resources: readonly CustomResource[],
  outcomeOf: (resource: CustomResource, index: number) => Outcome | undefined,
): Promise<void> {
  const written: CustomResource[] = [];
  for (const [index, resource] of resources.entries()) {
    const now = new Date().toISOString();
    const outcome = outcomeOf(resource, index);
    const isOwn = isOfRelease(context, resource);
    const status = isOwn ? outcome && changedStatus(resource, outcome, now) : foreignStatus(resource, now);
    // The resource may have been deleted or recreated in the meantime.
    if (status) await context.api.patch(resource, { status }).catch(unlessStatus(404, 409, 422));
    if (isOwn) written.push(status ? { ...resource, status } : resource);
  }
  if (written.length > 0) context.monitor.resources.set(namespace, written);
  else context.monitor.resources.delete(namespace);
}
