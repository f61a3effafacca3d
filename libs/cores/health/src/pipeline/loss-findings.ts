import type { HealthFinding } from "@moldau/extensions";
import { type MetadataImage, recordLossesOf } from "@moldau/metadata";
import { finding } from "@moldau/problems";
import { groupBy } from "./stage";

/** One finding for each topic that has lost committed records, until an administrator acknowledges them. */
export function lossFindings(image: MetadataImage): HealthFinding[] {
  return [...groupBy(recordLossesOf(image), ({ topic }) => topic)].map(([subject, losses]) => {
    const ranges = losses.map(({ partition, from, to }) => `offsets ${from}-${to - 1} of ${subject}-${partition}`);
    return finding("records-lost", { subject, ranges });
  });
}
