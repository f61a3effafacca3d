import type { BalancerObstacle, BalancerStatus } from "@moldau/base";
import { type MetadataImage, type OwnMove, ownMovesOf } from "@moldau/metadata";
import type { ClusterLoad } from "./cluster-load";
import { isOwnReassignment } from "./execute-plan";

/** Follows the copies of the balancer's moves, and finds those that do not get closer to their end. */
export class MoveProgress {
  /** By `partitionKey`: the fewest bytes that were left to copy, and when. */
  private closest = new Map<string, { leftBytes: number; atMs: number }>();
  obstacles: BalancerObstacle[] = [];

  constructor(private readonly load: ClusterLoad) {}

  running(image: MetadataImage): BalancerStatus["running"] {
    return [...this.copies(image)].map(({ move: { topic, partition, goal, reason, from, to }, bytes, copiedBytes }) => {
      return { topic, partition, goal, reason, from, to, bytes, copiedBytes };
    });
  }

  /** Call this after each update of the load. */
  update(image: MetadataImage, { nowMs, patienceMs }: { nowMs: number; patienceMs: number }): void {
    const closest: typeof this.closest = new Map();
    const stalled: OwnMove[] = [];
    for (const { key, move, bytes, copiedBytes } of this.copies(image)) {
      // The planner reports a move that waits for a broker.
      if (!this.load.copies.has(key) || bytes === copiedBytes) continue;
      const [known, leftBytes] = [this.closest.get(key), bytes - copiedBytes];
      const best = known !== undefined && known.leftBytes <= leftBytes ? known : { leftBytes, atMs: nowMs };
      closest.set(key, best);
      if (nowMs - best.atMs >= patienceMs) stalled.push(move);
    }
    this.closest = closest;
    this.obstacles = [...new Set(stalled.map(({ goal }) => goal))].map((goal) => {
      const names = stalled.filter((move) => move.goal === goal).map(({ topic, partition }) => `${topic}-${partition}`);
      const message = "a copy is not catching up with its partition; raise moldau.balancer.throttle.bytes.per.second";
      return { goal, message, needsOperator: true, partitions: names.length, examples: names.slice(0, 3) };
    });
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
