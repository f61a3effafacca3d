// A failback is a mirror in the opposite direction: its source is the cluster that once took the topics over from this one. A
// "handover" records the offset and epoch at which that happened in a partition. Records that this cluster has after it are
// saved, and the topic then becomes a copy of the source's.
import { hasCode, KafkaError, type Uuid } from "@moldau/base";
import type { MirrorHandover, MirrorNote, MirrorOptions, MirrorStatus } from "@moldau/extensions";
import { mirroredTopicOf } from "@moldau/metadata";
import { selectsTopic } from "@moldau/mirror";
import { mirrorNotes } from "@moldau/problems";
import { grantRemedy, infoAbout } from "../access/notes";
import type { LocalCluster } from "../local-cluster";
import { MirrorError } from "../mirror-error";
import type { Source } from "../source/source";

/** Where the source has taken the partitions of this cluster's topics over, by local topic id and partition. */
export async function readHandovers(local: LocalCluster, source: Source): Promise<Map<Uuid, MirrorHandover[]>> {
  const handovers = new Map<Uuid, MirrorHandover[]>();
  for (const { sourceClusterId, topics } of await mirrorsAt(source)) {
    for (const { sourceTopicId, state, partitions } of sourceClusterId === local.image.clusterId ? topics : []) {
      if (state === "owned")
        handovers.set(
          sourceTopicId,
          partitions.flatMap(({ handover }) => handover ?? []),
        );
    }
  }
  return handovers;
}

export async function mirrorsAt(source: Source): Promise<MirrorStatus[]> {
  try {
    return (await source.admin.mirror({ action: "describe", includesPartitions: true })).mirrors;
  } catch (error) {
    if (hasCode(error, KafkaError.UNSUPPORTED_VERSION))
      throw new MirrorError("A failback needs a source that is a Moldau cluster, and that has mirrored this one.");
    if (!hasCode(error, KafkaError.CLUSTER_AUTHORIZATION_FAILED)) throw error;
    throw new MirrorError(`A failback reads the source's mirrors. ${grantRemedy(source, ["Describe"], "cluster")}`);
  }
}

/** The local topics that a failback turns into copies of the source's. It uses the source's last metadata. */
export async function planFailback(
  local: LocalCluster,
  source: Source,
  options: MirrorOptions,
  idle: ReadonlySet<string>,
): Promise<{ topics: { name: string }[]; notes: MirrorNote[] }> {
  const handovers = await readHandovers(local, source);
  const { image } = local;
  const shared = [...image.topicsByName.values()].filter(({ name, id }) => {
    const mirrored = mirroredTopicOf(image, id);
    const isReturning = mirrored?.sourceClusterId === source.clusterId && mirrored.state === "copying";
    return selectsTopic(options, name) && source.topic(name)?.errorCode === KafkaError.NONE && !isReturning;
  });
  const names = shared.filter(({ id }) => handovers.has(id)).map(({ name }) => name);
  const others = shared.filter(({ id, name }) => !handovers.has(id) && name !== options.schemaTopic && !idle.has(name));
  const notes = [
    ...infoAbout(names, "topic", (list) => {
      return `These topics become read-only copies of the source's: ${list}. Records that only this cluster has are first saved to NAME.unmirrored-N.`;
    }),
    ...mirrorNotes("topics-not-taken-over", { names: others.map(({ name }) => name) }),
  ];
  return { topics: names.map((name) => ({ name })), notes };
}
