import { REDRIVE_GROUP_PREFIX } from "@moldau/extensions";
import type { MetadataImage } from "@moldau/metadata";
import { localName } from "@moldau/tenants";

/** Such a group is no consumer. Its offsets only record how far dead letters have been sent back, so it has no lag. */
export function isRedriveGroup(image: Pick<MetadataImage, "configs">, groupId: string): boolean {
  return groupId.includes(REDRIVE_GROUP_PREFIX) && localName(image, groupId).startsWith(REDRIVE_GROUP_PREFIX);
}
