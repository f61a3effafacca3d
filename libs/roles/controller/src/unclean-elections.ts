import { NO_NODE } from "@moldau/base";
import { LeaderRecoveryState, type MetadataDelta, type PartitionImage } from "@moldau/metadata";
import type { Telemetry } from "@moldau/telemetry";
import type { MetadataLog } from "./metadata/metadata-log";
import type { Quorum } from "./quorum";

export interface UncleanElectionsContext {
  metadata: Pick<MetadataLog, "onChange">;
  quorum: Pick<Quorum, "isActive">;
  telemetry: Pick<Telemetry, "log" | "metrics">;
}

/** The active controller counts and logs elections of leaders that may lack acknowledged records. */
export function reportUncleanElections({ metadata, quorum, telemetry }: UncleanElectionsContext): void {
  const count = telemetry.metrics
    .counter(
      "kafka_controller_controllerstats_uncleanleaderelections_total",
      "Unclean leader elections, in which the new leader may lack records.",
    )
    .cell();
  metadata.onChange((delta) => {
    if (!quorum.isActive) return;
    for (const { topic, partition, leader } of uncleanElectionsIn(delta)) {
      count.value++;
      telemetry.log.warn(
        { topic, partition, leader },
        "unclean election: the new leader may lack acknowledged records",
      );
    }
  });
}

function* uncleanElectionsIn({ before, after, topics }: MetadataDelta) {
  for (const { id, name: topic, kind, partitions } of topics.values()) {
    if (kind !== "changed") continue;
    const [then, now] = [before.topicsById.get(id)!.partitions, after.topicsById.get(id)!.partitions];
    for (const partition of partitions) {
      const { leader } = now[partition]!;
      if (isUnclean(then[partition], now[partition]!)) yield { topic, partition, leader };
    }
  }
}

/** Source: PartitionRegistration.electionWasClean. */
function isUnclean(before: PartitionImage | undefined, { leader, leaderRecoveryState }: PartitionImage): boolean {
  if (before === undefined || leader === NO_NODE || leader === before.leader) return false;
  // A replica can join the ISR and be elected in one change, as at the end of a reassignment.
  if (leaderRecoveryState === LeaderRecoveryState.RECOVERED) return false;
  return !before.isr.includes(leader) && !before.elr.includes(leader);
}
