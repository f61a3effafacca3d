import { KafkaError, type Uuid } from "@moldau/base";
import { isReadOnly, type MetadataImage, mirroredTopicOf } from "@moldau/metadata";
import { type ApiError, apiError } from "../decision";

/** Why a client may neither delete a topic nor add partitions to it; undefined if no mirror copies it. */
export function mirroredTopicError(image: MetadataImage, topicId: Uuid): ApiError | undefined {
  const mirrored = mirroredTopicOf(image, topicId);
  if (!isReadOnly(mirrored)) return undefined;
  const { mirror } = mirrored!;
  const { name } = image.topicsById.get(topicId)!;
  return apiError(
    KafkaError.POLICY_VIOLATION,
    `Topic ${name} follows the source of mirror ${mirror}. Change it there, or take it over with moldau mirror failover ${mirror} --topic ${name}.`,
  );
}
