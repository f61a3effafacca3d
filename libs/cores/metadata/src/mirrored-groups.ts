// A mirror copies the topics and group offsets of another cluster, its source. A group must run in only one of the two
// clusters, so the metadata stores a state for it: `following` while it belongs to the source, `moving` while it is handed
// over, `moved` once it runs here, and `local` if this cluster has an unrelated group with that id. Gateways and coordinators
// use these functions to interpret it.

import type { MetadataImage } from "./image";
import { isFollowing, mirroredGroupOf, mirrorsOf } from "./mirrors";
import type { Mirror, MirroredGroup } from "./stored/schemas";
import { workloadOf } from "./workloads";

type Configs = Pick<MetadataImage, "configs">;

export const GROUP_COPY_CLIENT_PREFIX = "moldau-mirror-copy:";

/** The entries of a group in mirrors that still follow their source. */
export function activeMirroredGroupOf(image: Configs, groupId: string): readonly MirroredGroup[] {
  const mirrors = mirrorsOf(image);
  if (mirrors.size === 0) return [];
  return mirroredGroupOf(image, groupId).filter(({ mirror: name }) => {
    const mirror = mirrors.get(name);
    return mirror !== undefined && isFollowing(mirror);
  });
}

/** Whether the group may not run in this cluster. */
export function belongsToSource({ state }: MirroredGroup): boolean {
  return state === "following" || state === "moving";
}

/** Whether some mirror keeps the group from running in this cluster. */
export function isGroupHeld(image: Configs, groupId: string): boolean {
  return activeMirroredGroupOf(image, groupId).some(belongsToSource) || awaitsReview(image, groupId);
}

/** After a failover, a streams application waits until its state has been checked. */
function awaitsReview(image: Configs, groupId: string): boolean {
  const mirrors = mirrorsOf(image);
  return (
    mirrors.size > 0 &&
    mirroredGroupOf(image, groupId).some(
      (group) => belongsToSource(group) && mirrors.get(group.mirror)?.awaitsReview,
    ) &&
    workloadOf(image, { kind: "streams", name: groupId }) !== undefined
  );
}

/**
 * Whether the commits of moved groups are also written to the source, so that the groups can go back. That is so while local
 * writes are forwarded to the source (`forwarding`), and during a promotion that began in that phase (`draining`).
 */
export function writesOffsetsBack({ phase, promotion }: Mirror): boolean {
  return phase === "forwarding" || (phase === "draining" && promotion?.from === "forwarding");
}

/**
 * The client id with which a mirror commits copied offsets. It includes the version of the group's state, so a late copy can be
 * rejected.
 */
export function groupCopyClientId({ mirror, version }: MirroredGroup): string {
  return `${GROUP_COPY_CLIENT_PREFIX}${mirror}:${version}`;
}

/** A time before which the retention of a group's offsets does not begin, because the source had them until then. */
export function offsetsMirroredUntilMs(image: Configs, groupId: string): number | undefined {
  const mirrors = mirrorsOf(image);
  if (mirrors.size === 0) return undefined;
  const times = mirroredGroupOf(image, groupId).flatMap((group) => {
    const mirror = mirrors.get(group.mirror);
    if (mirror === undefined || !belongsToSource(group)) return [];
    return isFollowing(mirror) ? Infinity : (mirror.endedMs ?? []);
  });
  return times.length === 0 ? undefined : Math.max(...times);
}
