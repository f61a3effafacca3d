import type { Clock } from "@moldau/base";
import { mirrorStopOf } from "@moldau/metadata";
import type { MetadataObserver } from "@moldau/metadata-observer";
import type { Partitions } from "../partitions/partitions";
import { sharedGauges } from "../shared-gauges";
import { lagMsOf, type LedMirror } from "./led-mirror";

interface Observed {
  partitions: Partitions;
  observer: MetadataObserver;
  clock: Clock;
}

const sum = (a: number, b: number) => a + b;

/** Gauges over the mirrored partitions that a broker leads, by topic. Returns a function that removes them. */
export const mirrorGauges = sharedGauges<Observed>((metrics, all) => {
  const gauge = (name: string, help: string, read: (hosted: LedMirror, from: Observed) => number, combine = sum) =>
    metrics.gauge(name, help, ["mirror", "topic"], () => {
      const byTopic = new Map<string, readonly [string[], number]>();
      for (const observed of all) {
        for (const hosted of observed.partitions.all()) {
          const { mirror, replica, topic } = hosted;
          if (mirror?.topic.state !== "copying" || !replica.isLeader) continue;
          const value = combine(byTopic.get(topic)?.[1] ?? 0, read(hosted as LedMirror, observed));
          byTopic.set(topic, [[mirror.topic.mirror, topic], value]);
        }
      }
      return byTopic.values();
    });
  gauge(
    "moldau_mirror_lag_seconds",
    "For how long a mirror's source may have had records that are not committed here; the maximum of the led partitions.",
    (hosted, { clock }) => lagMsOf(hosted, clock) / 1000,
    Math.max,
  );
  gauge(
    "moldau_mirror_lag_records",
    "Offsets by which the led partitions are behind the last known end of a mirror's source.",
    ({ mirror, replica }, { clock }) =>
      Math.max(0, mirror.watch(clock.monotonicMs()).sourceEndOffset - replica.highWatermark),
  );
  gauge(
    "moldau_mirror_stopped_partitions",
    "Led partitions that a mirror has stopped copying.",
    (hosted, { observer }) => Number(mirrorStopOf(observer.image, hosted) !== undefined),
  );
});
