// A broker can be fenced and unfenced several times within one epoch. The count of its fencings distinguishes these absences.
import type { NodeId } from "@moldau/base";
import type { MetadataImage } from "./image";
import type { MetadataRecord } from "./records";
import { storedDocuments } from "./stored/stored-documents";

type Image = Pick<MetadataImage, "brokers" | "configs">;

/** Identifies the period since a broker was last active; undefined if it is active or not registered. */
export function absenceOf(image: Image, nodeId: NodeId): string | undefined {
  const node = image.brokers.get(nodeId);
  return node?.fenced ? `${node.epoch}:${fencingsOf(image, nodeId)}` : undefined;
}

/** Accompanies each record that fences an active broker. */
export function newAbsenceRecord(image: Image, nodeId: NodeId): MetadataRecord {
  return storedDocuments.fencings.count.record(fencingsOf(image, nodeId) + 1, nodeId);
}

function fencingsOf(image: Image, nodeId: NodeId): number {
  return storedDocuments.fencings.count.read(image, nodeId) ?? 0;
}
