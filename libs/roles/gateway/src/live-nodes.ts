import { hasRole, isActive, type MetadataImage } from "@moldau/metadata";

export function countLiveNodes({ brokers }: Pick<MetadataImage, "brokers">, role: "broker" | "gateway"): number {
  let count = 0;
  for (const node of brokers.values()) if (isActive(node) && hasRole(node, role)) count++;
  return count;
}
