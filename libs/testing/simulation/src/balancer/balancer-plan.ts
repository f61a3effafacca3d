import { type NodeId, SeededRandom } from "@moldau/base";
import { drawPlan, type Plan, rackOf } from "../plan";

export const BALANCER_PROFILE = "balancer";

const KINDS = [
  "lose",
  "lose",
  "lose-target",
  "flap",
  "flap",
  "isolate",
  "rack-outage",
  "add",
  "add",
  "failover",
  "decommission",
  "reassign",
  "create-topic",
] as const;

export interface BalancerEvent {
  readonly atMs: number;
  readonly kind: (typeof KINDS)[number] | "rolling-restart";
  /** Chooses among the brokers or partitions of that moment. */
  readonly pick: number;
  /** Shorter or longer than the time after which a broker is lost. */
  readonly forMs: number;
}

export interface BalancerPlan extends Plan {
  readonly repairAfterMs: number;
  /** Brokers that do not run at first. */
  readonly spares: readonly NodeId[];
  readonly events: readonly BalancerEvent[];
}

const BROKERS = [1, 2, 3, 4, 5, 6, 7];

/** One seed in eight has nothing but a rolling restart and a failover. */
export function drawBalancerPlan(seed: number): BalancerPlan {
  const base = drawPlan(seed, "calm");
  const random = new SeededRandom(seed ^ 0x71374491);
  const isRolling = seed % 8 === 0;
  const repairAfterMs = isRolling ? 3_000 : 1_000;
  const chaosMs = 3_000 + random.below(3_000);
  const hasRacks = random.chance(0.5);
  const shared = Object.entries({
    "moldau.balancer.mode": isRolling ? "repair" : random.pick(["repair", "full", "full"]),
    "moldau.balancer.repair.after.ms": repairAfterMs,
    "moldau.balancer.idle.bytes.per.second": 20,
    // With the low rate and small fetches, a move lasts long enough for other events to meet it.
    "moldau.balancer.throttle.bytes.per.second": random.pick([400, 400, 1_000_000]),
    "replica.fetch.max.bytes": 300,
    "replica.fetch.wait.max.ms": 500,
    "broker.heartbeat.interval.ms": 500,
    "broker.session.timeout.ms": 1_500,
    "log.cleaner.backoff.ms": 2_000,
  }).map(([key, value]) => [key, String(value)] as const);
  const template = base.nodes.find(({ role }) => role === "broker")!;
  const brokers = BROKERS.map((nodeId) => {
    const config = new Map(template.config)
      .set("node.id", String(nodeId))
      .set("listeners", `PLAINTEXT://sim:${9_000 + nodeId},RPC://machine-${nodeId}:19000`)
      .set("broker.rack", rackOf(nodeId));
    if (!hasRacks) config.delete("broker.rack");
    return { ...template, nodeId, config };
  });
  const nodes = [...base.nodes.filter(({ role }) => role !== "broker"), ...brokers];
  const event = (kind: BalancerEvent["kind"], atMs: number) => ({
    kind,
    atMs,
    pick: random.below(1_000),
    forMs: 200 + random.below(2_500),
  });
  const events = isRolling
    ? [event("rolling-restart", 0), event("failover", random.below(chaosMs))]
    : Array.from({ length: 3 + random.below(4) }, () => event(random.pick([...KINDS]), random.below(chaosMs - 500)));
  return {
    ...base,
    nodes: nodes.map((node) => ({ ...node, config: new Map([...node.config, ...shared]) })),
    partitions: 2 + random.below(4),
    shards: 1,
    producers: 1,
    transactors: seed % 5 === 0 ? [2] : [],
    members: 0,
    pauseMs: 250,
    chaosMs,
    repairAfterMs,
    spares: BROKERS.slice(random.pick([4, 5])),
    events: events.sort((a, b) => a.atMs - b.atMs),
  };
}
