import { SeededRandom } from "@moldau/base";
import { drawPlan, type Plan } from "../plan";

export const CACHE_COMPARISON_PROFILE = "cache-comparison";

const KB = 1024;
const MB = 1024 * KB;
const CONTROLLER = 201;
export const BROKER = 1;
const GATEWAY = 301;

export interface ReaderPlan {
  /** A `replaying` consumer has a fast link, and so has a `stalled` one outside its stall. */
  readonly kind: "replaying" | "slow" | "stalled" | "tailing";
  readonly startMs: number;
  /** The part of each partition's history that it skips. */
  readonly skippedPart: number;
  readonly bytesPerMs: number;
  /** It stops reading for `stallMs` when it has read this much. */
  readonly stallsAtBytes: number;
  readonly stallMs: number;
  readonly usesSession: boolean;
  readonly partitionMaxBytes: number;
  readonly limits: Readonly<Record<"isolationLevel" | "minBytes" | "maxBytes" | "maxWaitMs", number>>;
}

/** The same workload runs on two clusters, of which one has no cache. */
export interface ComparisonPlan {
  readonly seed: number;
  readonly hasStandaloneGateway: boolean;
  readonly memory: { readonly "moldau.gateway.cache.bytes": number; readonly "queued.max.request.bytes"?: number };
  readonly partitions: number;
  readonly segmentBytes: number;
  /** The batches of each partition that exist when the first consumer starts. */
  readonly history: { readonly batches: number; readonly batchBytes: number };
  /** The batches that are written afterwards, to the partitions in turn. */
  readonly live: { readonly batches: number; readonly batchBytes: number; readonly pauseMs: number };
  readonly readers: readonly ReaderPlan[];
}

export function drawComparisonPlan(seed: number): ComparisonPlan {
  const random = new SeededRandom(seed ^ 0x59f111f1);
  const partitions = random.pick([1, 3, 8]);
  const batchBytes = random.pick([20 * KB, 50 * KB]);
  const small = {
    "moldau.gateway.cache.bytes": random.pick([64 * KB, 256 * KB, 2 * MB, 16 * MB]),
    "queued.max.request.bytes": random.pick([4 * MB, 8 * MB]),
  };
  return {
    seed,
    hasStandaloneGateway: random.chance(0.85),
    // The default size of the cache depends on the machine.
    memory: seed % 2 === 0 ? { "moldau.gateway.cache.bytes": 512 * MB } : small,
    partitions,
    segmentBytes: random.pick([200 * KB, 64 * MB]),
    history: { batches: Math.ceil((2 * MB) / batchBytes / partitions), batchBytes },
    live: { batches: 40, batchBytes: random.pick([100, 100, 10 * KB, 60 * KB]), pauseMs: random.pick([5, 50]) },
    readers: Array.from({ length: 2 + random.below(13) }, () => drawReader(random)),
  };
}

function drawReader(random: SeededRandom): ReaderPlan {
  const kind = random.pick(["replaying", "slow", "stalled", "tailing"] as const);
  const hasDefaults = random.chance(0.4);
  const pick = (...values: number[]) => (hasDefaults ? values[0]! : random.pick(values));
  return {
    kind,
    startMs: random.pick([0, 0, random.below(50), random.below(1_000)]),
    skippedPart: kind === "tailing" ? 1 : random.pick([0, 0, random.next() / 2]),
    bytesPerMs: kind === "slow" ? random.pick([500, 4_000]) : 100_000,
    stallsAtBytes: kind === "stalled" ? random.below(MB / 2) : Infinity,
    stallMs: random.pick([1_000, 4_000]),
    usesSession: random.chance(0.6),
    partitionMaxBytes: pick(MB, 1, 64 * KB, 300 * KB, 50 * MB),
    limits: {
      isolationLevel: pick(0, 1),
      minBytes: pick(1, 1, 0, 30 * KB, 5 * MB),
      maxBytes: pick(50 * MB, 50 * MB, 1, 150 * KB),
      maxWaitMs: pick(500, 500, 0, 100),
    },
  };
}

export function describeReader({ kind, partitionMaxBytes, limits }: ReaderPlan): string {
  return `${kind} consumer with ${JSON.stringify({ ...limits, partitionMaxBytes })}`;
}

/** The port at which consumers read from the broker. */
export function portOf({ hasStandaloneGateway }: ComparisonPlan): number {
  return hasStandaloneGateway ? 9_000 + BROKER : 9_000;
}

export function clusterOf(plan: ComparisonPlan, { hasCache }: { hasCache: boolean }): Plan {
  const base = drawPlan(plan.seed, "calm");
  const specOf = (nodeId: number, role: Plan["nodes"][number]["role"], hasGateway: boolean) => {
    const settings = {
      "node.id": nodeId,
      "process.roles": hasGateway && role === "broker" ? "broker,gateway" : role,
      listeners: `${hasGateway ? "PLAINTEXT://sim:9000," : ""}RPC://sim:${19_000 + nodeId}`,
      "controller.quorum.voters": `${CONTROLLER}@sim:${19_000 + CONTROLLER}`,
      "log.dirs": "/data",
      "moldau.disk.reserve.bytes": 4_096,
      "moldau.gateway.subscriptions.enable": hasCache,
      ...plan.memory,
      ...(role === "gateway" && { "moldau.advertise": "ports" }),
    };
    const config = new Map(Object.entries(settings).map(([key, value]) => [key, String(value)]));
    const { system } = base.nodes[0]!;
    return { nodeId, role, config, voters: [CONTROLLER], system, bootstrapPort: hasGateway ? 9_000 : undefined };
  };
  const nodes = [specOf(CONTROLLER, "controller", false), specOf(BROKER, "broker", !plan.hasStandaloneGateway)];
  if (plan.hasStandaloneGateway) nodes.push(specOf(GATEWAY, "gateway", true));
  // With a constant latency, both clusters have the same network whatever messages they send.
  return { ...base, controllers: [CONTROLLER], nodes, network: { latencyMinMs: 0.5, latencyMaxMs: 0.5 } };
}
