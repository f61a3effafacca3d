/**
 * DescribeClientQuotas, versions 0–1: the quotas in the image that match a filter by name, default, or entity type; `strict`
 * excludes quotas with further entity types. KIPs: 546, 612.
 */
import { readDescribeClientQuotasRequest, writeDescribeClientQuotasResponse } from "@moldau/protocol";
import { quotaEntityParts } from "@moldau/metadata";
import { filterQuotas } from "@moldau/quotas";
import { AclOperation, denialFor } from "@moldau/security";
import { type Answer, answer, type Call, decode } from "../requests/call";
import { CLUSTER, mayUseCluster } from "../requests/rights";
import type { Gateway } from "../gateway";

export function describeClientQuotas(call: Call, gateway: Gateway): Answer {
  const filter = decode(call, readDescribeClientQuotasRequest);
  if (!mayUseCluster(call, gateway, AclOperation.DESCRIBE_CONFIGS)) {
    return answer(call, writeDescribeClientQuotasResponse, { ...denialFor[CLUSTER], entries: null });
  }
  const found = filterQuotas(gateway.image.clientQuotas.values(), filter);
  if (!("entries" in found)) {
    return answer(call, writeDescribeClientQuotasResponse, { ...found, entries: null });
  }
  return answer(call, writeDescribeClientQuotasResponse, {
    errorCode: 0,
    errorMessage: null,
    entries: found.entries.map(({ entity, values }) => ({
      entity: quotaEntityParts(entity).map(([entityType, entityName]) => ({ entityType, entityName })),
      values: [...values].map(([key, value]) => ({ key, value })),
    })),
  });
}
