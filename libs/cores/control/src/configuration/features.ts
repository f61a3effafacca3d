import { atOnce, KafkaError, type Steps, type Uuid } from "@moldau/base";
import { clusterFeatures, isOwnFeature, type MetadataImage, type MetadataRecord, record } from "@moldau/metadata";
import type { UpdateFeaturesRequest } from "@moldau/protocol";
import { type ApiError, apiError, type Decision, noError } from "../decision";
import { elrSafetyRecords, clearElrs } from "../replicas/eligible-replicas";
import { type ControlSettings, elrEnabled } from "./settings";

/** The Raft quorum decides the level of this feature. */
const KRAFT_FEATURE = "kraft.version";
const ELR_FEATURE = "eligible.leader.replicas.version";
type FeatureSettings = Pick<ControlSettings, "topicDefaults">;

/**
 * The first records of a new cluster, written by its first active controller; none if the cluster already has an id. `formatted`
 * has the feature levels and accounts that were chosen before the first start. If no level was chosen, Kafka's features get
 * their initial levels.
 */
export function bootstrapRecords(
  image: MetadataImage,
  settings: FeatureSettings,
  clusterId: Uuid,
  formatted: readonly MetadataRecord[] = [],
): MetadataRecord[] {
  if (image.clusterId !== "") return [];
  const records = [record("ClusterIdRecord", { clusterId })];
  const chosen = new Map<string, number>();
  for (const { name, value } of formatted)
    if (name === "FeatureLevelRecord") chosen.set(value.name, value.featureLevel);
  for (const [name, { min, max, initial }] of clusterFeatures) {
    if (isOwnFeature(name)) continue;
    // A newer Kafka may have chosen levels that do not exist here.
    const isChosen = chosen.size > 0 && name !== KRAFT_FEATURE;
    const featureLevel = isChosen ? Math.min(max, Math.max(min, chosen.get(name) ?? 0)) : initial;
    if (featureLevel > 0) records.push(record("FeatureLevelRecord", { name, featureLevel }));
    if (name === ELR_FEATURE && featureLevel > 0) records.push(...elrSafetyRecords(image, settings));
  }
  records.push(...formatted.filter(({ name }) => name === "UserScramCredentialRecord"));
  return records;
}

export interface UpdatedFeature extends ApiError {
  readonly feature: string;
}

export interface UpdatedFeatures extends ApiError {
  readonly results: readonly UpdatedFeature[];
}

/** Kafka's FeatureUpdate.UpgradeType. Version 0 has only the flag `allowDowngrade`. */
const UpgradeType = { UPGRADE: 1, SAFE_DOWNGRADE: 2, UNSAFE_DOWNGRADE: 3 } as const;

/**
 * Finalizes feature levels, all or none: if one update is invalid, the whole request is rejected, as in Kafka since version 2.
 * Some features cannot be lowered (see `downgradeObstacle`). If the request enables or disables eligible leader replicas
 * (ELRs), the same entry makes the changes that this requires.
 * Source: UpdateFeatures 0–2, KIP-584, KIP-966, KIP-1022; FeatureControlManager.
 */
export function* updateFeaturesInSteps(
  image: MetadataImage,
  settings: FeatureSettings,
  request: UpdateFeaturesRequest,
): Steps<Decision<UpdatedFeatures>> {
  const records: MetadataRecord[] = [];
  const seen = new Set<string>();
  const updated = (update: UpdateFeaturesRequest["featureUpdates"][number]): UpdatedFeature => {
    const { feature, maxVersionLevel: level } = update;
    const refuse = (message: string) => ({
      feature,
      ...apiError(
        KafkaError.INVALID_UPDATE_VERSION,
        `Invalid update version ${level} for feature ${feature}. ${message}`,
      ),
    });
    const upgradeType = update.allowDowngrade ? UpgradeType.SAFE_DOWNGRADE : update.upgradeType;
    const known: readonly number[] = Object.values(UpgradeType);
    const range = clusterFeatures.get(feature);
    if (seen.has(feature)) return { feature, ...apiError(KafkaError.INVALID_REQUEST, "Duplicate feature.") };
    seen.add(feature);
    if (!known.includes(upgradeType)) return refuse("The controller does not support the given upgrade type.");
    if (level < 0) return refuse("A feature version cannot be less than 0.");
    if (range === undefined) return refuse("The cluster does not support this feature.");
    if (level !== 0 && (level < range.min || level > range.max)) {
      return refuse(`The cluster supports versions ${range.min}-${range.max}.`);
    }
    const current = image.features.get(feature) ?? 0;
    if (level < current && upgradeType === UpgradeType.UPGRADE) {
      return refuse(
        "Can't downgrade the version of this feature without setting the upgrade type to either safe or unsafe downgrade.",
      );
    }
    if (level > current && upgradeType !== UpgradeType.UPGRADE) return refuse("Can't downgrade to a newer version.");
    const obstacle = level < current ? downgradeObstacle(feature, upgradeType) : undefined;
    if (obstacle !== undefined) return refuse(obstacle);
    if (level !== current) records.push(record("FeatureLevelRecord", { name: feature, featureLevel: level }));
    return { feature, ...noError };
  };
  const results: UpdatedFeature[] = [];
  for (const update of request.featureUpdates) {
    yield;
    results.push(updated(update));
  }
  const first = results.find((each) => each.errorCode !== KafkaError.NONE);
  if (first !== undefined) {
    const errorMessage = `The update failed for all features since the following feature had an error: ${first.errorMessage}`;
    return { records: [], reply: { errorCode: first.errorCode, errorMessage, results: [] } };
  }
  if (request.validateOnly) return { records: [], reply: { ...noError, results } };
  const togglesElr = records.some((each) => each.name === "FeatureLevelRecord" && each.value.name === ELR_FEATURE);
  // The image still has the level from before the request, so enabled ELRs are now being disabled.
  if (togglesElr) records.push(...(elrEnabled(image) ? clearElrs(image) : elrSafetyRecords(image, settings)));
  return { records, reply: { ...noError, results } };
}

export function updateFeatures(...request: Parameters<typeof updateFeaturesInSteps>): Decision<UpdatedFeatures> {
  return atOnce(updateFeaturesInSteps(...request));
}

/** Returns the reason why the feature's level cannot be lowered, or undefined if it can. */
function downgradeObstacle(feature: string, upgradeType: number): string | undefined {
  if (feature === "metadata.version") {
    return upgradeType === UpgradeType.UNSAFE_DOWNGRADE
      ? "Unsafe metadata downgrade is not supported in this version."
      : "Refusing to perform the requested downgrade because it might delete metadata information.";
  }
  return isOwnFeature(feature) ? "It cannot be lowered, because the feature is always enabled." : undefined;
}
