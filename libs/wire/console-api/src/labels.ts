// The words that lists show for the values of their rows. The browser displays them, and the console filters by them.
import type { MirroredGroupRow } from "./mirrors";
import type { Owner } from "./pipeline";
import type { AclRow, NodeRow, ScheduleRow, TenantLimitRow } from "./views";

/** Both `PreparingRebalance` and `IN_SYNC` become words in lower case. */
export function stateLabel(state: string): string {
  return state.replace(/(?<=[a-z])(?=[A-Z])|_/g, " ").toLowerCase();
}

const SERVICES: Partial<Record<string, string>> = {
  registry: "Schema registry",
  "rest-proxy": "REST proxy",
  sql: "SQL server",
  connect: "Connect",
};

export function ownerName({ kind, name }: Owner): string {
  return (kind === "service" && SERVICES[name]) || name;
}

export function ownerTitle(owner: Owner): string {
  if (owner.kind === "service") return ownerName(owner);
  return `${owner.kind === "streams" ? "streams application" : owner.kind} ${owner.name}`;
}

export function rolesLabel({ roles, isActiveController }: NodeRow): string {
  return roles.map((role) => (role === "controller" && isActiveController ? "active controller" : role)).join(", ");
}

/** The words for an ACL's resource, and the name that follows them, if there is one. */
export function resourceLabel({ resourceType, resourceName, patternType }: AclRow): [words: string, name?: string] {
  if (resourceType === "cluster") return ["the cluster"];
  if (resourceName === "*" && patternType === "literal") return [`every ${resourceType}`];
  return [patternType === "prefixed" ? `${resourceType}s that begin with` : resourceType, resourceName];
}

export function scheduleTopicLabel({ topic, state }: ScheduleRow): string {
  return state === "orphaned" ? `${topic} (deleted)` : topic;
}

export const languages: Readonly<Record<string, string>> = { AVRO: "Avro", PROTOBUF: "Protobuf", JSON: "JSON Schema" };

export const limitTitles: Readonly<Record<string, string>> = {
  partitions: "Partitions",
  connections: "Connections",
  storedBytes: "Stored bytes",
  groups: "Groups",
  transactionalIds: "Transactional ids",
  users: "Users",
  acls: "ACLs",
  produceRate: "Produce rate",
  consumeRate: "Fetch rate",
  requestPercentage: "Request time",
  mutationRate: "Partitions created or deleted",
};

/** Use can exceed a limit, because lowering a limit removes nothing. */
export function excessOf({ used, max }: TenantLimitRow): "reached" | "exceeded" | undefined {
  if (used === null || max === null || used < max) return undefined;
  return used > max ? "exceeded" : "reached";
}

export const mirroredGroupMeanings: Readonly<Record<MirroredGroupRow["state"], string>> = {
  following: "It belongs to the source, and its offsets are copied.",
  moving: "Its final offsets are being copied.",
  moved: "It runs in this cluster.",
  local: "This cluster has a group of its own with this id, which is left alone.",
};
