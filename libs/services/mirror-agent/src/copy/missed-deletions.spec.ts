import { ZERO_UUID } from "@moldau/base";
import { applyRecords, copiedConfigsRecords, emptyImage, mirroredTopicRecord } from "@moldau/metadata";
import type { LocalCluster } from "../local-cluster";
import { Cursor } from "./cursor";
import { missedDeletions } from "./missed-deletions";

const HOUR_MS = 3_600_000;
const NOW_MS = 1_000 * HOUR_MS;
const topicId = "AAAAAAAAAAAAAAAAAAAAAQ";
const compacted = { "cleanup.policy": "compact", "delete.retention.ms": String(2 * HOUR_MS) };

/** The metadata and the fetcher last saw the topic complete this many hours ago. */
function stopOf(configs: Record<string, string>, hours: { stored: number; seen: number }) {
  const source = { mirror: "m", sourceClusterId: "c", sourceTopicId: ZERO_UUID };
  const records = [
    mirroredTopicRecord(topicId, { ...source, state: "copying", completeAtMs: NOW_MS - hours.stored * HOUR_MS }),
    ...copiedConfigsRecords(emptyImage(), topicId, configs),
  ];
  const { image } = applyRecords(emptyImage(), records, { offset: 1, epoch: 1 });
  const cursor = new Cursor({ topicId, topic: "t", partition: 0 }, ZERO_UUID, 1);
  cursor.completeMs = -hours.seen * HOUR_MS;
  const clock = { nowMs: () => NOW_MS, monotonicMs: () => 0 };
  return missedDeletions({ image, context: { clock } } as LocalCluster, cursor)?.kind;
}

it("stops a compacted partition that was behind for longer than the source keeps tombstones", () => {
  expect(stopOf(compacted, { stored: 3, seen: Infinity })).toBe("missed-deletions");
  expect(stopOf({ "cleanup.policy": "compact,delete" }, { stored: 25, seen: 25 })).toBe("missed-deletions");
});

it("continues if the metadata or the fetcher know of a later time at which it was complete", () => {
  expect(stopOf(compacted, { stored: 1, seen: Infinity })).toBeUndefined();
  expect(stopOf(compacted, { stored: 3, seen: 1 })).toBeUndefined();
});

it("continues a topic that is not compacted, and one with a very short retention after a restart", () => {
  expect(stopOf({}, { stored: 100, seen: Infinity })).toBeUndefined();
  expect(stopOf({ ...compacted, "delete.retention.ms": "0" }, { stored: 0.01, seen: Infinity })).toBeUndefined();
});
