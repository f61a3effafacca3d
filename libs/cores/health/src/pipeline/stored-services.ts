// The processes of an HTTP service report periodically, and a sighting is the last report of one process. Sightings are kept
// only in memory, so a restarted gateway would not notice a missing service. The metadata therefore has a record of each
// service and of its workloads (queries or connectors). If a service does not report, these records decide whether it counts as
// missing.

import {
  isRunBy,
  SERVICE_REPORT_INTERVAL_MS,
  SERVICE_TITLES,
  type ServiceKind,
  type ServiceReport,
  type WorkloadRecord,
} from "@moldau/extensions";
import type { ServiceSighting } from "./pipeline-facts";
/** A process that has not reported for so long is lost. */
export const SILENT_MS = 5 * SERVICE_REPORT_INTERVAL_MS;
/** How long services may take to start after the start or the restore of a whole cluster. */
const START_MS = 4 * SILENT_MS;

interface Surroundings {
  records: readonly WorkloadRecord[];
  /** False for a mirror's copy of a topic, whose service waits for a takeover. */
  hasTopic: (name: string) => boolean;
  /** How long this gateway has been receiving reports. */
  uptimeMs: number;
  /** Unit: ms since 1970. */
  nowMs: number;
}

export function isReporting({ report, ageMs }: ServiceSighting): boolean {
  return !report.isStopped && ageMs <= SILENT_MS;
}

/**
 * Adds sightings for services that are known only from their records. `absent` lists the records of services that need no stage,
 * and those of their workloads.
 */
export function withStoredServices(
  seen: readonly ServiceSighting[],
  { records, hasTopic, uptimeMs, nowMs }: Surroundings,
): { sightings: ServiceSighting[]; absent: WorkloadRecord[] } {
  const sightings = new Set(seen);
  const absent: WorkloadRecord[] = [];
  for (const service of records.filter(({ kind }) => kind in SERVICE_TITLES)) {
    const { kind, name, target, stateTopics, isStandalone, isCopy, changedMs } = service;
    const own = seen.filter(({ report }) => report.kind === kind && report.groupId === name);
    if (own.some(isReporting)) continue;
    const workloads = records.filter((each) => isRunBy(each, { service }) && !each.hasEnded);
    const isDeleted = stateTopics.length > 0 && !stateTopics.some(hasTopic);
    // A cluster starts its built-in services only if they have work.
    const hasWork = workloads.some((each) => each.target === "running");
    // A restore stores every service as stopped, but the cluster then starts a built-in one by itself.
    const isAboutToStart = isCopy && !isStandalone && nowMs - changedMs < START_MS;
    const isMissed =
      target === "running" ? (hasWork || isStandalone) && uptimeMs >= START_MS : hasWork && !isAboutToStart;
    const isGone = target === "retired" || isDeleted;
    if (isGone || (own.length === 0 && !isMissed)) {
      for (const each of own) sightings.delete(each);
      absent.push(service, ...workloads);
    } else if (own.length === 0) {
      sightings.add({ report: reportOf(service, workloads), ageMs: uptimeMs, knownMs: uptimeMs, isCopy });
    }
  }
  return { sightings: [...sightings], absent };
}

/** Builds a stand-in for the report of a silent service from the stored records. */
function reportOf(service: WorkloadRecord, workloads: readonly WorkloadRecord[]): ServiceReport {
  return {
    kind: service.kind as ServiceKind,
    groupId: service.name,
    groups: service.groups,
    instance: service.name,
    clientId: "",
    internalTopics: service.stateTopics,
    isStopped: service.target === "stopped",
    workloads: workloads.map(({ name, target, groups, inputs: reads, outputs: writes, isPartial }) => {
      const state = target === "running" ? "running" : "paused";
      return { name, detail: "", state, groupId: groups[0], groups, reads, writes, isPartial, rate: 0, errors: 0 };
    }),
  };
}
