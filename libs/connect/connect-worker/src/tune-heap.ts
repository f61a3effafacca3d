import { setFlagsFromString } from "node:v8";

/** Tunes the heap for a process that runs only a worker. The flags also apply to the threads of its tasks. */
export function tuneHeap(): void {
  // Records survive a collection while they wait for Kafka. V8 would conclude that all later ones belong in the old
  // generation, where dead records keep their young strings and buffers alive.
  setFlagsFromString("--no-allocation-site-pretenuring");
  // A task's young generation is too small to repay the coordination of several threads.
  setFlagsFromString("--no-parallel-scavenge");
  // Each task compiles its code again. With V8's default of 920, that is a third of the CPU time of a short snapshot.
  setFlagsFromString("--max-inlined-bytecode-size-cumulative=300");
}
