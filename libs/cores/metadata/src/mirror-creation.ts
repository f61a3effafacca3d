import { KafkaError, type KafkaErrorCode } from "@moldau/base";
import type { MetadataImage } from "./image";
import { isFollowing, mirrorsOf } from "./mirrors";
import type { Mirror } from "./stored/schemas";

/** Why the controller would reject this mirror. It accepts the repetition of a creation. */
export function mirrorCreationError(
  image: MetadataImage,
  wanted: Pick<Mirror, "name" | "sourceClusterId" | "options" | "isFailback">,
): { code: KafkaErrorCode; message: string } | undefined {
  const existing = mirrorsOf(image).get(wanted.name);
  if (existing === undefined) return undefined;
  const isSame =
    isFollowing(existing) &&
    existing.sourceClusterId === wanted.sourceClusterId &&
    existing.isFailback === wanted.isFailback &&
    JSON.stringify(existing.options) === JSON.stringify(wanted.options);
  const message = `Mirror ${wanted.name} already exists. Change it with moldau mirror update, or choose another name.`;
  return isSame ? undefined : { code: KafkaError.DUPLICATE_RESOURCE, message };
}
