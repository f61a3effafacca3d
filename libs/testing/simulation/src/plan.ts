import { type NodeId, SeededRandom } from "@moldau/base";
import { OPERATING_SYSTEMS } from "@moldau/disk";
import { type DefaultsPlan, hasDefaultSettings, withDefaultSettings } from "./default-plan";
import type { NetworkConditions } from "./network/network";
import { drawSchedule, type Fault, type FaultKind } from "./schedule";
import type { NodeSpec } from "./node/simulated-node";
import { drawTiering, type TieringPlan } from "./tiering/tiering-plan";

/** Everything about a run that is decided in advance, from the seed. Times in virtual ms. */
export interface Plan {
  readonly seed: number;
  readonly controllers: readonly NodeId[];
  readonly nodes: readonly NodeSpec[];
  readonly partitions: number;
  readonly shards: number;
  readonly producers: number;
  readonly committers: number;
  /** Transactional producers, each with its version of the transaction protocol, 1 or 2. */
  readonly transactors: readonly (1 | 2)[];
  /** Number of members of the group. */
  readonly members: number;
  /** How many of them are static. */
  readonly staticMembers: number;
  /** They use the protocol of KIP-848. */
  readonly consumerProtocol: boolean;
  /** With KIP-848: they report their rack. */
  readonly memberRacks: boolean;
  /** Members of a share group; they need gateways. */
  readonly shareMembers: number;
  readonly inFlightMax: number;
  readonly pauseMs: number;
  readonly fsync: boolean;
  readonly throughTheWire: boolean;
  readonly network: Partial<NetworkConditions>;
  /** Segment size of the coordinators' topics, which are compacted as soon as a segment is full. */
  readonly compactedSegmentBytes: number;
  /** Set if the clients' topic is tiered. */
  readonly tiering?: TieringPlan;
  /** Set if the run has no settings. */
  readonly defaults?: DefaultsPlan;
  readonly chaosMs: number;
  readonly schedule: readonly Fault[];
}

/** The kinds of faults in each profile; "all" mixes them. */
export const profiles: Readonly<Record<string, readonly FaultKind[]>> = {
  calm: [],
  kill: ["kill", "client-kill", "clean-restart"],
  pause: ["pause", "clock-step"],
  partition: ["cut"],
  weather: ["weather"],
  disk: ["slow-disk", "disk-error"],
  power: ["power-cut", "power-cut-all"],
  membership: ["reassign", "elect-preferred", "clean-restart", "kill"],
  replication: [
    "move-leader",
    "move-leader",
    "kill",
    "power-cut",
    "power-cut-all",
    "pause",
    "cut",
    "cut",
    "weather",
    "weather",
    "slow-disk",
    "reassign",
  ],
  tiering: [
    "depose-leader",
    "depose-leader",
    "depose-leader",
    "move-leader",
    "reassign",
    "reassign",
    "kill",
    "power-cut",
    "pause",
    "pause",
    "cut",
    "client-kill",
  ],
  groups: [
    "member-replaced",
    "member-replaced",
    "member-replaced",
    "member-pause",
    "member-pause",
    "coordinator-gone",
    "coordinator-gone",
    "reassign",
    "kill",
    "pause",
    "cut",
    "weather",
  ],
  transactions: ["transactor-replaced", "transactor-replaced", "kill", "pause", "cut", "weather", "client-kill"],
  gateway: [
    ...Array<FaultKind>(12).fill("move-leader"),
    "clean-restart",
    "kill",
    "pause",
    "cut",
    "weather",
    "weather",
    "client-kill",
  ],
  share: [
    "move-leader",
    "move-leader",
    "move-leader",
    "kill",
    "kill",
    "clean-restart",
    "coordinator-gone",
    "pause",
    "cut",
    "weather",
    "clock-step",
  ],
  all: [
    "kill",
    "kill",
    "power-cut",
    "power-cut-all",
    "pause",
    "clean-restart",
    "cut",
    "cut",
    "weather",
    "slow-disk",
    "disk-error",
    "clock-step",
    "client-kill",
    "transactor-replaced",
    "member-replaced",
    "elect-preferred",
    "reassign",
  ],
};

/** Draws a run: sizes, settings, network conditions and faults all follow from the seed. */
export function drawPlan(seed: number, profile: string): Plan {
  const plan = drawWithoutTiering(seed, profile);
  if (hasDefaultSettings(seed, profile)) return withDefaultSettings(plan, profiles[profile]!);
  const added = drawTiering(seed, profile, plan.chaosMs);
  if (added === undefined) return plan;
  const nodes = plan.nodes.map((node) => ({ ...node, config: new Map([...node.config, ...added.config]) }));
  const schedule = [...plan.schedule, ...added.faults].sort((a, b) => a.atMs - b.atMs);
  return { ...plan, nodes, schedule, tiering: added.tiering };
}

function drawWithoutTiering(seed: number, profile: string): Plan {
  const kinds = profiles[profile];
  if (kinds === undefined) {
    throw new Error(`--profile ${profile}: unknown profile; choose one of ${Object.keys(profiles).join(", ")}`);
  }
  const random = new SeededRandom(seed);
  const groups = profile === "groups";
  // These runs have many requests and moves of leaders, and little else.
  const ofGateway = profile === "gateway";
  const { advertise, gateways } = drawGateways(seed, profile);
  const controllers = idsFrom(201, random.pick(ofGateway ? [1] : [1, 3, 3]));
  const brokers = idsFrom(1, random.pick([3, 3, 4]));
  const coordinators = idsFrom(101, random.pick(groups ? [2, 2, 3] : [1, 2]));
  const producers = random.chance(0.7) ? 1 : 2;
  const fsync = random.chance(0.3);
  const transactorCount = ofGateway
    ? 0
    : random.pick(profile === "transactions" || profile === "tiering" ? [1, 2] : [0, 0, 1, 2]);
  const transactors = Array.from({ length: transactorCount }, () => random.pick([1, 2] as const));
  // Most bugs need little time, so most runs are short, and a few are long. Group runs outlast a session, to cover expirations.
  const isShort = ofGateway || random.chance(groups || profile === "share" ? 0.5 : 0.9);
  const chaosMs = isShort ? 200 + random.below(1_000) : 2_000 + random.below(5_000);
  const size = { controllers, brokers, coordinators, gateways, clients: producers };
  const members = ofGateway ? 0 : random.pick(groups ? [2, 3, 4] : [0, 0, 0, 2, 3]);
  const consumerProtocol = random.chance(groups ? 0.7 : 0.5);
  const allowed = kinds.filter(
    (kind) =>
      (fsync || kind !== "power-cut-all") &&
      (transactors.length > 0 || kind !== "transactor-replaced") &&
      (members > 0 || kind !== "member-replaced"),
  );
  const schedule =
    allowed.length === 0
      ? []
      : drawSchedule(random, size, {
          fromMs: 0,
          untilMs: chaosMs,
          everyMs: random.pick(
            ofGateway ? [20, 40] : groups || profile === "tiering" ? [100, 200, 400] : [150, 300, 700, 1_500],
          ),
          kinds: allowed,
        });
  const shared = sharedConfig(random, controllers, fsync);
  const ofMembers = new SeededRandom(seed ^ 0x2545f491);
  const spec = (role: NodeSpec["role"], own: [string, string][]) => (nodeId: NodeId) => {
    const port = clientPortOf(role, nodeId);
    const isOwnGateway = role === "broker" && advertise === "self";
    const config = new Map([
      ["node.id", String(nodeId)],
      ["process.roles", isOwnGateway ? "broker,gateway" : role],
      ["listeners", `${port === undefined ? "" : `PLAINTEXT://sim:${port},`}RPC://sim:${19_000 + nodeId}`],
      ...shared,
      ...own,
      ...(role === "broker" ? ([["broker.rack", rackOf(nodeId)]] as const) : []),
    ]);
    const bootstrapPort = isOwnGateway || role === "gateway" ? port : undefined;
    return {
      nodeId,
      role,
      bootstrapPort,
      voters: controllers,
      system: OPERATING_SYSTEMS[seed % OPERATING_SYSTEMS.length]!,
      config,
    };
  };
  return {
    seed,
    controllers,
    nodes: [
      ...controllers.map(spec("controller", [["metadata.log.dir", "/metadata"]])),
      ...brokers.map((nodeId) =>
        spec("broker", [["log.dirs", "/data"], ...streamConfig(seed, profile, nodeId)])(nodeId),
      ),
      ...coordinators.map(spec("coordinator", [])),
      ...gateways.map(spec("gateway", [["moldau.advertise", "ports"]])),
    ],
    partitions: groups ? 2 + random.below(4) : 1 + random.below(2),
    shards: 1 + random.below(2),
    producers,
    committers: 1,
    transactors,
    members,
    staticMembers: groups ? ofMembers.below(members + 1) : 0,
    consumerProtocol,
    memberRacks: groups && ofMembers.chance(0.5),
    shareMembers: drawShareMembers(seed, profile, advertise !== undefined),
    inFlightMax: 1 + random.below(4),
    pauseMs: random.pick(ofGateway || profile === "replication" ? [10, 20] : [40, 100, 250]),
    fsync,
    throughTheWire: random.chance(0.15),
    network: { latencyMaxMs: random.pick([1, 3, 10]) },
    compactedSegmentBytes: random.pick([500, 3_000, 1_048_576]),
    chaosMs,
    schedule,
  };
}

/**
 * Where producers find a gateway: in each broker's process (`self`), in separate processes (`ports`), or nowhere, in which case they call
 * the brokers.
 */
function drawGateways(seed: number, profile: string): { advertise: "self" | "ports" | undefined; gateways: NodeId[] } {
  const random = new SeededRandom(seed ^ 0x510e527f);
  const hasGateways = profile === "gateway" || profile === "share" || (profile === "all" && random.chance(0.5));
  const advertise = hasGateways ? random.pick(["self", "ports"] as const) : undefined;
  return { advertise, gateways: advertise === "ports" ? idsFrom(301, random.pick([1, 1, 2])) : [] };
}

/**
 * Most seeds stream. In the others, some or all brokers only fetch; never in the profile `replication`. Small
 * windows fill up within a run.
 */
function streamConfig(seed: number, profile: string, nodeId: NodeId): [string, string][] {
  const random = new SeededRandom(seed ^ 0x6a09e667);
  const fetchingBrokers = random.pick<NodeId[]>([[], [], [], [], [], [1], [1, 2, 3, 4]]);
  return [
    ["moldau.replication.stream.enable", String(profile === "replication" || !fetchingBrokers.includes(nodeId))],
    ["moldau.replication.stream.window.bytes", String(random.pick([8_192, 32_768, 16_777_216]))],
    ["replica.fetch.backoff.ms", String(random.pick([20, 100, 100, 1_000]))],
  ];
}

function drawShareMembers(seed: number, profile: string, hasGateways: boolean): number {
  const random = new SeededRandom(seed ^ 0x428a2f98);
  return profile === "share" || (profile === "all" && hasGateways && random.chance(0.4)) ? 2 + random.below(3) : 0;
}

/** A standalone gateway opens further ports, one for each node id. */
function clientPortOf(role: NodeSpec["role"], nodeId: NodeId): number | undefined {
  if (role === "broker") return 9_000 + nodeId;
  return role === "gateway" ? 1_000 * (nodeId - 280) : undefined;
}

/** Shorter than the defaults, so that timeouts take effect within a run; some are random, because bugs depend on them. */
function sharedConfig(random: SeededRandom, controllers: readonly NodeId[], fsync: boolean): [string, string][] {
  return [
    ["controller.quorum.voters", controllers.map((id) => `${id}@sim:${19_000 + id}`).join(",")],
    ["moldau.durability", fsync ? "fsync" : "buffer"],
    ["broker.session.timeout.ms", String(random.pick([1_500, 3_000, 9_000]))],
    ["broker.heartbeat.interval.ms", String(random.pick([200, 500]))],
    ["replica.lag.time.max.ms", String(random.pick([600, 2_000, 10_000]))],
    ["replica.fetch.wait.max.ms", String(random.pick([50, 300]))],
    ["metadata.log.max.record.bytes.between.snapshots", String(random.pick([2_000, 20_000, 1_000_000]))],
    ["unclean.leader.election.enable", "false"],
    ["moldau.balancer.mode", "off"],
    ["log.segment.bytes", String(random.pick([16_384, 1_048_576]))],
    ["group.initial.rebalance.delay.ms", "0"],
    ["group.min.session.timeout.ms", "1000"],
    ["group.consumer.min.session.timeout.ms", "1000"],
    ["group.consumer.session.timeout.ms", "1500"],
    ["group.consumer.min.heartbeat.interval.ms", "100"],
    ["group.consumer.heartbeat.interval.ms", "200"],
    ["group.share.min.record.lock.duration.ms", "1000"],
    ["moldau.disk.reserve.bytes", "4096"],
    // A full disk runs retention at once, and the timestamps of the clients count from the start of the run.
    ["log.retention.ms", "-1"],
    ["log.cleaner.backoff.ms", "150"],
    ["log.cleaner.dedupe.buffer.size", "1200"],
    ["leader.imbalance.check.interval.seconds", String(random.pick([1, 5, 300]))],
  ];
}

/** Works for brokers and clients. */
export function rackOf(nodeId: NodeId): string {
  return `rack-${nodeId % 3}`;
}

function idsFrom(first: NodeId, count: number): NodeId[] {
  return Array.from({ length: count }, (_, i) => first + i);
}
