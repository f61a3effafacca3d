// A namespace that is a tenant. The operator applies its resources as a user of that tenant, so the gateways map and
// confine their names as they do for any client.
import { randomBytes } from "node:crypto";
import type { applyDocuments, LiveDocument, LocalCluster } from "@moldau/apply";
import { prefixOf } from "../core/grants";

export type Result = Awaited<ReturnType<typeof applyDocuments>>;
export type Apply = (
  documents: readonly LiveDocument[],
  cluster: LocalCluster,
  options?: { ownerSuffix?: string; retains?: boolean },
) => Promise<Result>;

export interface TenantMemory {
  /** Of the operator's user in the tenant. It is stored nowhere, and each operator process sets its own. */
  tenantPassword?: string;
}

/** None of the namespace's resources is in effect in its tenant. */
export class TenantError extends Error {}

interface TenantPass {
  readonly name: string;
  readonly spec: object;
  readonly isDeleted: boolean;
  readonly documents: readonly LiveDocument[];
  readonly unlistedKinds: readonly string[];
  readonly cluster: LocalCluster;
  readonly memory: TenantMemory;
  readonly apply: Apply;
}

export async function applyAsTenant(pass: TenantPass): Promise<Result> {
  const { name, spec, isDeleted, documents, cluster, memory, apply } = pass;
  // No KafkaUser can have this name, because Kubernetes allows no underscore.
  const username = `${prefixOf(name)}moldau_operator`;
  const password = (memory.tenantPassword ??= randomBytes(24).toString("hex"));
  const users = [{ name: username, admin: true }, ...documents.flatMap(certificateUserOf)];
  const own = (kind: string, title: string, fields: object): LiveDocument => ({
    manifest: { kind, metadata: { name: title }, spec: fields },
    consents: [],
    provideCredentials: () => Promise.resolve(password),
  });
  const frame = [
    own("KafkaTenant", name, { ...spec, users }),
    own("KafkaUser", username, { authentication: { type: "scram-sha-512" } }),
  ];
  async function applyFrame(some: readonly LiveDocument[], retains: boolean): Promise<Result> {
    const result = await apply(some, cluster, { ownerSuffix: ".tenant", retains });
    const problems = result.outcomes.flatMap((outcome) => outcome.problems);
    if (problems.length > 0) throw new TenantError(`the tenant ${name} cannot be set up: ${problems.join("; ")}`);
    return result;
  }

  if (isDeleted) {
    const rest = await applyFrame([], true);
    if (rest.retained.every(({ type }) => type === "tenant")) return rest;
  }
  // A member stays until its quota is removed, which only its tenant's administrator can do.
  const { retained } = await applyFrame(frame, true);
  const client = { ...cluster.client, sasl: { mechanism: "SCRAM-SHA-512", username, password } as const };
  const result = await apply(documents, { ...cluster, client, urls: {} });
  if (!isDeleted && (retained.length === 0 || pass.unlistedKinds.includes("KafkaUser"))) return result;
  // Without the operator's user, a later pass could not repeat what has failed.
  const { problems } = await applyFrame(isDeleted && result.problems.length === 0 ? [] : frame, false);
  return { ...result, problems: [...result.problems, ...problems] };
}

/** A principal with a certificate does not begin with the prefix, and must be assigned to the tenant. */
function certificateUserOf({ manifest: { kind, metadata, spec }, isForeign }: LiveDocument): { name: string }[] {
  const type = (spec as { authentication?: { type?: unknown } } | undefined)?.authentication?.type;
  const hasCertificate = kind === "KafkaUser" && !isForeign && String(type).startsWith("tls");
  return hasCertificate ? [{ name: `CN=${metadata.name}` }] : [];
}
