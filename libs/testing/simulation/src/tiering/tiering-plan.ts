import { SeededRandom } from "@moldau/base";
import { drawSchedule, type Fault } from "../schedule";

export interface TieringPlan {
  /** For the topic that clients use. */
  readonly topicConfigs: readonly (readonly [string, string])[];
  readonly chunkBytes: number;
  readonly segmentsPerPage: number;
}

/**
 * Adds tiered storage, and faults of its store, to one plan in five of the profile `all`, and to each of the profile
 * `tiering`. It has random numbers of its own, so the rest of the plan stays as it is.
 */
export function drawTiering(
  seed: number,
  profile: string,
  chaosMs: number,
): { tiering: TieringPlan; config: readonly (readonly [string, string])[]; faults: Fault[] } | undefined {
  const random = new SeededRandom(seed ^ 0x71374491);
  if (profile !== "tiering" && !(profile === "all" && random.chance(0.2))) return undefined;
  const config = [
    ["remote.log.storage.system.enable", "true"],
    ["moldau.remote.storage.url", "s3://simulated"],
    ["moldau.remote.storage.sweep.interval.ms", String(random.pick([200, 1_500]))],
    ["moldau.log.remote.upload.interval.ms", String(random.pick([-1, 100, 600]))],
    ["remote.log.manager.task.interval.ms", String(random.pick([30, 100]))],
    ["follower.fetch.last.tiered.offset.enable", String(random.chance(0.3))],
    ["log.retention.check.interval.ms", "1000"],
  ] as const;
  const size = { controllers: [], brokers: [1], coordinators: [], gateways: [], clients: 0 };
  const times = { fromMs: 0, untilMs: chaosMs, everyMs: random.pick([200, 600]) };
  const faults = drawSchedule(random, size, { ...times, kinds: ["store-trouble"] });
  return {
    config,
    faults,
    tiering: {
      topicConfigs: [
        ["remote.storage.enable", "true"],
        ["internal.segment.bytes", String(random.pick([200, 400, 1_000]))],
        // The timestamps of clients count from the start of the run, so each transaction marker would close a segment.
        ["segment.ms", String(Number.MAX_SAFE_INTEGER)],
        random.pick([
          ["local.retention.bytes", "0"],
          ["local.retention.bytes", "500"],
          ["local.retention.ms", "100"],
        ] as const),
      ],
      chunkBytes: random.pick([100, 300, 10_000]),
      segmentsPerPage: random.pick([1, 3, 256]),
    },
  };
}
