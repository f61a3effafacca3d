import { type NodeId, SeededRandom } from "@moldau/base";
import { drawPlan, type Plan } from "../plan";

export const DAMAGE_PROFILE = "damage";

/** Each has one partition. `users` is compacted, and has tombstones and transactions. */
export const TOPICS = ["events", "users", "__consumer_offsets"] as const;
export type Topic = (typeof TOPICS)[number];

const DAMAGES = [
  "new-disk",
  "outdated-disk",
  "outdated-directory",
  "removed-directory",
  "emptied-directory",
  "lost-start",
  "lost-end",
  "missing-segment",
  "corrupt-byte",
  "corrupt-epoch",
  "side-file",
] as const;
export type Damage = (typeof DAMAGES)[number];

/** After a kill, these can shorten a log without a sign. */
const CONCEALABLE: ReadonlySet<Damage | undefined> = new Set(
  DAMAGES.filter((damage) => !["new-disk", "lost-start", "side-file"].includes(damage)),
);

const VOTERS = [201, 202, 203];
const STOPS = ["clean-stop", "kill", "power-failure"] as const;

export interface Victim {
  readonly nodeId: NodeId;
  readonly stop: (typeof STOPS)[number];
  readonly damage: Damage | undefined;
  /** An outdated disk is a copy of the files, and not a snapshot of the volume. */
  readonly isFileCopy?: boolean;
}

interface Common {
  /** Determines the writes, and the places of the damage. */
  readonly seed: number;
  /** This broker is decommissioned during the incident. */
  readonly leaving: NodeId | undefined;
}

export interface Outage extends Common {
  readonly kind: "outage";
  /** In the order in which they stop. */
  readonly victims: readonly Victim[];
  /** Otherwise, clients write between the stops. */
  readonly isSimultaneous: boolean;
  /** It lasts longer than tombstones are kept. */
  readonly isLong: boolean;
  /** The damage may destroy the last copy of records in `events`. */
  readonly mayDestroy: boolean;
  readonly returns: readonly NodeId[];
}

/** All brokers stop, and start on empty directories. */
export interface MissingVolumes extends Common {
  readonly kind: "missing-volumes";
  readonly stop: Victim["stop"];
  /** The brokers that get their volumes back, in this order. */
  readonly returns: readonly NodeId[];
}

/** Each incident begins and ends with a healthy cluster. */
export type Incident =
  | Outage
  | MissingVolumes
  | (Common & { readonly kind: "bit-rot" | "full-disk" | "metadata-rollback"; readonly brokers: NodeId[] });

export interface DamagePlan extends Plan {
  readonly replicationFactor: number;
  readonly minIsr: number;
  /** moldau.election.witnesses; infinite if it is not set. */
  readonly witnesses: number;
  readonly incidents: readonly Incident[];
}

/** What a run of a few virtual minutes with small logs needs. Half of the seeds change nothing else. */
const SCALED = {
  // The client writes the transaction markers itself.
  "transaction.partition.verification.enable": false,
  "moldau.disk.reserve.bytes": 4_096,
  "log.cleaner.backoff.ms": 1_000,
  "moldau.log.check.interval.ms": 10_000,
  "log.cleaner.dedupe.buffer.size": 12_000,
};

export function drawDamagePlan(seed: number): DamagePlan {
  const base = drawPlan(seed, "calm");
  const random = new SeededRandom(seed ^ 0x59f111f1);
  const brokers = random.pick([
    [1, 2, 3],
    [1, 2, 3, 4],
  ]);
  const controllers = random.chance(0.3) ? VOTERS : VOTERS.slice(0, 1);
  const replicationFactor = random.pick([2, 3, 3, 3]);
  const isTuned = random.chance(0.5);
  const fsync = isTuned && random.chance(0.5);
  const witnesses = isTuned ? random.pick([2, 2, Infinity]) : Infinity;
  const tuned = {
    ...(witnesses < Infinity && { "moldau.election.witnesses": witnesses }),
    "moldau.durability": fsync ? "fsync" : "buffer",
    "broker.session.timeout.ms": 2_000,
    "broker.heartbeat.interval.ms": 500,
    "replica.lag.time.max.ms": random.pick([2_000, 10_000]),
    "replica.fetch.max.bytes": random.pick([300, 1_048_576]),
    "moldau.replication.stream.enable": random.chance(0.7),
    "moldau.balancer.mode": random.pick(["repair", "full"]),
    "moldau.balancer.repair.after.ms": random.pick([1_000, 5_000]),
    "leader.imbalance.check.interval.seconds": random.pick([2, 300]),
    "metadata.log.max.record.bytes.between.snapshots": random.pick([2_000, 20_000]),
  };
  const addressOf = (nodeId: NodeId) => `machine-${nodeId}:${19_000 + nodeId}`;
  const voters = controllers.map((id) => `${id}@${addressOf(id)}`).join();
  const quorum =
    isTuned && random.chance(0.6)
      ? {
          "controller.quorum.bootstrap.servers": controllers.map(addressOf).join(),
          "moldau.controller.initial.voters": voters,
          "controller.quorum.auto.join.enable": true,
        }
      : { "controller.quorum.voters": voters };
  const specOf = (role: Plan["nodes"][number]["role"]) => (nodeId: NodeId) => {
    const settings = {
      "node.id": nodeId,
      "process.roles": role,
      listeners: `RPC://${addressOf(nodeId)}`,
      ...quorum,
      "log.dirs": "/data",
      ...SCALED,
      ...(isTuned && tuned),
    };
    const config = new Map(Object.entries(settings).map(([key, value]) => [key, String(value)]));
    return { nodeId, role, config, voters: controllers, system: base.nodes[0]!.system, bootstrapPort: undefined };
  };
  const nodes = [
    ...controllers.map(specOf("controller")),
    ...brokers.map(specOf("broker")),
    specOf("coordinator")(101),
  ];
  const plan = { ...base, controllers, nodes, fsync, replicationFactor, witnesses };
  return {
    ...plan,
    minIsr: Math.min(replicationFactor, random.pick([1, 1, 2, 2, 2, 3])),
    incidents: Array.from({ length: 1 + random.below(3) }, () => drawIncident(random, plan)),
  };
}

type Layout = Pick<DamagePlan, "nodes" | "controllers" | "replicationFactor" | "witnesses" | "fsync">;

function drawIncident(random: SeededRandom, plan: Layout): Incident {
  const all = plan.nodes.map(({ nodeId }) => nodeId);
  const brokers = plan.nodes.flatMap(({ role, nodeId }) => (role === "broker" ? [nodeId] : []));
  const some = shuffled(random, brokers).slice(random.below(brokers.length));
  const leaving = brokers.length > plan.replicationFactor && random.chance(0.25) ? random.pick(brokers) : undefined;
  const common = { seed: random.below(2 ** 31), leaving };
  if (random.chance(0.1)) return { kind: "bit-rot", brokers: some, ...common };
  if (random.chance(0.08)) return { kind: "full-disk", brokers: some.slice(0, 1), ...common };
  if (random.chance(0.06)) return { kind: "metadata-rollback", brokers: some.slice(random.below(2)), ...common };
  if (random.chance(0.12)) {
    const stop = random.pick(plan.fsync ? STOPS : STOPS.slice(0, 2));
    const returns = shuffled(random, brokers).slice(random.pick([0, 0, 1, brokers.length]));
    return { kind: "missing-volumes", stop, returns, seed: common.seed, leaving: undefined };
  }
  if (random.chance(0.2)) {
    const stop = random.pick(["kill", "power-failure"] as const);
    const stopped = shuffled(random, random.pick([brokers, all]));
    const victims = stopped.map((nodeId) => ({ nodeId, stop, damage: undefined }));
    const returns = [...stopped.filter((id) => !brokers.includes(id)), ...shuffled(random, brokers)];
    return { kind: "outage", victims, isSimultaneous: true, isLong: false, mayDestroy: false, returns, ...common };
  }
  const voters =
    plan.controllers.length > 1 ? shuffled(random, plan.controllers).slice(random.pick([0, 0, 1, 2, 3])) : [];
  const stopped = shuffled(random, random.pick([some, [...some, ...voters], [...brokers, ...voters], all]));
  const stops = random.chance(0.6) ? [random.pick(STOPS)] : STOPS;
  const damages = random.chance(0.4) ? [random.pick(DAMAGES)] : DAMAGES;
  const damageChance = random.pick([0, 0.4, 0.4, 0.7, 1]);
  const victims = stopped.map((nodeId) => ({
    nodeId,
    stop: random.pick(stops),
    damage:
      nodeId === voters[0] || (brokers.includes(nodeId) && random.chance(damageChance))
        ? random.pick(damages)
        : undefined,
  }));
  return {
    kind: "outage",
    victims: withinTolerance(victims, plan),
    isSimultaneous: random.chance(0.5),
    isLong: random.chance(0.4),
    mayDestroy: random.chance(0.15),
    returns: shuffled(random, stopped),
    ...common,
  };
}

/** An election by witnesses needs one of them to be what it seems. The damage of any further broker therefore leaves a sign. */
function withinTolerance(victims: Victim[], { witnesses, replicationFactor, fsync }: Layout): Victim[] {
  if (witnesses >= replicationFactor) return victims;
  const concealed = victims.filter(({ nodeId, damage }) => !VOTERS.includes(nodeId) && CONCEALABLE.has(damage));
  return victims.map((victim) => {
    if (concealed.indexOf(victim) < witnesses - 1) return victim;
    if (victim.damage === "outdated-disk") return { ...victim, isFileCopy: true };
    return fsync ? { ...victim, damage: "new-disk" } : { ...victim, stop: "power-failure" };
  });
}

function shuffled<T>(random: SeededRandom, items: readonly T[]): T[] {
  const rest = [...items];
  return items.flatMap(() => rest.splice(random.below(rest.length), 1));
}

/** The names under which the summary counts an incident. */
export function kindsOf(incident: Incident): string[] {
  const kinds =
    incident.kind === "outage"
      ? incident.victims.flatMap(({ nodeId, stop, damage }) => [
          stop,
          damage && (VOTERS.includes(nodeId) ? "damaged-voter" : damage),
        ])
      : [incident.kind];
  return [...kinds, incident.leaving && "decommission"].filter((kind) => typeof kind === "string");
}

export function describeIncident(incident: Incident): string {
  const leaving = incident.leaving === undefined ? "" : `; decommission of ${incident.leaving}`;
  if (incident.kind === "metadata-rollback")
    return `${incident.kind} while [${incident.brokers.join()}] are down${leaving}`;
  if (incident.kind === "missing-volumes")
    return `${incident.kind} after a ${incident.stop}; return of [${incident.returns.join()}]`;
  if (incident.kind !== "outage") return `${incident.kind} on ${incident.brokers.join()}${leaving}`;
  const { victims, isSimultaneous, isLong, returns } = incident;
  const stops = victims.map(({ nodeId, stop, damage }) => `${stop} of ${nodeId}${damage ? ` (${damage})` : ""}`);
  const back = `${isLong ? "late " : ""}return of ${returns.join()}`;
  return `${stops.join(isSimultaneous ? " and " : ", then ")}; ${back}${leaving}`;
}
