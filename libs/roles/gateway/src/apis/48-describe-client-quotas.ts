/**
 * DescribeClientQuotas, versions 0–1: the quotas in the image that match a filter by name, default, or entity type; `strict`
 * excludes quotas with further entity types. KIPs: 546, 612.
 */
import { readDescribeClientQuotasRequest, writeDescribeClientQuotasResponse } from "@moldau/protocol";
import { quotaEntityParts } from "@moldau/metadata";
import { filterQuotas } from "@moldau/quotas";
import { AclOperation, denialFor } from "@moldau/security";
import { type ResponseFrame, encodeResponse, type Call, decode } from "../requests/call";
import { CLUSTER, mayUseCluster } from "../requests/authorization";
import type { Gateway } from "../gateway";

export function describeClientQuotas(call: Call, gateway: Gateway): ResponseFrame {
  const filter = decode(call, readDescribeClientQuotasRequest);
  if (!mayUseCluster(call, gateway, AclOperation.DESCRIBE_CONFIGS)) {
    return encodeResponse(call, writeDescribeClientQuotasResponse, { ...denialFor[CLUSTER], entries: null });
  }
  const found = filterQuotas(gateway.image.clientQuotas.values(), filter);
  if (!("entries" in found)) {
    return encodeResponse(call, writeDescribeClientQuotasResponse, { ...found, entries: null });
  }
  return encodeResponse(call, writeDescribeClientQuotasResponse, {
    errorCode: 0,
    errorMessage: null,
    entries: found.entries.map(({ entity, values }) => ({
      entity: quotaEntityParts(entity).map(([entityType, entityName]) => ({ entityType, entityName })),
      values: [...values].map(([key, value]) => ({ key, value })),
    })),
  });
}
