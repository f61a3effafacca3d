// The balancer's safety rules, checked against each entry of the metadata log. It shares no code with the planner.
import type { NodeId } from "@moldau/base";
import {
  emptyImage,
  hasRole,
  isActive,
  isCordoned,
  type MetadataImage,
  type OwnMove,
  ownMovesOf,
  type PartitionImage,
  partitionKey,
} from "@moldau/metadata";
import type { World } from "../world";

export type BalancerInvariant =
  | "replica-removed-early"
  | "repair-too-early"
  | "move-during-outage"
  | "move-during-restart"
  | "move-loses-rack"
  | "operator-move-changed"
  | "cordoned-broker-used"
  | "broker-unregistered"
  | "not-repaired";

export const REPLICAS = 3;

export function targetsOf({ replicas, removing }: PartitionImage): NodeId[] {
  return replicas.filter((id) => !removing.includes(id));
}

export function partitionsOf(
  image: MetadataImage,
): { topic: string; topicId: string; state: PartitionImage; key: string }[] {
  return [...image.topicsById.values()].flatMap(({ name: topic, id: topicId, partitions }) =>
    partitions.map((state) => ({ topic, topicId, state, key: partitionKey({ topicId, partition: state.partition }) })),
  );
}

export function rackCount(image: MetadataImage, ids: readonly NodeId[]): number {
  return new Set(ids.map((id) => image.brokers.get(id)?.rack ?? id)).size;
}

export class MoveChecks {
  /** The newest committed metadata. */
  image: MetadataImage = emptyImage();
  /** The partitions for which the operator has sent a request. */
  readonly operated = new Set<string>();
  startedMoves = 0;
  /** When each broker last went up or down. */
  private readonly changedMs = new Map<NodeId, number>();

  constructor(
    private readonly world: World,
    private readonly repairAfterMs: number,
  ) {}

  observe(after: MetadataImage): void {
    const before = this.image;
    if (after.offset <= before.offset) return;
    this.image = after;
    // A new controller shows the last entries of its predecessor at once, so their order is unknown.
    if (after.offset === before.offset + 1) this.checkEntry(before, after);
    for (const [id, node] of after.brokers) {
      const former = before.brokers.get(id);
      if (former === undefined || isActive(former) !== isActive(node)) this.changedMs.set(id, this.world.time.nowMs);
    }
  }

  fail(invariant: BalancerInvariant, message: string): void {
    this.world.violation(invariant, message);
  }

  private checkEntry(before: MetadataImage, after: MetadataImage): void {
    const partitions = partitionsOf(after);
    for (const [id, node] of before.brokers) {
      if (after.brokers.has(id)) continue;
      const isEmpty = partitions.every(({ state }) => !state.replicas.includes(id));
      if (!isEmpty || !isCordoned(before, id) || isActive(node)) this.fail("broker-unregistered", `broker ${id}`);
    }
    for (const { topic, topicId, state: is, key } of partitions) {
      const was = before.partition(topicId, is.partition);
      if (was?.partitionEpoch === is.partitionEpoch) continue;
      const change = `${topic}: ${JSON.stringify(was)} became ${JSON.stringify(is)}`;
      const added = is.replicas.filter((id) => !was?.replicas.includes(id));
      if (added.some((id) => isCordoned(before, id))) this.fail("cordoned-broker-used", change);
      if (was === undefined) continue;
      const move = ownMovesOf(after).get(key);
      const losesCopy = was.isr.some((id) => !is.replicas.includes(id)) && is.isr.length < REPLICAS;
      if (targetsOf(is).length !== REPLICAS || (losesCopy && !this.operated.has(key)))
        this.fail("replica-removed-early", change);
      if (was.adding.length > 0 && !ownMovesOf(before).has(key) && move) this.fail("operator-move-changed", change);
      if (move !== undefined && added.length > 0) this.checkStart(before, move, was);
    }
  }

  private checkStart(image: MetadataImage, move: OwnMove, was: PartitionImage): void {
    this.startedMoves++;
    this.world.note(`balancer goal ${move.goal}`);
    const text = JSON.stringify(move);
    const isUp = (id: NodeId) => isActive(image.brokers.get(id));
    const isSteady = (id: NodeId) => this.world.time.nowMs - this.changedMs.get(id)! >= this.repairAfterMs;
    const replaced = targetsOf(was).filter((id) => !move.to.includes(id) && !isCordoned(image, id));
    if (replaced.length === 0) return;
    const brokers = [...image.brokers.values()].flatMap((node) =>
      hasRole(node, "broker") && !isCordoned(image, node.nodeId) ? node.nodeId : [],
    );
    const holders = new Set(partitionsOf(image).flatMap(({ state }) => state.replicas));
    const down = brokers.filter((id) => !isUp(id) && holders.has(id));
    if (down.length > 1 && 2 * down.length >= brokers.filter(isUp).length)
      this.fail("move-during-outage", `${down.join()} down: ${text}`);
    if (move.goal === "repair" || move.goal === "drain") {
      if (replaced.some((id) => isUp(id) || !isSteady(id))) this.fail("repair-too-early", text);
      return;
    }
    if (!brokers.every(isSteady)) this.fail("move-during-restart", text);
    if (rackCount(image, move.to) < rackCount(image, was.replicas)) this.fail("move-loses-rack", text);
  }
}
