import { KafkaError } from "@moldau/base";
import { type MetadataImage, TIERING_FEATURE } from "@moldau/metadata";
import { type ApiError, apiError } from "../decision";

/** A broker of an older release would delete a tiered topic's segments without uploading them. */
export function tieringUnavailable(image: MetadataImage, values: ReadonlyMap<string, string>): ApiError | undefined {
  const isTiered = values.get("remote.storage.enable")?.trim().toLowerCase() === "true";
  if (!isTiered || (image.features.get(TIERING_FEATURE) ?? 0) > 0) return undefined;
  return apiError(
    KafkaError.INVALID_CONFIG,
    `Tiered storage needs the feature ${TIERING_FEATURE} at level 1. Upgrade all nodes, then run moldau cluster finalize.`,
  );
}
