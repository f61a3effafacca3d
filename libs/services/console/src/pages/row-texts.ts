// What the filter of each list searches: the texts that the browser shows in a row. Figures that change, and times, which depend
// on the browser's time zone, are left out.
import {
  entityLabel,
  excessOf,
  type GroupRow,
  limitTitles,
  mirroredGroupMeanings,
  ownerName,
  printQuantity,
  printQuota,
  quotaKinds,
  type Reads,
  resourceLabel,
  rolesLabel,
  scheduleTopicLabel,
  stateLabel,
} from "@moldau/console-api";
import type { Texts } from "./page";

/** The lists whose rows are complete before they are filtered. The others read further columns only for the requested page. */
type Complete =
  | (
      | "acls"
      | "balancer-moves"
      | "configs"
      | "connectors"
      | "jobs"
      | "members"
      | "nodes"
      | "offers"
      | "offsets"
      | "queries"
    )
  | (
      | "mirrors"
      | "mirror-failures"
      | "mirror-groups"
      | "mirror-notes"
      | "quotas"
      | "schedules"
      | "skew"
      | "tenants"
      | "traces"
      | "users"
    );

export const textsOf: { [Name in Complete]: (row: Reads[Name]["response"]["rows"][number]) => Texts } = {
  acls: (acl) => [
    acl.principal,
    acl.permission,
    acl.operation,
    ...resourceLabel(acl),
    acl.host === "*" ? "anywhere" : acl.host,
  ],
  "balancer-moves": ({ topic, partition, state, from, to, reason, goal }) => [
    `${topic}-${partition}`,
    state,
    `${from.join()} → ${to.join()}`,
    reason,
    goal,
  ],
  configs({ key, documentation, value, isSecret, isUnknown, source, ...measure }) {
    const shown = isSecret ? "secret" : value || "none";
    return [key, documentation, isUnknown ? "unknown key" : shown, value && printQuantity(value, measure), source];
  },
  connectors: ({ name, cause, state, trouble, className, type }) => [
    name,
    cause,
    stateLabel(state),
    trouble?.state,
    className,
    type,
  ],
  jobs: ({ topic, partition, offset, jobId, key, value, state }) => [
    `${topic}:${partition}:${offset}`,
    [jobId, key, value].filter((each) => each !== null).join(": "),
    state,
  ],
  members: ({ clientId, instanceId, memberId, host, assignment, tasks }) => [
    clientId,
    instanceId && `static: ${instanceId}`,
    memberId,
    host,
    assignment,
    tasks && `Tasks: ${tasks}`,
  ],
  mirrors: ({ name, phase, isPaused, hasEnded, stoppedPartitions, findings, bootstrap }) => [
    name,
    phase,
    isPaused && !hasEnded && "paused",
    stoppedPartitions > 0
      ? `${stoppedPartitions} stopped`
      : findings.some(({ isDegraded }) => isDegraded) && "degraded",
    bootstrap.join(", "),
  ],
  "mirror-failures": ({ topic, partition, stopKind, message }) => [
    `${topic}-${partition}`,
    stopKind ? `stopped: ${stopKind}` : "retrying",
    message,
  ],
  "mirror-groups": ({ groupId, state }) => [groupId, state, mirroredGroupMeanings[state]],
  "mirror-notes": ({ level, kind, message }) => [level, kind, message],
  nodes: (node) => [
    node.name,
    node.name === undefined ? node.nodeId : `(${node.nodeId})`,
    node.state,
    rolesLabel(node),
    node.rack,
    node.pool && `pool ${node.pool}`,
    node.listeners[0]?.address,
    node.process?.version,
  ],
  offers: ({ topic, reader, alias, state }) => [topic, reader, alias, state],
  offsets: ({ topic, partition, clientId }) => [`${topic}-${partition}`, clientId],
  // The inputs come first, because this is also the list's order, and queries with the same input belong in one picture.
  queries: ({ id, error, state, trouble, reads, writes }) => [
    reads.map(({ source }) => source).join(", "),
    writes.source,
    ...[...reads, writes].map(({ name }) => name),
    id,
    error,
    stateLabel(state),
    trouble?.state,
  ],
  quotas: (quota) => [entityLabel(quota), quotaKinds[quota.key]?.title, quota.key, printQuota(quota)],
  schedules: (row) => [row.name, `${row.cron} (${row.timeZone})`, scheduleTopicLabel(row), row.state],
  skew: ({ partition, isHot }) => [partition, isHot && "hot"],
  tenants: (row) => [row.tenant, limitTitles[row.limit], excessOf(row), row.option, row.max === null && "unlimited"],
  traces: ({ request, error, clientId, topics, queries, connectors, subject, slowest, id }) => [
    request,
    error && "failed",
    clientId,
    [...topics, ...queries, ...connectors].join(", "),
    subject,
    slowest,
    id,
    error,
  ],
  users: ({ user, mechanism, iterations }) => [user, mechanism, iterations.toLocaleString("en")],
};

export function groupTexts({
  id,
  owner,
  kind,
  state,
  trouble,
  topics,
}: Pick<GroupRow, "id" | "owner" | "kind" | "state" | "trouble" | "topics">): Texts {
  const name =
    owner && owner.kind !== "service" ? [ownerName(owner), owner.kind, id] : [id, kind !== "consumer" && kind];
  return [...name, stateLabel(state), trouble?.state, topics.join(", ")];
}
