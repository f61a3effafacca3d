import { readLostOffsets } from "@moldau/extensions";
import { type ConfigDefinition, define } from "./definition";

export const repairTopicRows: readonly ConfigDefinition[] = [
  define(
    "list",
    "moldau.accept.lost.offsets",
    "",
    "Damaged offsets that readers skip if no reachable replica has their records, as PARTITION:FIRST-LAST. Intact records are never removed.",
    {
      onlyWhenSet: true,
      check: (value) =>
        readLostOffsets(value) ? undefined : "expected ranges of the form PARTITION:FIRST-LAST, such as 0:1000-1999",
    },
  ),
];

export const repairBrokerRows: readonly ConfigDefinition[] = [
  define(
    "long",
    "moldau.log.check.interval.ms",
    3_600_000,
    "Pause between two passes of the background check, which verifies every batch of every log. The first pass begins at the start. -1 disables the check.",
    { min: -1 },
  ),
  define(
    "long",
    "moldau.log.check.bytes.per.second",
    8_388_608,
    "Maximum rate at which the background check reads logs.",
    { min: 1024 },
  ),
];
