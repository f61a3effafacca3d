import type { WriteKind } from "@moldau/disk";
import { isInternalTopic } from "@moldau/metadata";
import type { PartitionLog } from "@moldau/segment-store";

/**
 * Whether the log's disk has space for such a write. The topics that consumers depend on may use most of the reserve. That includes the
 * topic of the schema registry, which must write to its topic before it serves requests.
 */
export function hasSpaceFor(log: PartitionLog, kind: Exclude<WriteKind, "system">, schemaTopic: string): boolean {
  if (log.hasSpaceFor(kind)) return true;
  return (isInternalTopic(log.topic) || log.topic === schemaTopic) && log.hasSpaceFor("system");
}
