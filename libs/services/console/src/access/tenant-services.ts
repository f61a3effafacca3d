import type { ConsoleSettings } from "@moldau/console-api";

export const TENANT_URLS_KEY = "moldau.console.tenant.urls";

/** The services that a tenant runs itself. */
export type TenantServices = Readonly<Partial<Record<"sql" | "connect" | "registry", string>>>;

/** Reads a tenant's entries, of the form `TENANT:SERVICE=URL`. The configuration has already validated them. */
export function servicesOf({ tenantUrls }: Pick<ConsoleSettings, "tenantUrls">, tenant: string): TenantServices {
  const own = tenantUrls.flatMap((entry) => (entry.startsWith(`${tenant}:`) ? entry.slice(tenant.length + 1) : []));
  return Object.fromEntries(own.map((entry) => [entry.split("=")[0]!, entry.slice(entry.indexOf("=") + 1)]));
}
