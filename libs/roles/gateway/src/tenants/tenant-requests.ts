// The extension call that describes and changes tenants. It returns the fields of a DescribeCluster response.
import { KafkaError } from "@moldau/base";
import {
  isOfferChange,
  type OfferChange,
  type TenantChange,
  type TenantDescription,
  type TenantImpact,
  type TenantRequest,
} from "@moldau/extensions";
import { auditedNames } from "@moldau/host";
import { responseTag } from "@moldau/protocol";
import { RemoteError } from "@moldau/rpc";
import { AclOperation, AclResourceType, CLUSTER_NAME } from "@moldau/security";
import { describeTenants, impactOf, tenantOf, tenantsOf } from "@moldau/tenants";
import type { Gateway } from "../gateway";
import { type Call, callContext } from "../requests/call";
import { changeRecoveryMs } from "../routing/forward";
import { offerDenial, withVisibleOffers } from "./offer-permissions";
import { waitForController } from "../requests/waits";

type Validating = { readonly validateOnly?: boolean | undefined };

const WAIT_MS = 10_000;
const USAGE_WAIT_MS = 1_000;
const { NONE, CLUSTER_AUTHORIZATION_FAILED } = KafkaError;

/**
 * Describes or changes tenants. The action "own" returns the caller's membership. Only the cluster's administrators change
 * tenants, but a tenant's user may change its *offers*, the topics that it shares with other tenants.
 */
export async function handleTenantRequest(call: Call, gateway: Gateway, request: TenantRequest) {
  const { principal } = call.requester;
  if (isOfferChange(request)) return handleOfferChange(call, gateway, request);
  if (request.action === "describe") {
    const tenants = visibleTenants(call, gateway, request.name);
    return responseWith(tenants && (await withMeasuredUsage(call, gateway, tenants)));
  }
  const own = tenantOf(gateway.image, principal);
  if (request.action === "own") return { unknownTags: [responseTag("tenants", { tenants: [], own })] };
  if (own !== undefined)
    return {
      errorCode: CLUSTER_AUTHORIZATION_FAILED,
      errorMessage: "Only the cluster's administrators change tenants.",
    };
  if (request.action === "assign" && request.principal === principal)
    return {
      errorCode: KafkaError.INVALID_REQUEST,
      errorMessage: "An administrator cannot assign itself to a tenant.",
    };
  const outcome = await store(call, gateway, request);
  if (outcome.errorCode !== NONE) return outcome;
  if (request.validateOnly && request.withImpact)
    return { unknownTags: [responseTag("tenants", { tenants: [], impact: await findImpact(gateway, request) })] };
  if (!request.validateOnly) {
    const { action, name, ...details } = request;
    audit(call, gateway, `${action} ${name} ${JSON.stringify(details)}`);
  }
  return responseWith(described(gateway, request.name));
}

async function handleOfferChange(call: Call, gateway: Gateway, request: OfferChange & Validating) {
  const { requester } = call;
  const errorMessage = offerDenial(gateway, { requester, own: tenantOf(gateway.image, requester.principal) }, request);
  if (errorMessage !== undefined) return { errorCode: CLUSTER_AUTHORIZATION_FAILED, errorMessage };
  const outcome = await store(call, gateway, request);
  if (outcome.errorCode !== NONE) return outcome;
  const { action, validateOnly, ...details } = request;
  if (!validateOnly) audit(call, gateway, `${action} ${JSON.stringify(details)}`);
  return responseWith([]);
}

function audit({ requester: { principal, host }, clientId }: Call, { context }: Gateway, change: string): void {
  const names = auditedNames([change]);
  context.audit?.write({ event: "change", principal, host, clientId: clientId ?? "", api: "Tenant", ...names });
}

/** Adds the amounts that the active controller knows. Without its response they are absent. */
async function withMeasuredUsage(
  call: Call,
  gateway: Gateway,
  tenants: TenantDescription[],
): Promise<TenantDescription[]> {
  if (tenants.length === 0) return tenants;
  const { peers, nodeId } = gateway.context;
  const asking = peers
    .controller()
    .exchangeTenantUsage({ nodeId, own: [] }, callContext(call, gateway, USAGE_WAIT_MS))
    .catch(() => ({ elsewhere: undefined }));
  const { elsewhere = [] } = await waitForController(call, gateway.context, asking);
  const totals = elsewhere.map(({ limit, amounts }) => ({
    limit,
    byTenant: new Map(amounts.map((each) => [each.tenant, each.value])),
  }));
  return tenants.map((tenant) => {
    const known = totals.filter(({ limit }) => limit !== "connections" || tenant.limits.connections !== undefined);
    const measured = Object.fromEntries(known.map(({ limit, byTenant }) => [limit, byTenant.get(tenant.name) ?? 0]));
    return Object.assign({}, tenant, { usage: Object.assign(measured, tenant.usage) });
  });
}

async function findImpact(gateway: Gateway, change: TenantChange): Promise<TenantImpact> {
  const facts = await gateway.context.facts?.gather();
  const omitsClients =
    facts === undefined || facts.overflowing.length > 0 || facts.missing.some(({ roles }) => roles.includes("gateway"));
  return { omitsClients, ...impactOf(gateway.image, change, facts?.flows ?? []) };
}

function responseWith(tenants: TenantDescription[] | undefined) {
  if (tenants) return { unknownTags: [responseTag("tenants", { tenants })] };
  return {
    errorCode: CLUSTER_AUTHORIZATION_FAILED,
    errorMessage: "This needs the Describe permission on the cluster.",
  };
}

/** A tenant's user sees its own tenant, and only an administrator the other users. Undefined if the caller may see nothing. */
function visibleTenants(
  { requester }: Call,
  gateway: Gateway,
  name: string | undefined,
): TenantDescription[] | undefined {
  const own = tenantOf(gateway.image, requester.principal);
  if (own === undefined) {
    const mayDescribe = gateway.access.allows(requester, AclOperation.DESCRIBE, AclResourceType.CLUSTER, CLUSTER_NAME);
    return mayDescribe ? described(gateway, name) : undefined;
  }
  if (name !== undefined && name !== own.name) return [];
  return described(gateway, own.name).map((tenant) => ({
    ...withVisibleOffers(gateway, { requester, own }, tenant),
    users: tenant.users.filter(({ principal }) => own.admin || principal === requester.principal),
  }));
}

function described({ image }: Gateway, name: string | undefined): TenantDescription[] {
  const tenants = [...tenantsOf(image).values()].filter((each) => name === undefined || each.name === name);
  return describeTenants(image, tenants).sort((a, b) => (a.name < b.name ? -1 : 1));
}

/** Sends a change to the controller, and waits until this gateway's metadata shows it. */
async function store(call: Call, gateway: Gateway, change: (TenantChange | OfferChange) & Validating) {
  const { peers, observer } = gateway.context;
  const noResponse = { errorCode: KafkaError.REQUEST_TIMED_OUT, errorMessage: "No active controller has responded." };
  try {
    const request = { change: JSON.stringify(change), validateOnly: change.validateOnly === true };
    const context = { ...callContext(call, gateway, WAIT_MS), recoveryMs: changeRecoveryMs };
    const reply = await waitForController(call, gateway.context, peers.controller().changeTenant(request, context));
    if (reply.errorCode === KafkaError.NOT_CONTROLLER) return noResponse;
    await observer.waitFor(reply.metadataOffset, WAIT_MS);
    return { errorCode: reply.errorCode, errorMessage: reply.errorMessage };
  } catch (error) {
    if (!(error instanceof RemoteError)) return noResponse;
    const errorMessage = `The controller failed to change the tenant: ${error.message}`;
    return { errorCode: KafkaError.UNKNOWN_SERVER_ERROR, errorMessage };
  }
}
