import type { HealthFinding } from "@moldau/extensions";
import { type MetadataImage, recordLossesOf } from "@moldau/metadata";
import { finding } from "@moldau/problems";

/** One finding for each topic and kind of loss, until an administrator acknowledges them. */
export function lossFindings(image: MetadataImage): HealthFinding[] {
  return [...Map.groupBy(recordLossesOf(image), ({ topic }) => topic)].flatMap(([subject, losses]) =>
    [...Map.groupBy(losses, ({ isAborted }) => String(isAborted)).values()].map((alike) => {
      const ranges = alike.map(({ partition, from, to }) => `offsets ${from}-${to - 1} of ${subject}-${partition}`);
      return finding(alike[0]!.isAborted ? "transaction-aborted" : "records-lost", { subject, ranges });
    }),
  );
}
