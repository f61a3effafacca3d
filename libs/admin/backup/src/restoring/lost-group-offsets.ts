import { KafkaError } from "@moldau/base";
import type { Admin } from "@moldau/client";
import { BackupError } from "../backup-error";
import type { Watcher } from "../work";

const GROUP_TOPICS = new Set(["__consumer_offsets", "__share_group_state"]);

/**
 * After all brokers have lost their disks, the partitions with the groups' offsets stay offline in case the volumes return, so
 * no group can be restored. A restore under the original names shows that the volumes are given up, so it elects leaders with
 * empty logs. A dry run or a restore with a prefix only throws.
 */
export async function giveUpLostGroupOffsets(
  admin: Admin,
  options: Watcher & { dryRun?: boolean | undefined; prefix?: string | undefined },
): Promise<void> {
  const names = (await admin.listTopics()).map(({ name }) => name).filter((name) => GROUP_TOPICS.has(name));
  if (names.length === 0) return;
  const topics = await admin.describeTopics(names);
  if (topics.every(({ partitions }) => partitions.every(({ leader }) => leader >= 0))) return;
  const lost = ((await admin.compareReplicas(names))?.partitions ?? [])
    .filter(({ emptied, awaited }) => emptied !== undefined && awaited.length === 0)
    .map(({ topic, partition }) => ({ topic, partition }));
  if (lost.length === 0) return;
  if (options.dryRun || options.prefix) {
    throw new BackupError(
      "the offsets of groups are offline, because the brokers have started without their logs; " +
        `mount their volumes, or run moldau cluster replicas ${names.join(" ")} --stop-waiting`,
    );
  }
  for (const { error } of await admin.electLeaders("unclean", lost))
    if (error && error.code !== KafkaError.ELECTION_NOT_NEEDED) throw error;
  options.onWarning?.(
    "the brokers have lost the offsets of groups, so groups that are not restored begin without offsets",
  );
}
