// Everything about a run of the mirror's model test that follows from the seed. Times are in virtual ms.
import { SeededRandom } from "@moldau/base";
import type { NodeRole } from "../node/simulated-node";

export const MIRROR_PROFILE = "mirror";

export type Procedure = "cutover" | "promote" | "failover" | "failback" | "chain";

/** A change of the mirror's state in the target's metadata. */
export type Transition =
  | "create"
  | "cutover"
  | "checking"
  | "draining"
  | "take-over"
  | "sealing"
  | "owned"
  | "freeze"
  | "save"
  | "recreate";

/** What happens to the source's topic `fragile`. Each of them must stop its partition. */
export type Damage = "unclean-election" | "truncation" | "recreation" | "deletion" | "expiry";

export interface SitePlan {
  readonly controllers: number;
  readonly brokers: number;
  /** Without standalone gateways, each broker has its own. */
  readonly gateways: number;
  readonly fsync: boolean;
  readonly sessionTimeoutMs: number;
}

export interface Crash {
  /** `isolate` separates a node from the controllers, so that it continues with stale metadata. */
  readonly kind: "kill" | "pause" | "power-cut" | "isolate" | "restart";
  readonly role: NodeRole;
  /** The side of the current mirror. */
  readonly side: "source" | "target";
  readonly pick: number;
  readonly forMs: number;
}

/** What the network between the clusters holds back. */
export type Held = "everything" | "responses" | "fetches";

export type Fault =
  | Crash
  | { readonly kind: "cut"; readonly held: Held; readonly forMs: number }
  | { readonly kind: "move-leader" | "elections"; readonly side: Crash["side"]; readonly pick: number };

/** `atMs` counts from the creation of the first mirror. A placed fault follows a transition of the first or second mirror. */
export type MirrorEvent =
  | (Fault & { readonly atMs: number })
  | (Fault & { readonly at: Transition; readonly mirror: number; readonly afterMs: number })
  | { readonly kind: Damage };

export interface MirrorPlan {
  readonly seed: number;
  readonly procedure: Procedure;
  readonly sites: readonly SitePlan[];
  /** One way, between the clusters. */
  readonly latencyMs: number;
  readonly throughTheWire: boolean;
  /** Whether the clusters have the default timeouts, intervals, durability and balancer. */
  readonly hasDefaults: boolean;
  /** The others have the default. */
  readonly syncIntervalMs: number | undefined;
  readonly events: readonly MirrorEvent[];
}

const PROCEDURES: readonly Procedure[] = [
  ...Array<Procedure>(6).fill("cutover"),
  ...Array<Procedure>(3).fill("promote"),
  ...Array<Procedure>(5).fill("failover"),
  ...Array<Procedure>(5).fill("failback"),
  "chain",
];
const DAMAGES: readonly Damage[] = ["unclean-election", "truncation", "recreation", "deletion", "expiry"];
const TAKEOVER: readonly Transition[] = ["take-over", "sealing", "owned"];
const PROMOTION: readonly Transition[] = ["checking", "draining", ...TAKEOVER];
const FAILBACK: readonly Transition[] = ["freeze", "save", "recreate"];

/** The transitions of each mirror of a procedure. */
const TRANSITIONS: Record<Procedure, readonly (readonly Transition[])[]> = {
  cutover: [["create", "cutover", ...PROMOTION]],
  promote: [["create", ...PROMOTION]],
  failover: [["create", "cutover", ...TAKEOVER]],
  failback: [TAKEOVER, ["create", "cutover", ...PROMOTION, ...FAILBACK, ...FAILBACK]],
  chain: [PROMOTION, ["create", "cutover", ...PROMOTION]],
};

export function drawMirrorPlan(seed: number): MirrorPlan {
  const random = new SeededRandom(seed ^ 0x71374491);
  const procedure = random.pick(PROCEDURES);
  const hasDefaults = seed % 2 === 0;
  const sites = Array.from({ length: procedure === "chain" ? 3 : 2 }, () => ({
    controllers: random.chance(0.1) ? 3 : 1,
    brokers: random.pick([1, 1, 2, 3, 3]),
    gateways: random.pick([0, 0, 1, 2]),
    fsync: random.chance(0.3) && !hasDefaults,
    sessionTimeoutMs: random.pick(hasDefaults ? [9_000] : [2_000, 2_000, 9_000]),
  }));
  return {
    seed,
    procedure,
    sites,
    hasDefaults,
    latencyMs: random.pick([0, 0, 5, 50]),
    throughTheWire: random.chance(0.1),
    syncIntervalMs: random.chance(0.5) && !hasDefaults ? 500 : undefined,
    // Without faults, nothing excuses a rejected command or a declined promotion.
    events: random.chance(0.1) ? [] : drawEvents(random, procedure, sites),
  };
}

function drawEvents(random: SeededRandom, procedure: Procedure, sites: readonly SitePlan[]): MirrorEvent[] {
  const [source, target] = sites as [SitePlan, SitePlan];
  const places = TRANSITIONS[procedure].flatMap((all, mirror) => all.map((at) => ({ at, mirror })));
  const placed = Array.from({ length: 1 + random.below(3) }, () => {
    const fault = random.chance(0.85) ? drawCrash(random, 0.85) : drawFault(random);
    return { ...fault, ...random.pick(places), afterMs: random.pick([0, 0, 1, 3, 10, 30]) };
  });
  const windowMs = TRANSITIONS[procedure].length * 7_000;
  const timed = Array.from({ length: random.below(5) }, () => ({ ...drawFault(random), atMs: random.below(windowMs) }));
  const damages = DAMAGES.filter((kind) => kind !== (source.brokers > 1 ? "truncation" : "unclean-election"));
  const damage = procedure !== "chain" && random.chance(0.3) ? [{ kind: random.pick(damages) }] : [];
  const stale = target.gateways > 1 && random.chance(0.6) ? [drawStaleGateway(random, procedure, target)] : [];
  return [...damage, ...placed, ...stale, ...timed.sort((a, b) => a.atMs - b.atMs)];
}

/** A gateway that outlasts its session. It continues to fetch, forward and supervise beside its successor. */
function drawStaleGateway(random: SeededRandom, procedure: Procedure, target: SitePlan): MirrorEvent {
  return {
    kind: random.pick(["isolate", "isolate", "pause"] as const),
    role: "gateway",
    side: "target",
    pick: random.below(60),
    forMs: target.sessionTimeoutMs + 2_500,
    at: random.pick(TRANSITIONS[procedure][0]!.slice(0, 4)),
    mirror: 0,
    afterMs: random.pick([0, 30]),
  };
}

function drawCrash(random: SeededRandom, targetChance: number): Crash {
  return {
    kind: random.pick([
      "kill",
      "kill",
      "kill",
      "pause",
      "pause",
      "power-cut",
      "power-cut",
      "isolate",
      "restart",
    ] as const),
    role: random.pick([
      "gateway",
      "gateway",
      "gateway",
      "broker",
      "broker",
      "controller",
      "controller",
      "coordinator",
    ] as const),
    side: random.chance(targetChance) ? "target" : "source",
    pick: random.below(60),
    forMs: drawDuration(random),
  };
}

function drawFault(random: SeededRandom): Fault {
  const kind = random.pick([
    "crash",
    "crash",
    "crash",
    "cut",
    "cut",
    "move-leader",
    "move-leader",
    "elections",
  ] as const);
  if (kind === "crash") return drawCrash(random, 0.6);
  if (kind === "cut") {
    return { kind, held: random.pick(["everything", "responses", "fetches"] as const), forMs: drawDuration(random) };
  }
  return { kind, side: kind === "elections" || random.chance(0.5) ? "source" : "target", pick: random.below(60) };
}

/** The longest one outlasts the sessions of nodes and the timeouts of requests. */
function drawDuration(random: SeededRandom): number {
  return random.pick([20, 100, 300, 300, 1_000, 1_000, 3_000, 3_000, 12_000]);
}

export function describeMirrorEvent(event: MirrorEvent): string {
  const when =
    "atMs" in event
      ? `${event.atMs} ms`
      : "at" in event
        ? `${event.afterMs} ms after ${event.at} of mirror ${event.mirror + 1}:`
        : "source:";
  const what = "role" in event ? ` ${event.role}` : "held" in event ? ` ${event.held}` : "";
  const where = "side" in event ? ` at the ${event.side}` : "";
  return `${when} ${event.kind}${what}${where}${"forMs" in event ? ` for ${event.forMs} ms` : ""}`;
}
