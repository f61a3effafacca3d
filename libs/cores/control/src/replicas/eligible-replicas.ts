/**
 * Keeps the eligible leader replicas (ELR) of partitions valid when settings change. No records are committed while an ISR is
 * smaller than min.insync.replicas. A replica that leaves such an ISR therefore has all committed records, and may still lead.
 */
import {
  applyRecords,
  ConfigResourceType,
  type MetadataImage,
  type MetadataRecord,
  record,
  storedDocuments,
} from "@moldau/metadata";
import { partitionsOf, unchangedPartition } from "./leadership";
import { changePartition } from "./partition-change";
import { type ControlSettings, elrEnabled } from "../configuration/settings";

/** The configuration key that determines which replicas are eligible leaders. */
export const MIN_ISR = "min.insync.replicas";

const { storedMinIsr } = storedDocuments.replication;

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
 * Leaves at most one min.insync.replicas for the whole cluster, which ELRs require. Nodes may have different values in their
 * configuration files, and a leader with a smaller value than the controller would commit records that a member of the ELR lacks.
 * Source: KIP-966.
 */
export function elrSafetyRecords(image: MetadataImage, settings: ElrSettings): MetadataRecord[] {
  const records: MetadataRecord[] = [];
  const configured = settings.topicDefaults.get(MIN_ISR);
  if (configured !== undefined && !image.configs(ConfigResourceType.BROKER, "").has(MIN_ISR))
    records.push(...storedMinIsrRecords(configured));
  for (const { type, name } of image.configuredResources()) {
    if (type !== ConfigResourceType.BROKER || name === "") continue;
    if (image.configs(type, name).has(MIN_ISR)) records.push(minIsrRecord(name, null));
  }
  return records;
}

/**
 * Makes the cluster's min.insync.replicas follow the configuration files, unless a client has set it. The controller's file takes
 * precedence over `ofBrokers`, the values in the files of the running brokers, of which the lowest applies.
 */
export function followConfiguredMinIsr(
  image: MetadataImage,
  settings: ElrSettings,
  ofBrokers: readonly number[],
): MetadataRecord[] {
  const current = image.configs(ConfigResourceType.BROKER, "").get(MIN_ISR);
  const wanted =
    settings.topicDefaults.get(MIN_ISR) ?? (ofBrokers.length > 0 ? String(Math.min(...ofBrokers)) : undefined);
  const stored = storedMinIsr.read(image);
  // Release 0.7 and Kafka do not note whose value it is. They store that of the file, or 1, and a higher one is never lowered.
  const isOwn = stored === undefined ? current === "1" || current === wanted : current === stored;
  if (current === undefined ? !elrEnabled(image) : !isOwn) return [];
  if (current === wanted && stored === wanted) return [];
  const records = storedMinIsrRecords(wanted);
  return records.concat(elrAfterMinIsrChange(applyRecords(image, records, image).image, settings));
}

/** Notes that a client has set the cluster's min.insync.replicas, so that the files no longer change it. */
export function explicitMinIsrRecord(): MetadataRecord {
  return storedMinIsr.record("explicit");
}

function storedMinIsrRecords(value: string | undefined): MetadataRecord[] {
  return [minIsrRecord("", value ?? null), storedMinIsr.record(value)];
}

function minIsrRecord(resourceName: string, value: string | null): MetadataRecord {
  return record("ConfigRecord", { resourceType: ConfigResourceType.BROKER, resourceName, name: MIN_ISR, value });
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
