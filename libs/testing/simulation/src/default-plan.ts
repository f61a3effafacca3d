// The runs without any setting: a node is given only its id, its roles, its addresses and its directory, and a topic only its
// number of partitions. They have one, two, three or five brokers, some of which may join after the topics were created.
import { SeededRandom } from "@moldau/base";
import type { NodeSpec } from "./node/simulated-node";
import { drawSchedule, type Fault, type FaultKind } from "./schedule";

const OF_NODE = [
  "node.id",
  "process.roles",
  "listeners",
  "log.dirs",
  "metadata.log.dir",
  "moldau.advertise",
  "controller.quorum.voters",
];
const BROKER_COUNTS = [1, 2, 3, 5];
/** A killed broker is fenced after nine seconds, and only then do its partitions continue with a smaller ISR. */
const LONG_OUTAGE_MS = 11_000;

export interface DefaultsPlan {
  /** All nodes lose power together. */
  readonly isOneMachine: boolean;
  /** The brokers that start only during the faults, or after them. */
  readonly lateBrokers: readonly number[];
}

/** What the default settings read or replace in a plan. */
interface Base {
  readonly seed: number;
  readonly nodes: readonly NodeSpec[];
  readonly controllers: readonly number[];
  readonly producers: Parameters<typeof drawSchedule>[1]["clients"];
  readonly transactors: readonly unknown[];
  readonly members: number;
  readonly chaosMs: number;
}

/** Even seeds of these profiles have no settings. The other profiles need short timeouts to reach their faults. */
export function hasDefaultSettings(seed: number, profile: string): boolean {
  return seed % 2 === 0 && ["all", "power", "kill"].includes(profile);
}

/** Keeps the clients of `base`, and replaces its brokers, settings and faults. */
export function withDefaultSettings<Plan extends Base>(base: Plan, kinds: readonly FaultKind[]): Plan {
  const random = new SeededRandom(base.seed ^ 0x3243f6a8);
  const brokers = Array.from({ length: BROKER_COUNTS[(base.seed / 2) % BROKER_COUNTS.length]! }, (_, i) => i + 1);
  const isOneMachine = brokers.length === 1 || random.chance(0.2);
  const lateBrokers = random.chance(0.3) ? brokers.slice(1 + random.below(2)) : [];
  const template = base.nodes.find(({ role }) => role === "broker")!;
  const others = base.nodes.filter(({ role }) => role !== "broker");
  const idsOf = (wanted: string) => others.flatMap(({ role, nodeId }) => (role === wanted ? nodeId : []));
  const size = {
    controllers: base.controllers,
    brokers,
    coordinators: idsOf("coordinator"),
    gateways: idsOf("gateway"),
    clients: base.producers,
  };
  const allowed = kinds.filter(
    (kind) =>
      // A failed disk is no power failure, and a reassignment would choose a replication factor.
      kind !== "disk-error" &&
      kind !== "reassign" &&
      kind !== (isOneMachine ? "power-cut" : "power-cut-all") &&
      (base.transactors.length > 0 || kind !== "transactor-replaced") &&
      (base.members > 0 || kind !== "member-replaced"),
  );
  const outage = isOneMachine || !random.chance(0.3) ? [] : shrinkThenCutPower(random, brokers);
  const chaosMs = Math.max(base.chaosMs, ...outage.map(({ atMs }) => atMs + 200));
  const drawn = drawSchedule(random, size, { fromMs: 0, untilMs: base.chaosMs, everyMs: 400, kinds: allowed });
  const joins = lateBrokers.map((node): Fault => ({ atMs: random.below(base.chaosMs), kind: "join", node }));
  return {
    ...base,
    defaults: { isOneMachine, lateBrokers },
    nodes: [...others.map(withoutSettings), ...brokers.map((nodeId) => brokerLike(template, nodeId, isOneMachine))],
    fsync: false,
    // Their sessions and locks are shorter than the default limits allow.
    shareMembers: 0,
    chaosMs,
    schedule: [...drawn, ...joins, ...outage].sort((a, b) => a.atMs - b.atMs),
  };
}

/** All brokers but one are killed. The last one loses power after it has run alone for a while. */
function shrinkThenCutPower(random: SeededRandom, brokers: readonly number[]): Fault[] {
  const last = random.pick(brokers);
  const kills = brokers.flatMap((node): Fault[] =>
    node === last ? [] : [{ atMs: random.below(300), kind: "kill", node, downMs: 2 * LONG_OUTAGE_MS }],
  );
  return [...kills, { atMs: LONG_OUTAGE_MS, kind: "power-cut", node: last, downMs: 100, keep: 0 }];
}

function withoutSettings(spec: NodeSpec): NodeSpec {
  return { ...spec, config: new Map([...spec.config].filter(([key]) => OF_NODE.includes(key))) };
}

function brokerLike(template: NodeSpec, nodeId: number, isOneMachine: boolean): NodeSpec {
  const port = 9_000 + nodeId;
  const config = new Map(withoutSettings(template).config)
    .set("node.id", String(nodeId))
    .set("listeners", `PLAINTEXT://sim:${port},RPC://${isOneMachine ? "sim" : `machine-${nodeId}`}:${19_000 + nodeId}`);
  return { ...template, nodeId, bootstrapPort: template.bootstrapPort && port, config };
}
