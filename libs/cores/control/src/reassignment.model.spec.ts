import * as fc from "fast-check";
import { ReplicaModel } from "./testing/replica-model";

const NODES = [1, 2, 3, 4, 5] as const;

const node = fc.constantFrom(...NODES);
const step = fc.oneof(
  fc.tuple(fc.constant("reassign" as const), fc.shuffledSubarray([...NODES], { minLength: 1, maxLength: 4 })),
  fc.tuple(fc.constant("reassign" as const), fc.shuffledSubarray([...NODES], { minLength: 1, maxLength: 4 })),
  fc.tuple(fc.constant("cancel" as const), node),
  fc.tuple(fc.constant("crash" as const), node),
  fc.tuple(fc.constant("fence" as const), node),
  fc.tuple(fc.constant("restart unclean" as const), node),
  fc.tuple(fc.constant("restart clean" as const), node),
  fc.tuple(fc.constant("beat" as const), node),
  fc.tuple(fc.constant("beat" as const), node),
  fc.tuple(fc.constant("shrink" as const), node),
  fc.tuple(fc.constant("grow" as const), node),
  fc.tuple(fc.constant("grow" as const), node),
  fc.tuple(fc.constant("prefer" as const), node),
);
type Step = typeof step extends fc.Arbitrary<infer S> ? S : never;

/** A partition, with the replicas that a user expects after the current reassignment, and after its cancellation. */
class ReassignedPartition {
  readonly model = new ReplicaModel(NODES, [1, 2, 3]);
  /** The replicas after a cancellation: those before the first reassignment that has not completed. */
  private before: readonly number[] = [1, 2, 3];
  target: readonly number[] = [1, 2, 3];

  apply([what, argument]: Step): void {
    const { model } = this;
    const reassigning = this.isReassigning;
    if (what === "reassign") {
      if (!reassigning) this.before = model.partition.replicas;
      expect(model.reassign(argument)).toBe(true);
      this.target = argument;
    } else if (what === "cancel") {
      const cancelled = model.reassign(null);
      if (!reassigning) expect(cancelled).toBe(false);
      if (cancelled) this.target = this.before;
    } else if (what === "crash") model.crash(argument);
    else if (what === "fence") model.world.fence(argument);
    else if (what === "restart unclean") model.restart(argument, false);
    else if (what === "restart clean") model.restart(argument, true);
    else if (what === "beat") model.beat(argument);
    else if (what === "shrink") model.alter(false);
    else if (what === "grow") model.alter(true);
    else model.elect(0);
    this.check();
  }

  check(): void {
    this.model.check();
    const { replicas, removing } = this.model.partition;
    const sorted = (list: readonly number[]) => [...list].sort();
    // Whether or not the reassignment has completed, the replicas that stay are those of the last request.
    expect(sorted(replicas.filter((each) => !removing.includes(each)))).toEqual(sorted(this.target));
  }

  get isReassigning(): boolean {
    const { adding, removing } = this.model.partition;
    return adding.length + removing.length > 0;
  }
}

it("loses no acknowledged records and no replicas, whatever fails during reassignments", async () => {
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 40 }), (steps) => {
      const partition = new ReassignedPartition();
      for (const each of steps) partition.apply(each);
    }),
    { numRuns: 600 },
  );
});

it("completes when every broker is back", async () => {
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 30 }), (steps) => {
      const partition = new ReassignedPartition();
      for (const each of steps) partition.apply(each);
      for (const nodeId of NODES) partition.apply(["restart unclean", nodeId]);
      for (const nodeId of NODES) partition.apply(["beat", nodeId]);
      for (let round = 0; round < 3; round++) partition.apply(["grow", 1]);
      expect(partition.isReassigning).toBe(false);
      expect([...partition.model.partition.isr].sort()).toEqual([...partition.target].sort());
    }),
    { numRuns: 200 },
  );
});
