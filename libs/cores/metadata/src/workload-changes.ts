// A workload is a service, query, connector, streams application or queue. Its record in the metadata has its groups and
// topics, its desired state (`target`), and its incidents: reports of lost or incorrect data, which stay open until they are
// resolved or acknowledged. A copy is a record that a restore or a mirror has brought from another cluster. This file computes
// the effect of a change on a record. The controller stores the result, and gateways skip the changes without effect.

import { murmur2 } from "@moldau/base";
import {
  FURTHER_INCIDENTS,
  type Incident,
  openIncidentsOf,
  quotedTopicsOf,
  WORKLOAD_LIMITS,
  type WorkloadChange,
  type WorkloadDeclaration,
  workloadIdOf,
  type WorkloadRecord,
} from "@moldau/extensions";

export interface WorkloadAuthor {
  readonly principal: string;
  readonly nowMs: number;
}

/** An incident may arrive before its workload's declaration. */
const UNDECLARED: WorkloadDeclaration = { groups: [], inputs: [], outputs: [], stateTopics: [], isPartial: true };

/** Returns `before` itself if nothing changes, and undefined if the workload has no record afterwards. */
export function workloadAfter(
  before: WorkloadRecord | undefined,
  change: WorkloadChange,
  author: WorkloadAuthor,
): WorkloadRecord | undefined {
  const after = apply(before, change, author);
  if (after === undefined) return undefined;
  // An ended workload is kept only for its open incidents. A copy stays too, or a mirror would open its acknowledged incidents again.
  if (after.hasEnded && !after.isCopy && openIncidentsOf(after).length === 0) return undefined;
  return before && contentOf(before) === contentOf(after) ? before : { ...after, changedMs: author.nowMs };
}

/** The record in a cluster to which it is restored or mirrored. No process has been started there. */
export function copiedWorkload(record: WorkloadRecord): WorkloadRecord {
  const hasProcesses = record.service === undefined && record.target === "running";
  return { ...record, target: hasProcesses ? "stopped" : record.target, isCopy: true };
}

/** The record without the damage in deleted topics. Undefined if it has remained only for that damage. */
export function withoutDamageIn(record: WorkloadRecord, deleted: ReadonlySet<string>): WorkloadRecord | undefined {
  const incidents = record.incidents.flatMap((incident) => {
    const affected = incident.topics ?? record.outputs;
    const topics = affected.filter((name) => !deleted.has(name));
    return topics.length === 0 && affected.length > 0 ? [] : { ...incident, topics };
  });
  return record.hasEnded && incidents.length === 0 ? undefined : { ...record, incidents };
}

/**
 * Returns the record of a workload that has ended. A query keeps only the incidents that concern topics. A connector keeps
 * all incidents, because its damage can be in another system.
 */
function ended(record: WorkloadRecord): WorkloadRecord {
  const incidents = openIncidentsOf(record).filter(
    ({ topics = record.outputs }) => record.kind !== "query" || topics.length > 0,
  );
  return { ...record, groups: [], stateTopics: [], target: "retired", hasEnded: true, incidents };
}

function apply(
  before: WorkloadRecord | undefined,
  change: WorkloadChange,
  { principal: owner, nowMs: changedMs }: WorkloadAuthor,
): WorkloadRecord | undefined {
  const id = workloadIdOf(change.workload);
  const record = before ?? { ...id, ...UNDECLARED, owner, target: "running", changedMs, incidents: [] };
  const { incidents } = record;
  // A change without a key applies to all incidents.
  const isSelected = ({ key }: Incident) => !("key" in change) || (change.key ?? key) === key;
  switch (change.action) {
    case "declare": {
      const target = change.target ?? record.target;
      if (change.ifAbsent && record.groups.length > 0 && !record.isCopy) return { ...record, target };
      // The incidents of a retired workload are not those of the next user of its name.
      const isTakenOver = record.target === "retired" && record.owner !== owner;
      const kept = isTakenOver ? openIncidentsOf(record) : incidents;
      const next = { ...id, ...declarationOf(change.declaration), owner, target, changedMs, incidents: kept };
      return kept.length === 0 ? next : withFormerTopics(next, record);
    }
    case "stop":
      return before?.target === "running" ? { ...before, target: "stopped" } : before;
    case "open-incident":
      return { ...record, incidents: withIncident(incidents, change.incident, change.ifChanged) };
    case "resolve":
      return before && { ...before, incidents: incidents.filter((each) => !isSelected(each)) };
    case "acknowledge":
      return (
        before && { ...before, incidents: incidents.map((each) => (isSelected(each) ? acknowledged(each) : each)) }
      );
    case "retire":
      return before && { ...before, target: "retired", incidents: incidents.map(acknowledged) };
    case "remove":
      return undefined;
    case "end":
      return before && withoutDamageIn(ended(before), new Set(change.deletedTopics));
    case "copy":
      return before && !before.isCopy ? before : copyOver(before, { ...change.record, ...id });
  }
}

/**
 * Keeps the topics of the previous declaration in the record. A declaration with fewer topics must not lower the permissions
 * that the text of an incident needs.
 */
function withFormerTopics(record: WorkloadRecord, before: WorkloadRecord): WorkloadRecord {
  const declared = new Set(quotedTopicsOf(record));
  const former = [...new Set(quotedTopicsOf(before).reverse())].filter((name) => !declared.has(name));
  return former.length === 0 ? record : { ...record, formerTopics: former.slice(0, WORKLOAD_LIMITS.listLength) };
}

/** Replaces an earlier copy with the source's current record. A retirement or acknowledgement in this cluster stays in effect. */
function copyOver(before: WorkloadRecord | undefined, original: WorkloadRecord): WorkloadRecord {
  if (before?.target === "retired" && !before.hasEnded) return before;
  const incidents = original.incidents.map(
    (each) =>
      before?.incidents.find((own) => own.isAcknowledged && own.key === each.key && own.atMs === each.atMs) ?? each,
  );
  return copiedWorkload({ ...original, incidents });
}

/** Hashes the UTF-16 code units, low byte first. The result is stored, so it must not change. */
function hashOf(text: string): number {
  return murmur2(Uint8Array.from({ length: 2 * text.length }, (_, i) => text.charCodeAt(i >> 1) >> (8 * (i & 1))));
}

/**
 * Adds an incident. An open incident keeps its first report, so a repeated loss causes no further writes. With `ifChanged`, it
 * does note the hash of each new message, because one acknowledgement covers all of them, such as those of several partitions.
 */
function withIncident(
  incidents: Incident[],
  { key, message, repair, topics, atMs }: Incident,
  ifChanged = false,
): Incident[] {
  const shorten = (text: string) => text.slice(0, WORKLOAD_LIMITS.textLength);
  const known = incidents.find((each) => each.key === key);
  const cause = ifChanged ? hashOf(shorten(message)) : undefined;
  if (known && cause !== undefined) {
    const wasReported = known.message === shorten(message) || known.causes?.includes(cause);
    if (wasReported) return incidents;
  }
  const causes = cause === undefined ? known?.causes : [...(known?.causes ?? []), cause].slice(-WORKLOAD_LIMITS.causes);
  if (known && (!known.isAcknowledged || known.atMs === atMs))
    return incidents.map((each) => (each === known ? { ...known, causes } : each));
  const others = incidents.filter((each) => each !== known);
  // If the list is full, acknowledged incidents are dropped. If it is still full, one last incident says that there were
  // further ones.
  const kept = others.length < WORKLOAD_LIMITS.incidents ? others : openIncidentsOf({ incidents: others });
  if (kept.length >= WORKLOAD_LIMITS.incidents && key !== FURTHER_INCIDENTS.key)
    return withIncident(kept, { ...FURTHER_INCIDENTS, atMs });
  return [...kept, { key, message: shorten(message), repair: shorten(repair), topics, atMs, causes }];
}

function acknowledged(incident: Incident): Incident {
  return { ...incident, isAcknowledged: true };
}

function declarationOf(declaration: WorkloadDeclaration): WorkloadDeclaration {
  const { groups, inputs, outputs, stateTopics, contents, replicationFactor, isPartial, isStandalone, offsetsTarget } =
    declaration;
  return { groups, inputs, outputs, stateTopics, contents, replicationFactor, isPartial, isStandalone, offsetsTarget };
}

/**
 * Returns a text for comparing two records. The owner is left out, because the processes of one workload may have different
 * principals.
 */
function contentOf(record: WorkloadRecord): string {
  return JSON.stringify([declarationOf(record), record.target, record.incidents, record.isCopy, record.hasEnded]);
}
