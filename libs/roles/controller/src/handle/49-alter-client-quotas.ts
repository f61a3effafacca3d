/**
 * AlterClientQuotas, versions 0–1: sets and removes quotas of users, client ids, combinations of both, IP addresses, and their defaults
 * (KIP-546, KIP-612). Each entity has its own result.
 */
import { isIP } from "node:net";
import { KafkaError } from "@moldau/base";
import { alterClientQuotasInSteps as decideQuotas } from "@moldau/control";
import { QuotaEntityType } from "@moldau/metadata";
import {
  type AlterClientQuotasRequest,
  readAlterClientQuotasRequest,
  writeAlterClientQuotasResponse,
} from "@moldau/protocol";
import { AclOperation } from "@moldau/security";
import { tenantOf } from "@moldau/tenants";
import { controllerApi } from "./controller-api";

/** Limits the host names of a request that are resolved, since each occupies a thread until the resolver responds. */
const LOOKUPS_MAX = 100;
const LOGGED_MAX = 20;

export const alterClientQuotas = controllerApi({
  read: readAlterClientQuotasRequest,
  write: writeAlterClientQuotasResponse,
  needs: AclOperation.ALTER_CONFIGS,
  async answer(request, context, _version, { principal }) {
    const names = hostsOf(request);
    if (names.size > LOOKUPS_MAX) {
      const errorMessage =
        `The request has ${names.size} host names, but at most ${LOOKUPS_MAX} are resolved. ` +
        "Use IP addresses, or several requests.";
      const refused = { errorCode: KafkaError.INVALID_REQUEST, errorMessage };
      return {
        response: { entries: request.entries.map(({ entity }) => ({ entity, ...refused })) },
        offset: undefined,
      };
    }
    const resolvedHosts = new Set<string>();
    await Promise.all([...names].map(async (name) => (await context.isHost(name)) && resolvedHosts.add(name)));
    let overruled: string[] = [];
    const { reply, offset } = await context.queue.decide((image) => {
      const isHost = (name: string) => isIP(name) !== 0 || resolvedHosts.has(name);
      return decideQuotas(image, request, isHost, tenantOf(image, principal), (quotas) => (overruled = quotas));
    });
    if (overruled.length > 0) {
      const message = "removed quotas of tenants, because they exceed the cluster's new quota";
      context.log.warn({ principal, count: overruled.length, quotas: overruled.slice(0, LOGGED_MAX) }, message);
    }
    return { response: { entries: reply }, offset };
  },
  refuse: (errorCode, errorMessage, request) => ({
    entries: (request?.entries ?? [{ entity: [] }]).map(({ entity }) => ({ errorCode, errorMessage, entity })),
  }),
});

/**
 * Returns the host names that the request uses in place of IP addresses. They are resolved before the decision, which cannot
 * wait.
 */
function hostsOf({ entries }: AlterClientQuotasRequest): Set<string> {
  const names = new Set<string>();
  for (const { entity } of entries) {
    for (const { entityType, entityName } of entity) {
      if (entityType === QuotaEntityType.IP && entityName && isIP(entityName) === 0) names.add(entityName);
    }
  }
  return names;
}
