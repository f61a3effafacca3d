import { KafkaError } from "@moldau/base";
import { isOfferChange, type TenantDescription, type TenantRequest, type TenantResponse } from "@moldau/extensions";
import { callTag, readResponseTag } from "@moldau/protocol";
import type { TenantAdmin } from "../api/tenant-admin";
import { calls } from "../calls";
import { check, KafkaClientError } from "../client-error";
import type { Cluster } from "../cluster";

export function tenantAdmin(cluster: Cluster): TenantAdmin {
  const change = async (request: TenantRequest) => void (await send(cluster, request));
  return {
    listTenants: () => send(cluster, { action: "describe" }),
    describeTenant: async (name) => (await send(cluster, { action: "describe", name }))[0],
    ownTenant: async () => (await call(cluster, { action: "own" }))?.own,
    previewTenantChange: async (wanted) =>
      (await supported(cluster, { ...wanted, validateOnly: true, withImpact: true })).impact,
    createTenant: (name, options) => change({ ...options, action: "create", name }),
    alterTenant: (name, limits) => change({ action: "alter", name, limits }),
    deleteTenant: (name, options) => change({ ...options, action: "delete", name }),
    forgetTenant: (name) => change({ action: "forget", name }),
    assignTenantUser: (name, principal, options) => change({ ...options, action: "assign", name, principal }),
    releaseTenantUser: (name, principal) => change({ action: "release", name, principal }),
    offerTopic: (offer, options) => change({ ...offer, ...options, action: "offer" }),
    revokeTopicOffer: (offer) => change({ ...offer, action: "revoke" }),
    acceptTopicOffer: (alias, options) => change({ ...alias, ...options, action: "accept" }),
    removeTopicAlias: (alias) => change({ ...alias, action: "remove-alias" }),
  };
}

async function send(cluster: Cluster, request: TenantRequest): Promise<TenantDescription[]> {
  return [...(await supported(cluster, request)).tenants];
}

async function supported(cluster: Cluster, request: TenantRequest): Promise<TenantResponse> {
  const result = await call(cluster, request);
  if (result) return result;
  const message = "this cluster is Apache Kafka, which has no tenants";
  throw new KafkaClientError(message, KafkaError.UNSUPPORTED_VERSION);
}

/** Returns undefined if the cluster does not know the call. */
function call(cluster: Cluster, request: TenantRequest): Promise<TenantResponse | undefined> {
  return cluster.retry(async () => {
    const response = await cluster.callAny(calls.describeCluster, { unknownTags: [callTag("tenants", request)] });
    check(subjectOf(request), response.errorCode, response.errorMessage);
    return readResponseTag("tenants", response.unknownTags);
  });
}

function subjectOf(request: TenantRequest): string {
  if (isOfferChange(request)) return "offers";
  return request.name === undefined ? "tenants" : `tenant ${request.name}`;
}
