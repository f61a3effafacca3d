// A service keeps one set of names, and applies the ACLs of topics to them. For a user of another tenant, the same names mean
// other topics, so such users are rejected.
import { type Admin, type ClientOptions, createAdmin } from "@moldau/client";
import { HttpError } from "./http-error";

export type TenantSource = Pick<Admin, "ownTenant">;

/** Rejects with 403 unless the user and the service belong to the same tenant, or both to none; with 503 if that is unknown. */
export type SameTenantCheck = (user: ClientOptions | TenantSource) => Promise<void>;

const VALID_MS = 60_000;

/** `service` has the service's own credentials, if it has any. */
export function sameTenantCheck(service: ClientOptions): SameTenantCheck {
  const hasCredentials =
    service.sasl !== undefined || (typeof service.tls === "object" && service.tls.cert !== undefined);
  let own: { tenant: string | undefined; untilMs: number } | undefined;
  return async (user) => {
    if (hasCredentials && (own === undefined || performance.now() > own.untilMs))
      own = { tenant: await tenantOf(service, "this service's own"), untilMs: performance.now() + VALID_MS };
    const tenant = await tenantOf(user, "the caller's");
    if (tenant === own?.tenant) return;
    throw new HttpError(
      403,
      tenant === undefined
        ? "this service belongs to a tenant, and serves only the users of that tenant"
        : `this service does not serve the tenant ${tenant}; a tenant runs its own, with the credentials of one of its users, or uses a schema registry that has moldau.serve.tenants=true`,
    );
  };
}

async function tenantOf(user: ClientOptions | TenantSource, whose: string): Promise<string | undefined> {
  const admin = "ownTenant" in user ? undefined : createAdmin(user);
  try {
    return (await (admin ?? (user as TenantSource)).ownTenant())?.name;
  } catch (error) {
    throw new HttpError(503, `cannot get ${whose} tenant from the cluster: ${(error as Error).message}`);
  } finally {
    await admin?.close();
  }
}
