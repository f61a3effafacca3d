// The part of an active task that follows the cuts of `Lockstep`.
//
// A cut is one end offset for each input. The task reads up to these ends while its barrier steps hold the results back, and
// then releases the results, so that one commit has them together.
import type { Task } from "@moldau/topology";
import type { Follower } from "../runtime/lockstep";
import type { InputCursor } from "./input-cursor";

export class CutFollower implements Follower {
  readonly inputs: readonly string[];
  readonly applicationId: string;
  readonly output: string;
  readonly isPaused: () => boolean;
  /**
   * The task is "reading" up to the ends of its cut, then "releasing" its results. It has "reached" the cut when all are
   * released, and is "resting" after the commit. It leaves "resting" for the next cut, or to release results that needed no
   * new input.
   */
  phase: "new" | "reading" | "releasing" | "reached" | "resting" = "new";
  /** Whether it has a cut that it has not committed yet. */
  hasNewCut = false;
  hasPartialOutput = false;
  /** Where the task must have arrived in each topic. */
  private readonly ends = new Map<string, number>();

  /** If the task reads its own output, cuts do not limit that input. The task must first read it up to `outputEnd`. */
  constructor(
    private readonly task: Task,
    private readonly cursors: readonly InputCursor[],
    private readonly host: Pick<Follower, "applicationId" | "output" | "isPaused"> & {
      outputEnd: number;
      wake(): void;
    },
  ) {
    ({ applicationId: this.applicationId, output: this.output, isPaused: this.isPaused } = host);
    const gated = cursors.filter(({ topic }) => topic !== host.output);
    for (const cursor of gated) cursor.readUpTo(0);
    this.inputs = gated.map(({ topic }) => topic);
    this.ends.set(host.output, host.outputEnd);
  }

  hasMore(topic: string): boolean {
    return this.cursors.some((cursor) => cursor.topic === topic && cursor.isHolding);
  }

  readUpTo(ends: ReadonlyMap<string, number>): boolean {
    const hasMoved = this.inputs.some((topic) => ends.get(topic) !== this.ends.get(topic));
    if (this.phase === "resting" && !hasMoved) return false;
    for (const cursor of this.cursors) {
      if (cursor.topic === this.output) continue;
      this.ends.set(cursor.topic, ends.get(cursor.topic)!);
      cursor.readUpTo(ends.get(cursor.topic)!);
    }
    this.phase = "reading";
    this.hasNewCut = true;
    this.host.wake();
    return true;
  }

  /** Call it after the task has worked. If the task is at its cut, it releases results for as long as `mayContinue` permits. */
  release(mayContinue: () => boolean): void {
    if (this.phase === "new" || (this.phase === "reading" && !this.isAtCut())) return;
    this.phase = "releasing";
    while (this.task.passBarrier!()) if (!mayContinue()) return;
    this.phase = "reached";
  }

  /** Returns whether the commit had all results of the cut. */
  onCommitted(): boolean {
    this.hasPartialOutput = this.phase === "releasing";
    if (this.phase !== "reached") return false;
    this.phase = "resting";
    this.hasNewCut = false;
    return true;
  }

  private isAtCut(): boolean {
    return this.cursors.every(
      ({ topic, position }) => position >= this.ends.get(topic)! && this.task.queuedBytes(topic) === 0,
    );
  }
}
