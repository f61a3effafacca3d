import { type NodeId, SeededRandom } from "@moldau/base";
import { drawPlan, type Plan } from "../plan";

export const CACHE_PROFILE = "cache";

/**
 * Each has one partition. `orders` has transactions, and is tiered in half of the seeds. `events` allows unclean elections, and
 * `users` is compacted.
 */
export const TOPICS = ["orders", "events", "users"] as const;
export type Topic = (typeof TOPICS)[number];

const EVENT_KINDS = [
  "delete-records",
  "retention",
  "compaction",
  "recreate",
  "unclean-election",
  "repair",
  "move-leader",
  "kill-broker",
  "cut-gateway",
  "pause-gateway",
] as const;

export interface CacheEvent {
  readonly kind: (typeof EVENT_KINDS)[number];
  readonly seed: number;
  /** No records are written meanwhile, so that no other change reveals the event to the gateways. */
  readonly isQuiet: boolean;
  /** The gateways get no metadata meanwhile. */
  readonly hidesMetadata: boolean;
}

export interface CachePlan extends Plan {
  readonly consumers: number;
  readonly events: readonly CacheEvent[];
}

const CONTROLLER = 201;

export function drawCachePlan(seed: number): CachePlan {
  const base = drawPlan(seed, "calm");
  const random = new SeededRandom(seed ^ 0x923f82a4);
  const isTiered = random.chance(0.5);
  // A broker's own gateway shares no reads, and so receives only small amounts of new records.
  const hasOwnGateways = random.chance(0.15);
  const settings = {
    "controller.quorum.voters": `${CONTROLLER}@sim:${19_000 + CONTROLLER}`,
    "log.dirs": "/data",
    // The test writes the transaction markers itself.
    "transaction.partition.verification.enable": false,
    "moldau.balancer.mode": "off",
    "moldau.disk.reserve.bytes": 4_096,
    "broker.session.timeout.ms": 1_500,
    "broker.heartbeat.interval.ms": 300,
    "replica.lag.time.max.ms": 1_000,
    "log.retention.check.interval.ms": 200,
    "log.cleaner.backoff.ms": 200,
    "log.cleaner.dedupe.buffer.size": 12_000,
    // The default depends on the machine. Odd seeds evict batches all the time.
    "moldau.gateway.cache.bytes": seed % 2 === 0 ? 1024 * 1024 * 1024 : 65_536,
    ...(isTiered && {
      "remote.log.storage.system.enable": true,
      "moldau.remote.storage.url": "s3://simulated",
      "remote.log.manager.task.interval.ms": 100,
    }),
  };
  const specOf = (role: Plan["nodes"][number]["role"]) => (nodeId: NodeId) => {
    const hasGateway = role === "gateway" || (role === "broker" && hasOwnGateways);
    const port = role === "gateway" ? 1_000 * (nodeId - 280) : 9_000 + nodeId;
    const own = {
      "node.id": nodeId,
      "process.roles": hasGateway && role === "broker" ? "broker,gateway" : role,
      listeners: `${role === "controller" ? "" : `PLAINTEXT://sim:${port},`}RPC://sim:${19_000 + nodeId}`,
      ...(role === "gateway" && { "moldau.advertise": "ports" }),
    };
    const config = new Map(Object.entries({ ...settings, ...own }).map(([key, value]) => [key, String(value)]));
    const { system } = base.nodes[0]!;
    return { nodeId, role, config, voters: [CONTROLLER], system, bootstrapPort: hasGateway ? port : undefined };
  };
  const gateways = hasOwnGateways ? [] : [301];
  return {
    ...base,
    controllers: [CONTROLLER],
    nodes: [specOf("controller")(CONTROLLER), ...[1, 2, 3].map(specOf("broker")), ...gateways.map(specOf("gateway"))],
    ...(isTiered && { tiering: { topicConfigs: [], chunkBytes: random.pick([300, 10_000]), segmentsPerPage: 3 } }),
    consumers: 3 + random.below(3),
    events: Array.from({ length: 2 + random.below(3) }, () => drawEvent(random)),
  };
}

function drawEvent(random: SeededRandom): CacheEvent {
  const kind = random.pick(EVENT_KINDS);
  // A gateway that learns of these from the metadata does not depend on the broker's report.
  const hidingChance = kind === "recreate" || kind === "move-leader" ? 0.7 : 0.25;
  return { kind, seed: random.below(2 ** 31), isQuiet: random.chance(0.5), hidesMetadata: random.chance(hidingChance) };
}

export function describeCacheEvent({ kind, isQuiet, hidesMetadata }: CacheEvent): string {
  return `${kind}${isQuiet ? ", without writes" : ""}${hidesMetadata ? ", while the gateways get no metadata" : ""}`;
}
