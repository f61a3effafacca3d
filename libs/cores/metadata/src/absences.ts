// A broker can be fenced and unfenced several times within one epoch. The count of its fencings distinguishes these absences.
import type { NodeId } from "@moldau/base";
import { BALANCER_RESOURCE_TYPE } from "./balancer-intent";
import type { MetadataImage } from "./image";
import { type MetadataRecord, record } from "./records";

/** Every release applies records of the balancer's resource type, and none exports or restores them. */
const RESOURCE = { resourceType: BALANCER_RESOURCE_TYPE, resourceName: "fencings" };

type Image = Pick<MetadataImage, "brokers" | "configs">;

/** Identifies the period since a broker was last active; undefined if it is active or not registered. */
export function absenceOf(image: Image, nodeId: NodeId): string | undefined {
  const node = image.brokers.get(nodeId);
  return node?.fenced ? `${node.epoch}:${fencingsOf(image, nodeId)}` : undefined;
}

/** Accompanies each record that fences an active broker. */
export function newAbsenceRecord(image: Image, nodeId: NodeId): MetadataRecord {
  return record("ConfigRecord", { name: String(nodeId), value: String(fencingsOf(image, nodeId) + 1), ...RESOURCE });
}

function fencingsOf(image: Image, nodeId: NodeId): number {
  return Number(image.configs(RESOURCE.resourceType, RESOURCE.resourceName).get(String(nodeId)) ?? 0);
}
