import { uncleanElectionsIn } from "@moldau/control";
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
