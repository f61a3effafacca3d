/**
 * Keeps the eligible leader replicas (ELR) of partitions valid when settings change. No records are committed while an ISR is
 * smaller than min.insync.replicas. A replica that leaves such an ISR therefore has all committed records, and may still lead.
 */
import { ConfigResourceType, type MetadataImage, type MetadataRecord, record } from "@moldau/metadata";
import { partitionsOf, unchangedPartition } from "./leadership";
import { changePartition } from "./partition-change";
import type { ControlSettings } from "../configuration/settings";

/** The configuration key that determines which replicas are eligible leaders. */
export const MIN_ISR = "min.insync.replicas";

type ElrSettings = Pick<ControlSettings, "topicDefaults">;

/**
 * Updates the ELRs after a change of min.insync.replicas; `image` has the new value. If an ISR has enough members now, its leader
 * commits records without the replicas in the ELR, so these must not lead. Kafka 4.1 clears every ELR that the change concerns
 * (ClearElrRecord). Here, replicas stay eligible while the ISR is too small, since they have all committed records. Source: KIP-966.
 */
export function elrAfterMinIsrChange(image: MetadataImage, settings: ElrSettings): MetadataRecord[] {
  const records: MetadataRecord[] = [];
  for (const [topic, partition] of partitionsOf(image)) {
    if (partition.elr.length + partition.lastKnownElr.length === 0) continue;
    const change = changePartition(unchangedPartition(image, settings, topic, partition));
    if (change !== undefined) records.push(change);
  }
  return records;
}

/**
 * Sets one min.insync.replicas for the whole cluster, which ELRs require. Nodes may have different values in their configuration
 * files, and a leader with a smaller value than the controller would commit records that a member of the ELR lacks. Source: KIP-966.
 */
export function elrSafetyRecords(image: MetadataImage, settings: ElrSettings): MetadataRecord[] {
  const records: MetadataRecord[] = [];
  const set = (resourceName: string, value: string | null) =>
    record("ConfigRecord", { resourceType: ConfigResourceType.BROKER, resourceName, name: MIN_ISR, value });
  if (!image.configs(ConfigResourceType.BROKER, "").has(MIN_ISR)) {
    records.push(set("", settings.topicDefaults.get(MIN_ISR) ?? "1"));
  }
  for (const { type, name } of image.configuredResources()) {
    if (type !== ConfigResourceType.BROKER || name === "") continue;
    if (image.configs(type, name).has(MIN_ISR)) records.push(set(name, null));
  }
  return records;
}

/** Removes all ELRs. Then only members of the ISR may lead, so the members of an ELR move to the ISR if that is empty. */
export function clearElrs(image: MetadataImage): MetadataRecord[] {
  const records: MetadataRecord[] = [];
  for (const [topic, partition] of partitionsOf(image)) {
    const { partition: partitionId, isr, elr, lastKnownElr } = partition;
    if (elr.length === 0 && lastKnownElr.length === 0) continue;
    records.push(
      record("PartitionChangeRecord", {
        topicId: topic.id,
        partitionId,
        ...(elr.length > 0 && { eligibleLeaderReplicas: [] }),
        ...(lastKnownElr.length > 0 && { lastKnownElr: [] }),
        ...(isr.length === 0 && elr.length > 0 && { isr: elr }),
      }),
    );
  }
  return records;
}
