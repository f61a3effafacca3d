// What the health checks report about mirrors. The notes that they quote are in mirror-notes.ts.
import { countText, durationText } from "@moldau/base";
import type { MirrorNote } from "@moldau/extensions";
import type { HealthProblem } from "../kinds";
import { listed } from "../problem";

type Mirror = { subject: string };
type Notes = Mirror & { notes: readonly MirrorNote[] };
type Partitions = Mirror & { names: readonly string[] };

const checks = ["mirrors"] as const;

/** The source chooses a part of the text. */
const about = ({ subject }: Mirror, predicate: string) => `mirror ${subject} ${predicate}`.replace(/\p{Cc}+/gu, " ");

/** The first note; `moldau mirror status` has all. */
function quoted({ notes: [first, ...others] }: Notes): string {
  return first!.message.replace(/\.$/, "") + (others.length > 0 ? ` (and ${others.length} more)` : "");
}

export const MIRROR_PROBLEMS = {
  "mirror-stopped": {
    checks,
    level: "degraded",
    text: (facts: Partitions) =>
      about(facts, `has ${countText(facts.names.length, "stopped partition")}: ${listed(facts.names)}`),
    cause:
      "The source has truncated, recreated or deleted a topic, or has removed records before they were copied. The copied records stay.",
    remedy: "`moldau mirror status NAME` prints the cause and the remedy, such as `moldau mirror resync`.",
    alerts: ["MoldauMirrorStopped"],
    page: "operations/mirroring.md#stopped-partitions",
  },
  "mirror-source-failing": {
    checks,
    level: "degraded",
    text: (facts: Notes) => about(facts, `is not copying: ${quoted(facts)}`),
    cause: "The gateways cannot connect to the source, or authenticate there. The mirror keeps retrying.",
    remedy: "Start the source, or correct the settings with `moldau mirror update`. If the source is lost, fail over.",
    alerts: ["MoldauMirrorFailing"],
    page: "operations/mirroring.md#failover",
  },
  "mirror-incomplete": {
    checks,
    level: "degraded",
    text: (facts: Notes) => about(facts, `has a problem: ${quoted(facts)}`),
    cause: "A mirror cannot copy a topic or something else that a promotion needs.",
    remedy: "`moldau mirror status NAME` prints each problem with its remedy.",
    alerts: ["MoldauMirrorFailing"],
  },
  "mirror-retrying": {
    checks,
    level: "degraded",
    mildIf: "the lag is not known yet",
    text: (facts: Partitions & { error: string }) =>
      about(facts, `cannot copy ${listed(facts.names)}: ${facts.error.replace(/\.$/, "")}`),
    cause: "The fetches of some partitions have failed for 15 seconds.",
    remedy: "Correct the cause in the message. The mirror keeps retrying.",
  },
  "mirror-behind": {
    checks,
    level: "warning",
    text: (facts: Mirror & { seconds: number }) =>
      about(facts, `is ${durationText(1000 * facts.seconds)} behind its source`),
    cause: "A mirror is more than a minute behind, which is expected during the first copy.",
    remedy: "Check `moldau mirror status NAME` for failures, and compare the rate with its limit.",
    alerts: ["MoldauMirrorBehind"],
    page: "operations/mirroring.md#speed",
  },
  "mirror-paused": {
    checks,
    level: "warning",
    text: (facts: Mirror) => about(facts, "is paused"),
    cause: "A mirror is paused, so its lag grows.",
    remedy: "Run `moldau mirror resume NAME`.",
    alerts: ["MoldauMirrorBehind"],
  },
  "mirror-late-writes": {
    checks,
    level: "degraded",
    text: (facts: Notes) => about(facts, `has ended, but its source has later writes: ${quoted(facts)}`),
    cause:
      "A producer has written to the former source after a promotion or failover, and this cluster does not have those records.",
    remedy: "Move that producer here, and copy the records.",
    alerts: ["MoldauMirrorLateWrites"],
    page: "operations/mirroring.md#late-writes",
  },
  "mirror-topic-late-writes": {
    checks,
    level: "warning",
    text: (facts: Notes) => about(facts, `no longer copies a topic that has later writes: ${quoted(facts)}`),
    cause: "The source has later writes to a topic that this cluster has taken over from a running mirror.",
    remedy: "Move that producer here, unless the writes are intended.",
    page: "operations/mirroring.md#late-writes",
  },
  "mirror-data-affected": {
    checks,
    level: "warning",
    text: (facts: Notes) => about(facts, `reports: ${quoted(facts)}`),
    cause: "Records of a mirror may have been lost or processed twice.",
    remedy: "Do what the message says.",
  },
} as const satisfies Record<string, HealthProblem>;
