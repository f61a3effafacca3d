/**
 * Merges change events from several partitions back into the order of the source database. The action of a foreign key applies
 * to the rows that exist at that moment, so the sink must perform it in that order. Each event is held for a short time in the
 * queue of its partition, and the queues are then merged by their *moments*.
 */
import type { Struct, TopicPartition } from "@moldau/connect";
import { type Change, partitionOf } from "../changes";

/**
 * The sort key of an event: the time at which the source connector made it, the number of the binlog file, the position, and
 * the row.
 */
type Moment = readonly number[];

interface Held {
  readonly change: Change;
  readonly moment: Moment;
  readonly tick: number;
}

/** How long an event is held. The task ticks with each flush, so a slow database does not shorten the wait. */
const HOLD_TICKS = 2;
const HELD_MAX = 20_000;

export function momentOf({ event }: Change): Moment | undefined {
  if (event === undefined) return undefined;
  const { file, pos, row } = event.source as Struct;
  return [event.ts_ms, typeof file === "string" ? /\d*$/.exec(file)![0] : 0, pos, row].map((part) => Number(part ?? 0));
}

export function isEarlier(a: Moment, b: Moment): boolean {
  const index = a.findIndex((part, at) => part !== b[at]);
  return index >= 0 && a[index]! < b[index]!;
}

export class SourceOrder {
  private readonly queues = new Map<string, Held[]>();
  private ticks = 0;

  /** The first held change of each partition. */
  get heads(): Change[] {
    return [...this.queues.values()].flatMap((queue) => queue[0]?.change ?? []);
  }

  add(change: Change): void {
    const id = partitionOf(change.position);
    const queue = this.queues.get(id) ?? [];
    this.queues.set(id, queue);
    // A tombstone follows its delete event at once.
    queue.push({ change, moment: momentOf(change) ?? [0], tick: this.ticks });
  }

  tick(): void {
    this.ticks++;
  }

  /**
   * Returns the changes that are ready to write, because no earlier change is expected. They stay queued until `release` is
   * called.
   */
  due(): { changes: Change[]; later: Change[]; release(): void } {
    const cursors = [...this.queues.values()].map((queue) => ({ queue, at: 0 }));
    const excess = cursors.reduce((sum, { queue }) => sum + queue.length, -HELD_MAX);
    const changes: Change[] = [];
    for (;;) {
      let first: (typeof cursors)[number] | undefined;
      for (const cursor of cursors) {
        const head = cursor.queue[cursor.at];
        if (head && (!first || isEarlier(head.moment, first.queue[first.at]!.moment))) first = cursor;
      }
      if (!first) break;
      const mustWait = first.queue[first.at]!.tick + HOLD_TICKS > this.ticks;
      // Changes beyond HELD_MAX are released early.
      if (mustWait && changes.length >= excess) break;
      changes.push(first.queue[first.at++]!.change);
    }
    const later =
      changes.length > 0 ? cursors.flatMap(({ queue, at }) => queue.slice(at).map(({ change }) => change)) : [];
    return { changes, later, release: () => cursors.forEach(({ queue, at }) => queue.splice(0, at)) };
  }

  discard(partition: TopicPartition): void {
    this.queues.delete(partitionOf(partition));
  }
}
