import type { BalancerObstacle, BalancerStatus } from "@moldau/extensions";
import { type MetadataImage, type OwnMove, ownMovesOf } from "@moldau/metadata";
import { obstacle } from "@moldau/problems";
import type { ClusterLoad } from "./cluster-load";
import { isOwnReassignment } from "./execute-plan";

const EXAMPLES_MAX = 3;

/** Follows the copies of the balancer's moves, and finds those that do not get closer to their end. */
export class MoveProgress {
  /** For each copy, the moment at which the fewest bytes were left to copy, by `partitionKey`. */
  private closest = new Map<string, { leftBytes: number; copiedBytes: number; atMs: number }>();
  obstacles: BalancerObstacle[] = [];

  constructor(private readonly load: ClusterLoad) {}

  running(image: MetadataImage): BalancerStatus["running"] {
    return [...this.copies(image)].map(({ move: { topic, partition, goal, reason, from, to }, bytes, copiedBytes }) => {
      return { topic, partition, goal, reason, from, to, bytes, copiedBytes };
    });
  }

  /**
   * Reports as `obstacles` the copies that have come no closer to their end for `patienceMs`. Call this after each update of
   * the load.
   */
  update(image: MetadataImage, { nowMs, patienceMs }: { nowMs: number; patienceMs: number }): void {
    const closest: typeof this.closest = new Map();
    const obstacles = new Map<string, BalancerObstacle>();
    const isAnyGaining = [...this.closest.values()].some(({ atMs }) => nowMs - atMs < patienceMs);
    for (const { key, move, bytes, copiedBytes } of this.copies(image)) {
      // The planner reports a move that waits for a broker.
      if (!this.load.copies.has(key) || bytes === copiedBytes) continue;
      const known = this.closest.get(key);
      const leftBytes = bytes - copiedBytes;
      const closestSoFar =
        known !== undefined && known.leftBytes <= leftBytes ? known : { leftBytes, copiedBytes, atMs: nowMs };
      closest.set(key, closestSoFar);
      if (nowMs - closestSoFar.atMs < patienceMs) continue;
      // A copy that receives nothing while others make progress is only waiting for its turn.
      const needsOperator =
        leftBytes > closestSoFar.leftBytes && (copiedBytes > closestSoFar.copiedBytes || !isAnyGaining);
      const first = obstacle(needsOperator ? "copy-falling-behind" : "copy-paused", move);
      const shared = obstacles.get(first.goal + first.message) ?? first;
      obstacles.set(first.goal + first.message, shared);
      if (shared.partitions++ < EXAMPLES_MAX) shared.examples.push(`${move.topic}-${move.partition}`);
    }
    this.closest = closest;
    this.obstacles = [...obstacles.values()];
  }

  private *copies(image: MetadataImage): Generator<{ key: string; move: OwnMove; bytes: number; copiedBytes: number }> {
    for (const [key, move] of ownMovesOf(image)) {
      const partition = image.partition(move.topicId, move.partition);
      if (partition === undefined || (move.local === undefined && !isOwnReassignment(move, partition))) continue;
      const size = this.load.of(move.topicId, move.partition)?.bytes;
      const count = Math.max(1, move.to.filter((id) => !move.from.includes(id)).length);
      const bytes = size === undefined ? move.bytes : size * count;
      yield { key, move, bytes, copiedBytes: Math.min(bytes, this.load.copies.get(key)?.bytes ?? 0) };
    }
  }
}
