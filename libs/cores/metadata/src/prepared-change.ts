import type { ImagePosition } from "./builder";
import type { MetadataDelta } from "./delta";
import type { MetadataImage } from "./image";
import { ImageData, type ImageParts } from "./image-data";

/**
 * The active controller applies a change to its image when it proposes the change. When the change is committed at `position`,
 * this function reuses that result instead of applying the records again. It returns undefined if `before` is not the image
 * that the change was prepared on. It must not be used for records whose contents depend on their offset
 * (RegisterBrokerRecord).
 */
export function commitPreparedChange(
  change: MetadataDelta,
  before: MetadataImage,
  position: ImagePosition,
): { image: MetadataImage; delta: MetadataDelta } | undefined {
  const { before: expected, after } = change;
  if (!(before instanceof ImageData && expected instanceof ImageData && after instanceof ImageData)) return undefined;
  if (!haveSameParts(before.parts, expected.parts)) return undefined;
  const image = new ImageData({ ...after.parts, ...position });
  return { image, delta: { ...change, before, after: image } };
}

/** Whether the parts are identical, not just equal. Only the positions may differ. */
function haveSameParts(a: ImageParts, b: ImageParts): boolean {
  return (
    a.clusterId === b.clusterId &&
    a.brokers === b.brokers &&
    a.topicsByName === b.topicsByName &&
    a.topicsById === b.topicsById &&
    a.configEntries === b.configEntries &&
    a.shardOwners === b.shardOwners &&
    a.features === b.features &&
    a.producerIds === b.producerIds &&
    a.clientQuotas === b.clientQuotas &&
    a.acls === b.acls &&
    a.scramCredentials === b.scramCredentials &&
    a.delegationTokens === b.delegationTokens
  );
}
