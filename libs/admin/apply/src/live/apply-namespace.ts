// A namespace of Kubernetes, which can be a tenant. The operator then applies its resources as a user of that tenant, so the
// gateways map and confine their names as they do for any client.
//
// Setting up that user takes a first run as the cluster's administrator, which applies the tenant's frame: two generated
// documents, a KafkaTenant and a KafkaUser. A run with `retains` removes nothing, and lists in `retained` what it would remove.
import { randomBytes } from "node:crypto";
import { createAdmin } from "@moldau/client";
import type { LocalCluster } from "../apply-files";
import type { LiveDocument } from "./admit";
import type { applyDocuments, LiveOptions } from "./apply-documents";

export type LiveResult = Awaited<ReturnType<typeof applyDocuments>>;
export type ApplyAsOwner = (
  documents: readonly LiveDocument[],
  cluster: LocalCluster,
  options?: { ownerSuffix?: string } & Partial<
    Pick<LiveOptions, "retains" | "withdrawsConsents" | "unlistedKinds" | "objectionTo">
  >,
) => Promise<LiveResult>;

export interface TenantMemory {
  /** The password of the operator's user in the tenant. It is stored nowhere, and each operator process sets its own. */
  tenantPassword?: string;
  /**
   * Whether the permissions of the other mode (tenant or not) are revoked. Once is enough, because a grant changes only with a new
   * process.
   */
  hasLeftOtherMode?: boolean;
}

/** None of the namespace's resources is in effect. */
export class TenantError extends Error {}

/** The frame of a tenant is its KafkaTenant and the operator's user in it. They have a separate owner, with this suffix. */
const FRAME_SUFFIX = ".tenant";

interface NamespacePass {
  readonly name: string;
  /** The fields of its KafkaTenant. Undefined if the namespace is not a tenant. */
  readonly spec: object | undefined;
  readonly isDeleted: boolean;
  readonly documents: readonly LiveDocument[];
  readonly unlistedKinds: readonly string[];
  readonly cluster: LocalCluster;
  readonly memory: TenantMemory;
  readonly apply: ApplyAsOwner;
}

/**
 * Applies the documents of a namespace on a secured cluster. A namespace has two modes: it is a tenant, or it is not. The modes
 * have separate ownership records but may use the same stored names, so whatever the other mode has granted is revoked first.
 */
export async function applyNamespace(pass: NamespacePass): Promise<LiveResult> {
  const { spec, documents, cluster, memory } = pass;
  if (!memory.hasLeftOtherMode) {
    // The documents still exist, so neither their consent to a deletion nor a missing definition applies.
    // The present grant does not cover the former tenant and its administrator.
    const apply: ApplyAsOwner = (some, where, options) =>
      pass.apply(some, where, { ...options, withdrawsConsents: true, unlistedKinds: [], objectionTo: () => undefined });
    const { problems } = await (spec ? apply([], cluster) : leaveTenant({ ...pass, apply }));
    const former = spec ? "outside its tenant" : "in its former tenant";
    if (problems.length > 0)
      throw new TenantError(`this namespace's permissions ${former} cannot be revoked: ${problems.join("; ")}`);
    memory.hasLeftOtherMode = true;
  }
  return spec ? applyAsTenant(pass) : pass.apply(documents, cluster);
}

/**
 * Revokes what the namespace has granted as a tenant. The tenant itself stays, because it has the topics. A deleted tenant has
 * already lost its users and ACLs.
 */
async function leaveTenant(pass: NamespacePass): Promise<Pick<LiveResult, "problems">> {
  const { name, cluster, apply } = pass;
  const { retained, problems } = await apply([], cluster, { ownerSuffix: FRAME_SUFFIX, retains: true });
  if (retained.every(({ type }) => type === "tenant")) return { problems };
  const admin = createAdmin(cluster.client);
  const tenant = await admin.describeTenant(name).finally(() => admin.close());
  if (!tenant || tenant.isDeleted) return apply([], cluster, { ownerSuffix: FRAME_SUFFIX });
  const spec = { prefix: tenant.prefix, limits: tenant.limits };
  return applyAsTenant({ ...pass, spec, isDeleted: true, documents: [] });
}

/** Applies the frame, then the documents as the tenant's user, and finally removes what the frame no longer declares. */
async function applyAsTenant(pass: NamespacePass): Promise<LiveResult> {
  const { name, spec, isDeleted, documents, cluster, memory, apply } = pass;
  // No KafkaUser can have this name, because Kubernetes allows no underscore.
  const username = `${name}.moldau_operator`;
  const password = (memory.tenantPassword ??= randomBytes(24).toString("hex"));
  const users = [{ name: username, admin: true }, ...documents.flatMap(certificateUserOf)];
  const generatedDocument = (kind: string, title: string, fields: object): LiveDocument => ({
    manifest: { kind, metadata: { name: title }, spec: fields },
    consents: [],
    provideCredentials: () => Promise.resolve(password),
  });
  const frame = [
    generatedDocument("KafkaTenant", name, { ...spec, users }),
    generatedDocument("KafkaUser", username, { authentication: { type: "scram-sha-512" } }),
  ];
  async function applyFrame(some: readonly LiveDocument[], retains: boolean): Promise<LiveResult> {
    const result = await apply(some, cluster, { ownerSuffix: FRAME_SUFFIX, retains });
    const problems = result.outcomes.flatMap((outcome) => outcome.problems);
    if (problems.length > 0) throw new TenantError(`the tenant ${name} cannot be set up: ${problems.join("; ")}`);
    return result;
  }

  if (isDeleted) {
    const remaining = await applyFrame([], true);
    if (remaining.retained.every(({ type }) => type === "tenant")) return remaining;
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

/**
 * Returns the principal of a KafkaUser that authenticates with TLS. A principal with a certificate does not begin with the
 * prefix, and must be assigned to the tenant.
 */
function certificateUserOf({ manifest: { kind, metadata, spec }, isForeign }: LiveDocument): { name: string }[] {
  const type = (spec as { authentication?: { type?: unknown } } | undefined)?.authentication?.type;
  const hasCertificate = kind === "KafkaUser" && !isForeign && String(type).startsWith("tls");
  return hasCertificate ? [{ name: `CN=${metadata.name}` }] : [];
}
