import { readLostOffsets } from "@moldau/extensions";
import type { KeyDeclarations } from "./definition";
import type { TopicKeyDeclarations } from "./topic-key";

export const repairTopicRows = {
  "moldau.accept.lost.offsets": {
    type: "list",
    default: [],
    documentation:
      "Damaged offsets that readers skip if no reachable replica has their records, as PARTITION:FIRST-LAST. Intact records are never removed.",
    onlyWhenSet: true,
    check: (value) =>
      readLostOffsets(value) ? undefined : "expected ranges of the form PARTITION:FIRST-LAST, such as 0:1000-1999",
    mirror: "never",
  },
} as const satisfies TopicKeyDeclarations;

export const repairBrokerRows = {
  "moldau.log.check.interval.ms": {
    type: "long",
    default: 3_600_000,
    documentation:
      "Pause between two passes of the background check, which verifies every batch of every log. The first pass begins at the start. -1 disables the check.",
    min: -1,
  },
  "moldau.log.check.bytes.per.second": {
    type: "long",
    default: 8_388_608,
    documentation: "Maximum rate at which the background check reads logs.",
    min: 1024,
  },
} as const satisfies KeyDeclarations;
