import {
  type BucketClaim,
  bucketClaimRecords,
  type MetadataImage,
  type MetadataRecord,
  readOnlyRestoreRecord,
  record,
  restoringRecord,
  writeMetadataRecord,
} from "@moldau/metadata";

/** The metadata log of a new cluster. Nothing else is written to it until the restore has finished. */
export interface MetadataWriter {
  image(): MetadataImage;
  /** Resolves when the records are committed as one entry. */
  write(records: readonly MetadataRecord[]): Promise<void>;
}

/** An eighth of the largest entry that the quorum accepts. */
const ENTRY_BYTES = 1024 * 1024;

/**
 * Writes restored metadata in entries between two markers. If a controller fails in between, its successor calls this function
 * again with the same records.
 */
export async function writeMetadata(
  log: MetadataWriter,
  content: { clusterId: string; claim: BucketClaim; isReadOnly?: boolean; records: readonly MetadataRecord[] },
): Promise<void> {
  const { clusterId, claim, records } = content;
  const earlier = log.image();
  let entry = [record("ClusterIdRecord", { clusterId }), restoringRecord(true), ...bucketClaimRecords(claim)];
  if (content.isReadOnly) entry.push(readOnlyRestoreRecord());
  let sizeBytes = 0;
  for (const each of records) {
    if (isDuplicate(earlier, each)) continue;
    if (sizeBytes >= ENTRY_BYTES) {
      await log.write(entry);
      [entry, sizeBytes] = [[], 0];
    }
    entry.push(each);
    sizeBytes += writeMetadataRecord(each).length;
  }
  await log.write([...entry, restoringRecord(false)]);
}

/** Whether an earlier attempt has written this topic or ACL. Other records can be repeated, because they replace the earlier value. */
function isDuplicate(image: MetadataImage, { name, value }: MetadataRecord): boolean {
  if (name === "TopicRecord") return image.topicsById.has(value.topicId);
  return name === "AccessControlEntryRecord" && image.acls.has(value.id);
}
