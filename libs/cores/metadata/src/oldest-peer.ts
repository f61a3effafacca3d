// Release 0.7 is the oldest that may run in one cluster with this release. Earlier processes do not name their release, so
// they are recognized by what they omit. Their stored data, including their registrations, stays valid.
import type { NodeId, Uuid } from "@moldau/base";
import type { MetadataImage } from "./image";
import { historyIdOf } from "./quorum-history";

/** The reason for rejecting a process, such as "Node 3", with the upgrade path. */
export function tooOldText(subject: string): string {
  return (
    `${subject} runs a release before 0.7, which cannot work with 0.8 or later. ` +
    "Upgrade every process to 0.7 first, or stop all processes and start them with the new release."
  );
}

/** Every registration of 0.7 or later has this field (`REGISTERED_LEVELS`). */
export function isTooOldRegistration({ queueVersion }: { readonly queueVersion?: number | undefined }): boolean {
  return queueVersion === undefined;
}

/** Every heartbeat of 0.7 or later has this field. */
export function isTooOldHeartbeat({ metadataEpoch }: { readonly metadataEpoch?: number | undefined }): boolean {
  return metadataEpoch === undefined;
}

/**
 * Whether the controller that has registered this process is too old. A controller of 0.7 or later gives the metadata a
 * history id before it registers a node.
 */
export function hasTooOldController(image: MetadataImage, node: { nodeId: NodeId; incarnationId: Uuid }): boolean {
  return image.brokers.get(node.nodeId)?.incarnationId === node.incarnationId && historyIdOf(image) === undefined;
}
