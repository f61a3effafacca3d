import { hasCode, KafkaError } from "@moldau/base";
import { createAdmin } from "@moldau/client";
import type { NodeSettings } from "../options";

/** Rejects with the remedy if the node could not tell the tenants apart, or could not reach their topics. */
export async function requireServableTenants({ client, requiresAuthentication }: NodeSettings): Promise<void> {
  const invalid = (problem: string, cause?: unknown) =>
    new Error(`the registry cannot serve tenants ${problem}`, { cause });
  if (!requiresAuthentication)
    throw invalid("without authentication; give it the credentials of a user of the cluster, or remove the option");
  const admin = createAdmin(client);
  try {
    const tenant = await admin.ownTenant();
    if (tenant !== undefined)
      throw invalid(`as a user of the tenant ${tenant.name}; give it a user of the cluster, or remove the option`);
    await admin.listTenants();
  } catch (error) {
    if (!hasCode(error, KafkaError.CLUSTER_AUTHORIZATION_FAILED)) throw error;
    throw invalid("without the Describe permission on the cluster; add that ACL for its user", error);
  } finally {
    await admin.close();
  }
}
