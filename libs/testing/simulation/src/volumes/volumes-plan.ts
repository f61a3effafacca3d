import { type NodeId, SeededRandom } from "@moldau/base";

export const VOLUMES_PROFILE = "volumes";

/** Some nodes start on empty mount points, and later on their volumes again. */
export interface Outage {
  readonly kind: "some-nodes" | "all-controllers" | "all-nodes";
  /** The nodes without volumes, in the order of their return, with the pause after each. */
  readonly returns: readonly { readonly nodeId: NodeId; readonly pauseMs: number }[];
  /** Whether the nodes that keep their volumes restart too, as after a power cut. */
  readonly restartsAll: boolean;
  /** Whether the nodes restart once more with their volumes still missing. */
  readonly restartsTwice: boolean;
}

export interface VolumesPlan {
  readonly seed: number;
  readonly controllers: readonly NodeId[];
  readonly brokers: readonly NodeId[];
  /** The settings of every start. */
  readonly config: Readonly<Record<string, string>>;
  /** Whether the empty mount points are formatted before the start, as the scripts of Kafka's images do. */
  readonly formatsMountPoints: boolean;
  readonly outages: readonly Outage[];
}

/** Even seeds have the default settings. The others configure the cluster id, and most of them format the mount points. */
export function drawVolumesPlan(seed: number): VolumesPlan {
  const random = new SeededRandom(seed ^ 0x71374491);
  const controllers = [201, 202, 203, 204, 205].slice(0, random.pick([1, 3, 3, 3, 3, 5]));
  const brokers = [1, 2, 3].slice(0, random.pick([1, 1, 3]));
  const hasDefaults = seed % 2 === 0;
  const config = {
    "moldau.disk.reserve.bytes": "4096",
    "log.cleaner.dedupe.buffer.size": "12000",
    ...(!hasDefaults && { "moldau.cluster.id": "chosen-by-the-operator" }),
    ...(!hasDefaults && random.chance(0.5) && { "metadata.log.max.record.bytes.between.snapshots": "500" }),
  };
  const outages = Array.from({ length: 1 + random.below(2) }, () => drawOutage(random, { controllers, brokers }));
  return { seed, controllers, brokers, config, formatsMountPoints: !hasDefaults && random.chance(0.8), outages };
}

function drawOutage(
  random: SeededRandom,
  { controllers, brokers }: Pick<VolumesPlan, "controllers" | "brokers">,
): Outage {
  const kind = random.pick(["some-nodes", "some-nodes", "all-controllers", "all-nodes"] as const);
  const isCertain = (nodeId: NodeId) =>
    kind === "all-nodes" || (kind === "all-controllers" && controllers.includes(nodeId));
  const returns = [...controllers, ...brokers]
    .filter((nodeId) => isCertain(nodeId) || random.chance(0.5))
    .map((nodeId) => ({ nodeId, rank: random.next() }))
    .sort((a, b) => a.rank - b.rank)
    .map(({ nodeId }) => ({ nodeId, pauseMs: random.pick([0, 300, 3_000, 3_000]) }));
  return { kind, returns, restartsAll: random.chance(0.5), restartsTwice: random.chance(0.25) };
}

export function describeOutage({ returns, restartsAll }: Outage): string {
  const order = returns.map(({ nodeId }) => nodeId).join(", ") || "none";
  return `${restartsAll ? "all nodes restart, and " : ""}the volumes of these nodes are missing and return in this order: ${order}`;
}
