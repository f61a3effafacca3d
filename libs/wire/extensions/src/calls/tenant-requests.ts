// Validates the JSON of requests for tenants.
import { TENANT_LIMITS, TENANT_RATES, type TenantRequest } from "../tenants";
import { isOfferChange } from "../topic-offers";
import type { ReadRequest } from "./call";

const ACTIONS: readonly unknown[] = ["describe", "own", "create", "alter", "delete", "forget", "assign", "release"];
const FLAGS = [
  "withoutOffer",
  "validateOnly",
  "withImpact",
  "adoptUsers",
  "keepTopics",
  "admin",
  "isDeleted",
  "isBlocked",
];

export function readTenantRequest(value: unknown): ReadRequest<TenantRequest> {
  const problem = problemOf((value ?? {}) as Record<string, unknown>);
  return problem === undefined ? { request: value as TenantRequest } : { problem };
}

function problemOf(request: Record<string, unknown>): string | undefined {
  const { action, limits } = request;
  const isOfOffer: boolean = isOfferChange(request);
  if (!isOfOffer && !ACTIONS.includes(action)) return "The request for tenants is too long, or has an unknown action.";
  // Each of these fields must be a string if it is present. The value says whether the action requires it.
  const required = {
    name: action !== "describe" && action !== "own" && action !== "offer" && action !== "revoke",
    reader: isOfOffer,
    topic: isOfOffer && action !== "remove-alias",
    owner: false,
    principal: action === "assign" || action === "release",
    prefix: false,
  };
  for (const [field, isRequired] of Object.entries(required)) {
    if (typeof request[field] !== "string" && (isRequired || request[field] !== undefined))
      return `The ${field} must be a string.`;
  }
  if (request["owner"] === "") return "The owner must not be empty.";
  if (request["isStrict"] === false)
    return "Every tenant is strict: the cluster's quotas and DENY ACLs always bind it.";
  const flag = FLAGS.find((each) => request[each] !== undefined && typeof request[each] !== "boolean");
  if (flag !== undefined) return `${flag} must be true or false.`;
  if (limits === undefined && action !== "alter") return undefined;
  if (typeof limits !== "object" || limits === null) return "The limits must be an object.";
  for (const [name, limit] of Object.entries(limits as Record<string, unknown>)) {
    if (!(TENANT_LIMITS as readonly string[]).includes(name))
      return `${name} is not a limit of a tenant. The limits are ${TENANT_LIMITS.join(", ")}.`;
    const least = (TENANT_RATES as readonly string[]).includes(name) ? 1 : 0;
    if (limit !== null && !(Number.isSafeInteger(limit) && (limit as number) >= least))
      return `The limit ${name} must be a whole number of at least ${least}.`;
  }
  return undefined;
}
