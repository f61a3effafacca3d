import { FailureDomains, KafkaError, type NodeId, type Random, type Steps } from "@moldau/base";
import {
  cordonedBrokers,
  hasRole,
  isActive,
  isBrokerFull,
  type MetadataImage,
  type NodeRegistration,
} from "@moldau/metadata";
import { type ApiError, apiError } from "../decision";

export interface PlacementRequest {
  readonly partitions: number;
  readonly replicationFactor: number;
}

/**
 * Spreads replicas over racks, and leaders over brokers. The first replicas rotate over the racks, and in each rack over its brokers.
 * The other replicas go to the other racks first. After as many partitions as there are active brokers, everything is shuffled, so
 * that the same sets of replicas do not repeat. Inactive brokers are used only if there are too few active ones, and never for the
 * first replica. Source: Kafka's StripedReplicaPlacer (KIP-455, KIP-631). Without racks, machines count as
 * racks, and replicas within a rack go to different machines, which Kafka does not do. Full brokers count as inactive, unless all are full.
 */
export function* placeReplicas(
  image: MetadataImage,
  request: PlacementRequest,
  random: Random,
): Steps<{ assignments: NodeId[][] } | { error: ApiError }> {
  const cordoned = cordonedBrokers(image);
  const brokers = [...image.brokers.values()].filter(
    (node) => hasRole(node, "broker") && !cordoned.includes(node.nodeId),
  );
  const domains = new FailureDomains(
    brokers.map(({ nodeId, rack, endpoints }) => ({ nodeId, rack, machine: endpoints.get("RPC")?.host })),
  );
  const running = brokers.filter(isActive).map(({ nodeId }) => nodeId);
  const withSpace = running.filter((nodeId) => !isBrokerFull(image, nodeId));
  const active = withSpace.length > 0 ? withSpace : running;
  const racks = new Racks(brokers, new Set(active), domains, random);
  const { replicationFactor } = request;
  const refuse = (message: string) => ({ error: apiError(KafkaError.INVALID_REPLICATION_FACTOR, message) });
  if (racks.total < replicationFactor) {
    const others = cordoned.length === 0 ? "" : `, apart from those being decommissioned (${cordoned.join(", ")})`;
    return refuse(
      `Unable to replicate the partition ${replicationFactor} time(s): The target replication factor of ${replicationFactor} cannot be reached because only ${racks.total} broker(s) are registered${others}.`,
    );
  }
  if (racks.active === 0) {
    return refuse(
      `Unable to replicate the partition ${replicationFactor} time(s): All brokers are currently fenced or in controlled shutdown.`,
    );
  }
  const assignments: NodeId[][] = [];
  for (let index = 0; index < request.partitions; index++) {
    yield;
    assignments.push(racks.place(replicationFactor));
  }
  // Ties go to the first candidate, which must differ from topic to topic.
  const first = active.indexOf(assignments[0]?.[0] ?? -1);
  // This step replaces replicas that share a machine or rack, where the active brokers allow it.
  yield* domains.spread(assignments, [...active.slice(first), ...active.slice(0, first)]);
  return { assignments };
}

/**
 * The brokers of a rack in rotation. A round is the placement of one partition, and uses each broker at most once. The first
 * broker that a rack gives in a round is either the leader or a follower. These two cases rotate separately: otherwise the
 * same brokers would always lead if there are as many racks as brokers in a rack.
 */
class Ring {
  private round = -1;
  private step = 0;
  private begin = 0;
  private leaders = 0;
  private followers = 0;

  constructor(readonly nodes: NodeId[]) {}

  /** Starts a round with the next leader. */
  lead(round: number): NodeId | undefined {
    return this.start(round, this.leaders++);
  }

  /** The next broker of a round; undefined if all have been used. */
  next(round: number): NodeId | undefined {
    if (this.round !== round) return this.start(round, this.followers++);
    if (this.step >= this.nodes.length) return undefined;
    return this.nodes[(this.begin + this.step++) % this.nodes.length];
  }

  shuffle(random: Random): void {
    this.round = -1;
    this.leaders = 0;
    this.followers = 0;
    shuffle(this.nodes, random);
  }

  private start(round: number, turn: number): NodeId | undefined {
    if (this.nodes.length === 0) return undefined;
    this.round = round;
    this.begin = turn % this.nodes.length;
    this.step = 1;
    return this.nodes[this.begin];
  }
}

interface Rack {
  active: Ring;
  inactive: Ring;
}

/** Places one partition after another. `offset` is the rack that is asked for the next leader first. */
class Racks {
  readonly total: number = 0;
  readonly active: number = 0;
  private readonly racks: Rack[];
  private round = 0;
  private offset = 0;

  constructor(
    nodes: readonly NodeRegistration[],
    active: ReadonlySet<NodeId>,
    domains: FailureDomains,
    private readonly random: Random,
  ) {
    const byName = new Map<string, Rack>();
    const ids = nodes.map(({ nodeId }) => nodeId);
    // Where no brokers fail together, those without a rack rotate as one, as in Kafka.
    const hasSharedDomain = ids.some((id) => domains.overlap(id, ids) > 0);
    for (const node of nodes.toSorted((a, b) => a.nodeId - b.nodeId)) {
      const name = hasSharedDomain || node.rack !== null ? domains.rackOf(node.nodeId)! : "";
      let rack = byName.get(name);
      if (rack === undefined) {
        rack = { active: new Ring([]), inactive: new Ring([]) };
        byName.set(name, rack);
      }
      (active.has(node.nodeId) ? rack.active : rack.inactive).nodes.push(node.nodeId);
      this.total++;
      if (active.has(node.nodeId)) this.active++;
    }
    this.racks = [...byName.values()];
    this.shuffle();
  }

  place(replicationFactor: number): NodeId[] {
    if (this.round === this.active) this.shuffle();
    if (this.offset === this.racks.length) this.offset = 0;
    const chosen: NodeId[] = [];
    let firstRack = this.offset;
    for (; ; firstRack = (firstRack + 1) % this.racks.length) {
      const leader = this.racks[firstRack]!.active.lead(this.round);
      if (leader === undefined) continue;
      chosen.push(leader);
      break;
    }
    // The leader's rack is skipped once, so that the followers go to the other racks first.
    let skip = firstRack;
    let index = this.offset;
    while (chosen.length < replicationFactor) {
      if (index === skip) skip = -1;
      else {
        const rack = this.racks[index]!;
        const node = rack.active.next(this.round) ?? rack.inactive.next(this.round);
        if (node !== undefined) chosen.push(node);
      }
      index = (index + 1) % this.racks.length;
    }
    this.round++;
    this.offset++;
    return chosen;
  }

  private shuffle(): void {
    this.round = 0;
    shuffle(this.racks, this.random);
    for (const rack of this.racks) {
      rack.active.shuffle(this.random);
      rack.inactive.shuffle(this.random);
    }
  }
}

function shuffle<T>(list: T[], random: Random): void {
  for (let index = list.length - 1; index > 0; index--) {
    const other = Math.floor(random.next() * (index + 1));
    [list[index], list[other]] = [list[other]!, list[index]!];
  }
}
