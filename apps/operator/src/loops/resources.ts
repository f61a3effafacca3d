// Applies the custom resources of one namespace, and writes their status.
import { applyDocuments, type LiveDocument, RESOURCE_KINDS } from "@moldau/apply";
import { clientOptionsOf } from "../cluster-access";
import { objectionTo } from "../core/grants";
import { ALLOW, CLUSTER_LABEL, type CustomResource, GROUP, isTerminating } from "../core/objects";
import type { Grant } from "../core/release";
import { changedStatus, foreignStatus } from "../core/status";
import { ApiError, coreKind, unlessStatus } from "../kubernetes/api";
import type { Context, Loop } from "./loop";
import { provideCredentials } from "./user-secrets";

const STRIMZI_KINDS = ["KafkaTopic", "KafkaUser", "KafkaConnector"];

export function resourceLoop(context: Context, namespace: string, grant: Grant): Loop {
  const { api, settings } = context;
  const log = context.log.child({ namespace });
  const fingerprints = new Map<string, { secret: string; fingerprint: string }>();
  let applied = { version: "", atMs: 0 };
  return {
    name: `the namespace ${namespace}`,
    pauseMs: 5_000,
    async pass() {
      const resources = await listResources(context, namespace);
      const version = JSON.stringify(
        resources.map(({ metadata }) => [metadata.uid, metadata.generation, metadata.labels, metadata.annotations]),
      );
      if (version === applied.version && performance.now() - applied.atMs < 1000 * settings.resyncSeconds) return;
      const documents = resources.map((resource) => documentOf(context, resource));
      const cluster = {
        client: await clientOptionsOf(settings),
        urls: settings.services,
        remedy: (service: string) => `set ${service}.enabled in the chart`,
      };
      const { outcomes, problems } = await applyDocuments(documents, cluster, {
        owner: `kubernetes-${namespace}`,
        objectionTo: (name) => objectionTo(name, grant, settings.superUsers),
        consentRemedy: (consent) => `confirm this with the annotation ${ALLOW}: ${consent}`,
        onChange: (text) => log.info(text),
        fingerprints,
      });
      for (const [index, resource] of resources.entries()) {
        const now = new Date().toISOString();
        const status = documents[index]!.isForeign
          ? foreignStatus(resource, now)
          : changedStatus(resource, outcomes[index]!, now);
        // The resource may have been deleted or recreated in the meantime.
        if (status) await api.patch(resource, { status }).catch(unlessStatus(404, 409, 422));
      }
      applied = { version, atMs: performance.now() };
      if (problems.length > 0) throw new Error(problems.join("; "));
    },
  };
}

function documentOf(context: Context, resource: CustomResource): LiveDocument {
  const { kind, spec } = resource;
  const { name, labels = {}, annotations = {} } = resource.metadata;
  return {
    manifest: { kind, metadata: { name, annotations }, spec },
    isForeign: labels[CLUSTER_LABEL] !== context.settings.name,
    consents: annotations[ALLOW]?.match(/[^\s,]+/g) ?? [],
    provideCredentials: (authentication) => provideCredentials(context, resource, authentication),
  };
}

/** The oldest first, because it wins a conflict. An incomplete list is an error, because it would revoke permissions. */
async function listResources({ api }: Context, namespace: string): Promise<CustomResource[]> {
  const found = await api.get({ ...coreKind("Namespace"), metadata: { name: namespace } });
  if (found === undefined || isTerminating(found)) return [];
  try {
    const strimzi = await api.preferredVersion("kafka.strimzi.io");
    const lists = RESOURCE_KINDS.map((kind) =>
      api.list<CustomResource>({ apiVersion: STRIMZI_KINDS.includes(kind) ? strimzi : `${GROUP}/v1`, kind }, namespace),
    );
    return (await Promise.all(lists))
      .flat()
      .filter((resource) => !isTerminating(resource))
      .sort((a, b) => Date.parse(a.metadata.creationTimestamp) - Date.parse(b.metadata.creationTimestamp));
  } catch (error) {
    if (!(error instanceof ApiError) || ![403, 404].includes(error.status)) throw error;
    const missing = error.status === 403 ? "the operator's Role" : "a CustomResourceDefinition";
    throw new Error(`${missing} is missing; upgrade the release to create it`, { cause: error });
  }
}
