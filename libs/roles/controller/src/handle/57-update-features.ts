/**
 * UpdateFeatures, versions 0–2: finalizes feature levels, all or none, if every node of the cluster supports them (KIP-584, KIP-1022).
 */
import { KafkaError } from "@moldau/base";
import { updateFeaturesInSteps as decideFeatures } from "@moldau/control";
import { readUpdateFeaturesRequest, type UpdateFeaturesRequest, writeUpdateFeaturesResponse } from "@moldau/protocol";
import type { Quorum } from "../quorum";
import { AclOperation } from "@moldau/security";
import { controllerApi } from "./controller-api";

export const updateFeatures = controllerApi({
  read: readUpdateFeaturesRequest,
  write: writeUpdateFeaturesResponse,
  needs: AclOperation.ALTER,
  async answer(request, { queue, quorum, settings, unsupportedLevels }) {
    const problem =
      (await unsupportedLevels(request.featureUpdates)) ??
      (request.validateOnly ? undefined : raiseKraftVersion(request, quorum));
    if (problem !== undefined) {
      // Results by feature, which versions 0 and 1 have, list only the features that were finalized.
      const refusal = { errorCode: KafkaError.INVALID_UPDATE_VERSION, errorMessage: problem, results: [] };
      return { response: refusal, offset: undefined };
    }
    const { reply, offset } = await queue.decide((image) => decideFeatures(image, settings, request));
    return { response: reply, offset };
  },
  refuse: (errorCode, errorMessage) => ({ errorCode, errorMessage, results: [] }),
});

/**
 * Level 1 of kraft.version puts the voters into the log, with their directories and addresses. It cannot be lowered again. Returns the
 * reason if the level cannot be changed.
 */
function raiseKraftVersion(request: UpdateFeaturesRequest, quorum: Pick<Quorum, "describe" | "convertStaticVoters">) {
  const update = request.featureUpdates.find(({ feature }) => feature === "kraft.version");
  if (update === undefined) return undefined;
  const { kraftVersion } = quorum.describe();
  if (update.maxVersionLevel < kraftVersion)
    return "kraft.version cannot be lowered: the voters are stored in the metadata log.";
  if (update.maxVersionLevel !== 1 || kraftVersion === 1) return undefined;
  const lacking = quorum.convertStaticVoters();
  return lacking === undefined ? undefined : `kraft.version cannot be raised to 1 now: ${lacking}.`;
}
