// Copies workload records from the source. Such a record describes a service, query, connector, streams application or queue,
// with its incidents. It is copied if the mirror copies one of the workload's groups, output topics or state topics.
import { KafkaError, type KafkaErrorCode } from "@moldau/base";
import {
  isRunBy,
  type MirrorNote,
  openIncidentsOf,
  type WorkloadChange,
  workloadIdOf,
  workloadKeyOf,
  type WorkloadRecord,
} from "@moldau/extensions";
import { storeWorkloadChanges } from "@moldau/host";
import { groupsOfMirror, hasOwnedBefore, workloadAfter, workloadOf, workloadsOf } from "@moldau/metadata";
import { NODE_PRINCIPAL } from "@moldau/security";
import { MirrorError } from "../mirror-error";
import { leftBehindNotes } from "../services/service-selection";
import type { Session } from "../session";
import { mirroredTopicsOf } from "./copy-offsets";

/** This limit keeps the entries of the metadata log small. */
const CHANGES_PER_CALL = 50;

/** Updates the local copies of the source's workload records. Returns notes about work that would not continue after a takeover. */
export async function followWorkloads(session: Session): Promise<MirrorNote[]> {
  const { source, local, name, mirror } = session;
  const described = await source.admin.describeWorkloads();
  const notes = await leftBehindNotes(source, mirror, described?.workloads);
  if (described === undefined) return notes;
  const { image } = local;
  const groups = groupsOfMirror(image, name);
  const isMirrored = mirroredTopicsOf(session);
  // The mirror copies one of the workload's state topics. A schema registry does not count.
  const hasState = ({ kind, stateTopics }: WorkloadRecord) => kind !== "registry" && stateTopics.some(isMirrored);
  const services = described.workloads.filter((each) => each.service === undefined && hasState(each));
  // The workload runs at the source: its state or that of its service is mirrored, or one of its groups has not moved here.
  const belongsToSource = (record: WorkloadRecord) =>
    hasState(record) ||
    services.some((service) => isRunBy(record, { service })) ||
    record.groups.some((id) => groups.get(id)?.state === "following");
  // The record is to be copied. That includes workloads whose groups have moved here, and those that write a mirrored topic.
  const follows = (record: WorkloadRecord) =>
    belongsToSource(record) || record.groups.some((id) => groups.has(id)) || record.outputs.some(isMirrored);
  // A local record from before the workload went to the source would expect the workload to run here, and would lack the
  // incidents that it has had at the source.
  const isOutdated = (record: WorkloadRecord) =>
    !record.isCopy &&
    hasOwnedBefore(mirror) &&
    record.changedMs < (mirror.returnedMs ?? mirror.createdMs) &&
    belongsToSource(record);
  const atSource = new Set(described.workloads.map(workloadKeyOf));
  // The local record is a copy of one that the source no longer has.
  const isRemovedAtSource = (record: WorkloadRecord) => {
    if (!record.isCopy || !follows(record) || atSource.has(workloadKeyOf(record))) return false;
    // The source removes the record of an ended workload when its last incident is closed.
    return record.hasEnded || openIncidentsOf(record).length === 0;
  };
  const changes: WorkloadChange[] = workloadsOf(image)
    .filter((each) => isOutdated(each) || isRemovedAtSource(each))
    .map((each) => ({ action: "remove", workload: workloadIdOf(each) }));
  for (const record of described.workloads.filter(follows)) {
    const change = { action: "copy", workload: workloadIdOf(record), record } as const;
    const before = workloadOf(image, record);
    // An outdated record is removed above, so it needs a new copy in any case.
    if ((before && isOutdated(before)) || wouldChange(before, change)) changes.push(change);
  }
  while (changes.length > 0) {
    const { errorCode, errorMessage } = await storeWorkloadChanges(
      local.context,
      NODE_PRINCIPAL,
      changes.splice(0, CHANGES_PER_CALL),
    );
    if (errorCode !== KafkaError.NONE) throw new MirrorError(errorMessage, errorCode as KafkaErrorCode);
  }
  return notes;
}

/** Applies the change on trial. The result is not stored, so its time does not matter. */
function wouldChange(before: WorkloadRecord | undefined, change: WorkloadChange): boolean {
  return workloadAfter(before, change, { principal: NODE_PRINCIPAL, nowMs: 0 }) !== before;
}
