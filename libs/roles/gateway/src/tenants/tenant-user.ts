import type { Requester } from "@moldau/security";
import type { AliasTable, Membership } from "@moldau/tenants";
import { TenantNames } from "./tenant-names";

/** What the requests of one connection share. */
export class TenantUser {
  readonly names: TenantNames;
  /** The names for the APIs that resolve aliases. */
  readonly namesWithAliases: TenantNames;
  /** The requester whose permissions on the cluster are those in the tenant. */
  readonly confined: Requester;

  constructor(
    readonly membership: Membership,
    readonly requester: Requester,
    aliases: AliasTable,
  ) {
    this.names = new TenantNames(membership.prefix);
    this.namesWithAliases = new TenantNames(membership.prefix, aliases);
    this.confined = { principal: requester.principal, host: requester.host, tenant: membership.name };
  }
}

/** Maps the names in one decoded request and in its response, in place. */
export interface TenantMapping {
  readonly names: TenantNames;
  mapRequest(request: object): void;
  mapResponse(response: object): void;
}
