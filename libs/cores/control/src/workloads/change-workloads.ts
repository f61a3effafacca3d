/**
 * Stores changes of workload records. Such a record describes a connector, query, streams application or queue, with its
 * topics and its incidents. Every process keeps these records in memory, and any user with a group can add some, so their size
 * is limited for the cluster and for each owner.
 */
import { KafkaError } from "@moldau/base";
import {
  isRunBy,
  openIncidentsOf,
  type WorkloadChange,
  type WorkloadId,
  workloadKeyOf,
  type WorkloadRecord,
} from "@moldau/extensions";
import {
  isDeletedQueue,
  type MetadataImage,
  type MetadataRecord,
  storeWorkload,
  withoutDamageIn,
  workloadAfter,
  type WorkloadAuthor,
  workloadsOf,
} from "@moldau/metadata";
import { type ApiError, apiError, type Decision, noError, WrittenRecords } from "../decision";

/** Unit: characters of JSON. */
const SIZE_MAX = { owner: 4 * 1024 * 1024, cluster: 16 * 1024 * 1024 };
/** A smaller record counts as this much, which limits the number of records. */
const RECORD_SIZE_MIN = 1024;

const sizes = new WeakMap<WorkloadRecord, number>();

/** Stores all of the changes, or none. The gateway has validated and authorized them. */
export function changeWorkloads(
  image: MetadataImage,
  changes: readonly WorkloadChange[],
  author: WorkloadAuthor,
): Decision<ApiError> {
  const before = workloadsOf(image);
  const records = new Map(before.map((each) => [workloadKeyOf(each), each]));
  const touched = new Map<string, WorkloadId>();

  function apply(change: WorkloadChange): void {
    const key = workloadKeyOf(change.workload);
    const after = workloadAfter(records.get(key), change, author);
    if (after === records.get(key)) return;
    if (after) records.set(key, after);
    else records.delete(key);
    touched.set(key, change.workload);
  }

  /** Removes the oldest records that nothing depends on, until those in the scope fit. */
  function makeRoom(isInScope: (record: WorkloadRecord) => boolean, sizeMax: number): boolean {
    const scope = [...records.values()].filter(isInScope);
    let excess = sizeOf(scope) - Math.max(sizeMax, sizeOf(before.filter(isInScope)));
    const dispensable = excess > 0 ? scope.filter((each) => isDispensable(each) || isDeletedQueue(image, each)) : [];
    for (const workload of dispensable.sort((a, b) => a.changedMs - b.changedMs)) {
      if (excess <= 0 || touched.has(workloadKeyOf(workload))) continue;
      apply({ action: "remove", workload });
      excess -= sizeOf([workload]);
    }
    return excess <= 0;
  }

  // The gateway authorized each change against `checkedOwner`, which may have changed since.
  for (const { workload, checkedOwner } of changes) {
    const owner = records.get(workloadKeyOf(workload))?.owner ?? author.principal;
    if (checkedOwner === undefined || owner === checkedOwner || owner === author.principal) continue;
    const message = "The workload's record has just changed its owner. Repeat the request.";
    return { records: [], reply: apiError(KafkaError.REQUEST_TIMED_OUT, message) };
  }
  for (const change of changes) {
    apply(change);
    const { action, workload: service } = change;
    if ((action !== "retire" && action !== "remove") || service.service !== undefined) continue;
    for (const workload of before) if (isRunBy(workload, { service })) apply({ action, workload });
  }
  // The actions that free space must succeed in a full cluster too.
  if (changes.some(({ action }) => action === "declare" || action === "open-incident" || action === "copy")) {
    for (const owner of new Set([...touched.keys()].flatMap((key) => records.get(key)?.owner ?? [])))
      if (!makeRoom((each) => each.owner === owner, SIZE_MAX.owner)) return full(owner);
    if (!makeRoom(() => true, SIZE_MAX.cluster)) return full("the cluster");
  }
  const written = new WrittenRecords();
  const error = written.add([...touched].flatMap(([key, id]) => storeWorkload(image, id, records.get(key))));
  return { records: written.all, reply: error ?? noError };
}

/**
 * The records that resolve the incidents in the topics that `removals` delete, so that a recreated topic has none.
 * Applications and connectors that still exist keep theirs, because their state or their target is damaged too.
 */
export function resolveDeletedDamage(image: MetadataImage, removals: readonly MetadataRecord[]): MetadataRecord[] {
  const deleted = new Set(
    removals.flatMap((each) =>
      each.name === "RemoveTopicRecord" ? image.topicsById.get(each.value.topicId)!.name : [],
    ),
  );
  return workloadsOf(image)
    .filter(({ kind, hasEnded }) => kind === "query" || hasEnded)
    .filter(({ incidents, outputs }) =>
      incidents.some(({ topics = outputs }) => topics.some((name) => deleted.has(name))),
    )
    .flatMap((record) => storeWorkload(image, record, withoutDamageIn(record, deleted)));
}

function isDispensable(record: WorkloadRecord): boolean {
  const { kind, target } = record;
  const endsWhenStopped = kind === "streams" || kind === "queue";
  const hasEnded = target === "retired" || (target === "stopped" && endsWhenStopped);
  return hasEnded && openIncidentsOf(record).length === 0;
}

function sizeOf(records: readonly WorkloadRecord[]): number {
  let sum = 0;
  for (const record of records) {
    if (!sizes.has(record)) sizes.set(record, Math.max(RECORD_SIZE_MIN, JSON.stringify(record).length));
    sum += sizes.get(record)!;
  }
  return sum;
}

function full(scope: string): Decision<ApiError> {
  const message = `The workload records of ${scope} have reached their size limit. Run moldau workload retire for those that are no longer used.`;
  return { records: [], reply: apiError(KafkaError.POLICY_VIOLATION, message) };
}
