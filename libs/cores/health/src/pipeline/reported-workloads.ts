// Each HTTP service reports itself periodically, with its queries or connectors. This file turns a report into changes of the
// workload records, in which the metadata stores the groups, topics and desired state of each. A record that is missing or
// outdated, for example after a rollback, is therefore corrected within seconds.

import {
  damagedTopicsOf,
  isRunBy,
  type ServiceReport,
  WORKLOAD_LIMITS,
  type WorkloadChange,
  type WorkloadDeclaration,
  type WorkloadId,
  type WorkloadReport,
} from "@moldau/extensions";
import { type MetadataImage, workloadsOf } from "@moldau/metadata";

export function declarationOfService(report: ServiceReport): WorkloadDeclaration {
  const { groupId, groups = [groupId], internalTopics, contents, replicationFactor, isStandalone } = report;
  return { groups, inputs: [], outputs: [], stateTopics: internalTopics, contents, replicationFactor, isStandalone };
}

export function declarationOfWorkload(report: WorkloadReport): WorkloadDeclaration {
  const { groupId, groups = groupId === undefined ? [] : [groupId], reads, writes, stateTopics = [] } = report;
  const { isPartial, replicationFactor, offsetsTarget } = report;
  return { groups, inputs: reads, outputs: writes, stateTopics, isPartial, replicationFactor, offsetsTarget };
}

export function idOfWorkload({ kind, groupId }: ServiceReport, name: string): WorkloadId {
  return { kind: kind === "sql" ? "query" : "connector", name, service: groupId };
}

/**
 * The workload changes that follow from a report. If one of several processes stops, the next report of another one makes the
 * service `running` again.
 */
export function changesOfReport(report: ServiceReport, image: MetadataImage): WorkloadChange[] {
  const { kind, groupId, isLeader, isStopped } = report;
  const service = { kind, name: groupId };
  const target = isStopped ? "stopped" : "running";
  const changes: WorkloadChange[] = [
    { action: "declare", workload: service, declaration: declarationOfService(report), target, ifAbsent: !isLeader },
  ];
  // Only the leader is certain to know all workloads.
  const runsWorkloads = kind === "sql" || kind === "connect";
  if (isLeader && !isStopped && runsWorkloads) {
    const names = new Set(report.workloads.map(({ name }) => name));
    for (const workload of workloadsOf(image)) {
      if (!isRunBy(workload, { service }) || names.has(workload.name)) continue;
      // The workload is no longer reported, so it has ended. Its incidents about deleted topics end with it.
      const deletedTopics = damagedTopicsOf(workload).filter((name) => !image.topicsByName.has(name));
      changes.push({ action: "end", workload: idOfWorkload(report, workload.name), deletedTopics });
    }
    for (const each of report.workloads) {
      const workload = idOfWorkload(report, each.name);
      const declaration = declarationOfWorkload(each);
      changes.push({
        action: "declare",
        workload,
        declaration,
        target: each.state === "paused" ? "stopped" : "running",
      });
    }
  }
  return changes.filter(({ workload }) => Math.max(workload.name.length, groupId.length) <= WORKLOAD_LIMITS.textLength);
}
