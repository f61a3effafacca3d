import { openIncidentsOf, type WorkloadId, workloadKeyOf, type WorkloadRecord } from "@moldau/extensions";
import type { MetadataImage } from "./image";
import type { MetadataRecord } from "./records";
import { storedDocuments } from "./stored/stored-documents";

const { workload } = storedDocuments;

/** Returns a workload's record. The result is the same object until the record changes, and must not be modified. */
export function workloadOf(image: Pick<MetadataImage, "configs">, id: WorkloadId): WorkloadRecord | undefined {
  return workload.record.readShared(image, workloadKeyOf(id));
}

/** The cost grows with all configured resources. */
export function workloadsOf(image: MetadataImage): WorkloadRecord[] {
  return workload.ids(image).map((key) => workload.record.readShared(image, key)!);
}

/** Replaces the record of a workload. Undefined removes it. */
export function storeWorkload(
  image: MetadataImage,
  id: WorkloadId,
  next: WorkloadRecord | undefined,
): MetadataRecord[] {
  return workload.record.records(image, next, workloadKeyOf(id));
}

/** No request deletes a queue as a whole. It is gone with its topics, and returns if one of them is recreated. */
export function isDeletedQueue(image: MetadataImage, record: WorkloadRecord): boolean {
  const { kind, inputs } = record;
  if (kind !== "queue" || inputs.length === 0 || openIncidentsOf(record).length > 0) return false;
  return !inputs.some((name) => image.topicsByName.has(name));
}
