/**
 * The records of workloads. Each is the configuration of a resource whose type Kafka does not have. Every release keeps
 * such resources in its snapshots without interpreting them, so they need no feature level, and survive a rollback.
 */
import { openIncidentsOf, type WorkloadId, workloadKeyOf, type WorkloadRecord } from "@moldau/extensions";
import type { MetadataImage } from "./image";
import { longValue, longValueRecords } from "./long-values";
import type { MetadataRecord } from "./records";

export const WORKLOAD_RESOURCE_TYPE = 103;

const KEY = "record";
const parsed = new WeakMap<object, WorkloadRecord | undefined>();

function recordAt(image: Pick<MetadataImage, "configs">, resourceName: string): WorkloadRecord | undefined {
  const values = image.configs(WORKLOAD_RESOURCE_TYPE, resourceName);
  if (!parsed.has(values)) parsed.set(values, longValue(values, KEY));
  return parsed.get(values);
}

/** The result is the same object until the record changes, and must not be modified. */
export function workloadOf(image: Pick<MetadataImage, "configs">, id: WorkloadId): WorkloadRecord | undefined {
  return recordAt(image, workloadKeyOf(id));
}

/** The cost grows with all configured resources. */
export function workloadsOf(image: MetadataImage): WorkloadRecord[] {
  const records: WorkloadRecord[] = [];
  for (const { type, name } of image.configuredResources())
    if (type === WORKLOAD_RESOURCE_TYPE) records.push(recordAt(image, name)!);
  return records;
}

/** Replaces the record of a workload. Undefined removes it. */
export function storeWorkload(
  image: MetadataImage,
  id: WorkloadId,
  next: WorkloadRecord | undefined,
): MetadataRecord[] {
  return longValueRecords(image, { type: WORKLOAD_RESOURCE_TYPE, name: workloadKeyOf(id) }, KEY, next);
}

/** No request deletes a queue as a whole. It is gone with its topics, and returns if one of them is recreated. */
export function isDeletedQueue(image: MetadataImage, record: WorkloadRecord): boolean {
  const { kind, inputs } = record;
  if (kind !== "queue" || inputs.length === 0 || openIncidentsOf(record).length > 0) return false;
  return !inputs.some((name) => image.topicsByName.has(name));
}
