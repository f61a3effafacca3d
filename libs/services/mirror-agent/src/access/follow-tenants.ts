import { hasCode, KafkaError } from "@moldau/base";
import { aliasKeyOf, type MirrorNote, offerText, type TenantDescription } from "@moldau/extensions";
import type { MirrorChange } from "@moldau/metadata";
import { planOffers, planPolicies, planTenants } from "@moldau/mirror";
import { listed, mirrorNote } from "@moldau/problems";
import { tenantsOf } from "@moldau/tenants";
import { MirrorError } from "../mirror-error";
import type { Session } from "../session";

const { CLUSTER_AUTHORIZATION_FAILED, UNSUPPORTED_VERSION } = KafkaError;
const NOTES_MAX = 20;

/**
 * Copies the source's tenants with their members and offers (topics that one tenant shares with another), and its topic
 * policies. A change that this cluster rejects becomes a note in the mirror's status. `tenants` is undefined if the mirror may
 * not list them.
 */
export async function followTenants(
  session: Omit<Session, "signal">,
): Promise<{ tenants: readonly TenantDescription[] | undefined; notes: MirrorNote[] }> {
  const { name, local, source, mirror } = session;
  let tenants: TenantDescription[];
  try {
    tenants = await source.admin.listTenants();
  } catch (error) {
    if (!hasCode(error, UNSUPPORTED_VERSION, CLUSTER_AUTHORIZATION_FAILED)) throw error;
    return { tenants: hasCode(error, UNSUPPORTED_VERSION) ? [] : undefined, notes: [] };
  }
  // A mirror that authenticates as a tenant's user copies that tenant as a cluster of its own.
  if (tenants.length === 1 && (await source.admin.ownTenant())) return { tenants: [], notes: [] };
  const { policies } = await source.admin.policies({ action: "describe" });

  /** The subjects of the changes that were not made, by reason. */
  const failures = new Map<string, Set<string>>();
  const fail = (subject: string, reason: string) =>
    failures.set(reason, (failures.get(reason) ?? new Set()).add(subject));
  async function store(subject: string, change: MirrorChange): Promise<void> {
    await local.change(name, change).catch((error: unknown) => {
      const isTemporary = hasCode(error, KafkaError.INVALID_UPDATE_VERSION, KafkaError.REQUEST_TIMED_OUT);
      if (!(error instanceof MirrorError) || isTemporary) throw error;
      fail(subject, error.message);
    });
  }

  const ofTenants = planTenants(local.image, mirror, tenants);
  const rejected = new Set<string>();
  for (const change of ofTenants.changes) {
    // The members of a tenant that could not be created would only repeat its failure.
    if (rejected.has(change.name)) continue;
    await store(`tenant ${change.name}`, { kind: "tenant", change });
    if (change.action === "create" && !tenantsOf(local.image).has(change.name)) rejected.add(change.name);
  }
  const ofOffers = planOffers(local.image, mirror, tenants);
  for (const change of ofOffers.changes) {
    const subject = "name" in change ? `alias ${aliasKeyOf(change)}` : `offer of ${offerText(change)}`;
    await store(subject, { kind: "offer", change });
  }
  const ofPolicies = planPolicies(local.image, mirror, policies);
  for (const change of ofPolicies.changes) await store(`policy ${change.name}`, { kind: "policy", ...change });
  const conflict = "This cluster has a different one with that name. Remove it, or make it equal.";
  for (const each of ofTenants.conflicts) fail(`tenant ${each}`, conflict);
  for (const each of ofOffers.conflicts) fail(`alias ${aliasKeyOf(each)}`, conflict);
  for (const each of ofPolicies.conflicts) fail(`policy ${each}`, conflict);
  const notes = [...failures].slice(0, NOTES_MAX).map(([error, subjects]): MirrorNote => {
    const what = `The mirror has not copied ${listed([...subjects].sort())}`;
    return { ...mirrorNote("mirror-task-failing", { what, error }), kind: "acl" };
  });
  return { tenants, notes };
}
