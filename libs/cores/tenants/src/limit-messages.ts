import type { TenantAmount, TenantLimit } from "@moldau/extensions";
import type { MetadataImage } from "@moldau/metadata";
import { tenantNamed, tenantOf } from "./membership";

/** The option of `moldau tenant` for each limit. Errors name a limit by it. */
export const TENANT_LIMIT_OPTIONS: Readonly<Record<TenantLimit, string>> = {
  partitions: "--max-partitions",
  connections: "--max-connections",
  storedBytes: "--max-stored-bytes",
  groups: "--max-groups",
  transactionalIds: "--max-transactional-ids",
  users: "--max-users",
  acls: "--max-acls",
  produceRate: "--produce-rate",
  consumeRate: "--consume-rate",
  requestPercentage: "--request-percentage",
  mutationRate: "--mutation-rate",
};

type RejectingLimit = Exclude<TenantAmount, "partitions" | "connections">;

const WORDS: Readonly<Record<RejectingLimit, { unit: string; remedy: string }>> = {
  storedBytes: { unit: "stored bytes", remedy: "Delete topics or records, lower a retention" },
  groups: { unit: "groups", remedy: "Delete unused groups" },
  transactionalIds: { unit: "transactional ids", remedy: "Reuse an id, wait until unused ids expire" },
  users: { unit: "users", remedy: "Delete unused users" },
  acls: { unit: "ACLs", remedy: "Remove unused ACLs" },
};

/** What the clients of a tenant get with POLICY_VIOLATION. */
export function limitMessage(limit: RejectingLimit, max: number): string {
  const { unit, remedy } = WORDS[limit];
  return `The tenant has reached its limit of ${max} ${unit} (${TENANT_LIMIT_OPTIONS[limit]}). ${remedy}, or have the cluster's administrator raise the limit.`;
}

/** What a client should report if its new connection is closed. Undefined if the principal's connections are not limited. */
export function connectionLimitHint(image: MetadataImage, principal: string): string | undefined {
  const membership = tenantOf(image, principal);
  const max = membership && tenantNamed(image, membership.name)?.limits.connections;
  if (max === undefined) return undefined;
  return `the tenant has probably reached its limit of ${max} connections (${TENANT_LIMIT_OPTIONS.connections}); stop unused clients, or have the cluster's administrator raise the limit`;
}
